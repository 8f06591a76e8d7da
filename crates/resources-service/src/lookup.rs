//! Looks up names as the host's other programs do, also in a static program.
//!
//! musl reads only `/etc/hosts` and DNS, and takes the first reply of any name server. It knows none of the
//! sources in `nsswitch.conf`, such as mDNS. The host's `getent` does, so it gets the names that musl
//! cannot find.

use std::io;
use std::net::{IpAddr, SocketAddr, ToSocketAddrs as _};
use std::process::{Command, Stdio};

/// The addresses of `name` with this `port`, in the order that the system prefers. It blocks.
///
/// # Errors
/// That of the C library, if nobody knows the name.
pub fn addresses(name: &str, port: u16) -> io::Result<Vec<SocketAddr>> {
    let library = || (name, port).to_socket_addrs().map(Iterator::collect);
    if !cfg!(target_env = "musl") {
        return library();
    }
    either(name, library, || {
        let found = in_listing(&getent(name)?);
        (!found.is_empty()).then(|| found.into_iter().map(|ip| (ip, port).into()).collect())
    })
}

fn either<T>(
    name: &str,
    library: impl FnOnce() -> io::Result<T>,
    host: impl FnOnce() -> Option<T>,
) -> io::Result<T> {
    // Name servers often leave a question about mDNS unanswered, which takes seconds.
    if name.trim_end_matches('.').to_ascii_lowercase().ends_with(".local") {
        return host().map_or_else(library, Ok);
    }
    library().or_else(|error| host().ok_or(error))
}

fn getent(name: &str) -> Option<String> {
    let mut command = Command::new("getent");
    command.args(["ahosts", "--", name]).stdin(Stdio::null()).stderr(Stdio::null());
    String::from_utf8(command.output().ok()?.stdout).ok()
}

/// `getent` lists each address once for each type of socket.
fn in_listing(listing: &str) -> Vec<IpAddr> {
    let streams = listing.lines().filter_map(|line| line.split_once(" STREAM"));
    streams.filter_map(|(address, _)| address.trim().parse().ok()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_host_gets_mdns_names_first_and_others_after_a_failure() {
        let missing = || Err::<&str, _>(io::Error::other("missing"));
        assert_eq!(either("hub", || Ok("musl"), || unreachable!()).unwrap(), "musl");
        assert_eq!(either("hub", missing, || Some("host")).unwrap(), "host");
        assert_eq!(either("Hub.LOCAL.", || unreachable!(), || Some("host")).unwrap(), "host");
        assert_eq!(either("hub.local", || Ok("musl"), || None).unwrap(), "musl");
        assert_eq!(either("hub", missing, || None).unwrap_err().to_string(), "missing");
    }

    #[test]
    fn each_address_of_a_listing_counts_once() {
        let listing =
            "2001:db8::1     STREAM hub\n2001:db8::1     DGRAM  \n192.0.2.1       STREAM \n";
        let expected = ["2001:db8::1", "192.0.2.1"].map(|text| text.parse::<IpAddr>().unwrap());
        assert_eq!(in_listing(listing), expected);
    }
}

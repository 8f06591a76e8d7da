//! Resolves host names in the same way as the host's other programs, even in a static binary.
//!
//! musl reads only `/etc/hosts` and DNS, and takes the first reply of any name server. It ignores
//! the sources in `nsswitch.conf`, such as mDNS. The host's `getent` supports them, so it is asked
//! for the names that musl cannot resolve.

use std::io;
use std::net::{IpAddr, SocketAddr, ToSocketAddrs as _};
use std::process::{Command, Stdio};

/// Resolves `name` to addresses with `port`, in the order that the system prefers. This call
/// blocks.
///
/// # Errors
/// The C library's error, if no source knows the name.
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
    // For an mDNS name, ask `getent` first. Name servers often ignore such a query, and waiting for
    // their timeout takes seconds.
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

/// Parses the output of `getent ahosts`, which lists each address once for each socket type.
fn in_listing(listing: &str) -> Vec<IpAddr> {
    let streams = listing.lines().filter_map(|line| line.split_once(" STREAM"));
    streams.filter_map(|(address, _)| address.trim().parse().ok()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn getent_is_asked_first_for_mdns_names_and_last_for_others() {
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

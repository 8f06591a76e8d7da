//! Finds out whether a loopback connection comes from the server's owner.
//!
//! Linux lists each TCP socket with the account that created it. Other systems have no such list,
//! so nobody is the owner there.

use std::fs::File;
use std::io::{BufRead as _, BufReader};
use std::net::{IpAddr, SocketAddr};

use tokio::net::TcpStream;

/// The state of an open connection in the kernel's list. A socket that its process has closed is
/// listed as root's for a while, so no other state may count.
const ESTABLISHED: &str = "01";

/// Whether the other end of `stream` belongs to root, to the server's account, or to the person who
/// started the server with `sudo`.
pub(crate) async fn is_from_owner(stream: &TcpStream) -> bool {
    let (Ok(client), Ok(server)) = (stream.peer_addr(), stream.local_addr()) else { return false };
    if !client.ip().to_canonical().is_loopback() {
        return false;
    }
    let found = tokio::task::spawn_blocking(move || account_of(client, server)).await;
    // If the client has reset the connection meanwhile, the addresses may be another one's by now.
    matches!(found, Ok(Some(account)) if is_owner(account)) && stream.peer_addr().is_ok()
}

fn is_owner(account: u32) -> bool {
    #[cfg(unix)]
    if account == rustix::process::geteuid().as_raw() {
        return true;
    }
    account == 0 || std::env::var("SUDO_UID").is_ok_and(|id| id.parse() == Ok(account))
}

/// The user ID of the socket that is connected from `client` to `server`.
fn account_of(client: SocketAddr, server: SocketAddr) -> Option<u32> {
    // An IPv4 connection is in the second list if the client has made it with an IPv6 socket.
    [("/proc/net/tcp", false), ("/proc/net/tcp6", true)].into_iter().find_map(|(path, is_v6)| {
        let wanted =
            format!(" {} {} {ESTABLISHED} ", listed(client, is_v6)?, listed(server, is_v6)?);
        let mut lines = BufReader::new(File::open(path).ok()?).lines().map_while(Result::ok);
        account_in(&lines.find(|line| line.contains(&wanted))?)
    })
}

/// The user ID in a line of the list. A socket without an inode belongs to no process.
fn account_in(line: &str) -> Option<u32> {
    match line.split_whitespace().collect::<Vec<_>>()[..] {
        [_, _, _, _, _, _, _, account, _, inode, ..] if inode != "0" => account.parse().ok(),
        _ => None,
    }
}

/// An address as the list for IPv4 or IPv6 has it: in 32-bit words of the host's byte order.
fn listed(address: SocketAddr, is_v6: bool) -> Option<String> {
    let bytes = match (address.ip().to_canonical(), is_v6) {
        (IpAddr::V4(ip), false) => ip.octets().to_vec(),
        (IpAddr::V4(ip), true) => ip.to_ipv6_mapped().octets().to_vec(),
        (IpAddr::V6(ip), true) => ip.octets().to_vec(),
        (IpAddr::V6(_), false) => return None,
    };
    let words = bytes.as_chunks().0.iter().map(|word| format!("{:08X}", u32::from_ne_bytes(*word)));
    Some(format!("{}:{:04X}", words.collect::<String>(), address.port()))
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::net::{TcpListener, TcpStream};

    use super::*;

    #[test]
    fn a_connection_has_an_account_only_while_it_is_open() {
        let own = rustix::process::geteuid().as_raw();
        for (listen, connect) in [
            ("127.0.0.1", "127.0.0.1"),
            ("127.0.0.1", "::ffff:127.0.0.1"),
            ("::ffff:127.0.0.1", "127.0.0.1"),
            ("::1", "::1"),
        ] {
            let Ok(listener) = TcpListener::bind((listen, 0)) else {
                assert!(listen.contains(':'), "only IPv6 may be missing");
                continue;
            };
            let port = listener.local_addr().unwrap().port();
            let Ok(stream) = TcpStream::connect((connect, port)) else {
                assert!(connect.contains(':'), "only IPv6 may be missing");
                continue;
            };
            let (accepted, client) = listener.accept().unwrap();
            let server = accepted.local_addr().unwrap();
            assert_eq!(account_of(client, server), Some(own), "{listen} {connect}");
            let elsewhere = SocketAddr::from(([127, 0, 0, 2], port));
            assert_eq!(account_of(client, elsewhere), None, "the whole pair counts");
            stream.shutdown(std::net::Shutdown::Both).unwrap();
            assert_eq!(account_of(client, server), None, "{listen} {connect}");
        }
    }

    #[test]
    fn a_socket_without_a_process_has_no_account() {
        let start = "1: 0100007F:AB86 0100007F:22B8 01 00000000:00000000 00:00000000 00000000";
        assert_eq!(account_in(&format!("{start}  1000  0 20945 2 f78343af")), Some(1000));
        assert_eq!(account_in(&format!("{start}     0  0 0 2 f78343af")), None);
        assert_eq!(account_in(start), None);
    }
}

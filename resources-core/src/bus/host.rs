//! Resolves the hosts of a broker URL, and opens a TCP connection to one of them.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::time::Duration;
use std::{fmt, io};

use resources_service::lookup;
use tokio::net::TcpStream;
use tokio::task::spawn_blocking;
use tokio::time::timeout;

/// The timeout for resolving the broker's name, and for connecting to each of its addresses.
const TCP_TIMEOUT: Duration = Duration::from_secs(3);

/// One host of a URL.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Host {
    /// A name or an IP address. An IPv6 address has no brackets.
    pub(crate) name: String,
    pub(crate) port: u16,
}

impl Host {
    async fn addresses(&self) -> io::Result<Vec<SocketAddr>> {
        // An IP address needs no lookup, and so no thread.
        if let Ok(address) = self.name.parse() {
            return Ok(vec![SocketAddr::new(address, self.port)]);
        }
        let Self { name, port } = self.clone();
        spawn_blocking(move || lookup::addresses(&name, port)).await?
    }

    /// The addresses to pass to a client library that resolves names itself. This is normally just
    /// the name and port. In a static (musl) binary, however, the library cannot resolve some
    /// names, such as those of mDNS. So there the name is resolved here, by `lookup`, which also
    /// asks the system's `getent`. If that fails, the library gets the name and reports the error
    /// itself.
    pub(super) async fn for_library(&self) -> Vec<String> {
        if cfg!(target_env = "musl")
            && let Ok(Ok(addresses)) = timeout(TCP_TIMEOUT, self.addresses()).await
        {
            return addresses.iter().map(ToString::to_string).collect();
        }
        vec![self.to_string()]
    }
}

impl fmt::Display for Host {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { name, port } = self;
        if name.contains(':') { write!(f, "[{name}]:{port}") } else { write!(f, "{name}:{port}") }
    }
}

/// Connects to the first node that responds. A *node* is one address of one of the `hosts`. Each
/// node has its own timeout, so that all are tried.
///
/// `node` holds the address of the previous connection, so that the other nodes are tried first,
/// and is set to the new address. The error lists why the nodes failed. It omits their addresses,
/// so that its text is the same after each attempt.
pub(super) async fn reach_hosts<'a>(
    hosts: &'a [Host],
    node: &mut Option<SocketAddr>,
) -> Result<(TcpStream, &'a Host), String> {
    let timed_out = || format!("no response in {TCP_TIMEOUT:?}");
    let mut reasons = BTreeSet::new();
    let mut nodes = Vec::new();
    for host in hosts {
        match timeout(TCP_TIMEOUT, host.addresses()).await {
            Ok(Ok(addresses)) => nodes.extend(addresses.into_iter().map(|address| (host, address))),
            Ok(Err(error)) => {
                reasons.insert(error.to_string());
            }
            Err(_) => {
                reasons.insert(timed_out());
            }
        }
    }
    let addresses: Vec<SocketAddr> = nodes.iter().map(|(_, address)| *address).collect();
    // With several hosts, start at a random one, so that the nodes of a cluster share the load.
    let first = if hosts.len() > 1 { fastrand::usize(..) } else { 0 };
    nodes.rotate_left(next_node(&addresses, *node, first));
    for (host, address) in nodes {
        match timeout(TCP_TIMEOUT, TcpStream::connect(address)).await {
            Ok(Ok(tcp)) => {
                *node = Some(address);
                return Ok((tcp, host));
            }
            Ok(Err(error)) => {
                reasons.insert(error.to_string());
            }
            Err(_) => {
                reasons.insert(timed_out());
            }
        }
    }
    if reasons.is_empty() {
        reasons.insert("the name has no address".to_owned());
    }
    Err(reasons.into_iter().collect::<Vec<_>>().join("; "))
}

/// The index of the node to try first, which is the node after `last`. If `last` is not in `nodes`,
/// it is `first` modulo the number of nodes.
fn next_node(nodes: &[SocketAddr], last: Option<SocketAddr>, first: usize) -> usize {
    let behind_last = nodes.iter().rposition(|node| Some(*node) == last).map(|at| at + 1);
    behind_last.unwrap_or(first).checked_rem(nodes.len()).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_node_has_its_turn() {
        let nodes = ["[::1]:5672", "192.0.2.1:5672", "192.0.2.1:5673"]
            .map(|text| text.parse::<SocketAddr>().unwrap());
        let mut last = None;
        let tried = [1, 0, 0, 0].map(|first| {
            let next = next_node(&nodes, last, first);
            last = Some(nodes[next]);
            next
        });
        assert_eq!(tried, [1, 2, 0, 1]);
        assert_eq!(next_node(&nodes, "192.0.2.9:5672".parse().ok(), 5), 2, "its name has changed");
        assert_eq!(next_node(&[], last, 7), 0);
    }
}

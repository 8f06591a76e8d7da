//! Describes how users reach the dashboard, and derives the web server's settings from that.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::path::Path;

use crate::hub::address::for_url;
use crate::hub::certificate_authority::DASHBOARD_CERTIFICATE;
use crate::hub::record::OperatorCertificate;
use crate::hub::renewal::operator_certificate_dir;

/// Listening on a lower port needs a capability.
const FIRST_FREE_PORT: u16 = 1024;

/// Where the dashboard's certificate comes from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Https {
    Hub,
    Files(OperatorCertificate),
    /// A reverse proxy terminates TLS. `trusted` lists the addresses of proxies on other hosts.
    Proxy {
        trusted: Option<String>,
    },
}

/// The address, port and certificate with which users reach the dashboard.
#[derive(Debug, Clone)]
pub(super) struct DashboardAccess {
    pub(super) address: String,
    pub(super) https: Https,
    pub(super) port: u16,
    /// The address on which the web server listened before this setup.
    pub(super) former: SocketAddr,
    /// Whether hosts may reach the broker through the dashboard's port.
    pub(super) relay: bool,
    /// The comma-separated host names that the web server already accepts.
    pub(super) allowed_hosts: Option<String>,
    pub(super) base_path: Option<String>,
}

impl Https {
    pub(super) const fn files(&self) -> Option<&OperatorCertificate> {
        match self {
            Self::Files(files) => Some(files),
            Self::Hub | Self::Proxy { .. } => None,
        }
    }
}

impl DashboardAccess {
    pub(super) fn url(&self) -> String {
        let is_default = self.port == 443 || matches!(self.https, Https::Proxy { .. });
        let port = if is_default { String::new() } else { format!(":{}", self.port) };
        let path = self.base_path.as_deref().unwrap_or_default().trim_matches('/');
        let end = if path.is_empty() { "" } else { "/" };
        format!("https://{}{port}/{path}{end}", for_url(&self.address))
    }

    /// Whether only a reverse proxy on this host should reach the web server.
    pub(super) fn is_local(&self) -> bool {
        self.https == Https::Proxy { trusted: None }
    }

    /// The address to listen on. A specific address that the operator chose, such as a VPN's, is
    /// kept.
    pub(super) fn listen(&self) -> SocketAddr {
        let address = match self.former.ip() {
            _ if self.is_local() => IpAddr::from(Ipv4Addr::LOCALHOST),
            former if !former.is_loopback() && former != Ipv4Addr::UNSPECIFIED => former,
            _ if self.address.parse::<Ipv6Addr>().is_ok() => Ipv6Addr::UNSPECIFIED.into(),
            _ => Ipv4Addr::UNSPECIFIED.into(),
        };
        SocketAddr::new(address, self.port)
    }

    /// The web server's environment variables. A value of `None` removes the variable.
    /// `broker_port` is `None` if the operator manages the broker. The operator then also sets
    /// `RESOURCES_RELAY`, the address to which the web server relays the connections of hosts.
    pub(super) fn variables(
        &self,
        tls_dir: &Path,
        broker_port: Option<u16>,
    ) -> Vec<(&'static str, Option<String>)> {
        let is_local = self.is_local();
        let mut variables = vec![
            ("RESOURCES_LISTEN", Some(self.listen().to_string())),
            ("RESOURCES_ALLOW_REMOTE", (!is_local).then(|| "true".to_owned())),
        ];
        variables.extend(self.access_variables(tls_dir, is_local));
        if broker_port.is_some() || !self.relay {
            let target = broker_port.filter(|_| self.relay).map(|port| format!("127.0.0.1:{port}"));
            variables.push(("RESOURCES_RELAY", target));
        }
        if let Https::Proxy { trusted } = &self.https {
            variables.push(("RESOURCES_TRUSTED_PROXY", trusted.clone()));
        }
        variables
    }

    /// The variables that the package and Compose have in common. Set `needs_names` if the web
    /// server will accept only the host names in `RESOURCES_ALLOWED_HOST`. That variable is then
    /// always set. Otherwise it is updated only if it was set before.
    pub(super) fn access_variables(
        &self,
        tls_dir: &Path,
        needs_names: bool,
    ) -> [(&'static str, Option<String>); 5] {
        let dir = match self.https {
            Https::Hub => Some(tls_dir.join(DASHBOARD_CERTIFICATE)),
            Https::Files(_) => Some(operator_certificate_dir(tls_dir)),
            Https::Proxy { .. } => None,
        };
        let file = |name: &str| Some(dir.as_ref()?.join(name).display().to_string());
        [
            ("RESOURCES_LOGIN", Some("required".to_owned())),
            ("RESOURCES_ALLOWED_HOST", self.allowed_hosts(needs_names)),
            ("RESOURCES_TLS_CERTIFICATE", file("certificate.pem")),
            ("RESOURCES_TLS_KEY", file("key.pem")),
            ("RESOURCES_BASE_PATH", self.base_path.clone()),
        ]
    }

    /// Lists the hub's address first, because the web server uses the first name in its own URL.
    fn allowed_hosts(&self, needs_names: bool) -> Option<String> {
        let own = for_url(&self.address);
        let Some(before) = &self.allowed_hosts else { return needs_names.then_some(own) };
        let others = before.split(',').map(str::trim).filter(|name| *name != own);
        Some([own.as_str()].into_iter().chain(others).collect::<Vec<_>>().join(","))
    }

    /// The systemd drop-in that lets the web server read its key and, if necessary, bind a low
    /// port.
    pub(super) fn drop_in(&self, group: &str) -> String {
        let low_port = "AmbientCapabilities=CAP_NET_BIND_SERVICE\n\
                        CapabilityBoundingSet=CAP_NET_BIND_SERVICE\n\
                        PrivateUsers=no\n";
        format!(
            "# `resources setup` writes this file.\n[Service]\nSupplementaryGroups={group}\n{}",
            if self.port < FIRST_FREE_PORT { low_port } else { "" }
        )
    }
}

#[cfg(test)]
mod tests;

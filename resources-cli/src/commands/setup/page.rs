//! How others reach the page, and the settings of the web server for that.

use std::net::Ipv6Addr;
use std::path::Path;

use crate::hub::address::in_url;
use crate::hub::record::PageFiles;
use crate::hub::renewal::page_copy;

/// The name of the page's certificate among those of the hub.
pub(super) const CERTIFICATE: &str = "page";

/// Lower ports need a capability.
const FIRST_FREE_PORT: u16 = 1024;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Https {
    Hub,
    Files(PageFiles),
    /// `trusted` has the addresses of proxies on other machines.
    Proxy {
        trusted: Option<String>,
    },
}

#[derive(Debug, Clone)]
pub(super) struct Page {
    pub(super) address: String,
    pub(super) https: Https,
    pub(super) port: u16,
    pub(super) former_port: u16,
    pub(super) relay: bool,
    /// The names that the server accepts already, with commas.
    pub(super) allowed_hosts: Option<String>,
    pub(super) base_path: Option<String>,
}

impl Https {
    pub(super) const fn files(&self) -> Option<&PageFiles> {
        match self {
            Self::Files(files) => Some(files),
            Self::Hub | Self::Proxy { .. } => None,
        }
    }
}

impl Page {
    pub(super) fn url(&self) -> String {
        let is_default = self.port == 443 || matches!(self.https, Https::Proxy { .. });
        let port = if is_default { String::new() } else { format!(":{}", self.port) };
        let path = self.base_path.as_deref().unwrap_or_default().trim_matches('/');
        let end = if path.is_empty() { "" } else { "/" };
        format!("https://{}{port}/{path}{end}", in_url(&self.address))
    }

    /// The variables of the web server; `None` for those that it must not have.
    pub(super) fn variables(
        &self,
        certificates: &Path,
        broker_port: u16,
    ) -> Vec<(&'static str, Option<String>)> {
        let folder = match self.https {
            Https::Hub => Some(certificates.join(CERTIFICATE)),
            Https::Files(_) => Some(page_copy(certificates)),
            Https::Proxy { .. } => None,
        };
        let file = |name: &str| Some(folder.as_ref()?.join(name).display().to_string());
        let is_local = self.https == Https::Proxy { trusted: None };
        let listen = match self.address.parse::<Ipv6Addr>() {
            _ if is_local => "127.0.0.1",
            Ok(_) => "[::]",
            Err(_) => "0.0.0.0",
        };
        let mut variables = vec![
            ("RESOURCES_LISTEN", Some(format!("{listen}:{}", self.port))),
            ("RESOURCES_ALLOW_REMOTE", (!is_local).then(|| "true".to_owned())),
            ("RESOURCES_LOGIN", Some("required".to_owned())),
            ("RESOURCES_ALLOWED_HOST", self.allowed_hosts(is_local)),
            ("RESOURCES_TLS_CERTIFICATE", file("certificate.pem")),
            ("RESOURCES_TLS_KEY", file("key.pem")),
            ("RESOURCES_RELAY", self.relay.then(|| format!("127.0.0.1:{broker_port}"))),
        ];
        if let Https::Proxy { trusted } = &self.https {
            variables.push(("RESOURCES_TRUSTED_PROXY", trusted.clone()));
        }
        variables
    }

    /// A server that others reach accepts any name until it has a list.
    fn allowed_hosts(&self, is_local: bool) -> Option<String> {
        let own = in_url(&self.address);
        let Some(before) = &self.allowed_hosts else { return is_local.then_some(own) };
        let mut names: Vec<&str> = before.split(',').map(str::trim).collect();
        if !names.contains(&own.as_str()) {
            names.push(&own);
        }
        Some(names.join(","))
    }

    /// What the unit of the web server needs in addition.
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
mod tests {
    use super::*;
    use crate::hub::variables::with_variables;

    fn page(https: Https) -> Page {
        Page {
            address: "hub.example.com".to_owned(),
            https,
            port: 8888,
            former_port: 8888,
            relay: false,
            allowed_hosts: None,
            base_path: None,
        }
    }

    fn settings(before: &str, page: &Page) -> String {
        with_variables(before, &page.variables(Path::new("/tls"), 5671))
    }

    #[test]
    fn behind_a_local_proxy_the_page_is_closed_to_other_machines_again() {
        let direct = settings("", &Page { relay: true, ..page(Https::Hub) });
        assert_eq!(
            direct,
            "RESOURCES_LISTEN=0.0.0.0:8888\n\
             RESOURCES_ALLOW_REMOTE=true\n\
             RESOURCES_LOGIN=required\n\
             RESOURCES_TLS_CERTIFICATE=/tls/page/certificate.pem\n\
             RESOURCES_TLS_KEY=/tls/page/key.pem\n\
             RESOURCES_RELAY=127.0.0.1:5671\n"
        );
        assert_eq!(
            settings(&direct, &page(Https::Proxy { trusted: None })),
            "RESOURCES_LISTEN=127.0.0.1:8888\n\
             RESOURCES_LOGIN=required\n\
             RESOURCES_ALLOWED_HOST=hub.example.com\n"
        );
    }

    #[test]
    fn names_of_the_operator_stay_allowed() {
        for before in ["old", "old, hub.example.com"] {
            let page = Page { allowed_hosts: Some(before.to_owned()), ..page(Https::Hub) };
            assert_eq!(page.allowed_hosts(false).unwrap(), "old,hub.example.com");
        }
    }

    #[test]
    fn the_url_has_the_port_only_where_browsers_need_it() {
        let proxy = page(Https::Proxy { trusted: None });
        let low = Page { port: 443, address: "2001:db8::1".to_owned(), ..page(Https::Hub) };
        assert_eq!(page(Https::Hub).url(), "https://hub.example.com:8888/");
        assert_eq!(low.url(), "https://[2001:db8::1]/");
        assert!(low.drop_in("a").contains("CAP_") && !proxy.drop_in("a").contains("CAP_"));
        let below = Page { base_path: Some("/monitor".to_owned()), ..proxy };
        assert_eq!(below.url(), "https://hub.example.com/monitor/");
    }
}

//! Explains to a person why the server rejected the host name or the plain HTTP of their request,
//! and how to fix that for the way this hub is installed.

use axum::http::StatusCode;
use axum::http::header::CONTENT_SECURITY_POLICY;
use axum::response::{Html, IntoResponse as _, Response};
use resources_service::hub_layout::HubLayout;

use crate::access::ConnectionInfo;
use crate::config::NAME_IN_COMPOSE;
use crate::error::HtmlError;
use crate::protocol::Remedy;
use crate::security::{Network, is_loopback};

/// The content security policy of the remedy page. It allows inline styles, because the page cannot
/// load a style sheet: the server would reject that request for the same reason as the first.
const POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'";

/// A request that was rejected for its host name or its transport.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RejectedRequest<'a> {
    pub(crate) hub_layout: Option<HubLayout>,
    /// The name by which the request addresses the server.
    pub(crate) host: &'a str,
    pub(crate) connection: ConnectionInfo,
}

impl RejectedRequest<'_> {
    /// The remedy for a host name that is not allowed.
    pub(crate) fn unknown_name(self) -> Remedy {
        let (host, peer) = (self.host, self.connection.peer);
        let cause = format!(
            "The request from {peer} asks for {host}, and this hub is not set up for that name. If it \
             is your hub's name"
        );
        let flags = match self.connection {
            ConnectionInfo { is_forwarded: false, .. } => String::new(),
            ConnectionInfo { is_trusted: true, .. } => " --certificate proxy".to_owned(),
            _ => format!(" --trusted-proxy {}", self.proxy()),
        };
        self.remedy(&cause, &flags, &format!("add it to {}", self.setting("allowed-host")))
    }

    /// The remedy for a request over plain HTTP, or through an untrusted reverse proxy.
    pub(crate) fn plain_http(self) -> Remedy {
        let ConnectionInfo { peer, is_forwarded, is_trusted, .. } = self.connection;
        if is_forwarded && is_trusted {
            let text = format!(
                "The reverse proxy at {peer} does not say that your browser uses HTTPS. Open the \
                 dashboard with https://, and let the proxy send X-Forwarded-Proto."
            );
            return Remedy { text, command: None };
        }
        if !is_forwarded {
            let cause = format!(
                "The request from {peer} used plain HTTP, so others on the network could read your \
                 password. To turn on HTTPS"
            );
            let by_hand = format!(
                "set {}, or use a reverse proxy that sends X-Forwarded-Proto",
                self.setting("tls-certificate")
            );
            return self.remedy(&cause, "", &by_hand);
        }
        let cause = format!(
            "The request came through a reverse proxy at {peer}, which this hub does not trust. If it \
             is your proxy"
        );
        let proxy = self.proxy();
        let mut by_hand = format!("add {proxy} to {}", self.setting("trusted-proxy"));
        if proxy == Network::LOCAL_SUBNETS {
            by_hand += ", and publish the container's port only on 127.0.0.1";
        }
        self.remedy(&cause, &format!(" --trusted-proxy {proxy}"), &by_hand)
    }

    /// The value of `--trusted-proxy` that covers the peer. In a Docker network its address can
    /// change, so the keyword for the local subnets is used there.
    fn proxy(self) -> String {
        let peer = self.connection.peer;
        let is_in_docker =
            matches!(self.hub_layout, Some(HubLayout::Compose | HubLayout::Container))
                && Network::local_subnets().is_ok_and(|subnets| subnets.contains(peer));
        if is_in_docker { Network::LOCAL_SUBNETS.to_owned() } else { peer.to_string() }
    }

    /// Builds a remedy from `cause` and the hub's setup command with `flags`. If the hub has no
    /// setup command, `by_hand` says what to do instead.
    fn remedy(self, cause: &str, flags: &str, by_hand: &str) -> Remedy {
        // The client chose the name, and somebody may paste the command into a shell, so allow only
        // harmless characters.
        let name = self.host.trim_matches(['[', ']']);
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b".-:".contains(&byte);
        // A reverse proxy may send an internal name in `Host`, such as `localhost`. Do not suggest
        // that name, because the setup command makes it the address at which hosts reach the hub.
        let is_internal = is_loopback(self.host) || name == NAME_IN_COMPOSE;
        let name = Some(name)
            .filter(|name| name.bytes().all(is_plain) && !name.starts_with('-') && !is_internal);
        let command = self
            .hub_layout
            .and_then(|hub_layout| hub_layout.setup_command(name.unwrap_or("ADDRESS")));
        let text = match (self.hub_layout, &command) {
            (_, None) => format!("{cause}, {by_hand}."),
            (Some(HubLayout::Compose), _) => {
                format!("{cause}, run this on the hub, in the directory of docker-compose.yml:")
            }
            _ => format!("{cause}, run this on the hub:"),
        };
        Remedy { text, command: command.map(|command| command + flags) }
    }

    /// Names the setting `flag` as this hub's operator knows it: an environment variable in a
    /// container, and otherwise the flag.
    fn setting(self, flag: &str) -> String {
        if self.hub_layout == Some(HubLayout::Container) {
            let name = flag.to_ascii_uppercase().replace('-', "_");
            format!("the container's environment variable RESOURCES_{name}")
        } else {
            format!("the server's --{flag}")
        }
    }
}

/// Responds with an HTML page that shows `remedy`.
pub(crate) fn page(status: StatusCode, heading: &str, remedy: &Remedy) -> Response {
    let escaped = |text: &str| text.replace('&', "&amp;").replace('<', "&lt;");
    let command =
        remedy.command.as_deref().map(|command| format!("<pre>{}</pre>", escaped(command)));
    let html = format!(
        include_str!("remedy.html"),
        heading = escaped(heading),
        text = escaped(&remedy.text),
        command = command.unwrap_or_default()
    );
    (status, [(CONTENT_SECURITY_POLICY, POLICY)], axum::Extension(HtmlError), Html(html))
        .into_response()
}

#[cfg(test)]
mod tests {
    use axum::http::HeaderMap;

    use super::*;
    use crate::access::Peer;

    fn rejected<'a>(
        hub_layout: Option<HubLayout>,
        host: &'a str,
        peer: &str,
        is_proxy: bool,
    ) -> RejectedRequest<'a> {
        let mut headers = HeaderMap::new();
        if is_proxy {
            headers.insert("x-forwarded-for", "198.51.100.1".parse().unwrap());
        }
        let peer = Peer { address: peer.parse().unwrap(), is_tls: false, is_owner: false };
        RejectedRequest {
            hub_layout,
            host,
            connection: ConnectionInfo::new(peer, host, &headers, &[]),
        }
    }

    #[test]
    fn each_kind_of_hub_has_its_own_remedy_which_names_the_peer() {
        for (hub_layout, for_name, for_proxy) in [
            (Some(HubLayout::Compose), "./open-hub.sh nas", "nas --trusted-proxy 224.0.0.7"),
            (
                Some(HubLayout::Package),
                "sudo resources setup --address nas",
                "--trusted-proxy 224.0.0.7",
            ),
            (Some(HubLayout::Container), "RESOURCES_ALLOWED_HOST.", "RESOURCES_TRUSTED_PROXY."),
            (None, "--allowed-host.", "224.0.0.7 to the server's --trusted-proxy."),
        ] {
            let name = rejected(hub_layout, "nas", "224.0.0.7", false).unknown_name();
            let proxy = rejected(hub_layout, "nas", "224.0.0.7", true).plain_http();
            for (Remedy { text, command }, expected) in [(name, for_name), (proxy, for_proxy)] {
                assert!(text.contains("224.0.0.7"), "{text}");
                let remedy = command.unwrap_or(text);
                assert!(remedy.ends_with(expected), "{remedy}");
            }
        }
    }

    #[test]
    fn a_new_name_keeps_the_hub_open_to_the_proxy_that_asked_for_it() {
        for (peer, flags) in [
            ("224.0.0.7", "nas --trusted-proxy 224.0.0.7"),
            ("127.0.0.1", "nas --certificate proxy"),
        ] {
            let remedy = rejected(Some(HubLayout::Package), "nas", peer, true).unknown_name();
            assert!(remedy.command.unwrap().ends_with(flags), "{peer}");
        }
    }

    #[test]
    fn a_trusted_proxy_lacks_only_a_header() {
        let remedy = rejected(Some(HubLayout::Package), "nas", "127.0.0.1", true).plain_http();
        assert!(remedy.text.contains("X-Forwarded-Proto") && remedy.command.is_none());
    }

    #[test]
    fn a_name_that_a_shell_would_run_or_no_host_could_use_is_in_no_command() {
        for host in ["$(id)", "a;b", "a'b", "--relay", "127.0.0.1", "[::1]", "resources-web"] {
            let remedy =
                rejected(Some(HubLayout::Compose), host, "192.0.2.7", false).unknown_name();
            assert_eq!(remedy.command.unwrap(), "./open-hub.sh ADDRESS");
        }
    }
}

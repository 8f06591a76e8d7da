//! Finds the web server of this hub by the settings of its service.

use std::net::SocketAddr;

use reqwest::StatusCode;
use resources_core::service::{Failure, Unit, now_ms};
use resources_core::text::parse_listen_address;
use resources_web::BasePath;
use serde::de::IgnoredAny;

use super::certificates;
use super::finding::Findings;
use crate::commands::up::reachable;
use crate::http::{ApiClient, ApiError, TokenArgs, parse_base};

/// The default value of `--listen`.
const DEFAULT_LISTEN: &str = "127.0.0.1:8888";

/// The scheme, address and base path at which the web server serves.
#[derive(Debug, PartialEq, Eq)]
struct Place {
    scheme: &'static str,
    listen: SocketAddr,
    path: String,
}

impl Place {
    fn of(unit: &Unit) -> Result<Self, String> {
        let listen = unit.variable("RESOURCES_LISTEN").unwrap_or(DEFAULT_LISTEN);
        let path = BasePath::parse(unit.variable("RESOURCES_BASE_PATH").unwrap_or("/"))?;
        let has_tls = unit.variable("RESOURCES_TLS_CERTIFICATE").is_some();
        let scheme = if has_tls { "https" } else { "http" };
        Ok(Self { scheme, listen: parse_listen_address(listen, 8888)?, path: path.to_string() })
    }
}

/// Returns the client for the web server's checks. That is `named`, the client for `--web`, unless
/// it lacks a required token. Otherwise it is a client for the server of `unit`, whose address is
/// checked here.
///
/// Fails if the token file cannot be read.
pub(super) async fn client(
    named: Option<ApiClient>,
    unit: Option<&Unit>,
    token: &TokenArgs,
    findings: &mut Findings,
) -> Result<Option<ApiClient>, Failure> {
    let Some(unit) = unit else { return Ok(named) };
    let running = unit.running();
    if let Some(named) = named {
        let answer = named.get::<IgnoredAny>(&["api", "v1", "history"]).await;
        let is_closed = answer.is_err_and(|error| {
            matches!(error.status(), Some(StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN))
        });
        if !is_closed || named.has_token() || running.is_none() {
            return Ok(Some(named));
        }
        let text = format!("{} requires sign-in, so this hub's server is checked", named.base());
        findings.ok("web", text);
        if let Some(der) = named.certificate().await {
            certificates::judge_shown(
                &format!("that of {}", named.base()),
                &der,
                now_ms(),
                findings,
            );
        }
    }
    let name = unit.name();
    let Some(running) = running else {
        let advice =
            format!("see `systemctl status {name}`; mask it if this host should have no dashboard");
        findings.wrong("web", format!("{name} is not running"), &advice);
        return Ok(None);
    };
    let Place { scheme, listen, path } = Place::of(&running).map_err(Failure::failed)?;
    let base = |start: String| parse_base(&(start + &path)).map_err(Failure::failed);
    let by_address = base(format!("{scheme}://localhost:{}", listen.port()))?;
    let by_address = ApiClient::of_this_machine(by_address, reachable(listen));
    let page = format!("{scheme}://{listen}{path}");
    if let Err(ApiError::Unreachable { reason, .. }) =
        by_address.get::<IgnoredAny>(&["healthz"]).await
    {
        let text = format!("{name} does not respond at {page}: {reason}");
        findings.wrong("web", text, &format!("see `journalctl -u {name}`"));
        return Ok(None);
    }
    findings.ok("web", format!("{name} serves {page}"));
    let (socket, base) = (running.path("RESOURCES_LOCAL_SOCKET"), base("http://localhost".into())?);
    let Some(by_socket) = socket.and_then(|socket| ApiClient::over_socket(base, &socket)) else {
        return by_address.sending(token).map(Some);
    };
    if let Some(der) = by_address.certificate().await {
        certificates::judge_shown("the web server's certificate", &der, now_ms(), findings);
    }
    Ok(Some(by_socket))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_place_of_the_server_follows_the_settings_of_its_unit() {
        let place = |variables: &str| {
            let shown = format!("LoadState=loaded\nEnvironment={variables}");
            let unit = Unit::from_properties("resources-web.service", &shown).unwrap().unwrap();
            let Place { scheme, listen, path } = Place::of(&unit).unwrap();
            format!("{scheme}://{listen}{path}")
        };
        assert_eq!(place(""), "http://127.0.0.1:8888/");
        let set = "RESOURCES_LISTEN=0.0.0.0:443 RESOURCES_BASE_PATH=/monitor RESOURCES_TLS_CERTIFICATE=/c";
        assert_eq!(place(set), "https://0.0.0.0:443/monitor/");
    }
}

//! Finds the web server, and checks that it responds and requires sign-in. It also runs the checks
//! of `storage`, `alerts` and `hosts` that use the server's API.

use std::net::SocketAddr;

use reqwest::StatusCode;
use resources_core::bus::BusConfig;
use resources_core::service::{Failure, Unit, now_ms};
use resources_model::contract::AlertMessage;
use resources_model::remedy;
use resources_model::text::parse_listen_address;
use resources_service::hub_layout::HubLayout;
use resources_web::BasePath;
use resources_web::protocol::{AlertList, ApiErrorCode, Login, LoginState};
use serde::de::IgnoredAny;

use super::findings::Findings;
use super::{alerts, certificates, hosts, samples, storage};
use crate::commands::up::reachable;
use crate::http::{ApiClient, ApiError, TokenArgs, parse_base};

/// The default value of `--listen`.
const DEFAULT_LISTEN: &str = "127.0.0.1:8888";

/// The messages with which an older web server, which sends no error code, reports an unusable
/// users file. They must match the text of released versions, so do not reword them.
const RELEASED_USERS_FILE_ERRORS: [&str; 2] =
    ["the users file is damaged", "the users file cannot be used"];

/// The scheme, address and base path at which the web server serves.
#[derive(Debug, PartialEq, Eq)]
struct Endpoint {
    scheme: &'static str,
    listen: SocketAddr,
    path: String,
}

impl Endpoint {
    fn of(unit: &Unit) -> Result<Self, String> {
        let listen = unit.variable("RESOURCES_LISTEN").unwrap_or(DEFAULT_LISTEN);
        let path = BasePath::parse(unit.variable("RESOURCES_BASE_PATH").unwrap_or("/"))?;
        let has_tls = unit.variable("RESOURCES_TLS_CERTIFICATE").is_some();
        let scheme = if has_tls { "https" } else { "http" };
        Ok(Self { scheme, listen: parse_listen_address(listen, 8888)?, path: path.to_string() })
    }
}

/// Returns the client for the web server's checks.
///
/// `named` is the client for `--web`, if that flag is given. It is normally the result. Without
/// `--web`, or if that server requires sign-in and no token was given, the result is instead a
/// client for this hub's own web server. `unit` is the systemd unit of the hub's web server. Before
/// using that server, this function checks that it responds at its address.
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
        let response = named.get::<IgnoredAny>(&["api", "v1", "history"]).await;
        let is_closed = response.is_err_and(|error| {
            matches!(error.status(), Some(StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN))
        });
        if !is_closed || named.has_token() || running.is_none() {
            return Ok(Some(named));
        }
        let text = format!("{} requires sign-in, so this hub's server is checked", named.base());
        findings.ok("web", text);
        if let Some(der) = named.certificate().await {
            certificates::check_presented(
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
    let Endpoint { scheme, listen, path } = Endpoint::of(&running).map_err(Failure::failed)?;
    let base = |start: String| parse_base(&(start + &path)).map_err(Failure::failed);
    let by_address = base(format!("{scheme}://localhost:{}", listen.port()))?;
    let by_address = ApiClient::for_local_server(by_address, reachable(listen));
    let dashboard_url = format!("{scheme}://{listen}{path}");
    if let Err(ApiError::Unreachable { reason, .. }) =
        by_address.get::<IgnoredAny>(&["healthz"]).await
    {
        let text = format!("{name} does not respond at {dashboard_url}: {reason}");
        findings.wrong("web", text, &format!("see `journalctl -u {name}`"));
        return Ok(None);
    }
    findings.ok("web", format!("{name} serves {dashboard_url}"));
    let (socket, base) = (running.path("RESOURCES_LOCAL_SOCKET"), base("http://localhost".into())?);
    let Some(by_socket) = socket.and_then(|socket| ApiClient::over_socket(base, &socket)) else {
        return by_address.sending(token).map(Some);
    };
    if let Some(der) = by_address.certificate().await {
        certificates::check_presented("the web server's certificate", &der, now_ms(), findings);
    }
    Ok(Some(by_socket))
}

/// The web server's base path, from this container's environment.
pub(super) fn container_base_path() -> String {
    let base_path = BasePath::parse(&std::env::var("RESOURCES_BASE_PATH").unwrap_or_default());
    base_path.map_or_else(|_| "/".to_owned(), |path| path.to_string())
}

/// Returns a client for the web server of Docker Compose, which shares its socket with the broker's
/// container.
pub(super) fn compose_client(findings: &mut Findings) -> Option<ApiClient> {
    HubLayout::detect().filter(|layout| *layout == HubLayout::Compose)?;
    let socket = std::env::var_os("RESOURCES_LOCAL_SOCKET")?;
    let base = parse_base(&format!("http://localhost{}", container_base_path())).ok()?;
    let client = ApiClient::over_socket(base, socket.as_ref());
    if client.is_none() {
        let text = format!("resources-web does not respond at {}", socket.display());
        findings.wrong("web", text, "see `docker compose logs resources-web`");
    }
    client
}

/// Checks whether the web server requires sign-in. Returns `false` if nobody can use the server, in
/// which case its other checks are pointless.
pub(super) async fn check_sign_in(client: &ApiClient, findings: &mut Findings) -> bool {
    let is_usable = match client.get::<Login>(&["api", "v1", "session"]).await {
        Ok(login) => {
            report_sign_in(&login, findings);
            login.state != LoginState::NoUsers
        }
        Err(error) if is_users_file_unusable(&error) => {
            let message = error.to_string();
            let (cause, remedy) = remedy::split(&message);
            findings.wrong("sign-in", cause, remedy.unwrap_or("see its log"));
            false
        }
        // The other checks report a server that does not respond.
        Err(_) => true,
    };
    // The other checks may still be possible, because root's local socket needs no user.
    is_usable || client.get::<IgnoredAny>(&["api", "v1", "history"]).await.is_ok()
}

/// Whether `error` means that the server cannot use its users file. The status does not tell,
/// because a reverse proxy also responds with 503.
fn is_users_file_unusable(error: &ApiError) -> bool {
    match error {
        ApiError::Status { code: Some(code), .. } => *code == ApiErrorCode::UsersFileUnusable,
        ApiError::Status { code: None, text, .. } => {
            RELEASED_USERS_FILE_ERRORS.into_iter().any(|start| text.starts_with(start))
        }
        _ => false,
    }
}

fn report_sign_in(login: &Login, findings: &mut Findings) {
    match login.state {
        LoginState::NoUsers => findings.wrong(
            "sign-in",
            "the server finds no user, and does not serve this visitor without one",
            "on a new hub, create the first admin with the code in its log; otherwise its log \
             names the file: correct RESOURCES_USERS, restore the file, or run `resources user add \
             NAME --role admin`",
        ),
        LoginState::Off => {
            let role = login.role.map_or("none", |role| role.name());
            findings
                .ok("sign-in", format!("there is no user yet, and this visitor's role is {role}"));
        }
        LoginState::On | LoginState::Needed | LoginState::NeedsHttps => {
            findings.ok("sign-in", "everybody has to sign in");
        }
    }
}

/// Checks that the web server is ready, and then its history, alerts and hosts.
pub(super) async fn check(client: &ApiClient, config: &BusConfig, findings: &mut Findings) {
    let known = client.get::<hosts::Hosts>(&["api", "v1", "hosts"]).await;
    match &known {
        Err(error @ ApiError::Unreachable { .. }) => {
            let reason = error.to_string();
            let advice = certificates::advice(&reason, certificates::TRUST_WEB);
            let advice = advice.unwrap_or("start resources-web, or name it with --web");
            findings.wrong("web", reason, advice);
            return;
        }
        // The URL is probably wrong. A 404 can mean that it lacks the server's base path; `/readyz`
        // would not show that, as it is also served at the root. A redirect can mean that the
        // server requires HTTPS.
        Err(ApiError::Status { status, .. })
            if *status == StatusCode::NOT_FOUND || status.is_redirection() =>
        {
            let text = format!("there is no API of resources-web at {}", client.base());
            findings.wrong("web", text, &client.address_advice().await);
            return;
        }
        _ => {}
    }
    match client.get::<IgnoredAny>(&["readyz"]).await {
        Ok(_) => findings.ok("web", "is ready and connected to the broker"),
        Err(error) => findings.wrong(
            "web",
            format!("is not ready: {error}"),
            "check its broker URL and its log",
        ),
    }
    if let Some(der) = client.certificate().await {
        certificates::check_presented("the web server's certificate", &der, now_ms(), findings);
    }
    if known.as_ref().is_err_and(|error| error.status() == Some(StatusCode::UNAUTHORIZED)) {
        let advice = "create a token with `resources user token`, and pass it with --token-file";
        findings.wrong(
            "hosts",
            "the server requires sign-in, and no valid token was given",
            advice,
        );
        return;
    }
    storage::check(client, findings).await;
    check_alerts(client, findings).await;
    match known {
        Ok(known) => {
            let connections = hosts::tracker_connections(config).await;
            hosts::check(&known, &connections, findings);
        }
        Err(error) => findings.wrong("hosts", error.to_string(), "check the server's log"),
    }
}

/// Reports the host names that the observer has found to be shared. Also reports the observer's
/// state, unless the broker's checks have done so.
async fn check_alerts(client: &ApiClient, findings: &mut Findings) {
    let shared = [("kind", "failed"), ("resource", AlertMessage::SHARED_NAME), ("limit", "1000")];
    match client.get_with::<AlertList>(&["api", "v1", "alerts"], &shared).await {
        Ok(list) => {
            if !findings.has(|finding| finding.check == alerts::ALERTING_CHECK) {
                alerts::check_alerting_state(&list.alerting, findings);
            }
            list.alerts.iter().for_each(|alert| samples::report_shared_name(&alert.host, findings));
        }
        Err(error) => findings.wrong("alerts", error.to_string(), "check the server's log"),
    }
}

#[cfg(test)]
mod tests;

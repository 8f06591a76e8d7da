//! Prints the last lines of `docker compose up`: the URL to open, and how to create the first
//! admin.

use std::io::Write as _;
use std::net::IpAddr;
use std::time::Duration;

use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use crate::access::Admission;
use crate::config::Settings;
use crate::pipeline::{Pipeline, PipelineState};
use crate::state::AppState;

/// How long the first sample may take. `open-hub.sh` waits a little longer for these lines.
const START_TIMEOUT: Duration = Duration::from_secs(30);

/// The other services finish their startup logs within this time after the first sample. Waiting
/// this long puts the welcome lines last; no event from the other containers says when they are
/// done.
const LAST_LOG_LINES: Duration = Duration::from_secs(3);

/// Prints the welcome lines once a sample has passed through all services.
pub(super) async fn print(state: &AppState, mut pipeline: watch::Receiver<Pipeline>) {
    let Some(url) = published_url(&state.settings) else { return };
    let flowing = pipeline.wait_for(|pipeline| pipeline.state == PipelineState::Flowing);
    let mut text = if timeout(START_TIMEOUT, flowing).await.is_ok() {
        sleep(LAST_LOG_LINES).await;
        format!("\nThe hub is ready.\nOpen {url}\n")
    } else {
        format!("\nThe hub gets no samples; `docker compose logs` says why.\nOpen {url}\n")
    };
    if let Ok(Some(code)) = state.access.first_admin_code().await {
        let is_open =
            state.access.audience_at_start == Admission::Guests && !state.settings.serves_others();
        let form = if is_open { " in Settings > Users," } else { "" };
        text += &format!("Create the first admin{form} with the code {code}\n");
    }
    let setup =
        state.settings.hub_layout.and_then(|hub_layout| hub_layout.setup_command("ADDRESS"));
    if let Some(command) = setup.filter(|_| state.settings.args.public_name().is_none()) {
        text += &format!("To reach it from other devices, and to add hosts, run {command}\n");
    }
    // A closed standard output must not stop the server.
    std::io::stdout().write_all(text.as_bytes()).ok();
}

/// The URL for a browser outside of the container; `None` unless the published port is known.
pub(super) fn published_url(settings: &Settings) -> Option<String> {
    let args = &settings.args;
    let (bound, port) = (args.published_on.as_deref()?, args.published_port.as_deref()?);
    let path = &args.base_path;
    let has_proxy = !settings.has_tls() && !args.trusted_proxy.is_empty();
    let scheme = if settings.has_tls() { "https" } else { "http" };
    Some(match args.public_name() {
        Some(name) if has_proxy => format!("https://{name}{path}"),
        Some(name) if args.is_exposed() => format!("{scheme}://{name}:{port}{path}"),
        _ => {
            let address = bound.trim_matches(['[', ']']).parse::<IpAddr>();
            let is_local = address.is_ok_and(|it| it.is_unspecified() || it.is_loopback());
            format!("http://{}:{port}{path}", if is_local { "localhost" } else { bound })
        }
    })
}

#[cfg(test)]
mod tests {
    use clap::Parser as _;

    use super::*;
    use crate::CommandLine;

    #[test]
    fn the_url_is_one_that_a_browser_can_open() {
        let tls = "--tls-certificate a.pem --tls-key b.pem";
        for (bound, names, flags, expected) in [
            ("127.0.0.1", "localhost", "", "http://localhost:9000/"),
            ("0.0.0.0", "localhost", "", "http://localhost:9000/"),
            ("127.0.0.1", "nas", "", "http://localhost:9000/"),
            ("0.0.0.0", "nas,old", tls, "https://nas:9000/"),
            ("[::]", "[2001:db8::1]", tls, "https://[2001:db8::1]:9000/"),
            ("127.0.0.1", "nas", "--trusted-proxy local-subnets --base-path /a", "https://nas/a/"),
        ] {
            let line = format!(
                "web --history off --published-port 9000 --published-on {bound} --allowed-host \
                 {names},resources-web {flags}"
            );
            let settings = CommandLine::parse_from(line.split_whitespace()).web.settings().unwrap();
            assert_eq!(published_url(&settings).unwrap(), expected);
        }
    }
}

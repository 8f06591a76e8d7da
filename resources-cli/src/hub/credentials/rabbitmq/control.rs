//! Runs `rabbitmqctl`, and turns its output into values or errors.

use std::process::Stdio;
use std::time::Duration;

use resources_core::service::Failure;
use resources_model::text::clean;
use serde::Deserialize;
use tokio::process::Command;
use tokio::time::timeout;

/// The environment variable that replaces the command, for example with `docker compose exec -T
/// rabbitmq rabbitmqctl`.
const COMMAND: &str = "RABBITMQCTL";

/// The timeout of one call. A call takes about a second, and longer on a busy host.
const TIMEOUT: Duration = Duration::from_secs(60);

/// Erlang flags that make idle threads sleep immediately. By default they spin, which makes each
/// call several times slower on a busy host.
const NO_BUSY_WAIT: &str = "+sbwt none +sbwtdcpu none +sbwtdio none";

pub(super) async fn run_json<T: for<'de> Deserialize<'de>>(
    arguments: &[&str],
) -> Result<T, Failure> {
    let text = run(&[arguments, &["--formatter", "json"]].concat()).await?;
    parse(arguments[0], &text)
}

/// Parses the JSON that `command` printed. The error does not quote it, as it may contain password
/// hashes.
pub(super) fn parse<T: for<'de> Deserialize<'de>>(command: &str, text: &str) -> Result<T, Failure> {
    serde_json::from_str(text).map_err(|error| {
        failure!(
            "cannot read what `rabbitmqctl {command}` says, in line {}, column {}",
            error.line(),
            error.column()
        )
    })
}

/// Runs `rabbitmqctl`, and returns what it prints.
pub(super) async fn run(arguments: &[&str]) -> Result<String, Failure> {
    let text = std::env::var(COMMAND).unwrap_or_default();
    let mut words = clean(&text).split_whitespace();
    let program = words.next().unwrap_or("rabbitmqctl");
    let failed = |reason: String| {
        failure!(
            "`{program} {}` failed: {reason}; run this as root beside the broker",
            arguments[0]
        )
    };
    let child = Command::new(program)
        .args(words)
        .arg("--quiet")
        .args(arguments)
        // Otherwise an interrupted Erlang would write a crash dump into the working directory.
        .env("ERL_CRASH_DUMP_BYTES", "0")
        .env("ERL_AFLAGS", std::env::var_os("ERL_AFLAGS").unwrap_or_else(|| NO_BUSY_WAIT.into()))
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .kill_on_drop(true)
        .spawn()
        .map_err(|error| failed(error.to_string()))?;
    let output = timeout(TIMEOUT, child.wait_with_output())
        .await
        .map_err(|_| failed(format!("it did not finish within {TIMEOUT:?}")))?
        .map_err(|error| failed(error.to_string()))?;
    if output.status.success() {
        return Ok(String::from_utf8_lossy(&output.stdout).into_owned());
    }
    let text = [output.stderr, output.stdout].concat();
    let text = String::from_utf8_lossy(&text);
    // Skip warnings that precede the error, such as one about a missing locale.
    let text = text.split_once("Error:").map_or(&*text, |(_, reason)| reason);
    let reason = text.lines().map(str::trim).find(|line| !line.is_empty());
    Err(failed(reason.unwrap_or("it gives no reason").to_owned()))
}

//! Writes and checks the health file of a service that has no HTTP server.
//!
//! The file contains the state of the broker connection, and any problems that parts of the service
//! have reported. It is rewritten every few seconds, so that a check in another process, such as a
//! container's health check or a cron job, also notices a service that is stuck or gone.

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use resources_service::{atomic_file, private};
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use super::{Failure, config_errors, file_parser, now_ms, problems};
use crate::bus::Link;
use resources_model::contract::ConfigError;

/// How often the file is written while nothing changes.
const REFRESH: Duration = Duration::from_secs(5);

/// A file older than this belongs to a process that hangs or is gone.
const STALE_MS: u64 = 15_000;

/// How another process checks the health of this service.
#[derive(Debug, Clone, Default, Args)]
#[command(next_help_heading = "Health")]
pub struct HealthArgs {
    /// Write the state of the broker connection to this file, for `--health-check`.
    #[arg(
        long,
        value_name = "FILE",
        env = "RESOURCES_HEALTH_FILE",
        value_parser = file_parser()
    )]
    pub health_file: Option<PathBuf>,

    /// Check a running service by its health file, and exit.
    ///
    /// The exit code is 0 if the service is connected to the broker and able to work, otherwise 1.
    #[arg(long, requires = "health_file")]
    pub health_check: bool,
}

/// Writes the health file at `path` now, and then every few seconds. After `stop` the file is
/// removed.
pub(super) fn keep_file(
    path: &Path,
    mut link: watch::Receiver<Link>,
    stop: CancellationToken,
) -> Result<JoinHandle<()>, Failure> {
    let path = path.to_owned();
    if let Err(error) = write(&path, &link.borrow_and_update()) {
        let reason = format!("--health-file {}: {error}", path.display());
        // Fail only for a wrong setting, such as a missing directory. A full disk must not keep the
        // service from working.
        if let wrong @ Failure::Settings(_) = Failure::caused_by(&error, reason) {
            return Err(wrong);
        }
    }
    let mut config_errors = config_errors();
    Ok(tokio::spawn(async move {
        let mut was_written = true;
        loop {
            tokio::select! {
                () = stop.cancelled() => break,
                changed = link.changed() => if changed.is_err() { break },
                Ok(()) = config_errors.changed() => {}
                () = tokio::time::sleep(REFRESH) => {}
            }
            // Clone the state instead of borrowing it during the write. A borrow would block every
            // update of the state until the disk is done.
            let now = link.borrow_and_update().clone();
            let written = write(&path, &now);
            if let (Err(error), true) = (&written, was_written) {
                tracing::warn!(%error, path = %path.display(), "cannot write the health file");
            }
            was_written = written.is_ok();
        }
        if let Err(error) = std::fs::remove_file(&path) {
            tracing::debug!(%error, path = %path.display(), "cannot remove the health file");
        }
    }))
}

/// Replaces the file in one step, so that no reader sees half of it.
fn write(path: &Path, link: &Link) -> std::io::Result<()> {
    let problems = problems();
    let config_errors = config_errors().borrow().clone();
    let health = serde_json::json!({
        "written_ms": now_ms(), "link": link, "troubles": problems, "mistakes": config_errors,
    });
    atomic_file::write_volatile(path, health.to_string().as_bytes(), private::MODE)
}

/// Checks a running service by its health file.
///
/// # Errors
/// Why it is not healthy.
pub fn check_health(path: &Path) -> Result<(), Failure> {
    let text = std::fs::read_to_string(path)
        .map_err(|error| Failure::failed(format!("{}: {error}", path.display())))?;
    check_content(&text, now_ms()).map_err(Failure::failed)
}

/// Reads the errors in a running service's settings files from its health file.
#[must_use]
pub fn read_config_errors(path: &Path) -> Vec<ConfigError> {
    let read = || {
        let mut health: serde_json::Value =
            serde_json::from_slice(&std::fs::read(path).ok()?).ok()?;
        serde_json::from_value(health.get_mut("mistakes")?.take()).ok()
    };
    read().unwrap_or_default()
}

fn check_content(text: &str, now_ms: u64) -> Result<(), String> {
    let health: serde_json::Value =
        serde_json::from_str(text).map_err(|error| format!("not a health file: {error}"))?;
    let written_ms = health["written_ms"].as_u64().ok_or("not a health file")?;
    let age_ms = now_ms.saturating_sub(written_ms);
    if age_ms > STALE_MS {
        return Err(format!("not written for {} s: the service hangs or is gone", age_ms / 1000));
    }
    let state = health["link"]["state"].as_str().ok_or("not a health file")?;
    let problems = health["troubles"].as_array().into_iter().flatten();
    let mut problems: Vec<_> =
        problems.filter_map(|problem| problem.as_str().map(str::to_owned)).collect();
    if state != "up" {
        let reason = health["link"]["reason"].as_str();
        let reason = reason.map(|reason| format!(": {reason}")).unwrap_or_default();
        problems.push(format!("the link to the broker is {state}{reason}"));
    }
    if problems.is_empty() { Ok(()) } else { Err(problems.join("; ")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[cfg(target_os = "linux")]
    #[tokio::test]
    async fn a_wrong_path_fails_the_startup_but_a_full_disk_does_not() {
        let dir = tempfile::tempdir().unwrap();
        std::os::unix::fs::symlink("/dev/full", dir.path().join("health.next")).unwrap();
        let link = watch::Sender::new(Link::since_now(crate::bus::LinkState::Up));
        let keep =
            |name| keep_file(&dir.path().join(name), link.subscribe(), CancellationToken::new());
        keep("health").unwrap().abort();
        assert!(matches!(keep("missing/health"), Err(Failure::Settings(_))));
    }

    #[test]
    fn a_service_is_healthy_while_its_file_is_fresh_and_its_link_up() {
        let file = |state: &str| format!(r#"{{"written_ms":1000,"link":{{"state":"{state}"}}}}"#);
        assert_eq!(check_content(&file("up"), 2_000), Ok(()));
        assert!(check_content(&file("down"), 2_000).unwrap_err().contains("down"));
        assert!(check_content(&file("up"), 60_000).unwrap_err().contains("59 s"));
        let with_problems =
            r#"{"written_ms":1,"link":{"state":"up"},"troubles":["a: full","b: hangs"]}"#;
        assert_eq!(check_content(with_problems, 1), Err("a: full; b: hangs".to_owned()));
        let with_both = with_problems.replace(r#""up""#, r#""down","reason":"gone""#);
        let expected = "a: full; b: hangs; the link to the broker is down: gone";
        assert_eq!(check_content(&with_both, 1), Err(expected.to_owned()));
        for text in ["", "{}", "[]", r#"{"written_ms":1}"#] {
            assert!(check_content(text, 1).is_err(), "{text:?}");
        }
    }
}

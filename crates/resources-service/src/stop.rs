//! Handles the stop and hangup signals, and limits the time for finishing work at shutdown.

use std::future::Future;
use std::io::IsTerminal as _;
use std::time::Duration;

use tokio_util::sync::CancellationToken;

/// A token that is cancelled when the process is asked to stop (SIGINT or SIGTERM). A second
/// signal ends the process at once, with exit code 130.
///
/// # Errors
/// If the signal handlers cannot be installed.
pub fn stop_on_signal() -> std::io::Result<CancellationToken> {
    let stop = CancellationToken::new();
    let mut signals = Signals::new()?;
    let asked = stop.clone();
    tokio::spawn(async move {
        let name = signals.next().await;
        tracing::info!(
            signal = name,
            "stopping on {name}; a second signal ends the process at once"
        );
        asked.cancel();
        signals.next().await;
        std::process::exit(130);
    });
    Ok(stop)
}

#[cfg(unix)]
struct Signals {
    interrupt: tokio::signal::unix::Signal,
    terminate: tokio::signal::unix::Signal,
}

#[cfg(unix)]
impl Signals {
    fn new() -> std::io::Result<Self> {
        use tokio::signal::unix::{SignalKind, signal};
        Ok(Self {
            interrupt: signal(SignalKind::interrupt())?,
            terminate: signal(SignalKind::terminate())?,
        })
    }

    async fn next(&mut self) -> &'static str {
        tokio::select! {
            _ = self.interrupt.recv() => "SIGINT",
            _ = self.terminate.recv() => "SIGTERM",
        }
    }
}

#[cfg(not(unix))]
struct Signals;

#[cfg(not(unix))]
impl Signals {
    fn new() -> std::io::Result<Self> {
        Ok(Self)
    }

    async fn next(&mut self) -> &'static str {
        if tokio::signal::ctrl_c().await.is_err() {
            std::future::pending::<()>().await;
        }
        "Ctrl-C"
    }
}

/// Keeps SIGHUP, the signal to reload, from ending the process. Closing the process's terminal
/// sends the same signal, and in that case `stop` is cancelled.
///
/// # Errors
/// If the signal handler cannot be installed.
pub fn survive_hangup_signal(stop: CancellationToken) -> std::io::Result<()> {
    let has_terminal = || std::io::stdout().is_terminal() || std::io::stderr().is_terminal();
    let (mut hangups, had_terminal) = (Hangups::new()?, has_terminal());
    tokio::spawn(async move {
        while has_terminal() == had_terminal {
            hangups.next().await;
        }
        stop.cancel();
    });
    Ok(())
}

/// Receives SIGHUP, on systems that have it.
pub(super) struct Hangups(#[cfg(unix)] tokio::signal::unix::Signal);

impl Hangups {
    pub(super) fn new() -> std::io::Result<Self> {
        Ok(Self(
            #[cfg(unix)]
            tokio::signal::unix::signal(tokio::signal::unix::SignalKind::hangup())?,
        ))
    }

    pub(super) async fn next(&mut self) {
        #[cfg(unix)]
        if self.0.recv().await.is_some() {
            return;
        }
        std::future::pending::<()>().await;
    }
}

/// Waits for `work` for at most `grace`. After that, drops the work and logs a warning that names
/// `what`. Returns whether the work finished in time.
pub async fn within(grace: Duration, what: &str, work: impl Future<Output = ()>) -> bool {
    let in_time = tokio::time::timeout(grace, work).await.is_ok();
    if !in_time {
        let grace_ms = u64::try_from(grace.as_millis()).unwrap_or(u64::MAX);
        tracing::warn!(
            grace_ms,
            "{what} took longer than {grace_ms} ms; the remaining work is \
                                  skipped"
        );
    }
    in_time
}

//! Serves `/metrics` for Prometheus: the metrics of this process, the verdicts of checks and, with
//! `--host-metrics`, the metrics of every host.

mod hosts;
mod names;

use std::sync::LazyLock;
use std::time::Duration;

use axum::body::{Body, Bytes};
use axum::http::header::CONTENT_TYPE;
use axum::response::IntoResponse;
use futures_util::stream::try_unfold;
use resources_core::service::now_ms;
use resources_core::telemetry::metrics::{self, Gauge};
use resources_model::checks::Verdict;
use tokio::sync::{Semaphore, SemaphorePermit, mpsc};
use tokio::time::timeout;

use super::request::Context;
use crate::error::{ApiError, ApiResult};
use crate::fleet::Fleet;
#[cfg(test)]
use crate::operation::Operation;
use crate::protocol::{Alerting, AlertingState, Check};
use crate::state::AppState;
pub use names::{HostMetric, host_metrics};

/// Limits concurrent scrapes, because each holds the parsed analysis of every host until it is
/// sent.
static PERMITS: Semaphore = Semaphore::const_new(2);

/// How long a scrape waits for its turn.
const PERMIT_TIMEOUT: Duration = Duration::from_secs(5);

/// How long sending a scrape may take.
const SEND_TIMEOUT: Duration = Duration::from_secs(10);

const CHECK_VERDICT: &str = "resources_check_verdict";
const CHECK_INFO: &str = "resources_check_info";

static HOSTS: LazyLock<Gauge> =
    LazyLock::new(|| metrics::gauge("resources_web_hosts", "Known hosts"));

static SOCKETS: LazyLock<Gauge> =
    LazyLock::new(|| metrics::gauge("resources_web_sockets", "Dashboards connected by WebSocket"));

static PENDING_ALERTS: LazyLock<Gauge> = LazyLock::new(|| {
    metrics::gauge(
        "resources_web_unwritten_alerts",
        "Alerts that are not in the database yet; at 10,000 no more are received",
    )
});

static ALERTING_ON: LazyLock<Gauge> = LazyLock::new(|| {
    metrics::gauge(
        "resources_web_alerting_on",
        "1 while the observer's heartbeats arrive, 0 when alerting is off or that is unknown",
    )
});

static FAILING_TARGETS: LazyLock<Gauge> = LazyLock::new(|| {
    metrics::gauge(
        "resources_web_failing_notification_targets",
        "Notification channels that keep failing, according to the observer's last heartbeat",
    )
});

static BEHIND: LazyLock<metrics::Seconds> = LazyLock::new(|| {
    metrics::seconds(
        "resources_history_behind_seconds",
        "Age of the newest sample in history while others wait to be written, else 0",
    )
});

/// Responds to a Prometheus scrape of `/metrics`, or with 503 if other scrapes take too long.
pub(super) async fn metrics(cx: Context) -> ApiResult<impl IntoResponse> {
    let Ok(Ok(permit)) = timeout(PERMIT_TIMEOUT, PERMITS.acquire()).await else {
        return Err(ApiError::unavailable("other scrapes are running; try again in a moment"));
    };
    let now_ms = now_ms();
    update_gauges(&cx.state, now_ms);
    let process_metrics = metrics::render();
    let hosts = if cx.state.settings.args.host_metrics {
        hosts::read(&cx.state.live).await
    } else {
        Vec::new()
    };
    let checks = cx.state.live.locations(now_ms).checks();
    let pages = std::iter::once(process_metrics)
        .chain(check_verdicts(&checks))
        .chain(check_infos(&checks))
        .chain(hosts::pages(hosts));
    Ok(([(CONTENT_TYPE, metrics::CONTENT_TYPE)], stream(pages, permit)))
}

/// Sets the gauges that are read from the server's state at each scrape.
fn update_gauges(state: &AppState, now_ms: u64) {
    let count = |count: usize| i64::try_from(count).unwrap_or(i64::MAX);
    HOSTS.set(count(state.live.fleet(Fleet::len)));
    SOCKETS.set(count(state.sockets.len()));
    PENDING_ALERTS.set(count(state.live.alerts(|board| board.pending_count())));
    let Alerting { state: alerting, targets, .. } =
        state.live.alerts(|board| board.alerting().clone());
    ALERTING_ON.set((alerting == AlertingState::On).into());
    FAILING_TARGETS.set(count(targets.iter().filter(|one| one.failing_since_ms.is_some()).count()));
    let behind_ms = state.history.behind_ms(now_ms).unwrap_or_default();
    BEHIND.set(metrics::seconds_between(now_ms.saturating_sub(behind_ms), now_ms));
}

/// Returns a line with the verdict of each check; `None` if there are no checks.
fn check_verdicts(checks: &[Check]) -> Option<String> {
    // A paused check has no line, so that a rule about unknown checks does not fire.
    let checks = checks.iter().filter(|it| !it.is_paused || it.job.is_some());
    let lines = checks.map(|check| {
        let verdict = match check.verdict {
            Verdict::Up => "up",
            Verdict::Down => "down",
            _ => "unknown",
        };
        let check = hosts::Escaped(&check.name);
        format!("{CHECK_VERDICT}{{check=\"{check}\",verdict=\"{verdict}\"}} 1\n")
    });
    let help = "1 for the verdict that the locations of a check agree on: up, down or unknown";
    gauge(CHECK_VERDICT, help, &lines.collect::<String>())
}

/// Returns a line with the display name and the group of each check; `None` if there are no checks.
fn check_infos(checks: &[Check]) -> Option<String> {
    let lines = checks.iter().map(|Check { name, display_name, group, .. }| {
        let texts: [&str; 3] =
            [name, display_name.as_ref().unwrap_or(name), group.as_deref().unwrap_or("")];
        let [check, title, group] = texts.map(hosts::Escaped);
        format!("{CHECK_INFO}{{check=\"{check}\",display_name=\"{title}\",group=\"{group}\"}} 1\n")
    });
    let help = "Always 1, with the display name and the group of a check or a job";
    gauge(CHECK_INFO, help, &lines.collect::<String>())
}

fn gauge(name: &str, help: &str, lines: &str) -> Option<String> {
    (!lines.is_empty()).then(|| format!("# HELP {name} {help}\n# TYPE {name} gauge\n{lines}"))
}

/// Streams `pages` as a response body. It holds `permit` until the client has read everything,
/// disconnects, or takes too long. An incomplete body ends with an error, so that no client uses
/// it.
fn stream(
    pages: impl Iterator<Item = String> + Send + 'static,
    permit: SemaphorePermit<'static>,
) -> Body {
    // `None` marks the regular end. If the channel closes without it, sending has timed out.
    let (sender, receiver) = mpsc::channel::<Option<String>>(1);
    tokio::spawn(async move {
        let send = async {
            for page in pages.map(Some).chain([None]) {
                if sender.send(page).await.is_err() {
                    return;
                }
            }
        };
        if timeout(SEND_TIMEOUT, send).await.is_err() {
            tracing::debug!("a client did not read its scrape in time");
        }
        drop(permit);
    });
    Body::from_stream(try_unfold(receiver, async |mut receiver| match receiver.recv().await {
        Some(Some(page)) => Ok(Some((Bytes::from(page), receiver))),
        Some(None) => Ok(None),
        None => Err(std::io::Error::from(std::io::ErrorKind::TimedOut)),
    }))
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    Operation::new("Metrics of this process and of every host, in the text format of Prometheus.")
        .details(
            "[Telemetry](telemetry.md) and [Metrics of a host](metrics.md) list the \
             metrics. [Uptime](../internals/uptime.md) describes the metric for the \
             verdicts of checks.",
        )
        .status(200, "The metrics. `--host-metrics false` omits the metrics of hosts.")
        .content::<String>(200, "text/plain")
        .status(503, "Other scrapes are running.")
}

#[cfg(test)]
mod tests {
    use axum::body::to_bytes;

    use super::*;

    async fn scrape(permits: &'static Semaphore) -> Body {
        let permit = permits.acquire().await.unwrap();
        stream(["a\n", "b\n", "c\n", "d\n"].map(String::from).into_iter(), permit)
    }

    #[tokio::test(start_paused = true)]
    async fn a_client_that_does_not_read_its_scrape_holds_a_permit_for_ten_seconds() {
        static PERMITS: Semaphore = Semaphore::const_new(1);
        let begun = tokio::time::Instant::now();
        let slow = scrape(&PERMITS).await;
        // This scrape waits for the slow one.
        let next = scrape(&PERMITS).await;
        assert_eq!(begun.elapsed().as_secs(), SEND_TIMEOUT.as_secs());
        assert_eq!(to_bytes(next, 100).await.unwrap(), "a\nb\nc\nd\n");
        assert!(to_bytes(slow, 100).await.is_err(), "it is not whole");
        assert_eq!(PERMITS.acquire().await.map(drop).ok(), Some(()));
        assert_eq!(begun.elapsed().as_secs(), SEND_TIMEOUT.as_secs());
    }
}

//! Decides from the observer's heartbeats whether alerting is on.
//!
//! The clocks of observer and server may differ, so the time in a heartbeat is never used. A
//! heartbeat counts from its arrival. To get only recent heartbeats, this module subscribes from a
//! few seconds ago by the broker's clock. It cannot share the subscription of `alerts_feed`, which
//! may begin with a backlog of any age.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::OptionFuture;
use resources_core::bus::{Bus, Delivery, LinkState, Receipt, Source, Start};
use resources_core::service::{Failure, config_errors, now_ms};
use resources_model::contract::{ConfigError, Heartbeat, Report, STREAM_PREFETCH};
use resources_model::decoded_report::{DecodedReport, ReportContent};
use tokio::time::{Instant, sleep_until};
use tokio_util::sync::CancellationToken;

use crate::live::Live;
use crate::protocol::{Alerting, AlertingState};

/// How far back a subscription begins, so that it finds a heartbeat at once. If the observer died
/// just before the subscription began, it counts as alive for up to this much longer. Its failure
/// is still noticed within a minute.
const LOOK_BACK: Duration = Duration::from_secs(14);

/// How long to wait for the first heartbeat: three times the longest interval between heartbeats.
const FIRST_HEARTBEAT_TIMEOUT: Duration = Duration::from_millis(3 * Heartbeat::EVERY_MS);

/// A timer that fires this much too late shows that the server itself was frozen, for example
/// suspended. A missing heartbeat then says nothing about the observer.
const FROZEN: Duration = Duration::from_secs(5);

/// Keeps the state of alerting in the board up to date until `stop`.
///
/// # Errors
/// When the bus is closed before that.
pub(crate) async fn watch_heartbeats(
    bus: Bus,
    live: Arc<Live>,
    stop: CancellationToken,
) -> Result<(), Failure> {
    watch(bus, live, LOOK_BACK, stop).await
}

async fn watch(
    bus: Bus,
    live: Arc<Live>,
    look_back: Duration,
    stop: CancellationToken,
) -> Result<(), Failure> {
    let subscribe = || bus.subscribe(Source::Alerts(Start::Ago(look_back)), STREAM_PREFETCH);
    let mut link = bus.link();
    let mut messages = subscribe();
    let mut last: Option<Receipt> = None;
    let mut shown = live.alerts(|board| board.alerting().clone());
    let mut heartbeats = Heartbeats { state: shown.state, ..Heartbeats::default() };
    let mut server_errors = config_errors();
    loop {
        heartbeats.server_errors.clone_from(&server_errors.borrow_and_update());
        heartbeats.set_link(link.borrow_and_update().state == LinkState::Up, Instant::now());
        let alerting = heartbeats.alerting();
        if alerting != shown {
            log_change(shown.state, alerting.state);
            shown.clone_from(&alerting);
            live.change_alerts(|board| board.set_alerting(alerting));
        }
        let errors_expire = heartbeats.analyzer_errors.as_ref().map(|(_, at)| *at);
        tokio::select! {
            biased;
            () = stop.cancelled() => return Ok(()),
            Ok(()) = link.changed() => {}
            Ok(()) = server_errors.changed() => {}
            Some(()) = OptionFuture::from(heartbeats.due.map(sleep_until)) => {
                heartbeats.expire(Instant::now());
            }
            Some(()) = OptionFuture::from(errors_expire.map(sleep_until)) => {
                heartbeats.analyzer_errors = None;
            }
            chunk = messages.next_chunk() => {
                let Some(chunk) = chunk else {
                    return Err(Failure::failed("the bus was closed while heartbeats were read"));
                };
                let Some(receipt) = chunk.last().map(|delivery| delivery.receipt) else { continue };
                if last.replace(receipt).is_some_and(|last| !last.is_same_session(&receipt)) {
                    // After a reconnect the subscription delivers what it missed, however old.
                    // Subscribe again, so that old heartbeats do not count.
                    (messages, last) = (subscribe(), None);
                    continue;
                }
                for content in chunk.iter().filter_map(report_content) {
                    match content {
                        ReportContent::Heartbeat(heartbeat) => {
                            heartbeats.receive(heartbeat, Instant::now(), now_ms());
                        }
                        ReportContent::AnalyzerErrors(errors) => {
                            heartbeats.receive_analyzer_errors(errors, Instant::now());
                        }
                        _ => {}
                    }
                }
                messages.acknowledge_through(receipt).await;
            }
        }
    }
}

/// Decodes a report. An unreadable one is ignored here, as `alerts_feed` rejects it.
fn report_content(delivery: &Delivery) -> Option<ReportContent> {
    let body = (&*delivery.topic == Report::KEY).then_some(&delivery.body)?;
    Some(DecodedReport::decode(body).ok()?.content)
}

fn log_change(before: AlertingState, now: AlertingState) {
    if now == AlertingState::Off && before != now {
        tracing::warn!(
            "alerting is off: no observer is sending heartbeats; start resources-observer, or see \
             its log"
        );
    } else if (before, now) == (AlertingState::Off, AlertingState::On) {
        tracing::info!("alerting is on again");
    }
}

/// Derives the state of alerting from heartbeats, the state of the link (the connection to the
/// broker) and the time. It does no I/O.
#[derive(Debug, Default)]
struct Heartbeats {
    /// The state while the link is up.
    state: AlertingState,
    is_link_up: bool,
    /// When alerting counts as off, unless a heartbeat arrives first.
    due: Option<Instant>,
    /// The last heartbeat, and when it arrived.
    last: Option<(Heartbeat, u64)>,
    /// The configuration errors that an analyzer reported, and when they expire unless it reports
    /// again.
    analyzer_errors: Option<(Vec<ConfigError>, Instant)>,
    /// The configuration errors of this process.
    server_errors: Vec<ConfigError>,
}

impl Heartbeats {
    fn set_link(&mut self, is_up: bool, now: Instant) {
        let has_changed = std::mem::replace(&mut self.is_link_up, is_up) != is_up;
        // If the link comes up while the state is `On`, keep that state. The link counts as up only
        // once all of the server's broker connections are up, so this module's own connection may
        // already have delivered a current heartbeat.
        if has_changed && !(is_up && self.state == AlertingState::On) {
            self.wait_again(now);
        }
    }

    /// Starts waiting anew, because heartbeats may have been missed. The state `Off` stays until a
    /// heartbeat arrives, because otherwise a link that keeps breaking would hide that the observer
    /// is down.
    fn wait_again(&mut self, now: Instant) {
        if self.state != AlertingState::Off {
            self.state = AlertingState::Unknown;
            self.due = self.is_link_up.then(|| now + FIRST_HEARTBEAT_TIMEOUT);
        }
    }

    fn receive(&mut self, heartbeat: Heartbeat, now: Instant, now_ms: u64) {
        self.state = AlertingState::On;
        self.due = Some(now + Duration::from_millis(heartbeat.valid_for_ms()));
        self.last = Some((heartbeat, now_ms));
    }

    fn receive_analyzer_errors(&mut self, errors: Vec<ConfigError>, now: Instant) {
        self.analyzer_errors = Some((errors, now + FIRST_HEARTBEAT_TIMEOUT));
    }

    fn expire(&mut self, now: Instant) {
        let was_frozen = self.due.take().is_some_and(|due| now > due + FROZEN);
        if was_frozen || !self.is_link_up {
            self.wait_again(now);
        } else {
            self.state = AlertingState::Off;
        }
    }

    fn alerting(&self) -> Alerting {
        let state = if self.is_link_up { self.state } else { AlertingState::Unknown };
        let last = self.last.as_ref();
        let errors = last.into_iter().flat_map(|(heartbeat, _)| &heartbeat.mistakes);
        let analyzer_errors = self.analyzer_errors.iter().flat_map(|(errors, _)| errors);
        let mut errors: Vec<_> = errors.chain(analyzer_errors).cloned().collect();
        // An observer in the same process reports the server's errors too.
        errors.retain(|error| !self.server_errors.contains(error));
        errors.extend_from_slice(&self.server_errors);
        Alerting {
            state,
            last_sign_ms: last.filter(|_| state == AlertingState::Off).map(|(_, at_ms)| *at_ms),
            targets: last.map(|(heartbeat, _)| heartbeat.targets.clone()).unwrap_or_default(),
            mistakes: Some(errors).filter(|all| !all.is_empty()),
            pending: last
                .map(|(heartbeat, _)| heartbeat.pending.clone())
                .filter(|all| state == AlertingState::On && !all.is_empty()),
        }
    }
}

#[cfg(test)]
mod tests;

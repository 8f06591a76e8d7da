//! Passes the pings of jobs to the observer, and sends heartbeats between them. Each message says
//! since when this server has been receiving pings without interruption.
//!
//! Heartbeats and pings go through the same queue. So when the observer gets a heartbeat, it has
//! got all earlier pings, and knows for which time the server was able to receive them. It reports
//! a run as missed only if the ping was due within that time. An outage of the hub therefore raises
//! no false alerts about jobs.

pub(crate) mod output;
pub(crate) mod request;

use std::collections::HashMap;
use std::sync::{Mutex, OnceLock};
use std::time::Duration;

use resources_core::bus::{Bus, Message, PublishError, Publisher};
use resources_core::service::now_ms;
use resources_model::contract::{Topic, TraceParent};
use resources_model::forecast::DiskForecast;
use resources_model::jobs::{
    HEARTBEAT_MS, MaintenanceEnds, Output, PING_KEY, Ping, PingMessage, Signal, WEB_HEARTBEAT_KEY,
};
use resources_model::uptime::UptimeDigest;
use resources_service::lock;
use tokio::sync::Notify;
use tokio::time::{Instant, MissedTickBehavior, interval, timeout_at};
use tokio_util::sync::CancellationToken;

use crate::defaults::{
    OUTPUT_BURST_BYTES, OUTPUT_TIME_PER_BYTE, PING_BURST, PING_PERIOD, PING_STORE_TIMEOUT,
};
use crate::live::Live;
use crate::protocol::AlertsStatus;
use crate::throttled_log::ThrottledLog;

/// The rate limits of all jobs, and the publisher of their pings.
#[derive(Debug, Default)]
pub(crate) struct Pings {
    /// Pings have a broker connection of their own, because the server's credentials may lack the
    /// permission to publish them, and a refusal must not disturb other messages.
    publisher: OnceLock<Publisher>,
    receiving: Mutex<Receiving>,
    /// Limits the pings that report the start or the end of a run.
    runs: Allowances,
    /// Log pings have their own limit, so that a job that logs a lot can still report its result.
    logs: Allowances,
    /// Limits the bytes of output that pings carry.
    output: Allowances,
    /// New forecasts of disks, which the next heartbeat carries.
    pub(crate) forecasts: Mutex<Option<Vec<DiskForecast>>>,
}

/// A rate limiter for each job, stored as the time at which its whole burst is available again.
#[derive(Debug, Default)]
struct Allowances(Mutex<HashMap<Box<str>, Instant>>);

impl Allowances {
    /// Takes `cost` from the allowance of `job`, and returns whether there was enough. An allowance
    /// is measured in time: it refills by one second each second, up to `burst`.
    fn take(&self, job: &str, cost: Duration, burst: Duration) -> bool {
        let (now, mut all) = (Instant::now(), lock(&self.0));
        all.retain(|_, rested| *rested > now);
        let rested = all.entry(job.into()).or_insert(now);
        let is_allowed = *rested + cost <= now + burst;
        if is_allowed {
            *rested += cost;
        }
        is_allowed
    }
}

/// Tracks since when every ping could be stored. It does no I/O.
#[derive(Debug, Default)]
pub(crate) struct Receiving {
    /// Since when every ping could be stored; `None` from a failure until the next message.
    since_ms: Option<u64>,
    /// The time of the last message.
    last_ms: u64,
}

impl Receiving {
    /// Makes the next message. Messages are made at least every `HEARTBEAT_MS`, so a much longer
    /// pause means that this process was frozen or the clock was set. Pings may have been lost
    /// then, so the time without interruption begins anew.
    pub(crate) fn next(
        &mut self,
        now_ms: u64,
        ping: Option<Ping>,
        maintenance: MaintenanceEnds,
    ) -> PingMessage {
        let has_paused = now_ms.abs_diff(self.last_ms) > 3 * HEARTBEAT_MS;
        self.since_ms.take_if(|_| has_paused);
        self.last_ms = if has_paused { now_ms } else { now_ms.max(self.last_ms + 1) };
        let receiving_since_ms = *self.since_ms.get_or_insert(self.last_ms);
        PingMessage {
            at_ms: self.last_ms,
            receiving_since_ms,
            ping,
            maintenance,
            uptime: None,
            forecasts: None,
        }
    }

    /// Records that the last message may not have been stored.
    pub(crate) const fn fail(&mut self) {
        self.since_ms = None;
    }
}

impl Pings {
    fn publisher(&self, bus: &Bus) -> &Publisher {
        self.publisher.get_or_init(|| bus.isolated_publisher())
    }

    /// Counts a ping of `job`. Returns `false` if the job is over its rate limit.
    pub(crate) fn admit(&self, job: &str, signal: Signal) -> bool {
        let allowances = match signal {
            Signal::Log => &self.logs,
            _ => &self.runs,
        };
        allowances.take(job, PING_PERIOD, PING_PERIOD * PING_BURST)
    }

    /// Replaces the output of a job that has sent too much, because the output is kept in the
    /// broker's stream of alerts, where it would displace alerts.
    pub(crate) fn limit_output(&self, ping: &mut Ping) {
        let Some(Output(text)) = &mut ping.output else { return };
        let cost = OUTPUT_TIME_PER_BYTE * u32::try_from(text.len()).unwrap_or(u32::MAX);
        if !self.output.take(&ping.job, cost, OUTPUT_TIME_PER_BYTE * OUTPUT_BURST_BYTES) {
            *text = "(left out, as this job sends too much output)".into();
        }
    }
}

/// Publishes `ping`, and returns once it would survive a crash of any part of the hub. Without a
/// ping it publishes a heartbeat, which may carry the `uptime` for a summary.
///
/// # Errors
/// A message that says why the ping might not have been stored, and what to do.
pub(crate) async fn store(
    pings: &Pings,
    bus: &Bus,
    live: &Live,
    closing: &CancellationToken,
    ping: Option<Ping>,
    uptime: Option<UptimeDigest>,
) -> Result<(), String> {
    let publisher = pings.publisher(bus);
    let (arrived_ms, deadline) = (now_ms(), Instant::now() + PING_STORE_TIMEOUT);
    // The observer believes the maintenance that each message names, so it must not be outdated.
    if !live.alerts_read.initialized() {
        let reading = closing.run_until_cancelled(live.alerts_read.wait());
        (timeout_at(deadline, reading).await.ok().flatten())
            .ok_or("the server has not read the broker's alerts yet; check that the broker runs")?;
    }
    let (maintenance, has_jobs) =
        live.alerts(|board| (board.maintenance(arrived_ms), !board.jobs().is_empty()));
    let forecasts = lock(&pings.forecasts).take_if(|_| ping.is_none() && uptime.is_none());
    let body = PingMessage {
        uptime,
        forecasts,
        ..lock(&pings.receiving).next(arrived_ms, ping, maintenance)
    };
    let key = if has_jobs || body.ping.is_some() { PING_KEY } else { WEB_HEARTBEAT_KEY };
    let topic = Topic::new(key).map_err(|error| error.to_string())?;
    let message = Message::json(topic, &body, body.at_ms, TraceParent::begin())
        .map_err(|error| error.to_string())?;
    let storing = async {
        publisher.publish_until_confirmed(&message).await?;
        // An in-process bus stores nothing, so wait until the ping's result is in the database.
        if let Some(ping) = body.ping.as_ref().filter(|_| bus.inspectable().is_none()) {
            until(&live.alerts_written, || {
                live.alerts(|board| board.has_stored_ping(&ping.job, body.at_ms))
            })
            .await;
        }
        Ok(())
    };
    let cause = match timeout_at(deadline, storing).await {
        Ok(Ok(())) => return Ok(()),
        Ok(Err(PublishError::Unroutable(_))) => {
            "the broker has no queue for pings; start the observer, which declares it".to_owned()
        }
        Ok(Err(PublishError::Refused(_))) => {
            format!("the broker refused it; allow the web server's user to publish {PING_KEY}")
        }
        Ok(Err(_)) | Err(_) => "the broker or the disk did not confirm it in time".to_owned(),
    };
    // Without jobs no ping was lost, and the pings of a new job count from its first moment.
    if has_jobs {
        lock(&pings.receiving).fail();
    }
    Err(cause)
}

async fn until(changed: &Notify, is_met: impl Fn() -> bool) {
    loop {
        let next = changed.notified();
        if is_met() {
            return;
        }
        next.await;
    }
}

/// Publishes heartbeats, by which the observer also notices that this server is down. Never
/// returns.
pub(crate) async fn send_heartbeats(
    pings: &Pings,
    bus: &Bus,
    live: &Live,
    closing: &CancellationToken,
) {
    // Connect now and not with the first heartbeat, whose log line would follow the welcome lines.
    pings.publisher(bus);
    let mut ticks = interval(Duration::from_millis(HEARTBEAT_MS));
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let failures = ThrottledLog::default();
    loop {
        ticks.tick().await;
        let (status, has_jobs) = live.alerts(|board| (board.status(), !board.jobs().is_empty()));
        // While alerts are read, the jobs' tokens are not known yet, so no ping can be received.
        // Without jobs a failure is not logged, as a hub needs no observer.
        if status != AlertsStatus::Reading
            && let Err(cause) = store(pings, bus, live, closing, None, None).await
            && has_jobs
        {
            failures.warn("pings of jobs cannot be stored", &cause);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_job_that_logs_a_lot_can_still_report_its_result() {
        let pings = Pings::default();
        assert!((0..1_000).any(|_| !pings.admit("backup", Signal::Log)));
        assert!(pings.admit("backup", Signal::Failure(None)));
    }

    #[test]
    fn a_freeze_or_a_jump_of_the_clock_is_a_gap_and_no_two_messages_share_a_time() {
        let mut receiving = Receiving::default();
        let times = [100_000, 100_000, 105_000, 900_000, 200_000].map(|now_ms| {
            let message = receiving.next(now_ms, None, MaintenanceEnds::new());
            (message.receiving_since_ms, message.at_ms)
        });
        let steady = [100_000, 100_001, 105_000].map(|at_ms| (100_000, at_ms));
        assert_eq!(times[..3], steady);
        assert_eq!(times[3..], [(900_000, 900_000), (200_000, 200_000)]);
    }

    #[tokio::test(start_paused = true)]
    async fn each_job_has_its_own_burst_and_rate() {
        let pings = Pings::default();
        let admitted = |job| (0..1_000).filter(|_| pings.admit(job, Signal::Success)).count();
        assert_eq!([admitted("a"), admitted("b")], [PING_BURST as usize; 2]);
        tokio::time::advance(PING_PERIOD * 2).await;
        assert_eq!(admitted("a"), 2);
        let sent = serde_json::json!({"job": "a", "signal": "log", "output": "x".repeat(10_000)});
        let is_kept = |_: &u32| {
            let mut ping = serde_json::from_value(sent.clone()).unwrap();
            pings.limit_output(&mut ping);
            ping.output.is_some_and(|output| output.0.len() == 10_000)
        };
        assert_eq!((0..1_000).filter(is_kept).count(), 100);
    }
}

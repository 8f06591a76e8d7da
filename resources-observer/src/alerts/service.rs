//! Reads analyses, judges them on a thread of its own, and publishes the alerts that follow.

use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use resources_core::bus::{Bus, Publisher, Source};
use resources_core::service::{Failure, now_ms};
use resources_model::jobs::PING_KEY;
use resources_rules::Rules;
use resources_store::{
    COMMIT_INTERVAL, Chunk, CommitRequests, Location, Stopped, StreamReader, batch_time,
};
use tokio::sync::{Notify, mpsc, watch};
use tokio::task::{JoinHandle, JoinSet};
use tokio::time::{Instant, MissedTickBehavior, interval, interval_at, timeout};
use tokio_util::sync::CancellationToken;

use super::checkpoint::StoredAlert;
use super::events::{self, EventChunk};
use super::judge::Judge;
use super::publish::publish;
use super::{raised, report};
use crate::broker::{Broker, BrokerState};
use crate::direct::DirectSender;
use crate::outlook::SharedOutlook;
use crate::questions::Questions;
use crate::reactions::InForce;
use crate::state_writer::StateWriter;
use crate::storage::Storage;

/// Alerts that are published at a time; further ones wait in the database.
const MAX_PUBLISHING: usize = 256;

/// How often the engine gets the time.
const TICK: Duration = Duration::from_secs(1);

/// How long changes other than alerts and routine samples wait to be stored. An alert waits for the
/// write before it, so that should be short.
const BATCH_TIME: RangeInclusive<Duration> = Duration::from_millis(100)..=Duration::from_secs(5);

/// How often skipped messages are summed up in the log.
const SUMMARY_EVERY: Duration = Duration::from_secs(60);

/// How long the last confirms may take when the service stops.
const LAST_CONFIRMS_LIMIT: Duration = Duration::from_secs(3);

/// Judges the analyses of `bus` and publishes alerts over `alerts_bus`, until `stop` or until a bus
/// is closed. The state is stored in `state`. An empty one first reads from the stream of alerts
/// which are raised, so that they can be cleared.
///
/// # Errors
/// When the state cannot be opened, or a bus is closed before `stop`.
pub async fn run(
    rules: Rules,
    state: Location,
    bus: Bus,
    alerts_bus: Bus,
    stop: CancellationToken,
) -> Result<(), Failure> {
    let (_, in_force) = watch::channel(InForce { rules, reactions: None });
    run_with(in_force, None, state, bus, alerts_bus, stop).await
}

/// What connects the judge to the other parts of a whole observer.
#[derive(Debug)]
pub(crate) struct Wiring {
    /// Reports the rules of each host to the page. It is isolated.
    pub(crate) reports: Publisher,
    pub(crate) is_dry_run: bool,
    pub(crate) broker: Broker,
    pub(crate) storage: Storage,
    pub(crate) outlook: SharedOutlook,
    /// Has a sign of life published at once, which shows whether the broker takes messages.
    pub(crate) probe: Arc<Notify>,
    pub(crate) direct: DirectSender,
    /// Of the sign of life: since when alerts are known.
    pub(crate) questions: Questions<u64>,
}

/// Like [`run`].
pub(crate) async fn run_with(
    mut in_force: watch::Receiver<InForce>,
    wiring: Option<Wiring>,
    state: Location,
    bus: Bus,
    alerts_bus: Bus,
    stop: CancellationToken,
) -> Result<(), Failure> {
    let rules = in_force.borrow_and_update().rules.clone();
    let mut judge = Judge::open(rules, &state).map_err(|error| error.failure(&error))?;
    let is_dry_run = wiring.as_ref().is_some_and(|wiring| wiring.is_dry_run);
    // Before any link is up, so that a login without the rights for events is refused at each start.
    let (to_judge, events) = mpsc::channel(1);
    let receiving = events::follow(bus.clone(), in_force.clone(), is_dry_run, to_judge);
    if judge.checkpoint.is_new {
        // Stored with the first batch. A process that ends before that reads it again.
        let Some(past) = raised::read(&alerts_bus, &stop).await? else { return Ok(()) };
        judge.adopt(&past.active, now_ms());
        judge.engine.set_known_since_ms(past.since_ms.unwrap_or(u64::MAX).min(now_ms()));
    }
    let start = judge.start(now_ms());
    tracing::info!(hosts = judge.engine.host_count(), state = %state, "evaluating hosts, state in {state}");

    // Both have room for all alerts that are published at a time, so neither side waits.
    let (to_publish, alerts) = mpsc::channel(MAX_PUBLISHING);
    let (confirmed, confirms) = mpsc::channel(MAX_PUBLISHING);
    let broker = wiring.as_ref().map(|wiring| wiring.broker.clone());
    let broker = broker.unwrap_or_else(|| Broker::new(alerts_bus.link(), None));
    let probe = wiring.as_ref().map(|wiring| Arc::clone(&wiring.probe)).unwrap_or_default();
    let storage = wiring.as_ref().map(|wiring| wiring.storage.clone()).unwrap_or_default();
    let reports = wiring
        .as_ref()
        .map_or_else(|| alerts_bus.isolated_publisher(), |wiring| wiring.reports.clone());
    let outlook = wiring.as_ref().map(|wiring| wiring.outlook.clone()).unwrap_or_default();
    let mut publishing =
        tokio::spawn(publish(alerts_bus.publisher(), reports, broker.clone(), alerts, confirmed));
    // These end when the set is dropped.
    let mut helpers = JoinSet::new();
    helpers.spawn(receiving);
    let (to_report, hosts) = mpsc::channel(1);
    let (direct, questions) = match wiring {
        Some(Wiring { reports, direct, questions, .. }) => {
            let since_ms = judge.engine.known_since_ms();
            helpers.spawn(report::publish(hosts, in_force.clone(), since_ms, reports));
            (Some(direct), questions)
        }
        None => (None, mpsc::channel(1).1),
    };
    let worker = Worker {
        judge,
        commit_requests: CommitRequests::watch(match &state {
            Location::File(file) => Some(file),
            Location::Memory => None,
        }),
        in_force,
        events,
        to_report,
        writer: StateWriter::new("alerts", stop.clone()),
        storage,
        outlook,
        to_publish,
        confirms,
        unconfirmed: 0,
        published: Cursor::START,
        direct,
        handed_over: Cursor::START,
        questions,
        is_reading: false,
        broker,
        probe,
        has_probed: false,
    };
    let analyses = StreamReader::new(&bus, Source::Analyses(start));
    let judging = analyses.run_worker("alerts", |chunks| worker.run(chunks), stop.clone());
    tokio::pin!(judging);
    let outcome = tokio::select! {
        outcome = &mut judging => outcome,
        failure = publishing_failed(&mut publishing) => {
            stop.cancel();
            judging.await.and(Err(failure))
        }
    };
    publishing.abort();
    outcome
}

/// Resolves when alerts are no longer published, which a new process would do.
async fn publishing_failed(publishing: &mut JoinHandle<()>) -> Failure {
    match publishing.await {
        Err(error) => Failure::failed(format_args!("publishing alerts ended by itself: {error}")),
        // The bus was closed or the worker ended, which is noticed elsewhere.
        Ok(()) => std::future::pending().await,
    }
}

/// Judges messages, stores what follows, then has the alerts published.
struct Worker {
    judge: Judge,
    commit_requests: CommitRequests,
    in_force: watch::Receiver<InForce>,
    events: mpsc::Receiver<EventChunk>,
    to_report: mpsc::Sender<report::Hosts>,
    writer: StateWriter,
    storage: Storage,
    outlook: SharedOutlook,
    to_publish: mpsc::Sender<StoredAlert>,
    confirms: mpsc::Receiver<i64>,
    /// Alerts that are being published.
    unconfirmed: usize,
    published: Cursor,
    direct: Option<DirectSender>,
    handed_over: Cursor,
    questions: Questions<u64>,
    /// Whether the link to the stream of analyses is up.
    is_reading: bool,
    broker: Broker,
    probe: Arc<Notify>,
    /// Whether the broker was probed since hosts became late.
    has_probed: bool,
}

/// How far the stored alerts were read for one purpose.
struct Cursor {
    last_number: i64,
    /// Whether the database may hold alerts after that one.
    may_have_more: bool,
}

impl Cursor {
    const START: Self = Self { last_number: 0, may_have_more: true };

    /// The next stored alerts, at most `room`.
    fn read(&mut self, judge: &Judge, room: usize) -> rusqlite::Result<Vec<StoredAlert>> {
        if !self.may_have_more || room == 0 {
            return Ok(Vec::new());
        }
        let alerts = judge.checkpoint.alerts(self.last_number, room)?;
        self.may_have_more = alerts.len() == room;
        self.last_number = alerts.last().map_or(self.last_number, |alert| alert.number);
        Ok(alerts)
    }
}

impl Worker {
    async fn run(mut self, chunks: mpsc::Receiver<Chunk>) {
        // The writer has logged why it stopped.
        self.judge_all(chunks).await.ok();
        self.judge.log_summary();
    }

    async fn judge_all(&mut self, mut chunks: mpsc::Receiver<Chunk>) -> Result<(), Stopped> {
        let mut ticks = interval(TICK);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut summary = interval(SUMMARY_EVERY);
        let started_at = Instant::now();
        let mut report_all = interval_at(started_at + report::REPEAT_EVERY, report::REPEAT_EVERY);
        self.reload();
        let (mut stored_at, mut open_for) = (started_at, *BATCH_TIME.start());
        loop {
            tokio::select! {
                chunk = chunks.recv() => match chunk {
                    Some(chunk) => self.judge_chunk(&chunk),
                    None => break,
                },
                Ok(()) = self.in_force.changed() => self.reload(),
                Some(number) = self.confirms.recv() => self.confirm(number),
                Some(events) = self.events.recv() => self.judge_events(events).await?,
                Some(question) = self.questions.recv(), if self.is_reading => {
                    question.send(self.judge.engine.known_since_ms()).ok();
                }
                () = self.commit_requests.next() => {
                    self.store().await?;
                    self.commit_requests.confirm();
                }
                // That reports all hosts and jobs again.
                _ = report_all.tick() => self.reload(),
                _ = ticks.tick() => self.tick(now_ms()),
                _ = summary.tick() => self.judge.log_summary(),
            }
            // Timers advance only while this waits: a backlog would hold up ticks, as an absence does.
            tokio::task::yield_now().await;
            self.writer.alive(self.judge.checkpoint.displaced());
            self.storage.note(self.judge.checkpoint.displaced());
            // The interval doubles after a start, so an observer that keeps crashing still advances.
            // It also holds without messages: the next start then knows how long no observer ran.
            let routine = (stored_at - started_at).clamp(open_for, COMMIT_INTERVAL);
            let due = if self.judge.has_pressing_changes() { open_for } else { routine };
            if self.judge.has_alerts() || stored_at.elapsed() >= due {
                let begun = Instant::now();
                self.store().await?;
                stored_at = Instant::now();
                open_for = batch_time(begun.elapsed(), &BATCH_TIME);
            }
            self.publish_stored().await?;
            self.hand_over().await?;
        }
        self.store().await?;
        self.publish_stored().await?;
        let last_confirms = async {
            while self.unconfirmed > 0
                && let Some(number) = self.confirms.recv().await
            {
                self.confirm(number);
            }
        };
        // Alerts without a confirm are published again at the next start.
        timeout(LAST_CONFIRMS_LIMIT, last_confirms).await.ok();
        self.store().await
    }

    fn reload(&mut self) {
        let InForce { rules, reactions } = self.in_force.borrow_and_update().clone();
        self.judge.set_rules(rules);
        // Only a whole observer publishes reports.
        if self.direct.is_some() {
            self.judge.follow_jobs(reactions.as_ref(), now_ms());
        }
    }

    fn tick(&mut self, now_ms: u64) {
        self.judge.engine.broker(matches!(self.broker.state(), BrokerState::Problem(_)), now_ms);
        let engine = &self.judge.engine;
        self.outlook.offer(engine.absence_ms(now_ms), || engine.outlook());
        self.judge.tick(now_ms);
        self.broker.set_has_alert(self.judge.engine.has_pipeline_alert());
        self.report();
        // Only a publisher learns that the broker blocks, and the next regular sign may come too late.
        let is_suspected = self.judge.engine.suspects_broker(now_ms);
        if !std::mem::replace(&mut self.has_probed, is_suspected) && is_suspected {
            self.probe.notify_one();
        }
    }

    fn judge_chunk(&mut self, chunk: &Chunk) {
        let now_ms = now_ms();
        self.is_reading = chunk.link_is_up;
        self.judge.set_link(chunk.link_is_up, now_ms);
        chunk.deliveries.iter().for_each(|delivery| self.judge.judge(delivery, now_ms));
        self.outlook.add_removals(std::mem::take(&mut self.judge.removals));
    }

    async fn judge_events(&mut self, chunk: EventChunk) -> Result<(), Stopped> {
        // These may be the events of new rules.
        if self.in_force.has_changed().unwrap_or(false) {
            self.reload();
        }
        let now_ms = now_ms();
        self.judge.engine.events_link(chunk.link_is_up, now_ms);
        chunk.deliveries.iter().for_each(|delivery| self.judge.judge_event(delivery, now_ms));
        // The heartbeats of a web server must not wear the disk.
        if self.judge.has_alerts() || chunk.deliveries.iter().any(|it| &*it.topic != PING_KEY) {
            self.store().await?;
        }
        // Without a reader the service stops, and the events are delivered again.
        chunk.stored.send(()).ok();
        Ok(())
    }

    /// Has the rules of new hosts reported, when the reports before are published.
    fn report(&mut self) {
        if let Ok(room) = self.to_report.try_reserve() {
            let hosts = self.judge.engine.take_unreported(report::MAX_HOSTS);
            if !hosts.is_empty() {
                room.send(hosts);
            }
        }
    }

    async fn store(&mut self) -> Result<(), Stopped> {
        self.published.may_have_more |= self.judge.has_alerts();
        self.handed_over.may_have_more |= self.judge.has_alerts();
        self.writer.write(|| self.judge.store()).await
    }

    /// The alert is deleted with the next write. A process that is killed before that publishes it
    /// once more, and readers drop it by its id.
    fn confirm(&mut self, number: i64) {
        self.judge.confirm(number);
        self.unconfirmed -= 1;
    }

    /// Gives stored alerts to be published, as many as there is room for.
    async fn publish_stored(&mut self) -> Result<(), Stopped> {
        let room = MAX_PUBLISHING - self.unconfirmed;
        for alert in self.writer.write(|| self.published.read(&self.judge, room)).await? {
            // There is room. It fails only when publishing ended, which stops the service.
            self.unconfirmed += usize::from(self.to_publish.try_send(alert).is_ok());
        }
        Ok(())
    }

    /// Gives stored alerts to the notifier, as many as there is room for. One that is confirmed and
    /// deleted before its turn is in the stream.
    async fn hand_over(&mut self) -> Result<(), Stopped> {
        let Some(direct) = &self.direct else { return Ok(()) };
        let room = direct.room();
        for stored in self.writer.write(|| self.handed_over.read(&self.judge, room)).await? {
            if let Ok(alert) = serde_json::from_slice(&stored.body) {
                direct.send((alert, stored.trace));
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use resources_core::test_support::in_time;

    use super::*;

    #[tokio::test]
    async fn publishing_that_panics_is_a_failure() {
        let mut publishing = tokio::spawn(async { panic!("as a library may") });
        let failure = in_time("it is noticed", publishing_failed(&mut publishing)).await;
        assert!(failure.to_string().contains("ended by itself"), "{failure}");
    }
}

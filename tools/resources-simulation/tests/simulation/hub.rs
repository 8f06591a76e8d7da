//! Drives the real observer and the web server's real alert state through a [`World`] on a virtual
//! clock, and records the [`Transcript`].
//!
//! Simulating weeks is affordable for two reasons: hosts announce longer intervals while nothing
//! happens, and the hub then makes its routine commits and heartbeats only when samples arrive.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use resources_core::bus::{Delivery, Message};
use resources_model::contract::{
    Acknowledgement, AcknowledgementMessage, Alert, AlertMessage, Removal, SilenceMessage,
    TraceParent,
};
use resources_model::decoded_report::{DecodedReport, ReportContent};
use resources_model::jobs::{PING_KEY, Ping, Signal};
use resources_model::uptime::{DigestRow, Times, UptimeDigest};
use resources_observer::test_support::{ChannelFault, SimulatedObserver, Time};
use resources_store::test_support::{DiskFault, set_disk_fault};
use resources_store::{Chunk, Disk, copy_database};
use resources_web::test_support::SimulatedWeb;
use serde::Serialize;
use serde_json::json;
use tempfile::TempDir;

use crate::bus::{Bus, Cursor};
use crate::rules::parse_rules;
use crate::story::{Channel, Component, DAY, Event, EventKind, HOUR, Host, Job, MINUTE};
use crate::tracker::{Sampling, Tracker};
use crate::transcript::{Notification, Transcript};
use crate::world::{State, World};

/// The interval of samples from just before each event until `BUSY_PERIOD` after it.
const MIN_INTERVAL: u64 = 10;
const BUSY_PERIOD: u64 = 2 * MINUTE;

/// Every hold time is over this long after an event. From the end of `BUSY_PERIOD` until then,
/// hosts sample each minute, and afterwards at `MAX_INTERVAL`.
const HOLD_PERIOD: u64 = 10 * MINUTE;
pub(crate) const MAX_INTERVAL: u64 = 60 * MINUTE;

/// A reminder needs a sample, so with reminders hosts sample at this interval for two hours.
pub(crate) const REMINDER_INTERVAL: u64 = 3 * MINUTE;
/// The observer counts a longer pause between two of its ticks as downtime.
const MAX_TICK: u64 = 10;
/// The observer counts a longer pause between the web server's heartbeats as a failure of pings.
const MAX_HEARTBEAT_INTERVAL: u64 = 4 * MINUTE;

const OBSERVER_FILE: &str = "observer.sqlite";
const HISTORY_FILE: &str = "history.sqlite";
const FILES: [&str; 3] = [OBSERVER_FILE, "observer.sqlite.reactions", HISTORY_FILE];

pub(crate) fn play(world: &World) -> Transcript {
    // The product draws retry delays, and the ids of the hub's own alerts, at random.
    fastrand::seed(0);
    let mut hub = Hub::new(world);
    while hub.now < world.span.end {
        hub.step();
    }
    set_disk_fault(None);
    hub.transcript.directory = hub.directory.path().display().to_string();
    hub.transcript.cleared = hub.web.as_ref().map(|web| web.server.cleared()).unwrap_or_default();
    hub.transcript
}

struct Observer {
    service: SimulatedObserver,
    /// The state of the link that the observer has last seen; `None` just after its start.
    link_is_up: Option<bool>,
    /// The cursors in the two streams; `None` until the observer has reached the broker.
    analyses: Option<Cursor>,
    alerts: Option<Cursor>,
}

struct Web {
    server: SimulatedWeb,
    /// The cursors in the streams of alerts and of analyses; `None` until the web server has
    /// reached the broker.
    cursors: Option<(Cursor, Cursor)>,
    /// Removals that history has not stored.
    removals: Vec<Delivery>,
}

struct Hub<'a> {
    world: &'a World,
    now: u64,
    state: &'a State,
    /// The index of the next state in [`World::states`].
    next_state: usize,
    /// When the current state began.
    changed_at: u64,
    next_sample: u64,
    /// Until when the observer may still retry an alert that a channel has not accepted.
    retrying_until: u64,
    next_heartbeat: u64,
    /// The time of the next ping of each job.
    next_pings: [u64; 3],
    /// The monotonic clock at the story's time 0.
    origin: Instant,
    trackers: [Tracker; 4],
    bus: Bus,
    observer: Option<Observer>,
    web: Option<Web>,
    transcript: Transcript,
    /// Declared last, so that it is dropped after the services whose files it holds.
    directory: TempDir,
}

impl<'a> Hub<'a> {
    fn new(world: &'a World) -> Self {
        // The stores sync to disk at each alert, so a directory in memory is much faster.
        let directory = tempfile::tempdir_in("/dev/shm").or_else(|_| tempfile::tempdir());
        let now = world.span.start;
        Self {
            world,
            now,
            state: &world.states[0].1,
            next_state: 0,
            changed_at: now,
            next_sample: now,
            retrying_until: 0,
            next_heartbeat: now,
            next_pings: Job::ALL.map(|job| job.next_run(now, world.setup.zone)),
            origin: Instant::now(),
            trackers: Host::ALL.map(|host| Tracker::new(host, &world.setup)),
            bus: Bus::new(),
            observer: None,
            web: None,
            transcript: Transcript::default(),
            directory: directory.expect("a temporary directory"),
        }
    }

    fn time(&self) -> Time {
        Time { wall_ms: self.state.hub_ms(self.now), elapsed: Duration::from_secs(self.now) }
    }

    fn file(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    fn next_change(&self) -> u64 {
        self.world.states.get(self.next_state).map_or(self.world.span.end, |(at, _)| *at)
    }

    fn step(&mut self) {
        if self.now == self.next_change() {
            self.change();
        }
        let is_sampling = self.now >= self.next_sample;
        if is_sampling {
            self.sample();
        }
        // The web server reads the stream of alerts before it takes pings or sends a heartbeat.
        if self.web.as_ref().is_some_and(|web| web.cursors.is_none()) {
            self.run_web();
        }
        self.ping(is_sampling);
        let has_messages = self.publish();
        self.run_web();
        let is_busy = self.now < self.changed_at + BUSY_PERIOD;
        if !Channel::ALL.iter().all(|channel| self.state.works(*channel)) {
            self.retrying_until = self.now + 20 * MINUTE;
        }
        let may_retry = self.now < self.retrying_until && self.now % (3 * MAX_TICK) < MAX_TICK;
        let is_idle = self
            .run_observer(is_sampling || has_messages || may_retry || self.now == self.changed_at);
        let tick = if is_busy && !is_idle { 2 } else { MAX_TICK };
        let due = [self.now + tick, self.next_sample, self.next_change()]
            .into_iter()
            .chain(self.next_pings);
        let next = due.min().expect("there are some");
        self.deliver(next - self.now);
        self.now = next;
    }

    /// Moves on to the next state of the world.
    fn change(&mut self) {
        let (world, now) = (self.world, self.now);
        let starting = || world.events.iter().filter(|event| event.at == now);
        starting().for_each(|event| self.prepare(event));
        let before = std::mem::replace(&mut self.state, &world.states[self.next_state].1);
        (self.next_state, self.changed_at) = (self.next_state + 1, now);
        set_disk_fault(self.state.disk_fault);
        for host in Host::ALL {
            self.trackers[host as usize].has_lost_link |=
                !(self.state.host(host).is_online() && self.state.runs(Component::Broker));
        }
        self.observer.take_if(|_| !self.state.runs(Component::Observer));
        self.web.take_if(|_| !self.state.runs(Component::Web));
        world.events.iter().filter(|event| event.end() == now).for_each(|event| self.finish(event));
        self.start_services(before);
        self.read_clock();
        starting().for_each(|event| self.begin(event));
        let is_planned =
            |it: &&Event| matches!(it.kind, EventKind::Maintenance | EventKind::NightlyMaintenance);
        let planned = world.events.iter().filter(|it| it.at == now + Event::PLANNING);
        planned.filter(is_planned).for_each(|event| self.silence(Alert::CHECKS, event));
    }

    fn read_clock(&mut self) {
        let Time { wall_ms, elapsed } = self.time();
        self.web.iter_mut().for_each(|web| web.server.read_clock(wall_ms, self.origin + elapsed));
    }

    /// Sends the last sample before a clean shutdown, or commits the observer's state before a stop
    /// or a backup.
    fn prepare(&mut self, event: &Event) {
        let time = self.time();
        match event.kind {
            EventKind::Reboot(host) | EventKind::Rename(host) => {
                self.sample_host(host, MIN_INTERVAL, true);
            }
            EventKind::Reinstall => self.sample_host(Host::Nas, MIN_INTERVAL, true),
            EventKind::StopServices | EventKind::Restore => {
                let just_before = Time { wall_ms: time.wall_ms - 1, ..time };
                self.observer.iter_mut().for_each(|it| _ = it.service.commit(just_before));
            }
            _ => {}
        }
    }

    fn begin(&mut self, event: &Event) {
        let now_ms = self.time().wall_ms;
        match event.kind {
            EventKind::Acknowledge => self.acknowledge(),
            EventKind::Silence(host) => self.silence(&self.state.name(host), event),
            EventKind::SilenceChecks => self.silence(Alert::CHECKS, event),
            EventKind::Rename(host) => {
                self.trackers[host as usize].restart();
                self.sample_host(host, MIN_INTERVAL, false);
            }
            EventKind::Remove(host) => {
                let removal = removal(&self.state.name(host), None, now_ms);
                self.bus.analyses.publish(&removal, now_ms);
            }
            EventKind::BrokerLosesData => {
                self.bus.lose_data();
                self.trackers.iter_mut().for_each(|tracker| tracker.has_lost_link = true);
            }
            EventKind::PowerCut => self.bus.analyses.lose_unwritten(now_ms),
            EventKind::Restore => {
                for name in FILES {
                    copy_database(&self.file(name), &backup_of(&self.file(name)))
                        .expect("a backup");
                }
            }
            _ => {}
        }
    }

    fn finish(&mut self, event: &Event) {
        let now_ms = self.time().wall_ms;
        if let Some(host) = event.kind.booting_host() {
            self.trackers[host as usize].boot();
        }
        match event.kind {
            EventKind::Acknowledge if event.length > 0 => self.unacknowledge(),
            EventKind::Remove(host) => self.trackers[host as usize].restart(),
            EventKind::Rename(host) => {
                let former = host.name(self.state.host(host).renames - 1);
                self.bus
                    .analyses
                    .publish(&removal(&former, Some(&self.state.name(host)), now_ms), now_ms);
            }
            EventKind::Restore => {
                for name in FILES {
                    // A killed service leaves SQLite's write-ahead log and its index behind.
                    ["-wal", "-shm"]
                        .iter()
                        .for_each(|log| _ = fs::remove_file(self.file(&[name, log].concat())));
                    fs::rename(backup_of(&self.file(name)), self.file(name)).expect("a backup");
                }
            }
            _ => {}
        }
    }

    fn start_services(&mut self, before: &State) {
        let (state, time) = (self.state, self.time());
        let rules = || parse_rules(&self.world.setup, &state.settings);
        match &mut self.observer {
            Some(observer) if before.settings != state.settings => {
                observer.service.reload(rules(), time);
            }
            None if state.runs(Component::Observer) => {
                let service = SimulatedObserver::open(rules(), &self.file(OBSERVER_FILE), time);
                // An observer that fails to start is tried again at the next change of state.
                self.observer = service.ok().map(|service| Observer {
                    service,
                    link_is_up: None,
                    analyses: None,
                    alerts: None,
                });
            }
            _ => {}
        }
        if self.web.is_none() && state.runs(Component::Web) {
            let server = SimulatedWeb::open(&self.file(HISTORY_FILE), time.wall_ms);
            self.web = Some(Web { server, cursors: None, removals: Vec::new() });
            self.record_dashboard();
        }
    }

    fn acknowledge(&mut self) {
        let timestamp_ms = self.time().wall_ms;
        let open = self.web.iter().flat_map(|web| web.server.active());
        for entry in open.filter(|entry| !entry.is_dormant() && entry.acknowledged.is_none()) {
            let (id, host) = (entry.id.clone(), entry.host.clone());
            let body =
                Acknowledgement { id, host, by: "operator".into(), note: None, timestamp_ms };
            let message = message(&format!("{}.acknowledgement", body.host), &body, timestamp_ms);
            self.bus.alerts.publish(&message, timestamp_ms);
            self.transcript.acknowledgements.push((self.now, entry));
        }
    }

    fn unacknowledge(&mut self) {
        let timestamp_ms = self.time().wall_ms;
        let open = self.web.iter().flat_map(|web| web.server.active());
        for entry in open.filter(|entry| entry.acknowledged.is_some()) {
            let (id, host, by) = (entry.id.clone(), entry.host, "operator".into());
            let key = format!("{host}.acknowledgement");
            let acknowledgement = Acknowledgement { id, host, by, note: None, timestamp_ms };
            let body = AcknowledgementMessage { acknowledgement, withdrawn: true };
            self.bus.alerts.publish(&message(&key, &body, timestamp_ms), timestamp_ms);
            self.transcript.withdrawals.push((self.now, entry.id));
        }
    }

    fn silence(&mut self, host: &str, event: &Event) {
        let now_ms = self.time().wall_ms;
        let from_ms = now_ms + (event.at - self.now) * 1_000;
        let repeat = (event.kind == EventKind::NightlyMaintenance).then(|| {
            json!({
                "days": ["mon", "tue", "wed", "thu", "fri", "sat", "sun"],
                "zone": self.world.setup.zone.name(),
                "until_ms": from_ms + (Event::NIGHTS * DAY - 2 * HOUR) * 1_000,
            })
        });
        let silence = json!({
            "id": format!("{host}-{}-{}", event.at, event.length),
            "host": host,
            "from_ms": from_ms,
            "until_ms": from_ms + event.length * 1_000,
            "by": "operator",
            "timestamp_ms": now_ms,
            "maintenance": event.kind.is_maintenance(),
            "repeat": repeat,
        });
        let silence: SilenceMessage = serde_json::from_value(silence).expect("a silence");
        self.bus.alerts.publish(&message(&format!("{host}.silence"), &silence, now_ms), now_ms);
    }

    fn sample(&mut self) {
        let wanted = match self.now - self.changed_at {
            ..BUSY_PERIOD => MIN_INTERVAL,
            BUSY_PERIOD..HOLD_PERIOD => MINUTE,
            calm if calm < 2 * HOUR && self.world.setup.reminder.is_some() => REMINDER_INTERVAL,
            _ => MAX_INTERVAL,
        };
        // The last samples before an event announce a short interval, so that the observer soon
        // notices a host that goes offline. Before the observer is killed, it must have stored
        // that.
        let upcoming = self.world.states[self.next_state..].iter();
        let mut soon = upcoming.take_while(|(at, _)| *at < self.next_change() + MINUTE);
        let killed = soon.find(|(_, state)| !state.runs(Component::Observer));
        let announced = killed.map_or(u64::MAX, |(at, _)| at - MINUTE);
        let until_event = announced.min(self.next_change() - MIN_INTERVAL).saturating_sub(self.now);
        let interval = wanted.min(until_event).max(MIN_INTERVAL);
        self.next_sample = self.now + interval;
        Host::ALL.into_iter().for_each(|host| self.sample_host(host, interval, false));
    }

    fn sample_host(&mut self, host: Host, interval: u64, is_last: bool) {
        let (host_state, tracker) = (self.state.host(host), &mut self.trackers[host as usize]);
        if !host_state.is_off && !host_state.is_removed {
            tracker.sample(
                Sampling { time: self.now, interval, is_last },
                self.state,
                &self.world.setup,
            );
        }
        if host_state.is_online() && self.state.runs(Component::Broker) {
            self.bus.measures.extend(tracker.send());
        }
        self.analyze();
    }

    fn analyze(&mut self) {
        if self.state.runs(Component::Analyzer) && self.state.runs(Component::Broker) {
            let now_ms = self.time().wall_ms;
            self.bus
                .measures
                .drain(..)
                .for_each(|message| self.bus.analyses.publish(&message, now_ms));
        }
    }

    /// Sends the due pings of jobs to the web server, and lets the web server send its heartbeat.
    fn ping(&mut self, is_sampling: bool) {
        for job in Job::ALL {
            if self.now != self.next_pings[job as usize] {
                continue;
            }
            let zone = self.world.setup.zone;
            let run = job.next_run(self.now - Job::RUN, zone);
            let is_start = self.now == run;
            self.next_pings[job as usize] =
                if is_start { run + Job::RUN } else { job.next_run(self.now, zone) };
            let signal = match self.world.failure_of(job, run) {
                Some(EventKind::JobDoesNotRun(_)) => continue,
                _ if is_start && job == Job::Photos => continue,
                _ if is_start => Signal::Start,
                Some(EventKind::JobHangs(_)) => continue,
                Some(_) => Signal::Failure(Some(1)),
                None => Signal::Success,
            };
            let ping = Ping {
                job: job.name().into(),
                signal,
                run_id: None,
                duration_ms: None,
                output: None,
            };
            self.send_ping(Some(ping), true);
        }
        self.send_ping(
            None,
            is_sampling || self.now >= self.next_heartbeat || self.now == self.changed_at,
        );
    }

    fn send_ping(&mut self, ping: Option<Ping>, is_published: bool) {
        let (broker_is_up, now_ms) = (self.state.runs(Component::Broker), self.time().wall_ms);
        let body = self.web.as_mut().and_then(|web| web.server.ping(ping, broker_is_up, now_ms));
        // This web server stores no samples, so its uptime only names the requested period.
        let period = self.web.as_mut().and_then(|web| web.server.uptime_requests.pop());
        if let Some(mut body) = body.filter(|_| is_published || period.is_some()) {
            body.uptime = period.map(|period_ms| {
                let row = DigestRow {
                    title: format!("{period_ms:?}").into(),
                    host: None,
                    total: Times::default(),
                };
                UptimeDigest {
                    period_ms,
                    rows: vec![row],
                    omitted: 0,
                    disks: Vec::new(),
                    omitted_disks: 0,
                }
            });
            self.bus.pings.push((&message(PING_KEY, &body, now_ms)).into());
            self.next_heartbeat = self.now + MAX_HEARTBEAT_INTERVAL;
        }
    }

    /// Publishes the messages that the services have prepared since the last step. Returns whether
    /// there were any.
    fn publish(&mut self) -> bool {
        if !self.state.runs(Component::Broker) {
            return false;
        }
        let time = self.time();
        let mut messages =
            self.observer.as_mut().map(|it| it.service.publish(time)).unwrap_or_default();
        self.web.iter_mut().for_each(|web| messages.extend(web.server.publish()));
        for message in &messages {
            self.bus.alerts.publish(message, time.wall_ms);
            if message.topic.last_word() == "alert" {
                let alert = AlertMessage::decode(message.topic.as_str(), &message.body);
                self.transcript.published.push((self.now, alert.expect("a valid alert")));
            } else if let Ok(report) = DecodedReport::decode(&message.body)
                && let ReportContent::AlertUpdate(unannounced) = report.content
                && !unannounced.is_update
            {
                self.transcript.published.push((self.now, *unannounced));
            }
        }
        !messages.is_empty()
    }

    fn run_web(&mut self) {
        let (bus, now_ms) = (&self.bus, self.time().wall_ms);
        let Some(web) = &mut self.web else { return };
        let mut deliveries = Vec::new();
        if self.state.runs(Component::Broker) {
            let (alerts, analyses) = web.cursors.get_or_insert_with(|| {
                let (alerts, analyses) = web.server.starts();
                (bus.alerts.subscribe(alerts, now_ms), bus.analyses.subscribe(analyses, now_ms))
            });
            web.removals.extend(
                bus.analyses.read(analyses).filter(|it| it.topic.ends_with(".removal")).cloned(),
            );
            deliveries.extend(bus.alerts.read(alerts).cloned());
        }
        while web.removals.first().is_some_and(|first| web.server.receive_removal(first, now_ms)) {
            web.removals.remove(0);
        }
        if !deliveries.is_empty() {
            web.server.receive_alerts(&deliveries, now_ms);
            web.server.write();
            self.record_dashboard();
        }
    }

    fn record_dashboard(&mut self) {
        let Some(web) = &self.web else { return };
        let entries = web.server.active();
        if self.transcript.dashboard(self.now) != entries {
            self.transcript.dashboards.push((self.now, entries));
        }
    }

    /// Gives the observer its new messages and lets it work. Returns whether it is idle afterwards.
    /// Without `has_input`, an idle observer only ticks.
    fn run_observer(&mut self, has_input: bool) -> bool {
        let (link_is_up, time, bus) =
            (self.state.runs(Component::Broker), self.time(), &mut self.bus);
        let Some(Observer { service, analyses, alerts, link_is_up: known }) = &mut self.observer
        else {
            return true;
        };
        let is_new = known.replace(link_is_up) != Some(link_is_up);
        let (mut new_analyses, mut new_alerts) = (Vec::new(), Vec::new());
        if link_is_up {
            let analyses = analyses.get_or_insert_with(|| {
                let read = |start| {
                    bus.alerts
                        .read(&mut bus.alerts.subscribe(start, time.wall_ms))
                        .cloned()
                        .collect()
                };
                bus.analyses.subscribe(service.connect(read, time), time.wall_ms)
            });
            let alerts = alerts.get_or_insert_with(|| {
                bus.alerts.subscribe(service.start_of_alerts(), time.wall_ms)
            });
            new_analyses.extend(bus.analyses.read(analyses).cloned());
            new_alerts.extend(bus.alerts.read(alerts).cloned());
        }
        // The real service also ticks once at its start.
        if is_new {
            service.tick(link_is_up, time);
        }
        if is_new || !new_analyses.is_empty() {
            service.receive_analyses(&Chunk { deliveries: new_analyses, link_is_up }, time);
        }
        let pings = if link_is_up { &bus.pings[..] } else { &[] };
        if (is_new || !pings.is_empty())
            && service.receive_pings(pings, link_is_up, time)
            && link_is_up
        {
            bus.pings.clear();
        }
        if is_new || !new_alerts.is_empty() {
            service.receive_alerts(&Chunk { deliveries: new_alerts, link_is_up }, time);
        }
        service.tick(link_is_up, time);
        if !has_input && service.is_idle(time) && !(link_is_up && service.is_heartbeat_due()) {
            return true;
        }
        let free_bytes = if self.state.disk_fault == Some(DiskFault::Full) { 0 } else { 20 << 30 };
        service.work(link_is_up, Disk { total_bytes: 40 << 30, free_bytes, broker_limit: 0 }, time);
        let (beats, is_beating) = (&mut self.transcript.heartbeats, service.can_notify());
        if beats.last().is_none_or(|(_, was_beating)| *was_beating != is_beating) {
            beats.push((self.now, is_beating));
        }
        service.is_idle(time)
    }

    /// Lets the observer send notifications for `seconds`, and records them.
    fn deliver(&mut self, seconds: u64) {
        let (time, state) = (self.time(), self.state);
        let Some(observer) = &mut self.observer else { return };
        let faults: Vec<(&str, ChannelFault)> = Channel::ALL
            .into_iter()
            .filter_map(|it| Some((it.name(), state.fault_of(it)?)))
            .collect();
        let requests = observer.service.deliver(Duration::from_secs(seconds), &faults, time);
        self.transcript
            .notifications
            .extend(requests.into_iter().map(|it| Notification::new(self.now, it)));
    }
}

fn backup_of(file: &Path) -> PathBuf {
    file.with_added_extension("backup")
}

fn message(key: &str, body: &impl Serialize, now_ms: u64) -> Message {
    Message::json(key.parse().expect("a routing key"), body, now_ms, TraceParent::begin())
        .expect("JSON")
}

fn removal(host: &str, successor: Option<&str>, timestamp_ms: u64) -> Message {
    let name = |name: &str| name.parse().expect("a host name");
    let removal = Removal { host: name(host), successor: successor.map(name), timestamp_ms };
    message(&format!("{host}.removal"), &removal, timestamp_ms)
}

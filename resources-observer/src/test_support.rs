//! Provides an observer without threads, clock and network, for the simulation. It only passes
//! messages between the real evaluator and the real dispatcher, as the service's queues do.

use std::fmt;
use std::path::Path;
use std::sync::LazyLock;
use std::time::Duration;

use resources_core::bus::{Delivery, Message, Start};
use resources_rules::Rules;
use resources_store::{Chunk, Disk, Location, OpenError};
use tokio::time::Instant;

use crate::alerts::{Evaluator, StoredAlert};
use crate::broker::BrokerState;
use crate::heartbeat;
use crate::notifications::test_support::SimulatedNotifier;
pub use crate::notifications::test_support::{ChannelFault, Request};
use crate::notifications::{ActiveConfig, Channels};
use crate::now::Now;

/// The two clocks of the simulated hub.
#[derive(Debug, Clone, Copy)]
pub struct Time {
    /// The wall clock, in milliseconds since the Unix epoch. It may jump.
    pub wall_ms: u64,
    /// The time since the simulation began.
    pub elapsed: Duration,
}

impl From<Time> for Now {
    fn from(time: Time) -> Self {
        static ORIGIN: LazyLock<Instant> = LazyLock::new(Instant::now);
        Self { ms: time.wall_ms, instant: *ORIGIN + time.elapsed }
    }
}

/// An observer that the simulation steps through time. Dropping it simulates a kill.
pub struct SimulatedObserver {
    config: ActiveConfig,
    evaluator: Evaluator,
    notifier: SimulatedNotifier,
    /// The engine's alerts that the broker has not confirmed.
    publishing: Vec<StoredAlert>,
}

impl fmt::Debug for SimulatedObserver {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SimulatedObserver").finish_non_exhaustive()
    }
}

fn broker_state(is_up: bool) -> BrokerState {
    if is_up {
        BrokerState::Works
    } else {
        BrokerState::Problem("the broker is unreachable".into())
    }
}

impl SimulatedObserver {
    /// Starts an observer with its state in `file`.
    pub fn open(
        (rules, channels): (Rules, Channels),
        file: &Path,
        time: Time,
    ) -> Result<Self, OpenError> {
        let config = ActiveConfig { rules, channels: Some(channels) };
        let state = Location::File(file.to_owned());
        let evaluator = Evaluator::open(&config, &state, true, time.into())?;
        let notifier = SimulatedNotifier::open(&config, &state, time.into())?;
        Ok(Self { config, evaluator, notifier, publishing: Vec::new() })
    }

    /// Applies another rules file.
    pub fn reload(&mut self, (rules, channels): (Rules, Channels), time: Time) {
        self.config = ActiveConfig { rules, channels: Some(channels) };
        self.evaluator.reload(&self.config, time.into());
        self.notifier.reload(self.config.clone(), time.into());
    }

    /// Lets the engine catch up with the stream of alerts, as it does once the broker is up.
    /// Returns from where it then reads the analyses.
    pub fn connect(
        &mut self,
        read_alerts: impl FnOnce(Start) -> Vec<Delivery>,
        time: Time,
    ) -> Start {
        let mut past = self.evaluator.empty_past(false);
        read_alerts(past.start(time.wall_ms)).iter().for_each(|delivery| past.receive(delivery));
        self.evaluator.catch_up(&past, &self.config, time.into());
        self.evaluator.start_of_analyses(time.into())
    }

    /// From where the notifier reads the stream of alerts.
    pub fn start_of_alerts(&self) -> Start {
        self.notifier.start()
    }

    /// Gives the engine analyses and removals.
    pub fn receive_analyses(&mut self, chunk: &Chunk, time: Time) {
        self.evaluator.receive_analyses(chunk, time.into());
    }

    /// Gives the engine pings. Returns whether they are acknowledged.
    pub fn receive_pings(&mut self, pings: &[Delivery], link_is_up: bool, time: Time) -> bool {
        !self.evaluator.receive_events(pings, link_is_up, time.into()) || self.commit(time)
    }

    /// Gives the notifier messages of the stream of alerts.
    pub fn receive_alerts(&mut self, chunk: &Chunk, time: Time) {
        self.notifier.receive(chunk, time.into());
    }

    /// Gives the engine the time. After ten seconds without a tick, it assumes that it was down.
    pub fn tick(&mut self, broker_is_up: bool, time: Time) {
        self.evaluator.tick(&broker_state(broker_is_up), time.into());
    }

    /// Whether [`work`](Self::work) would do only routine work: commit, and send a heartbeat.
    pub fn is_idle(&self, time: Time) -> bool {
        !self.evaluator.has_output()
            && self.publishing.is_empty()
            && self.notifier.is_idle(time.into())
    }

    /// Whether the channels allow a call of the heartbeat URL. Without a `[heartbeat]` in the
    /// rules, a failed channel is tried again only with the next alert.
    pub fn can_notify(&self) -> bool {
        self.notifier.can_notify()
    }

    /// Whether a heartbeat waits for [`work`](Self::work) or for the broker.
    pub const fn is_heartbeat_due(&self) -> bool {
        self.notifier.is_heartbeat_due()
    }

    /// Runs one iteration of the loops of both workers.
    pub fn work(&mut self, broker_is_up: bool, disk: Disk, time: Time) {
        let now = time.into();
        // The service does nothing else until a write has succeeded.
        let mut events = Vec::new();
        if !self.evaluator.is_store_due(now) || self.commit(time) {
            self.publishing.extend(self.evaluator.take_unpublished().expect("it reads"));
            events = self.evaluator.take_events(self.notifier.capacity(), now).expect("it reads");
        }
        self.notifier.work(events, broker_state(broker_is_up), disk, now);
    }

    /// Stores the engine's state now, as for a backup or a stop. Returns whether that succeeded.
    pub fn commit(&mut self, time: Time) -> bool {
        self.evaluator.store(time.into()).is_ok()
    }

    /// Returns the messages that wait for the broker, and treats them as confirmed.
    pub fn publish(&mut self, time: Time) -> Vec<Message> {
        let mut messages = Vec::new();
        for alert in self.publishing.drain(..) {
            messages.extend(alert.message());
            self.evaluator.confirm(alert.number);
        }
        messages.extend(self.notifier.publish());
        if let Some(status) = self.notifier.take_heartbeat(time.into()) {
            messages.extend(heartbeat::message(status, time.wall_ms));
        }
        messages
    }

    /// Sends notifications for the next `duration`, while the named channels have `faults`.
    pub fn deliver(
        &mut self,
        duration: Duration,
        faults: &[(&str, ChannelFault)],
        time: Time,
    ) -> Vec<Request> {
        self.notifier.deliver(duration, faults, time.into())
    }
}

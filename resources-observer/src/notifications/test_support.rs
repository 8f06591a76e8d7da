//! Runs the real dispatcher and delivery workers for the simulation, with channels that only record
//! their requests.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use resources_core::bus::{Bus, BusConfig, Message, Publisher, Start};
use resources_model::contract::AlertMessage;
use resources_service::lock;
use resources_store::{Chunk, Disk, Location, OpenError};
use tokio::runtime::{Builder, Runtime};
use tokio::sync::mpsc;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use super::delivery::{DeliveryEvent, DeliveryPool, Transport};
use super::dispatcher::{Dispatcher, HubHealth, MAX_SLEEP, WorkerStatus};
use super::notification::Notification;
use super::outbox::MAX_PARALLEL;
use super::sender::{ConnectFailure, FailureKind, Retry, SendError, Sender, Sent};
use super::service::{message_of, state_location};
use super::{ActiveConfig, Mode};
use crate::broker::BrokerState;
use crate::engine_event::EngineEvent;
use crate::now::Now;

/// A notification that a channel has accepted.
#[derive(Debug, Clone)]
pub struct Request {
    /// The notification, as a webhook gets it.
    pub notification: serde_json::Value,
    /// The headers and the body for the channel's service; `None` if the service is sent nothing.
    pub http: Option<(Vec<(&'static str, String)>, String)>,
}

/// The way in which a channel's server fails.
#[derive(Debug, Clone, Copy)]
pub enum ChannelFault {
    /// It accepts no connection.
    Unreachable,
    /// It refuses every notification with status 400.
    BadRequest,
}

#[derive(Debug, Default)]
struct Servers {
    now_ms: u64,
    faults: BTreeMap<Box<str>, ChannelFault>,
    requests: Vec<Request>,
}

impl Transport for Arc<Mutex<Servers>> {
    fn now_ms(&self) -> u64 {
        lock(self).now_ms
    }

    async fn send(
        &self,
        sender: &Sender,
        notification: &Notification,
        _address: usize,
        _publisher: &Publisher,
    ) -> Result<Sent, SendError> {
        let mut servers = lock(self);
        match servers.faults.get(&notification.channel) {
            Some(ChannelFault::Unreachable) => {
                let kind = FailureKind::Connect(ConnectFailure::Refused);
                return Err(SendError::temporary(kind, "connection refused"));
            }
            Some(ChannelFault::BadRequest) => {
                let error = SendError::permanent(FailureKind::HttpStatus(400), "status 400");
                return Err(SendError { retry: Retry::WithFewerAlerts, ..error });
            }
            None => {}
        }
        let http = match sender {
            Sender::Preset(preset) => preset.headers_and_body(notification),
            _ => None,
        };
        let notification = serde_json::to_value(notification).expect("it is JSON");
        servers.requests.push(Request { notification, http });
        Ok("accepted".to_owned().into())
    }
}

pub(crate) struct SimulatedNotifier {
    dispatcher: Dispatcher<Arc<Mutex<Servers>>>,
    servers: Arc<Mutex<Servers>>,
    delivery_events: mpsc::Receiver<(u64, DeliveryEvent)>,
    /// The notifier's own alert that the broker has not confirmed yet.
    publishing: Option<AlertMessage>,
    /// Runs the delivery workers. Its clock is paused, and follows that of the simulation.
    runtime: Runtime,
}

impl SimulatedNotifier {
    pub(crate) fn open(
        config: &ActiveConfig,
        state: &Location,
        now: Now,
    ) -> Result<Self, OpenError> {
        let runtime = Builder::new_current_thread().enable_time().start_paused(true).build();
        let runtime = runtime.expect("a runtime");
        let _entered = runtime.enter();
        let (servers, (to_notifier, delivery_events)) =
            (Arc::default(), mpsc::channel(MAX_PARALLEL));
        let (bus, stop) = (Bus::open(BusConfig::in_memory("rejected")), CancellationToken::new());
        let pool = DeliveryPool::new(
            Arc::clone(&servers),
            Mode::Act,
            bus,
            to_notifier,
            mpsc::channel(1).0,
            stop,
        );
        let config = (config.rules.clone(), config.channels.clone().unwrap_or_default().0);
        let dispatcher = Dispatcher::open(config, &state_location(state), pool, true, now)?;
        Ok(Self { dispatcher, servers, delivery_events, publishing: None, runtime })
    }

    pub(crate) fn start(&self) -> Start {
        self.dispatcher.start()
    }

    pub(crate) fn reload(&mut self, config: ActiveConfig, now: Now) {
        self.dispatcher.reload(config, now);
    }

    pub(crate) fn receive(&mut self, chunk: &Chunk, now: Now) {
        self.dispatcher.receive(chunk, now);
    }

    pub(crate) fn capacity(&self) -> usize {
        self.dispatcher.capacity()
    }

    pub(crate) fn is_idle(&self, now: Now) -> bool {
        self.publishing.is_none()
            && !self.dispatcher.has_in_flight()
            && !self.dispatcher.has_routine_changes()
            && !self.dispatcher.awaits_uptime()
            && self.dispatcher.next_tick(now) >= now.instant + MAX_SLEEP
    }

    pub(crate) fn can_notify(&self) -> bool {
        self.dispatcher.can_notify()
    }

    pub(crate) const fn is_heartbeat_due(&self) -> bool {
        self.dispatcher.is_heartbeat_due()
    }

    /// Runs one iteration of the worker's loop.
    pub(crate) fn work(
        &mut self,
        events: Vec<EngineEvent>,
        broker: BrokerState,
        disk: Disk,
        now: Now,
    ) {
        while let Ok(outcome) = self.delivery_events.try_recv() {
            self.dispatcher.receive_delivery_event(outcome, now);
        }
        events.into_iter().for_each(|event| self.dispatcher.receive_event(event, now));
        self.dispatcher.tick(
            HubHealth {
                broker,
                disk: Some(disk),
                certificates: None,
                heartbeat: super::Calls::Undecided,
            },
            now,
        );
        // A failed write is retried in the next iteration, as in the service.
        if self.dispatcher.store(now).is_ok() && self.publishing.is_none() {
            self.publishing = self.dispatcher.take_unpublished();
        }
    }

    /// Returns the notifier's own alerts, and treats them as confirmed.
    pub(crate) fn publish(&mut self) -> Vec<Message> {
        let mut messages = Vec::new();
        while let Some(alert) = self.publishing.take() {
            messages.extend(message_of(&alert));
            self.dispatcher.confirm(&alert);
            self.publishing = self.dispatcher.take_unpublished();
        }
        messages
    }

    pub(crate) fn take_heartbeat(&mut self, now: Now) -> Option<WorkerStatus> {
        self.dispatcher.has_heartbeat(now).then(|| self.dispatcher.take_heartbeat())
    }

    /// Runs the delivery workers for `time`, while the named channels have `faults`.
    pub(crate) fn deliver(
        &mut self,
        time: Duration,
        faults: &[(&str, ChannelFault)],
        now: Now,
    ) -> Vec<Request> {
        if !self.dispatcher.has_in_flight() {
            return Vec::new();
        }
        let faults = faults.iter().map(|(name, fault)| ((*name).into(), *fault)).collect();
        *lock(&self.servers) = Servers { now_ms: now.ms, faults, requests: Vec::new() };
        self.runtime.block_on(async { sleep(time).await });
        std::mem::take(&mut lock(&self.servers).requests)
    }
}

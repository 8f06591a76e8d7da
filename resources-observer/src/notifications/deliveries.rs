//! One delivery worker for each receiver, also while receivers come and go.
//!
//! So one full mailbox delays no other. A worker outlives a reload: an attempt is never cut off and
//! sent twice, and the next one has the new settings.

use std::sync::{Arc, Mutex};

use resources_core::bus::Bus;
use resources_core::service::Failure;
use tokio::runtime::Handle;
use tokio::sync::{mpsc, watch};
use tokio_util::sync::CancellationToken;

use super::delivery::{Assignment, DeliveryEvent, DeliveryWorker, Transport};
use super::metrics::ChannelMetrics;
use super::outbox::{InFlight, MAX_PARALLEL};
use super::{Config, Mode};

/// The delivery workers, as the notifier's thread sees them.
pub(super) struct Deliveries<T> {
    transport: T,
    /// One for each receiver, in the order of the configuration.
    workers: Vec<Started>,
    last_number: u64,
    mode: Mode,
    bus: Bus,
    /// That of the service: the notifier's thread has no network, and may block.
    runtime: Handle,
    delivery_events: mpsc::Sender<(u64, DeliveryEvent)>,
    failures: mpsc::Sender<Failure>,
    stop: CancellationToken,
}

struct Started {
    key: Box<str>,
    number: u64,
    assignment: watch::Sender<Assignment>,
    queue: mpsc::Sender<InFlight>,
}

impl<T: Transport> Deliveries<T> {
    /// No worker yet. `failures` gets the first one that panics: its notifications would wait until a
    /// new process sends them.
    pub(super) fn new(
        transport: T,
        mode: Mode,
        bus: Bus,
        delivery_events: mpsc::Sender<(u64, DeliveryEvent)>,
        failures: mpsc::Sender<Failure>,
        stop: CancellationToken,
    ) -> Self {
        let runtime = Handle::current();
        Self {
            transport,
            workers: Vec::new(),
            last_number: 0,
            mode,
            bus,
            runtime,
            delivery_events,
            failures,
            stop,
        }
    }

    /// Gives the workers their settings in `config`, and starts those of new receivers. The worker of
    /// a receiver that is gone ends after its present attempt.
    pub(super) fn configure(&mut self, config: &Arc<Config>) {
        let mut former = std::mem::take(&mut self.workers);
        for (index, receiver) in config.receivers.iter().enumerate() {
            let assignment = Assignment { config: Arc::clone(config), receiver: index };
            let worker = match former.iter().position(|worker| worker.key == receiver.key) {
                Some(at) => {
                    former[at].assignment.send_replace(assignment);
                    former.swap_remove(at)
                }
                None => self.start(receiver.key.clone(), assignment),
            };
            self.workers.push(worker);
        }
    }

    fn start(&mut self, key: Box<str>, assignment: Assignment) -> Started {
        let _entered = self.runtime.enter();
        self.last_number += 1;
        let metrics = ChannelMetrics::of(&assignment.config.channel_of(assignment.receiver).name);
        let assignment = watch::Sender::new(assignment);
        let worker = DeliveryWorker {
            transport: self.transport.clone(),
            number: self.last_number,
            assignment: assignment.subscribe(),
            mode: self.mode,
            publisher: self.bus.isolated_publisher(),
            delivery_events: self.delivery_events.clone(),
            metrics,
            not_before: Mutex::default(),
            stop: self.stop.clone(),
        };
        // Room for all that may be sent at a time, so the notifier never waits.
        let (queue, notifications) = mpsc::channel(MAX_PARALLEL);
        spawn_watched(worker.run(notifications), self.failures.clone());
        Started { key, number: self.last_number, assignment, queue }
    }

    /// The index of the receiver of the worker with this number; `None` when it was removed.
    pub(super) fn receiver_of(&self, number: u64) -> Option<usize> {
        self.workers.iter().position(|worker| worker.number == number)
    }

    pub(super) fn send(&self, receiver: usize, notification: InFlight) {
        // There is room. It fails only when the worker ended, which stops the service; the next start
        // sends the notification.
        self.workers[receiver].queue.try_send(notification).ok();
    }

    /// Lets the channel of outcomes end with the last worker.
    pub(super) fn close(&mut self) {
        self.delivery_events = mpsc::channel(1).0;
    }
}

fn spawn_watched(work: impl Future<Output = ()> + Send + 'static, failures: mpsc::Sender<Failure>) {
    let task = tokio::spawn(work);
    tokio::spawn(async move {
        if let Err(error) = task.await {
            let reason = format!("delivering notifications ended by itself: {error}");
            failures.try_send(Failure::Failed(reason)).ok();
        }
    });
}

#[cfg(test)]
mod tests {
    use resources_core::test_support::in_time;

    use super::*;

    #[tokio::test]
    async fn a_worker_that_panics_is_a_failure_and_one_that_ends_is_none() {
        let (failures, mut failed) = mpsc::channel(2);
        spawn_watched(std::future::ready(()), failures.clone());
        spawn_watched(async { panic!("as a library may") }, failures);
        let failure = in_time("it is noticed", failed.recv()).await.unwrap();
        assert!(failure.to_string().contains("ended by itself"), "{failure}");
        assert!(failed.recv().await.is_none());
    }
}

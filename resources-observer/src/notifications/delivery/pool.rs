//! Runs one delivery worker for each receiver, and starts and ends workers when the rules change. A
//! *receiver* is a notification channel, or one address of an email channel.

use std::sync::{Arc, Mutex};

use resources_core::bus::Bus;
use resources_core::service::Failure;
use tokio::runtime::Handle;
use tokio::sync::{mpsc, watch};
use tokio_util::sync::CancellationToken;

use super::{DeliveryEvent, DeliveryWorker, Transport};
use crate::notifications::Mode;
use crate::notifications::config::{Config, ReceiverConfig};
use crate::notifications::metrics::ChannelMetrics;
use crate::notifications::outbox::{InFlight, MAX_PARALLEL};

/// The delivery workers, as the notifier's thread sees them.
pub(crate) struct DeliveryPool<T> {
    transport: T,
    /// One for each receiver, in the order of the configuration.
    workers: Vec<WorkerHandle>,
    /// The number of the worker that was started last. Numbers identify workers, and are not
    /// reused.
    last_number: u64,
    mode: Mode,
    bus: Bus,
    /// The service's main runtime, on which the workers run. The notifier's thread has a runtime
    /// too, but that one has no I/O driver for sockets, and it blocks while the database is
    /// written.
    runtime: Handle,
    events: mpsc::Sender<(u64, DeliveryEvent)>,
    failures: mpsc::Sender<Failure>,
    stop: CancellationToken,
}

struct WorkerHandle {
    number: u64,
    config: watch::Sender<ReceiverConfig>,
    queue: mpsc::Sender<InFlight>,
}

impl<T: Transport> DeliveryPool<T> {
    /// Creates a pool without workers. Workers send their results to `events`, each with the
    /// worker's number.
    ///
    /// If a worker panics, a failure is sent to `failures`, which stops the service. Workers are
    /// not restarted, so that receiver would otherwise get no more notifications. The next process
    /// sends them from the database.
    pub(crate) fn new(
        transport: T,
        mode: Mode,
        bus: Bus,
        events: mpsc::Sender<(u64, DeliveryEvent)>,
        failures: mpsc::Sender<Failure>,
        stop: CancellationToken,
    ) -> Self {
        let (workers, runtime) = (Vec::new(), Handle::current());
        Self { transport, workers, last_number: 0, mode, bus, runtime, events, failures, stop }
    }

    /// Gives the workers their new settings, and starts workers for new receivers. The worker of a
    /// removed receiver ends after its current attempt.
    pub(crate) fn configure(&mut self, config: &Arc<Config>) {
        let mut former = std::mem::take(&mut self.workers);
        for config in ReceiverConfig::all(config) {
            let is_same = |worker: &WorkerHandle| worker.config.borrow().key() == config.key();
            let worker = match former.iter().position(is_same) {
                Some(at) => {
                    former[at].config.send_replace(config);
                    former.swap_remove(at)
                }
                None => self.start(config),
            };
            self.workers.push(worker);
        }
    }

    fn start(&mut self, config: ReceiverConfig) -> WorkerHandle {
        let _entered = self.runtime.enter();
        self.last_number += 1;
        let metrics = ChannelMetrics::of(&config.channel().name);
        let config = watch::Sender::new(config);
        let worker = DeliveryWorker {
            transport: self.transport.clone(),
            number: self.last_number,
            config: config.subscribe(),
            mode: self.mode,
            publisher: self.bus.isolated_publisher(),
            events: self.events.clone(),
            metrics,
            not_before: Mutex::default(),
            stop: self.stop.clone(),
        };
        // The queue holds all notifications that can be in flight, so the notifier never waits.
        let (queue, notifications) = mpsc::channel(MAX_PARALLEL);
        spawn_watched(worker.run(notifications), self.failures.clone());
        WorkerHandle { number: self.last_number, config, queue }
    }

    /// The index of the receiver of the worker with this number; `None` if it was removed.
    pub(crate) fn receiver_of(&self, number: u64) -> Option<usize> {
        self.workers.iter().position(|worker| worker.number == number)
    }

    pub(crate) fn send(&self, receiver: usize, notification: InFlight) {
        // This fails only if the worker has ended, which stops the service. The next start then
        // sends the notification.
        self.workers[receiver].queue.try_send(notification).ok();
    }

    /// Drops the pool's own sender of events, so that their queue closes with the last worker.
    pub(crate) fn close(&mut self) {
        self.events = mpsc::channel(1).0;
    }
}

/// Spawns `work`, and reports to `failures` if it panics.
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

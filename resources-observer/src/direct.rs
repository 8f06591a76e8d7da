//! Hands stored alerts from the judge to the notifier without the broker, which may be away.
//!
//! Every alert takes this way as well as the stream, and the router drops the copy that comes second.
//! An alert waits here for a moment, so that the stream, which also has the silences, sets the order
//! while the broker works.

use std::time::Duration;

use resources_core::contract::{AlertMessage, TraceParent};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};

/// How long an alert waits for its copy in the stream.
pub(crate) const DELAY: Duration = Duration::from_secs(3);

/// Most alerts that wait here; further ones wait in the judge's database.
const MAX_WAITING: usize = 4_096;

/// An alert, with the step of a trace that it follows from.
pub(crate) type Traced = (AlertMessage, Option<TraceParent>);

pub(crate) fn channel() -> (DirectSender, DirectReceiver) {
    let (sender, waiting) = mpsc::channel(MAX_WAITING);
    (DirectSender(sender), DirectReceiver { waiting, next: None })
}

#[derive(Debug)]
pub(crate) struct DirectSender(mpsc::Sender<(Instant, Box<Traced>)>);

impl DirectSender {
    /// How many more alerts it takes now.
    pub(crate) fn room(&self) -> usize {
        self.0.capacity()
    }

    /// The caller has checked the room. Without a receiver the service is stopping.
    pub(crate) fn send(&self, alert: Traced) {
        self.0.try_send((Instant::now() + DELAY, Box::new(alert))).ok();
    }
}

#[derive(Debug)]
pub(crate) struct DirectReceiver {
    waiting: mpsc::Receiver<(Instant, Box<Traced>)>,
    next: Option<(Instant, Box<Traced>)>,
}

impl DirectReceiver {
    /// The alerts that have waited long enough; `None` when the sender is gone. Loses none when it is
    /// cancelled.
    pub(crate) async fn receive(&mut self) -> Option<Vec<Traced>> {
        if self.next.is_none() {
            self.next = self.waiting.recv().await;
        }
        sleep_until(self.next.as_ref()?.0).await;
        let (now, mut alerts) = (Instant::now(), Vec::new());
        while let Some((_, alert)) = self.next.take_if(|(due, _)| *due <= now) {
            alerts.push(*alert);
            self.next = self.waiting.try_recv().ok();
        }
        Some(alerts)
    }
}

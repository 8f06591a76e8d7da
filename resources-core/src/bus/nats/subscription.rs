//! Implements the reader's side of a NATS subscription.

use std::num::NonZeroU16;
use std::sync::Arc;

use tokio::sync::watch;
use tokio_util::sync::DropGuard;

use super::Nats;
use super::buffer::Shared;
use super::consume::ConsumeWorker;
use crate::bus::session::Links;
use crate::bus::{Delivery, Link, Receipt, Source};

/// Takes messages from a buffer that a background task (the link, in `consume`) fills. The link
/// stays in contact with the server while the reader is busy.
#[derive(Debug)]
pub(in crate::bus) struct Subscription {
    shared: Arc<Shared>,
    prefetch: usize,
    /// Dropping the subscription ends its link.
    _closing: DropGuard,
    is_ready: watch::Receiver<bool>,
    link: watch::Receiver<Link>,
}

impl Subscription {
    pub(super) fn start(links: &Links<Nats>, source: Source, prefetch: NonZeroU16) -> Self {
        let (ready, is_ready) = watch::channel(false);
        let (shared, prefetch) = (Arc::<Shared>::default(), usize::from(prefetch.get()));
        let closing = links.closing.child_token();
        let worker = ConsumeWorker::new(source, prefetch, Arc::clone(&shared), ready);
        let link = links.start(closing.clone(), worker);
        Self { shared, prefetch, _closing: closing.drop_guard(), is_ready, link }
    }

    pub(in crate::bus) fn link(&self) -> watch::Receiver<Link> {
        self.link.clone()
    }

    pub(in crate::bus) async fn next(&mut self) -> Option<Delivery> {
        loop {
            if let Some(delivery) = self.try_next() {
                return Some(delivery);
            }
            if self.shared.buffer().is_closed {
                return None;
            }
            self.shared.for_reader.notified().await;
        }
    }

    pub(in crate::bus) fn try_next(&mut self) -> Option<Delivery> {
        self.shared.buffer().take(self.prefetch)
    }

    pub(in crate::bus) async fn acknowledge_through(&mut self, receipt: Receipt) {
        self.shared.buffer().acknowledge_through(receipt);
        self.shared.for_link.notify_one();
    }

    pub(in crate::bus) async fn acknowledge_one(&mut self, receipt: Receipt) -> bool {
        let is_current = self.shared.buffer().acknowledge_one(receipt);
        self.shared.for_link.notify_one();
        self.flush().await;
        is_current
    }

    pub(in crate::bus) async fn flush(&mut self) {
        while self.shared.buffer().has_acknowledged() {
            self.shared.for_reader.notified().await;
        }
    }

    pub(in crate::bus) async fn ready(&mut self) -> bool {
        self.is_ready.wait_for(|is_ready| *is_ready).await.is_ok()
    }
}

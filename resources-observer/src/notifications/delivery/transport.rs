//! Separates the delivery workers from the network and the clock, so that the simulation can
//! replace both.

use resources_core::bus::Publisher;
use resources_core::service::now_ms;

use crate::notifications::notification::Notification;
use crate::notifications::sender::{SendError, Sender, Sent};

pub(crate) trait Transport: Clone + Send + Sync + 'static {
    /// The current time. The text of a notification needs it to say how late it is sent.
    fn now_ms(&self) -> u64;

    /// See [`Sender::send`].
    fn send(
        &self,
        sender: &Sender,
        notification: &Notification,
        address: usize,
        publisher: &Publisher,
    ) -> impl Future<Output = Result<Sent, SendError>> + Send;
}

/// The real servers, programs and clock.
#[derive(Clone)]
pub(crate) struct Network;

impl Transport for Network {
    fn now_ms(&self) -> u64 {
        now_ms()
    }

    async fn send(
        &self,
        sender: &Sender,
        notification: &Notification,
        address: usize,
        publisher: &Publisher,
    ) -> Result<Sent, SendError> {
        sender.send(notification, address, publisher).await
    }
}

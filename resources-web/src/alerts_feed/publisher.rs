//! Publishes the messages that the board (the server's active alerts and silences) produces for
//! other readers of the stream of alerts.
//!
//! These messages move or end the silences of a renamed or removed host. If the broker has lost the
//! stream, they also repeat the silences and acknowledgements. Every server publishes the same
//! messages, and readers count them once.

use std::sync::Arc;

use resources_core::bus::Bus;
use tokio_util::sync::CancellationToken;

use crate::alerts::Board;
use crate::live::Live;

/// Publishes until `stop`.
pub(crate) async fn publish_for_board(bus: Bus, live: Arc<Live>, stop: CancellationToken) {
    let publishing = async {
        loop {
            live.until_board_has_messages().await;
            for message in live.alerts(Board::take_messages) {
                if let Err(error) = bus.publisher().publish_until_confirmed(&message).await {
                    tracing::warn!(
                        routing_key = %message.topic,
                        "cannot publish {}: {error}; correct it under Alerts",
                        message.topic
                    );
                }
            }
        }
    };
    stop.run_until_cancelled(publishing).await;
}

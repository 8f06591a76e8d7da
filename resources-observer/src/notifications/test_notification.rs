//! Sends an example alert through one channel, for `resources observer test-reaction` and for the
//! dashboard's Test button, which can also call the heartbeat URL.

use std::sync::Arc;
use std::time::Duration;

use resources_core::bus::{Bus, BusConfig, Publisher};
use resources_core::service::{Failure, now_ms};
use resources_service::editing::Trial;
use tokio::time::timeout;

use super::config::{Channel, Config, channel_index};
use super::notification::Notification;
use super::sender::{FailureKind, SendError, Sender, Sent};
use super::warnings;

/// How long a test from the dashboard may take. The web server waits a second longer for the
/// result.
const TEST_TIMEOUT: Duration = Duration::from_secs(11);

/// The body that was sent, without secrets, and the result.
type Attempt = (String, Result<Sent, SendError>);

/// Tests the channel `name`. Returns a text that shows what was sent, and the response or the
/// error.
pub(super) async fn for_operator(
    config: &Config,
    name: &str,
    publisher: &Publisher,
) -> Result<String, Failure> {
    let index = channel_index(&config.channels, name).map_err(Failure::settings)?;
    let target = config.channels[index].sender.target();
    let (mut lines, mut failures) = (Vec::new(), Vec::new());
    for (masked_body, outcome) in send_example(config, index, publisher).await {
        let sent = format!("  sent: {}", masked_body.replace('\n', "\n        "));
        match outcome {
            Ok(Sent { description, response, .. }) => {
                lines.extend([description, sent]);
                lines.extend((!response.is_empty()).then(|| format!("  response: {response}")));
            }
            Err(error) => failures.extend([format!("{target} failed: {error}"), sent]),
        }
    }
    let has_failed = !failures.is_empty();
    let text = [failures, lines].concat().join("\n");
    if has_failed { Err(Failure::failed(text)) } else { Ok(text) }
}

/// Prepares a test of the channel `name` for the dashboard. The result never quotes the server's
/// response. Channels that run a program or publish a message are refused.
pub(super) fn for_dashboard(config: Arc<Config>, name: &str) -> Result<Trial, &'static str> {
    let index = channel_index(&config.channels, name);
    let index = index.map_err(|_| "there is no notification of this name")?;
    let success = match config.channels[index].sender {
        Sender::Exec(_) | Sender::Publish(_) => {
            return Err("the dashboard cannot run a program or publish a message; use \
                        `resources observer test-reaction` on the hub");
        }
        Sender::Log => "it is in the log",
        _ => "the server accepted it",
    };
    Ok(Box::pin(async move {
        // `send` takes a publisher, but only a channel of the type `publish` would use it. So an
        // in-memory bus is enough.
        let bus = Bus::open(BusConfig::in_memory("trial"));
        let publisher = bus.isolated_publisher();
        let error = match timeout(TEST_TIMEOUT, send_example(&config, index, &publisher)).await {
            Ok(attempts) => attempts.into_iter().find_map(|(_, outcome)| outcome.err()),
            Err(elapsed) => Some(SendError::temporary(FailureKind::Timeout, elapsed)),
        };
        error.map_or_else(|| Ok(success.to_owned()), |error| Err(error.short_reason()))
    }))
}

/// Calls the heartbeat URL of `config` once, for the dashboard's Test button.
pub(super) async fn of_heartbeat(config: Arc<Config>) -> Result<String, String> {
    warnings::heartbeat_to_own_job(&config).map_or(Ok(()), Err)?;
    config.heartbeat.as_ref().ok_or("there is no heartbeat; enter its URL")?.call().await?;
    Ok("the server accepted it".to_owned())
}

async fn send_example(config: &Config, index: usize, publisher: &Publisher) -> Vec<Attempt> {
    let Channel { name, sender, limits, .. } = &config.channels[index];
    let dashboard_url = config.dashboard_url.as_ref();
    let mut notifications = vec![Notification::example(name, now_ms(), dashboard_url, false)];
    if limits.per_alert {
        notifications.push(notifications[0].cleared(dashboard_url));
    }
    let receivers = config.receivers.iter().filter(|receiver| receiver.channel == index);
    let addresses: Vec<usize> = receivers.map(|receiver| receiver.address).collect();
    let mut attempts = Vec::new();
    for address in addresses {
        for notification in &notifications {
            let notification = config.for_attempt(notification, now_ms()).into_test(dashboard_url);
            let outcome = sender.send(&notification, address, publisher).await;
            let has_failed = outcome.is_err();
            attempts.push((sender.masked_body(&notification), outcome));
            if has_failed {
                break;
            }
        }
    }
    attempts
}

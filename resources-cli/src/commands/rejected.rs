//! Implements `resources rejected`, which shows rejected messages with their reasons, publishes
//! them again, or deletes them.

mod message_id;
mod queue;
mod table;

use clap::{Args, Subcommand};
use resources_core::bus::{BusArgs, Delivery, Message, PublishError};
use resources_core::service::{Failure, now_ms};
use resources_model::contract::{Topic, TraceParent};
use serde::Deserialize;
use tokio_util::sync::CancellationToken;

use self::message_id::{MessageId, MessageSelector};
use self::queue::RejectedQueue;
use crate::broker::Broker;
use crate::output::print;
use crate::output::were;

/// Show, requeue or delete rejected messages.
///
/// A message is stored as rejected, with the reason, if it is invalid, was redelivered too often,
/// found its queue full (on RabbitMQ), or is a notification that an observer could not send.
#[derive(Debug, Args)]
// The broker's flags may also follow the subcommand.
#[command(mut_args(|arg| arg.global(true)))]
pub(crate) struct RejectedArgs {
    #[command(subcommand)]
    action: Action,

    #[command(flatten)]
    bus: BusArgs,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// List rejected messages, oldest first. They stay in the queue.
    List {
        /// The maximum number to list.
        #[arg(
            long,
            value_name = "COUNT",
            default_value_t = 100,
            value_parser = clap::value_parser!(u16).range(1..)
        )]
        limit: u16,
    },

    /// Show one message with its body. It stays in the queue.
    Show {
        /// Its number or its id, as `list` shows them.
        #[arg(value_name = "NUMBER|ID")]
        message: MessageSelector,
    },

    /// Publish messages again under their original key, once the cause of the rejection is fixed.
    ///
    /// Each leaves the queue only after the broker has confirmed it. Notifications
    /// (`<reaction>.notification`) are not requeued.
    Requeue(Selection),

    /// Delete messages permanently.
    Drop {
        #[command(flatten)]
        selection: Selection,

        /// Confirm the deletion of all messages.
        #[arg(long, requires = "all")]
        yes: bool,
    },
}

#[derive(Debug, Args)]
#[group(required = true, multiple = false)]
struct Selection {
    /// Ids, as `list` shows them.
    #[arg(value_name = "ID")]
    ids: Vec<MessageId>,

    /// All rejected messages.
    #[arg(long)]
    all: bool,
}

pub(crate) async fn run(args: RejectedArgs, stop: CancellationToken) -> Result<(), Failure> {
    if let Action::Drop { selection: Selection { all: true, .. }, yes: false } = &args.action {
        return Err(settings_failure!(
            "drop --all deletes every message permanently; add --yes to do it",
        ));
    }
    let stopped = || failure!("stopped; the other messages stay");
    let opened = stop.run_until_cancelled(RejectedQueue::open(&args.bus)).await;
    let mut queue = opened.ok_or_else(stopped)??;
    let work = async {
        match &args.action {
            Action::List { limit } => list(&mut queue, usize::from(*limit)).await,
            Action::Show { message } => show(&mut queue, message).await,
            Action::Requeue(selection) => requeue(&mut queue, selection).await,
            Action::Drop { selection, .. } => delete(&mut queue, selection).await,
        }
    };
    let outcome = tokio::select! {
        outcome = work => outcome,
        () = stop.cancelled() => Err(stopped()),
    };
    queue.broker.close().await;
    outcome
}

async fn list(queue: &mut RejectedQueue, limit: usize) -> Result<(), Failure> {
    // Receive one extra message to learn whether there are more.
    let messages = queue.receive(limit + 1).await?;
    print(&table::list(&messages[..messages.len().min(limit)], messages.len() > limit))
}

async fn show(queue: &mut RejectedQueue, selector: &MessageSelector) -> Result<(), Failure> {
    let messages = queue.receive(usize::MAX).await?;
    match messages.iter().zip(1..).find(|(message, number)| selector.matches(message, *number)) {
        Some((message, _)) => print(&table::whole(message)),
        None => Err(failure!(
            "no rejected message is {selector} ({} in the queue); see `resources rejected list`",
            messages.len()
        )),
    }
}

async fn requeue(queue: &mut RejectedQueue, selection: &Selection) -> Result<(), Failure> {
    let messages = select(queue, selection).await?;
    let mut count = 0_u64;
    let mut problems = Vec::new();
    for message in &messages {
        let id = MessageId::of(message);
        match publish_again(&queue.broker, message).await {
            Ok(()) if queue.remove(message).await => count += 1,
            Ok(()) => {
                problems.push(format!(
                    "{id} was put back, but is still in the queue of rejected messages, too: the \
                     connection was lost; the messages after it stay"
                ));
                // When the connection to the broker broke, all received messages returned to the
                // queue, so no further one can be removed.
                break;
            }
            Err(reason) => problems.push(format!("{id} stays: {reason}")),
        }
    }
    print(&format!("{} put back\n", were(count, "message")))?;
    all_done(&problems)
}

async fn delete(queue: &mut RejectedQueue, selection: &Selection) -> Result<(), Failure> {
    let messages = select(queue, selection).await?;
    let mut count = 0_u64;
    let mut problems = Vec::new();
    for message in &messages {
        if queue.remove(message).await {
            count += 1;
        } else {
            problems.push(format!("{} stays: the connection was lost", MessageId::of(message)));
        }
    }
    print(&format!("{} dropped\n", were(count, "message")))?;
    all_done(&problems)
}

/// Receives the selected messages. An unknown id is an error, before anything is changed.
async fn select(
    queue: &mut RejectedQueue,
    selection: &Selection,
) -> Result<Vec<Delivery>, Failure> {
    let mut messages = queue.receive(usize::MAX).await?;
    if messages.len() >= usize::from(queue::PREFETCH.get()) {
        tracing::warn!("there are more messages than can be received at a time: run this again");
    }
    if !selection.all {
        let known: Vec<MessageId> = messages.iter().map(MessageId::of).collect();
        if let Some(missing) = selection.ids.iter().find(|id| !known.contains(id)) {
            return Err(failure!("no rejected message has the id {missing}; nothing was done"));
        }
        messages.retain(|message| selection.ids.contains(&MessageId::of(message)));
    }
    Ok(messages)
}

/// The field of a notification that names its channel.
#[derive(Debug, Deserialize)]
struct Notification {
    #[serde(rename = "reaction")]
    channel: Box<str>,
}

/// Whether `message` is a notification that an observer could not send. The observer puts these
/// directly into the queue of rejected messages. Their routing key is only a label, so there is no
/// queue to publish them to again.
fn is_notification(message: &Delivery) -> bool {
    let Some(channel) = message.topic.strip_suffix(".notification") else { return false };
    serde_json::from_slice::<Notification>(&message.body).is_ok_and(|of| *of.channel == *channel)
}

async fn publish_again(broker: &Broker, message: &Delivery) -> Result<(), String> {
    if is_notification(message) {
        return Err("it is a notification that could not be sent, and is out of date now; `show` \
                    it, then `drop` it"
            .to_owned());
    }
    let topic = Topic::new(&message.topic).map_err(|error| error.to_string())?;
    let message = Message {
        topic,
        body: message.body.clone(),
        timestamp_ms: message.timestamp_ms.unwrap_or_else(now_ms),
        trace: message.trace.unwrap_or_else(TraceParent::begin),
    };
    broker.bus.publisher().publish_until_confirmed(&message).await.map_err(|error| match error {
        PublishError::Unroutable(topic) => broker.unroutable(&topic),
        error => error.to_string(),
    })
}

fn all_done(problems: &[String]) -> Result<(), Failure> {
    match problems {
        [] => Ok(()),
        [one] => Err(Failure::failed(one)),
        [first, rest @ ..] => Err(failure!("{first}; and {} more like it", rest.len())),
    }
}

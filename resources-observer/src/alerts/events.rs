//! Receives from the broker the events that rules wait for, such as the end of a backup, and the
//! pings of jobs. It forwards them to the *worker*, the thread in `service` that runs the engine.

use std::num::NonZeroU16;

use resources_core::bus::{Bus, Delivery, Link, ListenerName, Pattern, Source, Subscription};
use resources_model::contract::{HostName, parse_object};
use resources_model::jobs::{PING_KEY, WEB_HEARTBEAT_KEY};
use resources_rules::Rules;
use serde::Deserialize;
use tokio::sync::{mpsc, oneshot, watch};

use crate::notifications::ActiveConfig;

/// The listener name that gives the queue `<exchange>.on.observer-events`. That queue keeps events
/// while no observer runs.
const LISTENER: &str = "observer-events";

const PREFETCH: NonZeroU16 = NonZeroU16::new(256).expect("not zero");

/// A batch of events for the worker.
#[derive(Debug)]
pub(super) struct EventChunk {
    /// Empty if only the state of the broker connection has changed.
    pub(super) deliveries: Vec<Delivery>,
    pub(super) link_is_up: bool,
    /// The worker signals here that it has stored the events, which are then acknowledged.
    pub(super) stored: oneshot::Sender<()>,
}

/// The names of the events that `rules` wait for.
pub(super) fn names_of(rules: &Rules) -> Vec<Box<str>> {
    rules.event_names().into_iter().map(Into::into).collect()
}

/// The routing key patterns of the events and pings that `rules` wait for.
fn patterns_of(rules: &Rules) -> Vec<Pattern> {
    let events = rules.event_names().into_iter().map(|name| format!("#.{name}"));
    let pings = (!rules.jobs().is_empty()).then(|| PING_KEY.to_owned());
    events.chain(pings).filter_map(|pattern| Pattern::new(&pattern).ok()).collect()
}

/// Subscribes at once, and returns a future that forwards events to the worker. It subscribes anew
/// whenever the active rules wait for other events.
pub(super) fn subscribe_and_forward(
    bus: Bus,
    mut active_config: watch::Receiver<ActiveConfig>,
    is_dry_run: bool,
    worker: mpsc::Sender<EventChunk>,
) -> impl Future<Output = Option<()>> {
    let mut patterns = patterns_of(&active_config.borrow().rules);
    let mut events = subscribe(&bus, &patterns, is_dry_run);
    async move {
        loop {
            let heartbeats = subscribe_to_heartbeats(&bus, &patterns);
            let link = events.as_ref().or(heartbeats.as_ref())?.link();
            let renamed = async {
                let changed =
                    active_config.wait_for(|new| patterns_of(&new.rules) != patterns).await;
                changed.ok().map(|new| patterns_of(&new.rules))
            };
            // Dropping the old subscription loses nothing: events that were not acknowledged are
            // delivered again.
            patterns = tokio::select! {
                ended = read(events, link.clone(), &worker) => return ended,
                ended = read(heartbeats, link, &worker) => return ended,
                Some(new) = renamed => new,
            };
            events = subscribe(&bus, &patterns, is_dry_run);
        }
    }
}

/// Subscribes to `patterns`; `None` if there are none. A dry run gets its own queue, so that it
/// takes no events from the real observer.
fn subscribe(bus: &Bus, patterns: &[Pattern], is_dry_run: bool) -> Option<Subscription> {
    let patterns = Some(patterns.to_vec()).filter(|patterns| !patterns.is_empty())?;
    let source = if is_dry_run {
        Source::Patterns(patterns)
    } else {
        Source::Named { name: ListenerName::new(LISTENER).ok()?, patterns }
    };
    Some(bus.subscribe(source, PREFETCH))
}

/// Subscribes to the web server's heartbeats, unless `patterns` have them with the pings of jobs.
/// Without jobs, the credentials may lack this permission, and a refusal must not end the service.
fn subscribe_to_heartbeats(bus: &Bus, patterns: &[Pattern]) -> Option<Subscription> {
    let has_pings = patterns.contains(&Pattern::new(PING_KEY).ok()?);
    let pattern = Pattern::new(WEB_HEARTBEAT_KEY).ok().filter(|_| !has_pings)?;
    Some(bus.isolated().subscribe(Source::Patterns(vec![pattern]), PREFETCH))
}

/// Forwards `events` and the state of `link` to the worker, until the worker or the bus ends.
async fn read(
    events: Option<Subscription>,
    mut link: watch::Receiver<Link>,
    worker: &mpsc::Sender<EventChunk>,
) -> Option<()> {
    let Some(mut events) = events else { return std::future::pending().await };
    link.mark_changed();
    loop {
        let deliveries = tokio::select! {
            Ok(()) = link.changed() => Vec::new(),
            deliveries = events.next_chunk() => deliveries?,
        };
        let last = deliveries.last().map(|delivery| delivery.receipt);
        let link_is_up = link.borrow_and_update().state.is_up();
        let (stored, is_stored) = oneshot::channel();
        worker.send(EventChunk { deliveries, link_is_up, stored }).await.ok()?;
        is_stored.await.ok()?;
        if let Some(last) = last {
            events.acknowledge_through(last).await;
        }
    }
}

/// If `delivery` is the event `name`, returns its host. That is the part of the routing key before
/// the name, or else the field `host` of the body.
pub(super) fn host_of(delivery: &Delivery, name: &str) -> Option<HostName> {
    #[derive(Deserialize)]
    struct Body {
        host: HostName,
    }
    match delivery.topic.strip_suffix(name)? {
        "" => parse_object(&delivery.body).ok().map(|Body { host }| host),
        words => HostName::new(words.strip_suffix('.')?).ok(),
    }
}

//! Sends one dashboard the metrics that it shows for all hosts, such as extra columns of its table.
//!
//! The rows that are broadcast to all dashboards contain only the metrics that every dashboard
//! needs. Other metrics are parsed from the cached analyses, by one task for each dashboard that
//! asks for them.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::ws::Utf8Bytes;
use resources_core::service::now_ms;
use resources_model::contract::HostName;
use resources_model::metric::{MetricName, MetricPattern};
use tokio::sync::{MutexGuard, mpsc};
use tokio::time::{Instant, sleep, sleep_until};

use super::Live;
use super::message::{ServerMessage, text};
use crate::defaults::{MAX_PATTERN_BYTES, MAX_WILDCARDS};
use crate::fleet::HostSnapshot;
use crate::protocol::{MetricColumns, MetricValue};

/// The minimum time between two messages to one dashboard.
const SEND_EVERY: Duration = Duration::from_secs(1);

/// The server computes the columns of one dashboard at a time. Each such turn is followed by a rest
/// this many times as long as the turn, so all dashboards together use at most a fifth of a core.
/// With many dashboards and hosts, values update more slowly.
const REST_FACTOR: u32 = 4;

/// The maximum rest. A turn may have been slow only because the server was busy with other work,
/// which should not stop the updates for long.
const MAX_REST: Duration = Duration::from_secs(2);

/// The metrics that one dashboard asked for.
#[derive(Debug, Default)]
pub(super) struct Columns {
    names: Vec<Box<str>>,
    /// The task's messages. The task ends when this is dropped, and waits while its last message is
    /// unsent.
    messages: Option<mpsc::Receiver<Utf8Bytes>>,
}

impl Columns {
    /// Sends the metrics with these `names` from now on.
    pub(super) fn set_names(&mut self, live: &Arc<Live>, names: Vec<Box<str>>) {
        if names != self.names {
            self.names = names;
            self.restart(live);
        }
    }

    /// Sends all values again, because a snapshot replaced the dashboard's state.
    pub(super) fn restart(&mut self, live: &Arc<Live>) {
        let names = self.names.clone();
        self.messages = (!names.is_empty()).then(|| {
            let (sender, receiver) = mpsc::channel(1);
            let live = Arc::clone(live);
            tokio::spawn(async move {
                tokio::select! {
                    () = sender.closed() => {}
                    _ = send_changes(&live, Table::new(names), &sender) => {}
                }
            });
            receiver
        });
    }

    /// The next message. Returns `None` at once when no metrics are requested.
    pub(super) async fn next(&mut self) -> Option<Utf8Bytes> {
        self.messages.as_mut()?.recv().await
    }
}

async fn send_changes(
    live: &Live,
    mut table: Table,
    dashboard: &mpsc::Sender<Utf8Bytes>,
) -> Option<()> {
    let mut changes = live.end.subscribe();
    loop {
        let permit = dashboard.reserve().await.ok()?;
        let turn = Turn::take(live).await;
        let message = table.update(live).await.map(|one| text(&ServerMessage::Metrics(one)));
        drop(turn);
        if let Some(message) = message {
            permit.send(message);
        }
        sleep(SEND_EVERY).await;
        changes.changed().await.ok()?;
    }
}

/// One dashboard's turn to compute its columns. Dropping it schedules the rest period, so that even
/// a turn that is cancelled halfway is followed by one.
struct Turn<'a> {
    next: MutexGuard<'a, Instant>,
    begun: Instant,
}

impl<'a> Turn<'a> {
    async fn take(live: &'a Live) -> Self {
        let next = live.next_columns_turn.lock().await;
        sleep_until(*next).await;
        Self { next, begun: Instant::now() }
    }
}

impl Drop for Turn<'_> {
    fn drop(&mut self) {
        *self.next = Instant::now() + (self.begun.elapsed() * REST_FACTOR).min(MAX_REST);
    }
}

/// Compiles `name` as a pattern, unless it is too complex. The limits are needed because any viewer
/// can choose the name: deeply nested braces would overflow the stack, and many wildcards are slow
/// to match against every metric of every host.
fn pattern(name: &str) -> Option<MetricPattern> {
    let wildcards = name.matches(['*', '?', '[', '{']).count();
    let is_simple = name.len() <= MAX_PATTERN_BYTES && wildcards <= MAX_WILDCARDS;
    is_simple.then(|| MetricPattern::new(name).ok()).flatten()
}

/// Returns a function that reads a host's values for a table with these columns.
pub(crate) fn column_values(
    names: Vec<Box<str>>,
) -> impl Fn(&HostSnapshot) -> Vec<Option<MetricValue>> {
    let table = Table::new(names);
    move |current| table.values(current)
}

/// The columns that a dashboard was last sent.
struct Table {
    names: Vec<Box<str>>,
    /// `None` for a name that is no pattern, such as one with a single brace.
    patterns: Vec<Option<MetricPattern>>,
    /// The unit of each column; `None` before the first message.
    units: Option<Vec<Option<Box<str>>>>,
    /// For each host, the revision that was last read, and its values.
    hosts: BTreeMap<HostName, (u64, Values)>,
}

type Values = Vec<Option<MetricValue>>;

impl Table {
    fn new(names: Vec<Box<str>>) -> Self {
        let patterns = names.iter().map(|name| pattern(name)).collect();
        Self { names, patterns, units: None, hosts: BTreeMap::new() }
    }

    /// Reads the hosts that changed, and returns the message that brings the dashboard up to date.
    async fn update(&mut self, live: &Live) -> Option<MetricColumns> {
        let mut before = std::mem::take(&mut self.hosts);
        let mut changed = Vec::new();
        live.each_host(|current| {
            let known = before.remove(&current.host);
            let values = match known {
                Some((revision, values)) if revision == current.revision => values,
                _ => {
                    let values = self.values(&current);
                    if known.is_none_or(|(_, known)| known != values) {
                        changed.push(current.host.clone());
                    }
                    values
                }
            };
            self.hosts.insert(current.host, (current.revision, values));
        })
        .await;
        changed.extend(before.into_keys());
        let unit = |at: usize| {
            self.hosts.values().find_map(|(_, values)| Some(values[at].as_ref()?.unit.clone()))
        };
        let units: Vec<_> = (0..self.names.len()).map(unit).collect();
        let replaces = self.units.replace(units.clone()).is_none_or(|sent| sent != units);
        if replaces {
            changed = self.hosts.keys().cloned().collect();
        } else if changed.is_empty() {
            return None;
        }
        let row = |host: HostName| {
            let values = self.hosts.get(&host).map(|(_, values)| values);
            let in_unit = |(at, unit): (usize, &Option<Box<str>>)| {
                let found = values?[at].as_ref()?;
                (unit.as_ref() == Some(&found.unit)).then_some(found.value)
            };
            (host, units.iter().enumerate().map(in_unit).collect())
        };
        let hosts = changed.into_iter().map(row).collect();
        let names = self.names.clone();
        Some(MetricColumns { server_time_ms: now_ms(), names, units, replaces, hosts })
    }

    /// For each name, the highest value among the matching metrics that have the unit of the first
    /// match.
    fn values(&self, current: &HostSnapshot) -> Values {
        let mut values: Values = vec![None; self.names.len()];
        current.each_metric(|metric| {
            for (at, found) in values.iter_mut().enumerate() {
                if self.matches(at, metric.name) {
                    let first = || MetricValue { value: metric.value, unit: metric.unit.into() };
                    let found = found.get_or_insert_with(first);
                    if *found.unit == *metric.unit {
                        found.value = found.value.max(metric.value);
                    }
                }
            }
        });
        values
    }

    fn matches(&self, at: usize, name: MetricName<'_>) -> bool {
        let pattern = self.patterns[at].as_ref();
        pattern.map_or_else(|| name.is(&self.names[at]), |pattern| pattern.matches(name))
    }
}

#[cfg(test)]
mod tests;

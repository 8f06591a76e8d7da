//! The metrics that one page shows of all hosts, such as columns of its table.
//!
//! Rows have only the metrics that every page needs. Others are read from the stored analyses, by a
//! task for each page that asks.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::ws::Utf8Bytes;
use resources_core::contract::HostName;
use resources_core::metric::{MetricName, MetricPattern};
use resources_core::service::now_ms;
use tokio::sync::{MutexGuard, mpsc};
use tokio::time::{Instant, sleep, sleep_until};

use super::Live;
use super::message::{ServerMessage, text};
use crate::defaults::{MAX_PATTERN_BYTES, MAX_WILDCARDS};
use crate::fleet::Current;
use crate::protocol::{MetricColumns, MetricValue};

/// Least time between two messages to one page.
const SEND_EVERY: Duration = Duration::from_secs(1);

/// Pages take turns, and each turn is followed by a rest this many times as long. So all pages
/// together use at most a fifth of a core; with many pages and hosts, values follow more slowly.
const REST_FACTOR: u32 = 4;

/// The longest rest, as a turn may have been long for other reasons.
const LONGEST_REST: Duration = Duration::from_secs(2);

/// The metrics that one page asked for.
#[derive(Debug, Default)]
pub(super) struct Columns {
    names: Vec<Box<str>>,
    /// The task ends when this is dropped. It waits while its last message is not sent.
    messages: Option<mpsc::Receiver<Utf8Bytes>>,
}

impl Columns {
    /// Follows `names` from now on.
    pub(super) fn follow(&mut self, live: &Arc<Live>, names: Vec<Box<str>>) {
        if names != self.names {
            self.names = names;
            self.restart(live);
        }
    }

    /// Sends all values again, as a snapshot replaced what the page had.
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

    /// The next message; `None` at once when there will be none.
    pub(super) async fn next(&mut self) -> Option<Utf8Bytes> {
        self.messages.as_mut()?.recv().await
    }
}

async fn send_changes(live: &Live, mut table: Table, page: &mpsc::Sender<Utf8Bytes>) -> Option<()> {
    let mut changes = live.end.subscribe();
    loop {
        let room = page.reserve().await.ok()?;
        let turn = Turn::take(live).await;
        let message = table.update(live).await.map(|one| text(&ServerMessage::Metrics(one)));
        drop(turn);
        if let Some(message) = message {
            room.send(message);
        }
        sleep(SEND_EVERY).await;
        changes.changed().await.ok()?;
    }
}

/// One page's turn to read its columns. The rest follows also when the page gives it up half-way.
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
        *self.next = Instant::now() + (self.begun.elapsed() * REST_FACTOR).min(LONGEST_REST);
    }
}

/// Any viewer chooses `name`. Deeply nested braces would overflow the stack, and many wildcards take
/// long for every metric of every host.
fn pattern(name: &str) -> Option<MetricPattern> {
    let wildcards = name.matches(['*', '?', '[', '{']).count();
    let is_simple = name.len() <= MAX_PATTERN_BYTES && wildcards <= MAX_WILDCARDS;
    is_simple.then(|| MetricPattern::new(name).ok()).flatten()
}

/// Returns a function that reads the values which a table with these columns shows of a host.
pub(crate) fn column_values(names: Vec<Box<str>>) -> impl Fn(&Current) -> Vec<Option<MetricValue>> {
    let table = Table::new(names);
    move |current| table.values(current)
}

/// What a page was sent.
struct Table {
    names: Vec<Box<str>>,
    /// `None` for a name that is no pattern, such as one with a single brace.
    patterns: Vec<Option<MetricPattern>>,
    /// `None` before the first message.
    units: Option<Vec<Option<Box<str>>>>,
    /// The revision of each host that was read last, and its values.
    hosts: BTreeMap<HostName, (u64, Values)>,
}

type Values = Vec<Option<MetricValue>>;

impl Table {
    fn new(names: Vec<Box<str>>) -> Self {
        let patterns = names.iter().map(|name| pattern(name)).collect();
        Self { names, patterns, units: None, hosts: BTreeMap::new() }
    }

    /// Reads the hosts that changed, and returns what the page lacks.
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

    /// The highest match of each name, among those with the unit of its first match.
    fn values(&self, current: &Current) -> Values {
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

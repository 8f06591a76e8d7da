//! Defines the [`Collector`] trait and its [`Description`], and adapts a collector to a [`Source`].

use std::ops::RangeInclusive;
use std::time::{Duration, Instant};

use resources_model::contract::{Column, Item, ItemState, List, LogLines};

use super::Source;
use super::host::Host;
use super::read_error::ReadError;
use crate::collect::CollectSettings;

/// How long a collector that found nothing is paused. The value is just under 30 s, so that the
/// pause is over when the collectors with a period of 30 s next run. The paused collector is then
/// read together with them, and causes no extra wake-up of the thread.
const ABSENT_PAUSE: Duration = Duration::from_millis(29_500);

/// Reports all things of one kind on this host, such as batteries or RAID arrays.
///
/// [`Lists`](super::Lists) takes care of the period, the timeout, size limits and logging, and
/// every collector can be turned off by its name.
pub(crate) trait Collector: Send {
    /// Describes the collector's list.
    fn describe(&self) -> Description;

    /// Receives the settings, before the first reading.
    fn configure(&mut self, _: &CollectSettings) {}

    /// Reads the current items, each with a value for every column. It runs on another thread, so
    /// it may block.
    ///
    /// # Errors
    /// [`ReadError::Absent`] if the host has no such things.
    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError>;

    /// A shell command that shows more about an unhealthy item.
    fn investigate(&self, _: &Item) -> Option<String> {
        None
    }

    /// Sets fields of the list other than its items, such as a hint. Called after each reading.
    fn annotate(&self, _: &mut List) {}

    /// Whether the collector is read once per period. If not, it is read only when it has an
    /// update.
    fn is_periodic(&self) -> bool {
        true
    }

    /// For collectors that are driven by events; see [`Source::has_update`].
    fn has_update(&self, _: &Host) -> bool {
        false
    }

    /// Stores the state that the next run needs. Called when the tracker stops.
    fn stop(&mut self, _: &mut Host) {}
}

/// Describes what a collector reports. Its lists, its page in the reference and the simulator's
/// fake hosts are built from this.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Description {
    /// The name of the collector and the kind of its list, such as `battery`.
    pub kind: &'static str,
    /// The heading of the list.
    pub title: &'static str,
    /// The word that an alert puts before an item's name, such as `Drive`; may be empty.
    pub item_title: &'static str,
    /// One or two sentences on what the collector reports, and from where.
    pub help: &'static str,
    /// The time between two readings.
    pub period: Duration,
    /// The metrics of each item.
    pub columns: &'static [ColumnDescription],
    /// Each state other than `ok` that an item can have, with its condition. Empty if items have no
    /// state.
    pub states: &'static [(ItemState, &'static str)],
    /// The names of the items on a typical host.
    pub examples: &'static [&'static str],
}

impl Description {
    pub(crate) fn column_names(&self) -> impl Iterator<Item = &'static str> + Clone + use<> {
        self.columns.iter().map(|column| column.name)
    }

    /// Creates the collector's list, without items.
    pub fn list(&self) -> List {
        let mut list = List::new(self.kind, self.period.as_millis().try_into().unwrap_or(u64::MAX));
        list.title = Some(self.title.into());
        list.item_title = (!self.item_title.is_empty()).then(|| self.item_title.into());
        list.columns = self.columns.iter().map(|it| Column::new(it.name, it.unit)).collect();
        list
    }
}

/// Describes one metric of a collector's items.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct ColumnDescription {
    /// The last part of the metric's name.
    pub name: &'static str,
    /// Such as `%`, `B` or `rpm`; empty for a count.
    pub unit: &'static str,
    /// One sentence on what the metric measures.
    pub help: &'static str,
    /// The range of values on a healthy host, for the simulator.
    pub typical: RangeInclusive<f64>,
}

/// Describes a column. The arguments are the fields of [`ColumnDescription`], in their order.
pub(crate) const fn column(
    name: &'static str,
    unit: &'static str,
    help: &'static str,
    typical: RangeInclusive<f64>,
) -> ColumnDescription {
    ColumnDescription { name, unit, help, typical }
}

/// Adapts a collector, together with its view of the host, to a [`Source`].
pub(crate) struct CollectorSource {
    collector: Box<dyn Collector>,
    host: Host,
    /// When the last reading started, if it found nothing.
    absent: Option<Instant>,
}

impl CollectorSource {
    pub(crate) const fn new(collector: Box<dyn Collector>, host: Host) -> Self {
        Self { collector, host, absent: None }
    }

    /// Adds the command to investigate an unhealthy item. Also removes the problem and the log
    /// lines if they do not fit the item's current state, as can happen with a stale list from the
    /// inspector.
    fn explained(&self, mut item: Item) -> Item {
        if item.state < Some(ItemState::Warning) {
            (item.problem, item.severity) = (None, 0);
        }
        if item.state != Some(ItemState::Failed) {
            item.log_lines = LogLines::default();
        }
        if item.state > Some(ItemState::Ok)
            && let Some(command) = self.collector.investigate(&item)
        {
            item = item.with_investigation(&command);
        }
        item
    }
}

impl Source for CollectorSource {
    fn outline(&self) -> List {
        self.collector.describe().list()
    }

    fn read(&mut self) -> Vec<List> {
        let mut list = self.outline();
        let (begun, read) = (Instant::now(), self.collector.read(&mut self.host));
        self.absent = (read == Err(ReadError::Absent)).then_some(begun);
        list.omitted = self.host.omitted.take();
        match read {
            Ok(items) => list.items = items.into_iter().map(|it| self.explained(it)).collect(),
            Err(ReadError::Absent) => return Vec::new(),
            Err(error) => {
                let reason = error.reason(&list.kind);
                list = list.with_error(&reason);
            }
        }
        self.collector.annotate(&mut list);
        vec![list]
    }

    fn is_due(&mut self) -> bool {
        self.collector.is_periodic()
            && self.absent.is_none_or(|since| since.elapsed() >= ABSENT_PAUSE)
    }

    fn has_update(&self) -> bool {
        self.collector.has_update(&self.host)
    }

    fn stop(&mut self) {
        self.collector.stop(&mut self.host);
    }
}

/// Quotes `text` as one POSIX shell word, for the commands that alerts suggest. The tracker never
/// runs these commands, but people paste them.
pub(crate) fn shell_word(text: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "_-./:@,+".contains(c);
    if !text.is_empty() && text.chars().all(is_plain) {
        return text.to_owned();
    }
    format!("'{}'", text.replace('\'', r"'\''"))
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_names_with_special_characters_are_quoted() {
        let words = ["a@1.service", r"a\x2db", "it's $(x)", ""].map(super::shell_word);
        assert_eq!(words, ["a@1.service", r"'a\x2db'", r"'it'\''s $(x)'", "''"]);
    }
}

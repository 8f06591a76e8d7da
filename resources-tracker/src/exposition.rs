//! Converts the Prometheus text format into a list of custom metrics, for scraped exporters and for
//! `.prom` files. This module does no I/O and reads no clock.
//!
//! Each series becomes an item with the single column `value`. The item's name has the labels in
//! Graphite's notation, as in `node_cpu_seconds_total;cpu=0;mode=idle`, because braces and quotes
//! would need escaping in rules.
//!
//! | type | items |
//! |---|---|
//! | gauge, untyped | the value |
//! | counter | the rate per second since the previous reading |
//! | histogram, summary | the rates of `_count` and `_sum`, their quotient `_mean`, and quantiles |

mod line;
mod wanted;

use std::fmt::Write as _;
use std::time::Duration;

use resources_model::contract::{Column, Item, List, MAX_INTEGER};

use self::line::{Line, Series};
use self::wanted::MAX_UNIT;

pub(crate) use self::wanted::SeriesPattern;

/// The maximum number of metric families whose type is remembered. When it is reached, all are
/// forgotten. That rarely matters, because exporters put a family's `# TYPE` line directly before
/// its series, and only scripts may put it much earlier.
const MAX_FAMILIES: usize = 512;

/// The maximum length of a family's name. With [`MAX_FAMILIES`] it bounds the memory of a scrape.
const MAX_FAMILY_BYTES: usize = 1024;

/// The only column of a list in which each item has one value and its own unit.
pub(crate) fn value_column() -> Column {
    Column::new("value", "")
}

/// Returns `value` if a sample can carry it. NaN, infinities and huge values become unknown.
pub(crate) fn known(value: f64) -> Option<f64> {
    Some(value).filter(|value| value.abs() <= MAX_INTEGER as f64)
}

/// Parses a text line by line, and keeps only the wanted series.
#[derive(Debug)]
pub(crate) struct Parser<'a> {
    /// The patterns of the wanted series. If there are none, all series are wanted.
    wanted: &'a [SeriesPattern],
    /// The declared families, sorted by name.
    families: Vec<Family>,
    lines: usize,
    has_series: bool,
    reading: SeriesSet,
}

#[derive(Debug, Default)]
struct Family {
    name: Box<str>,
    is_counter: bool,
    /// Whether the family is a histogram or a summary.
    is_distribution: bool,
    unit: Option<Box<str>>,
}

impl<'a> Parser<'a> {
    pub(crate) fn new(wanted: &'a [SeriesPattern]) -> Self {
        let reading = SeriesSet { found: vec![false; wanted.len()], ..SeriesSet::default() };
        Self { wanted, families: Vec::new(), lines: 0, has_series: false, reading }
    }

    /// Parses the next line. An invalid line is skipped.
    pub(crate) fn line(&mut self, text: &str) {
        match self.take(text) {
            Ok(()) => self.lines += 1,
            Err(error) => self.skip(error),
        }
    }

    /// Counts the next line as omitted, so that the alert of its series does not end. The first
    /// `error` is kept with the line's number. It must not quote the line.
    pub(crate) fn skip(&mut self, error: &str) {
        self.lines += 1;
        self.reading.omitted = self.reading.omitted.saturating_add(1);
        self.reading.error.get_or_insert_with(|| format!("line {} {error}", self.lines));
    }

    /// Returns the series, or the first error if the text has only invalid ones.
    pub(crate) fn finish(self) -> Result<SeriesSet, String> {
        match self.reading.error {
            Some(error) if !self.has_series => Err(error),
            _ => Ok(self.reading),
        }
    }

    fn take(&mut self, text: &str) -> Result<(), &'static str> {
        match line::parse(text)? {
            Line::Type(name, _) | Line::Unit(name, _) if name.len() > MAX_FAMILY_BYTES => {
                return Err("declares a name of more than 1,024 bytes");
            }
            Line::Type(name, word) => {
                let family = self.declare(name);
                family.is_counter = word == "counter";
                family.is_distribution = matches!(word, "histogram" | "summary");
            }
            Line::Unit(name, word) => self.declare(name).unit = symbol(word),
            Line::Series(series) => self.keep(&series),
            Line::Other => {}
        }
        Ok(())
    }

    fn declare(&mut self, name: &str) -> &mut Family {
        if self.families.len() >= MAX_FAMILIES && find(&self.families, name).is_err() {
            self.families.clear();
        }
        let at = find(&self.families, name).unwrap_or_else(|at| {
            self.families.insert(at, Family { name: name.into(), ..Family::default() });
            at
        });
        &mut self.families[at]
    }

    fn keep(&mut self, series: &Series<'_>) {
        self.has_series = true;
        let untyped = Family::default();
        let (family, suffix) = family_of(&self.families, series.name).unwrap_or((&untyped, ""));
        let stem = &series.name[..series.name.len() - suffix.len()];
        let mean = matches!(suffix, "_sum" | "_count").then(|| format!("{stem}_mean"));
        let is_detail = matches!(suffix, "_bucket" | "_created");
        let mut is_wanted = self.wanted.is_empty() && !is_detail;
        let (mut unit, mut is_counter) = (None, family.is_counter || !suffix.is_empty());
        for (wanted, found) in self.wanted.iter().zip(&mut self.reading.found) {
            let is_named = if is_detail {
                wanted.names_buckets() && wanted.matches_name(series.name)
            } else {
                let mut names = [series.name, stem].into_iter().chain(mean.as_deref());
                names.any(|name| wanted.matches_name(name))
            };
            if is_named && wanted.matches_labels(series) {
                (is_wanted, *found) = (true, true);
                is_counter |= wanted.is_counter;
                unit = unit.or(wanted.unit.as_ref());
            }
        }
        if !is_wanted {
            return;
        }
        let name = item_name(series.name, series);
        // If a series is repeated, keep its first value, as Prometheus does.
        let Err(at) = self.reading.find(&name) else { return };
        if self.reading.series.len() == List::MAX_ITEMS {
            self.reading.omitted = self.reading.omitted.saturating_add(1);
            return;
        }
        let is_count = matches!(suffix, "_count" | "_bucket");
        let unit = unit.or(family.unit.as_ref()).filter(|_| !is_count).cloned();
        let mean = mean.filter(|_| suffix == "_sum");
        let mean =
            mean.map(|mean| [format!("{stem}_count"), mean].map(|it| item_name(&it, series)));
        self.reading
            .series
            .insert(at, KeptSeries { name, value: series.value, unit, is_counter, mean });
    }
}

fn find(families: &[Family], name: &str) -> Result<usize, usize> {
    families.binary_search_by(|family| (*family.name).cmp(name))
}

/// Finds the declared family of the series `name`. Returns it with the suffix that the series adds
/// to the family's name.
fn family_of<'a, 'b>(families: &'a [Family], name: &'b str) -> Option<(&'a Family, &'b str)> {
    if let Ok(at) = find(families, name) {
        return Some((&families[at], ""));
    }
    let (stem, suffix) = name.split_at(name.rfind('_')?);
    let family = &families[find(families, stem).ok()?];
    let belongs = match suffix {
        "_total" => family.is_counter,
        "_sum" | "_count" | "_bucket" => family.is_distribution,
        "_created" => family.is_counter || family.is_distribution,
        _ => false,
    };
    belongs.then_some((family, suffix))
}

/// Converts the unit of a `# UNIT` line to the symbol that lists use.
fn symbol(word: &str) -> Option<Box<str>> {
    let symbol = match word {
        "bytes" => "B",
        "seconds" => "s",
        "celsius" => "°C",
        "percent" => "%",
        _ if word.chars().count() > MAX_UNIT || word.contains(char::is_control) => return None,
        _ => word,
    };
    Some(symbol.into())
}

/// Builds an item's name from `name` and the labels of `series`. If the name had to be altered or
/// could be ambiguous, a checksum is appended.
fn item_name(name: &str, series: &Series<'_>) -> Box<str> {
    let (mut text, mut checksum) = (name.to_owned(), crc32fast::Hasher::new());
    checksum.update(name.as_bytes());
    let mut is_plain = true;
    for (label, value) in &series.labels {
        let start = text.len();
        text.extend([";", label, "=", value]);
        checksum.update(&text.as_bytes()[start..]);
        checksum.update(&[0xff]);
        is_plain &= !value.contains(|c: char| c == ';' || c.is_control());
    }
    if !is_plain || text.chars().count() > Item::MAX_TEXT {
        text = text.chars().take(Item::MAX_TEXT - 9).collect();
        write!(text, "~{:08x}", checksum.finalize()).expect("a string takes any text");
    }
    Item::new(&text).name
}

/// The wanted series of one text.
#[derive(Debug, Default)]
pub(crate) struct SeriesSet {
    /// The series, sorted by name; at most [`List::MAX_ITEMS`].
    series: Vec<KeptSeries>,
    omitted: u32,
    /// The first invalid line.
    pub(crate) error: Option<String>,
    /// For each wanted pattern, whether a series matched it.
    pub(crate) found: Vec<bool>,
}

#[derive(Debug)]
struct KeptSeries {
    name: Box<str>,
    value: f64,
    unit: Option<Box<str>>,
    is_counter: bool,
    /// For the `_sum` of a distribution, the names of its `_count` and its `_mean`.
    mean: Option<[Box<str>; 2]>,
}

impl SeriesSet {
    /// Fills `list` with the column and the items. Rates need `before`: the previous series, and
    /// the time since they were read.
    pub(crate) fn fill(&self, list: &mut List, before: Option<(&Self, Duration)>) {
        // A counter that decreased was reset at an unknown time, so it has no rate.
        let increase = |name: &str| {
            let increase = self.value(name)? - before?.0.value(name)?;
            Some(increase).filter(|increase| *increase >= 0.0)
        };
        let mut push = |name: &str, value: Option<f64>, unit| {
            let mut item = Item::new(name).with_value(value.and_then(known));
            item.unit = unit;
            list.items.push(item);
        };
        for KeptSeries { name, value, unit, is_counter, mean } in &self.series {
            if !is_counter {
                push(name, Some(*value), unit.clone());
                continue;
            }
            if let Some([count, mean]) = mean
                && self.find(count).is_ok()
                && self.find(mean).is_err()
            {
                let quotient = increase(name).zip(increase(count));
                push(mean, quotient.map(|(sum, count)| rounded(sum / count)), unit.clone());
            }
            let rate = increase(name).zip(before);
            let rate = rate.map(|(increase, (_, time))| rounded(increase / time.as_secs_f64()));
            push(name, rate, Some(format!("{}/s", unit.as_deref().unwrap_or_default()).into()));
        }
        list.columns = vec![value_column()];
        list.omitted = self.omitted;
        list.keep_items(List::MAX_ITEMS);
    }

    fn find(&self, name: &str) -> Result<usize, usize> {
        self.series.binary_search_by(|series| (*series.name).cmp(name))
    }

    fn value(&self, name: &str) -> Option<f64> {
        self.find(name).ok().map(|at| self.series[at].value)
    }
}

/// Rounds to six significant digits, which keeps messages small.
fn rounded(value: f64) -> f64 {
    format!("{value:.5e}").parse().unwrap_or(value)
}

#[cfg(test)]
mod tests;

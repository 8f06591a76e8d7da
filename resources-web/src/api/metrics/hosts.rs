//! Writes the metrics of every host in the text format of Prometheus.
//!
//! The format requires all lines of a gauge to be together, so the output goes gauge by gauge. It
//! is produced in pages, to bound the memory of a scrape.

use std::collections::HashSet;
use std::fmt::{self, Display, Write as _};

use resources_core::telemetry::metrics::seconds_between;
use resources_model::metric::{Family, Metric};

use super::names::{HostMetric, Source, host_metrics};
use crate::fleet::{HostSnapshot, ParsedSample};
use crate::live::Live;

/// Once a page has reached this size, no further host is added to it.
const PAGE_BYTES: usize = 50_000;

/// One host in a scrape, with its parsed analysis unless the host is offline.
pub(super) type Scraped = (HostSnapshot, Option<ParsedSample>);

/// Every host, sorted by name.
pub(super) async fn read(live: &Live) -> Vec<Scraped> {
    let mut hosts = Vec::new();
    live.each_host(|current| {
        let fields = current.fields();
        hosts.push((current, fields));
    })
    .await;
    hosts
}

/// Returns the text of all gauges in pages, each of which is written on demand.
pub(super) fn pages(hosts: Vec<Scraped>) -> impl Iterator<Item = String> {
    let gauges = host_metrics();
    let (mut gauge_at, mut host_at) = (0, 0);
    std::iter::from_fn(move || {
        let gauge = gauges.get(gauge_at).filter(|_| !hosts.is_empty())?;
        let HostMetric { name, help, .. } = gauge;
        let is_first = host_at == 0 && gauges[..gauge_at].iter().all(|other| other.name != *name);
        let mut text = if is_first {
            format!("# HELP {name} {help}\n# TYPE {name} gauge\n")
        } else {
            String::new()
        };
        while let Some(host) = hosts.get(host_at).filter(|_| text.len() < PAGE_BYTES) {
            Lines { gauge, host: &host.0, text: &mut text }.add_all(host.1.as_ref());
            host_at += 1;
        }
        if host_at == hosts.len() {
            (gauge_at, host_at) = (gauge_at + 1, 0);
        }
        Some(text)
    })
    .filter(|text| !text.is_empty())
}

/// Writes the lines of one gauge for one host.
struct Lines<'a> {
    gauge: &'a HostMetric,
    host: &'a HostSnapshot,
    text: &'a mut String,
}

impl Lines<'_> {
    fn add_all(&mut self, fields: Option<&ParsedSample>) {
        let host = self.host;
        let known_lists = host.lists.iter().filter(|cached| cached.unknown().is_none());
        match (self.gauge.source, fields) {
            (Source::Family(family, mode), Some(fields)) => self.add_family(fields, family, mode),
            (Source::OtherResources, Some(fields)) => {
                let mut seen = HashSet::new();
                fields.sample().each_metric(|Metric { name, value, family, .. }| {
                    if family.is_none() && seen.insert((name.kind, name.item)) {
                        self.add([&*name.to_string()], value / 100.0);
                    }
                });
            }
            (Source::Family(..) | Source::OtherResources, None) => {}
            (Source::ItemValues, _) => known_lists.for_each(|cached| {
                cached.each_metric(|Metric { name, value, unit, .. }| {
                    let labels = [Some(name.kind), name.item, name.column, Some(unit)];
                    self.add(labels.map(Option::unwrap_or_default), value);
                });
            }),
            (Source::ItemStates, _) => known_lists.for_each(|cached| {
                for (item, state) in cached.list.items.iter().filter_map(|it| Some((it, it.state?)))
                {
                    self.add([&*cached.list.kind, &item.name, state.as_str()], 1);
                }
            }),
            (Source::UnknownLists, _) => host.lists.iter().for_each(|cached| {
                self.add([&*cached.list.kind], u8::from(cached.unknown().is_some()));
            }),
            (Source::OmittedItems, _) => {
                known_lists.for_each(|cached| self.add([&*cached.list.kind], cached.list.omitted));
            }
            (Source::Info, _) => self.add_info(),
            (Source::Level, _) => {
                if let Some(level) = host.level.filter(|_| !host.is_offline && !host.is_off) {
                    self.add([], level as u8);
                }
            }
            (Source::Offline, _) => self.add([], u8::from(host.is_offline)),
            (Source::LastSeen, _) => self.add([], seconds_between(0, host.received_ms)),
        }
    }

    fn add_info(&mut self) {
        let HostSnapshot { host, display_name, labels, .. } = self.host;
        let title = Escaped(display_name.as_deref().unwrap_or(host.as_str()));
        let mut line = format!("{}{{host=\"{host}\",display_name=\"{title}\"", self.gauge.name);
        // Of names that differ only in characters that Prometheus forbids, the first one counts.
        let mut seen = HashSet::new();
        for (name, value) in labels.iter().flat_map(|labels| labels.iter()) {
            let name = name.replace(|it: char| !it.is_ascii_alphanumeric(), "_");
            if seen.insert(name.clone()) {
                // To Prometheus, an empty value is no label.
                let value = Escaped(if value.is_empty() { "true" } else { value });
                line += &format!(",label_{name}=\"{value}\"");
            }
        }
        self.text.extend([&*line, "} 1\n"]);
    }

    fn add_family(&mut self, fields: &ParsedSample, family: &'static Family, mode: Option<&str>) {
        // Two sensors may share a label, but a series must not appear twice.
        let mut seen = HashSet::new();
        fields.sample().each_of(family, |Metric { name, value, unit, .. }| {
            if name.item.is_none_or(|item| seen.insert(item)) {
                let value = if family.unit == "%" { value / 100.0 } else { value };
                self.add([name.item, mode, Some(unit)].into_iter().flatten(), value);
            }
        });
    }

    /// Adds a line. `labels` are the values for the gauge's labels, in order. Surplus values are
    /// ignored.
    fn add<'a>(&mut self, labels: impl IntoIterator<Item = &'a str>, value: impl Display) {
        let write = || {
            write!(self.text, "{}{{host=\"{}\"", self.gauge.name, self.host.host)?;
            for (name, text) in self.gauge.labels.iter().zip(labels) {
                write!(self.text, ",{name}=\"{}\"", Escaped(text))?;
            }
            writeln!(self.text, "}} {value}")
        };
        // This cannot happen, because writing to a string never fails.
        if write().is_err() {
            tracing::debug!("a line of metrics was cut short");
        }
    }
}

/// Displays a label value with the escapes that Prometheus requires.
pub(super) struct Escaped<'a>(pub(super) &'a str);

impl Display for Escaped<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.0.contains(['\\', '"', '\n']) {
            return f.write_str(self.0);
        }
        f.write_str(&self.0.replace('\\', r"\\").replace('"', r#"\""#).replace('\n', r"\n"))
    }
}

#[cfg(test)]
mod tests;

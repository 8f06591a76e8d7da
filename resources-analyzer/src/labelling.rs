//! Adds the labels that are set on the hub, in the hosts file or the dashboard, to the samples of
//! hosts.
//!
//! The readers of analyses, such as the observer and the web server, take a host's labels and
//! thresholds only from a sample that has the field `system`. A tracker sends that field once a
//! minute. To apply a change of settings sooner, the labeller remembers each host's last `system`
//! and labels, which are called its *facts*. After a change it *repeats* them: it inserts them into
//! the host's next sample.

use std::collections::{BTreeMap, BTreeSet};

use resources_model::contract::{HostName, Labels, Measure, ReceivedMeasure, System};
use serde::Serialize;
use serde_json::value::{RawValue, to_raw_value};

use crate::hosts::Hosts;

/// The maximum number of hosts whose facts are remembered. If another host appears, the whole table
/// is cleared. It fills again within a minute.
const MAX_HOSTS: usize = 20_000;

/// A JSON object whose values are not parsed.
type Fields = BTreeMap<String, Box<RawValue>>;

/// The facts from a host's last sample with `system`.
#[derive(Debug)]
struct Facts {
    /// The id that the tracker chose when it started.
    run: Option<Box<str>>,
    timestamp_ms: u64,
    system: System,
    labels: Labels,
}

/// Adds the hub's labels to samples, and remembers each host's facts for that.
#[derive(Debug, Default)]
pub(crate) struct Labeller {
    hosts: Hosts,
    /// The facts of each host. This stays empty if the settings cannot change.
    known: BTreeMap<HostName, Facts>,
    /// Whether thresholds or labels can be reloaded while the analyzer runs.
    can_change: bool,
    /// The hosts whose next sample must repeat their facts.
    outdated: BTreeSet<HostName>,
}

impl Labeller {
    pub(crate) fn new(hosts: Hosts, can_change: bool) -> Self {
        Self { hosts, can_change, ..Self::default() }
    }

    pub(crate) fn set_hosts(&mut self, hosts: Hosts) {
        let changed = self.known.keys().filter(|it| self.hosts.labels(it) != hosts.labels(it));
        self.outdated.extend(changed.cloned());
        self.hosts = hosts;
    }

    /// Repeats the facts of every host, so that readers learn new thresholds.
    pub(crate) fn repeat_all(&mut self) {
        self.outdated = self.known.keys().cloned().collect();
    }

    /// The value of the label `name` for the host of `measure`. Most samples carry no labels, so
    /// the remembered ones are used.
    pub(crate) fn label_of<'a>(&'a self, measure: &'a Measure, name: &str) -> Option<&'a str> {
        let tracker_labels = match measure.system {
            Some(_) => Some(&measure.labels),
            None => self.known.get(&measure.host).map(|facts| &facts.labels),
        };
        self.hosts
            .labels(&measure.host)
            .and_then(|added| added.get(name))
            .or_else(|| tracker_labels?.get(name))
    }

    /// Adds the hub's labels to `body`, from which `received` was decoded. Returns `None` if the
    /// body needs no change.
    pub(crate) fn label(&mut self, received: &ReceivedMeasure<'_>, body: &[u8]) -> Option<Vec<u8>> {
        let measure = received.measure();
        let is_repeated = self.remember_facts(measure);
        let added = self.hosts.labels(&measure.host);
        // A message may also carry older samples, in its field `earlier`. If one of them has
        // `system`, it needs the hub's labels too. Otherwise readers would conclude from it that
        // the host has lost those labels.
        let has_earlier = added.is_some() && received.has_earlier();
        if !(is_repeated || has_earlier || added.is_some() && measure.system.is_some()) {
            return None;
        }
        let mut fields: Fields = serde_json::from_slice(body).ok()?;
        if is_repeated {
            let facts = self.known.get(&measure.host)?;
            set(&mut fields, "system", &facts.system)?;
            set(&mut fields, "labels", &facts.labels)?;
        }
        if let Some(added) = added {
            add_labels(&mut fields, added);
            if let Some(earlier) = fields.get("earlier").and_then(|it| with_labels(it, added)) {
                set(&mut fields, "earlier", &earlier)?;
            }
        }
        serde_json::to_vec(&fields).ok()
    }

    /// Remembers the facts of `measure`, if it has any. Returns whether the remembered facts must
    /// be inserted into `measure`, because it has none and the host's settings have changed.
    fn remember_facts(&mut self, measure: &Measure) -> bool {
        let Measure { host, run, timestamp_ms, .. } = measure;
        let Some(system) = measure.system.as_ref().filter(|_| self.can_change) else {
            // Insert the facts only into a later sample from the same tracker process, which has
            // the same `run`. They may be wrong for a sample that a script sends under the host's
            // name, or after the tracker has restarted.
            let is_next = |facts: &Facts| facts.run == *run && facts.timestamp_ms < *timestamp_ms;
            return self.outdated.contains(host)
                && self.known.get(host).is_some_and(is_next)
                && self.outdated.remove(host);
        };
        match self.known.get(host) {
            // Ignore facts that are older than the remembered ones, as readers do.
            Some(facts) if facts.timestamp_ms > *timestamp_ms => return false,
            None if self.known.len() == MAX_HOSTS => {
                self.known.clear();
                self.outdated.clear();
            }
            _ => {}
        }
        let (run, system, labels) = (run.clone(), system.clone(), measure.labels.clone());
        self.known.insert(host.clone(), Facts { run, timestamp_ms: *timestamp_ms, system, labels });
        self.outdated.remove(host);
        false
    }
}

fn set(fields: &mut Fields, name: &str, value: &impl Serialize) -> Option<()> {
    fields.insert(name.to_owned(), to_raw_value(value).ok()?);
    Some(())
}

/// Adds labels to a sample that has `system`. If its labels are invalid, it is left unchanged.
fn add_labels(sample: &mut Fields, added: &Labels) -> Option<()> {
    sample.get("system").filter(|system| system.get() != "null")?;
    let tracker_labels = match sample.get("labels") {
        Some(tracker_labels) => serde_json::from_str(tracker_labels.get()).ok()?,
        None => Labels::default(),
    };
    set(sample, "labels", &joined(added, &tracker_labels))
}

/// Adds labels to each sample in `earlier`. An invalid sample is passed on unchanged rather than
/// dropped, so that readers can count it as invalid.
fn with_labels(earlier: &RawValue, added: &Labels) -> Option<Vec<Box<RawValue>>> {
    let labelled = |sample: &RawValue| {
        let json = Some(sample.get()).filter(|json| json.contains("\"system\""))?;
        let mut fields: Fields = serde_json::from_str(json).ok()?;
        add_labels(&mut fields, added)?;
        to_raw_value(&fields).ok()
    };
    let samples: Vec<Box<RawValue>> = serde_json::from_str(earlier.get()).ok()?;
    Some(samples.into_iter().map(|sample| labelled(&sample).unwrap_or(sample)).collect())
}

/// Joins all labels in `added` with as many `tracker_labels` as the limit allows.
fn joined(added: &Labels, tracker_labels: &Labels) -> Labels {
    let owned = |(name, value): (&str, &str)| (Box::<str>::from(name), Box::<str>::from(value));
    let mut labels = added.clone();
    for label in tracker_labels.iter().filter(|(name, _)| added.get(name).is_none()) {
        let more: BTreeMap<_, _> = labels.iter().chain([label]).map(owned).collect();
        let Ok(more) = Labels::try_from(more) else { break };
        labels = more;
    }
    labels
}

#[cfg(test)]
mod tests;

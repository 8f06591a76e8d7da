//! Replays a threshold over history, to tell how often it would have raised an alert.
//!
//! `sources` finds the stored series behind each metric, `steps` reads them as *steps* (the lowest,
//! average and highest value in a minute or less), and `resources-rules` counts the alerts. The
//! threshold is a `Draft`, because it need not be saved yet.

mod sources;
mod steps;

use std::cmp::Reverse;
use std::collections::BTreeSet;

use resources_history::read::{Charts, Grid, Series};
use resources_history::{Tier, View};
use resources_model::contract::{HostName, Labels};
use resources_model::metric::MetricName;
use resources_rules::levels::{HostLevelRules, LevelRules, Resource};
use resources_rules::replay::{Draft, Outcome, Replay, ReplayStep};
use resources_rules::{HostRules, Rules};

use self::sources::{Found, Source, sources};
use self::steps::FINEST_MS;
use crate::defaults::{MAX_REFINED_HOURS, MAX_REPLAYED_SERIES, REPLAYED_DAYS};
use crate::fleet::HostSnapshot;
use crate::protocol::{ReplayedMetric, ThresholdReplay};

const STEP_MS: u64 = Tier::Minute.width_ms();
const REPLAYED_MS: u64 = REPLAYED_DAYS * 24 * 60 * STEP_MS;

/// The series that a threshold with `memory_above` needs besides its own.
const MEMORY: &str = "memory";

/// How many of the metrics with the most alerts a response lists.
const NAMED: usize = 5;

/// A host for which the threshold is replayed.
#[derive(Debug)]
pub(crate) struct Subject {
    pub(crate) host: HostName,
    pub(crate) labels: Labels,
    /// `None` for a host that only history knows.
    pub(crate) current: Option<HostSnapshot>,
}

/// At most `limit` elements of `all`, evenly spread, so that no group of names is left out as a
/// whole.
pub(crate) fn spread<T: Clone>(all: &[T], limit: usize) -> Vec<T> {
    let count = all.len().min(limit);
    (0..count).map(|at| all[at * all.len() / count].clone()).collect()
}

/// Replays `draft` for `subjects`, until [`MAX_REPLAYED_SERIES`] series are read. The caller fills
/// in the result's field `hosts`.
pub(crate) fn replay(
    view: View<'_>,
    subjects: &[Subject],
    draft: &Draft,
    (rules, levels): (&Rules, &LevelRules),
    now_ms: u64,
) -> rusqlite::Result<ThresholdReplay> {
    let mut replayer = Replayer::new(view, draft, now_ms);
    for Subject { host, labels, current } in subjects {
        let Found { sources, lacks_history, interval_ms } =
            sources(draft, view, host, current.as_ref())?;
        let needed: usize = sources.iter().map(|source| source.parts.len()).sum();
        // Stop before a host whose series exceed the remaining limit, because the response counts
        // whole hosts. Only if no host has had data yet is such a host read in part.
        if needed > replayer.series_left && replayer.total.hosts_with_data > 0 {
            break;
        }
        replayer.total.lacks_history |= lacks_history;
        let host = ReplayedHost {
            name: host,
            rules: draft.for_host(rules, host, labels),
            levels: levels.for_labelled(host, |name, value| labels.get(name) == Some(value)),
            interval_ms,
        };
        replayer.replay_host(&host, &sources)?;
    }
    Ok(replayer.finish())
}

/// A host with the settings that apply to it.
struct ReplayedHost<'a> {
    name: &'a HostName,
    rules: HostRules,
    levels: HostLevelRules<'a>,
    /// The time between the host's samples.
    interval_ms: Option<u64>,
}

/// Adds up the results of one request, within its limits.
struct Replayer<'a> {
    view: View<'a>,
    draft: &'a Draft,
    /// One column for each minute of the replayed time.
    grid: Grid,
    /// How many more series may be read.
    series_left: usize,
    /// How many more times one hour of one series may be read again at a finer resolution.
    refinements_left: usize,
    /// The units of the replayed metrics.
    units: BTreeSet<Box<str>>,
    total: ThresholdReplay,
}

impl<'a> Replayer<'a> {
    fn new(view: View<'a>, draft: &'a Draft, now_ms: u64) -> Self {
        let start_ms = Tier::Minute.bucket_ms(now_ms.saturating_sub(REPLAYED_MS));
        let columns = usize::try_from((now_ms - start_ms) / STEP_MS + 1).unwrap_or_default();
        Self {
            view,
            draft,
            grid: Grid { start_ms, step_ms: STEP_MS, columns },
            series_left: MAX_REPLAYED_SERIES,
            refinements_left: MAX_REFINED_HOURS,
            units: BTreeSet::new(),
            total: ThresholdReplay {
                from_ms: start_ms,
                to_ms: now_ms,
                ..ThresholdReplay::default()
            },
        }
    }

    /// Replays each metric of a host.
    fn replay_host(&mut self, host: &ReplayedHost<'_>, sources: &[Source]) -> rusqlite::Result<()> {
        let names = sources.iter().flat_map(|source| source.parts.iter().cloned());
        let names: Vec<_> = names.take(self.series_left).chain([MEMORY.into()]).collect();
        let charts = Charts::of(self.view, host.name.as_str(), &names, self.grid)?;
        let mut covered_ms = 0;
        for source in sources {
            let Some(left) = self.series_left.checked_sub(source.parts.len()) else {
                self.total.truncated = true;
                break;
            };
            self.series_left = left;
            covered_ms = covered_ms.max(self.replay_metric(host, &charts, source)?);
        }
        self.total.hosts_read += 1;
        self.total.hosts_with_data += u64::from(covered_ms > 0);
        self.total.covered_ms += covered_ms;
        Ok(())
    }

    /// Replays one metric. Returns for how long it has values.
    fn replay_metric(
        &mut self,
        host: &ReplayedHost<'_>,
        charts: &Charts<'_>,
        source: &Source,
    ) -> rusqlite::Result<u64> {
        let parts = self.read_minutes(charts, source)?;
        let minutes = steps::of(source, &parts, self.grid);
        let Some(first) = parts.first().filter(|_| !minutes.is_empty()) else { return Ok(0) };
        let name = MetricName::of_resource(&source.name);
        let family_unit = name.family().filter(|it| it.kind != "figure").map(|it| it.unit);
        let unit = family_unit.or(first.unit.as_deref()).unwrap_or_default();
        let Some(rule) = self.draft.for_metric(&host.rules, name, unit) else {
            self.total.misfits += 1;
            return Ok(0);
        };
        let period_ms = match name.kind {
            // `period_ms` is the time for which one value stays valid. A custom metric keeps its
            // value until its script sends the next one, however long that takes.
            "figure" => REPLAYED_MS,
            _ => first
                .every_ms
                .or(host.interval_ms)
                .unwrap_or_default()
                .clamp(FINEST_MS, REPLAYED_MS),
        };
        let memory = &if rule.memory_above > 0 { self.read_memory(charts)? } else { Vec::new() };
        let levels = Resource::of(name).map(|resource| host.levels.of(resource));
        let replay = Replay {
            host: host.name,
            resource: &name.resource(),
            host_rules: &host.rules,
            rule,
            levels,
            memory,
            period_ms,
        };
        let steps = steps::refined(charts, source, &replay, &minutes, &mut self.refinements_left)?;
        self.total.is_coarse |= steps
            .iter()
            .any(|step| (step.width_ms > FINEST_MS || !memory.is_empty()) && replay.matters(step));
        let outcome = replay.run(&steps);
        self.units.insert(unit.into());
        self.add(host.name, source, &steps, &outcome);
        Ok(outcome.covered_ms + period_ms.min(STEP_MS))
    }

    fn read_minutes(&self, charts: &Charts<'_>, source: &Source) -> rusqlite::Result<Vec<Series>> {
        Ok(charts.series(Tier::Minute, &source.parts, self.grid)?.unwrap_or_default())
    }

    /// The host's memory usage, for a threshold that applies only while memory is high.
    fn read_memory(&self, charts: &Charts<'_>) -> rusqlite::Result<Vec<ReplayStep>> {
        let source = Source::stored(MEMORY);
        Ok(steps::of(&source, &self.read_minutes(charts, &source)?, self.grid))
    }

    /// Adds the outcome of one metric to the total.
    fn add(&mut self, host: &HostName, source: &Source, steps: &[ReplayStep], outcome: &Outcome) {
        let total = &mut self.total;
        total.is_estimated |= source.is_estimated();
        total.alerts += outcome.alerts;
        total.raised_ms += outcome.raised_ms;
        total.brief_peaks += outcome.brief_peaks;
        total.lowest = steps.iter().map(|step| step.lowest).chain(total.lowest).reduce(f64::min);
        total.highest = steps.iter().map(|step| step.highest).chain(total.highest).reduce(f64::max);
        if let Some(last_ms) = outcome.last_ms {
            let (host, metric) = (host.as_str().into(), source.name.clone());
            total.most.push(ReplayedMetric { host, metric, alerts: outcome.alerts, last_ms });
        }
    }

    fn finish(self) -> ThresholdReplay {
        let Self { mut total, mut units, .. } = self;
        total.step_ms = if total.is_coarse { STEP_MS } else { FINEST_MS };
        total.covered_ms /= total.hosts_with_data.max(1);
        total.most.sort_by_key(|metric| Reverse((metric.alerts, metric.last_ms)));
        total.most.truncate(NAMED);
        if units.len() == 1 {
            total.unit = units.pop_first();
        } else {
            (total.lowest, total.highest) = (None, None);
        }
        total
    }
}

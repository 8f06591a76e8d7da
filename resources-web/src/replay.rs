//! Replays a threshold over history, to tell how often it would have raised an alert.
//!
//! `sources` finds the stored series behind each metric, `steps` reads them, and `resources-rules` counts.

mod sources;
mod steps;

use std::cmp::Reverse;
use std::collections::BTreeSet;

use resources_core::contract::{HostName, Labels};
use resources_core::metric::MetricName;
use resources_history::read::{self, Grid};
use resources_history::{Tier, View};
use resources_rules::Rules;
use resources_rules::levels::{Resource, ThresholdRules};
use resources_rules::replay::{Draft, Outcome, Replay, Step};

use self::sources::{Source, sources};
use self::steps::FINEST_MS;
use crate::defaults::{MAX_REFINED_HOURS, MAX_REPLAYED_SERIES, REPLAYED_DAYS};
use crate::fleet::Current;
use crate::protocol::{LimitReplay, ReplayedMetric};

const STEP_MS: u64 = Tier::Minute.width_ms();
const REPLAYED_MS: u64 = REPLAYED_DAYS * 24 * 60 * STEP_MS;

/// How many metrics a response names.
const NAMED: usize = 5;

/// How many series are read together. Each read decodes all fresh samples of its host, and each
/// series takes about 0.5 MB.
const SERIES_PER_READ: usize = 16;

/// A host for which the threshold is replayed.
#[derive(Debug)]
pub(crate) struct Subject {
    pub(crate) host: HostName,
    pub(crate) labels: Labels,
    /// `None` for a host that only history knows.
    pub(crate) current: Option<Current>,
}

/// At most `limit` elements of `all`, evenly spread, so that no group of names is left out as a
/// whole.
pub(crate) fn spread<T: Clone>(all: &[T], most: usize) -> Vec<T> {
    let count = all.len().min(most);
    (0..count).map(|at| all[at * all.len() / count].clone()).collect()
}

/// Replays `draft` for `subjects`, until [`MAX_REPLAYED_SERIES`] series are read. The caller sets `hosts`.
pub(crate) fn replay(
    view: View<'_>,
    subjects: &[Subject],
    draft: &Draft,
    (rules, levels): (&Rules, &ThresholdRules),
    now_ms: u64,
) -> rusqlite::Result<LimitReplay> {
    let start_ms = Tier::Minute.bucket_ms(now_ms.saturating_sub(REPLAYED_MS));
    let columns = usize::try_from((now_ms - start_ms) / STEP_MS + 1).unwrap_or_default();
    let grid = Grid { start_ms, step_ms: STEP_MS, columns };
    let mut total = LimitReplay { from_ms: start_ms, to_ms: now_ms, ..LimitReplay::default() };
    let (mut room, mut units) = (MAX_REPLAYED_SERIES, BTreeSet::new());
    let mut budget = MAX_REFINED_HOURS;
    for Subject { host, labels, current } in subjects {
        let host_rules = &draft.for_host(rules, host, labels);
        let levels = levels.for_labelled(host, |name, value| labels.get(name) == Some(value));
        let found = sources(draft, view, host, current.as_ref())?;
        let needed: usize = found.sources.iter().map(|source| source.parts.len()).sum();
        // Only the first host with data is read in part, because the response counts whole hosts.
        if needed > room && total.hosts_with_data > 0 {
            break;
        }
        total.hosts_read += 1;
        total.lacks_history |= found.lacks_history;
        let mut covered_ms = 0;
        let names = found.sources.iter().flat_map(|source| source.parts.iter().cloned());
        let names: Vec<_> = names.take(room).collect();
        let (mut unread, mut read) = (names.chunks(SERIES_PER_READ), Vec::new());
        for source in found.sources {
            let Some(left) = room.checked_sub(source.parts.len()) else {
                total.truncated = true;
                break;
            };
            room = left;
            while read.len() < source.parts.len()
                && let Some(names) = unread.next()
            {
                read.extend(
                    read::series(view, Tier::Minute, host.as_str(), names, grid)?
                        .unwrap_or_default(),
                );
            }
            let parts: Vec<_> = read.drain(..source.parts.len().min(read.len())).collect();
            let steps = steps::of(&source, &parts, grid);
            let Some(first) = parts.first().filter(|_| !steps.is_empty()) else { continue };
            let name = MetricName::of_resource(&source.name);
            let of_family = name.family().filter(|it| it.kind != "figure").map(|it| it.unit);
            let unit = of_family.or(first.unit.as_deref()).unwrap_or_default();
            let Some(rule) = draft.for_metric(host_rules, name, unit) else {
                total.misfits += 1;
                continue;
            };
            let period_ms = match name.kind {
                // A custom metric keeps its last value until the next one.
                "figure" => REPLAYED_MS,
                _ => first
                    .every_ms
                    .or(found.interval_ms)
                    .unwrap_or_default()
                    .clamp(FINEST_MS, REPLAYED_MS),
            };
            let memory =
                &if rule.memory_above > 0 { memory(view, host, grid)? } else { Vec::new() };
            let levels = Resource::of(name).map(|resource| levels.of(resource));
            let replay = Replay { host, host_rules, rule, levels, memory, period_ms };
            let steps = steps::refined(view, &source, &replay, &steps, &mut budget)?;
            total.is_coarse |= steps.iter().any(|step| {
                (step.width_ms > FINEST_MS || !memory.is_empty()) && replay.matters(step)
            });
            let outcome = replay.run(&steps);
            covered_ms = covered_ms.max(outcome.covered_ms + period_ms.min(STEP_MS));
            units.insert(Box::<str>::from(unit));
            total.is_estimated |= source.is_estimated();
            add(&mut total, host, &source, &steps, &outcome);
        }
        total.hosts_with_data += u64::from(covered_ms > 0);
        total.covered_ms += covered_ms;
    }
    total.step_ms = if total.is_coarse { STEP_MS } else { FINEST_MS };
    total.covered_ms /= total.hosts_with_data.max(1);
    total.most.sort_by_key(|one| Reverse((one.alerts, one.last_ms)));
    total.most.truncate(NAMED);
    if units.len() == 1 {
        total.unit = units.pop_first();
    } else {
        (total.lowest, total.highest) = (None, None);
    }
    Ok(total)
}

fn memory(view: View<'_>, host: &HostName, grid: Grid) -> rusqlite::Result<Vec<Step>> {
    let source = Source::stored("memory");
    let parts = read::series(view, Tier::Minute, host.as_str(), &source.parts, grid)?;
    Ok(steps::of(&source, &parts.unwrap_or_default(), grid))
}

fn add(
    total: &mut LimitReplay,
    host: &HostName,
    source: &Source,
    steps: &[Step],
    outcome: &Outcome,
) {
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

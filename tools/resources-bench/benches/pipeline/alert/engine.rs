//! Measures the observer's alert engine alone, on one thread and without a broker or a disk.

use std::collections::HashMap;
use std::hint::black_box;
use std::time::{Duration, Instant};

use anyhow::Context as _;
use resources_model::contract::{Analysis, Disk, Kind};
use resources_observer::alerts::{Engine, Rules};

use super::FLEET;
use crate::context::Context;
use crate::load::messages;
use crate::report::{Report, Row};
use crate::statistics::number;

const ALL_RULES: &str = include_str!("../../../../../resources-observer/tests/all-rules.toml");

/// Feeds the engine the decoded analyses of a large fleet. Reports the fastest of several rounds,
/// as other load can only add time.
pub(super) fn measure(context: &Context, report: &mut Report) -> anyhow::Result<()> {
    let decode = |message: &resources_core::bus::Message| {
        Analysis::decode(&message.topic.to_string(), &message.body)
    };
    let mut analyses = messages(Kind::Analysis, FLEET, FLEET)?
        .iter()
        .map(decode)
        .collect::<Result<Vec<_>, _>>()
        .context("an analysis of this bench")?;
    let mut engine = Engine::new(Rules::parse("all-rules.toml", ALL_RULES)?);
    let mut alerts = Vec::new();
    let mut highest: HashMap<_, _> =
        analyses.iter().map(|analysis| (analysis.host.clone(), 0.0)).collect();
    let (mut ours, mut bare) = (Duration::MAX, Duration::MAX);
    for sequence in 1..=context.count(100, 3) {
        for analysis in &mut analyses {
            analysis.sequence = Some(sequence.try_into()?);
            analysis.timestamp_ms += 1_000;
        }
        ours = ours.min(time_of(&analyses, |analysis| {
            engine.observe(analysis, analysis.timestamp_ms, &mut alerts);
        }));
        alerts.clear();
        bare = bare.min(time_of(&analyses, |analysis| {
            if let Some(highest) = highest.get_mut(&analysis.host) {
                *highest = black_box(highest_value(analysis));
            }
        }));
    }
    let times = [ours, bare].map(|best| best.as_secs_f64() * 1e6 / number(FLEET));
    let row = Row::compare("the alert engine alone: CPU per analysis", times, 2, "µs");
    report.add(row.with_target("≤ 1 µs", times[0] <= 1.0));
    Ok(())
}

fn time_of(analyses: &[Analysis], each: impl FnMut(&Analysis)) -> Duration {
    let begun = Instant::now();
    analyses.iter().for_each(each);
    begun.elapsed()
}

/// The baseline reads the values that rules evaluate, because in a large fleet most of the time
/// goes into waiting for memory.
fn highest_value(analysis: &Analysis) -> f64 {
    let resources = analysis.resources.iter().map(|resource| resource.percentage);
    let disks = analysis.disks.iter().map(Disk::percentage);
    let sensors = analysis.temperatures.iter().map(|sensor| sensor.celsius);
    let networks = analysis.networks.iter().map(|network| network.received_bytes_per_second);
    resources.chain(disks).chain(sensors).chain(networks).fold(0.0, f64::max)
}

//! Measures how many analyses per second the alert engine evaluates on one thread, without
//! decoding. Each iteration gives it one analysis of every host in a fleet.

use std::time::{Duration, Instant};

use criterion::{BenchmarkId, Criterion, Throughput, criterion_group, criterion_main};
use resources_model::contract::{Analysis, Column, Item, ItemState, List};
use resources_observer::alerts::{Engine, Rules};

const FULL: &[u8] = include_bytes!("../../../resources-core/tests/golden/analysis_full.json");
const ALL_RULES: &str = include_str!("../../../resources-observer/tests/all-rules.toml");
const KEY: &str = "web-1.eu.example.com.analysis";

/// A rule for the containers of the benchmark `observe_with_lists`.
const PATTERN_RULE: &str = "metrics.'container:*:memory'.raise = '2GiB'";

fn engine(criterion: &mut Criterion) {
    observe(criterion, "observe", ALL_RULES, &[]);
    observe(
        criterion,
        "observe_with_lists",
        &format!("{ALL_RULES}{PATTERN_RULE}"),
        &[containers()],
    );
}

/// Benchmarks fleets of several sizes. Each host sends a sample every second, and adds `lists` to
/// every tenth.
fn observe(criterion: &mut Criterion, name: &str, rules: &str, lists: &[List]) {
    let mut group = criterion.benchmark_group("engine");
    for hosts in [1, 1_000, 40_000] {
        let mut analyses = fleet(hosts);
        let mut engine = Engine::new(Rules::parse("all", rules).expect("rules"));
        let mut alerts = Vec::new();
        let mut sequence = 0;
        group.throughput(Throughput::Elements(hosts));
        group.bench_function(BenchmarkId::new(name, hosts), |bencher| {
            bencher.iter_custom(|samples| {
                let mut spent = Duration::ZERO;
                for _ in 0..samples {
                    sequence += 1;
                    for analysis in &mut analyses {
                        analysis.sequence = Some(sequence);
                        analysis.timestamp_ms += 1_000;
                    }
                    let started = Instant::now();
                    for (turn, analysis) in (sequence..).zip(&analyses) {
                        let lists = if turn % 10 == 0 { lists } else { &[] };
                        engine.observe_with_lists(
                            analysis,
                            lists,
                            analysis.timestamp_ms,
                            &mut alerts,
                        );
                    }
                    spent += started.elapsed();
                    alerts.clear();
                }
                spent
            });
        });
    }
    group.finish();
}

/// Twenty healthy containers.
fn containers() -> List {
    let mut list = List::new("container", 10_000);
    list.columns = vec![Column::new("cpu", "%"), Column::new("memory", "B")];
    let item = |number| Item::new(&format!("app-{number}")).with_state(ItemState::Ok);
    list.items = (0..20).map(|number| item(number).with_value(3.1).with_value(5.4e8)).collect();
    list
}

fn fleet(hosts: u64) -> Vec<Analysis> {
    let analysis = Analysis::decode(KEY, FULL).expect("the golden file follows the contract");
    let analysis_of = |number| Analysis {
        host: format!("host-{number:05}").parse().expect("a host name"),
        ..analysis.clone()
    };
    (0..hosts).map(analysis_of).collect()
}

criterion_group!(benches, engine);
criterion_main!(benches);

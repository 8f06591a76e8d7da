//! Measures the memory that a very large fleet needs. This test has a process of its own,
//! so that no other test adds to it.

use std::alloc::System;

use resources_model::contract::{Alert, AlertKind, AlertState, Analysis};
use resources_observer::alerts::{Engine, Rules};
use stats_alloc::{INSTRUMENTED_SYSTEM, StatsAlloc};

#[global_allocator]
static ALLOCATOR: &StatsAlloc<System> = &INSTRUMENTED_SYSTEM;

const HOSTS: usize = 40_000;
const SECOND_MS: u64 = 1_000;
const START_MS: u64 = 1_800_000_000_000;

/// The most bytes for one host, including its share of the tables and of the allocator's overhead.
/// The second term is for its awaited event, which has space for a schedule, the third for the
/// second timescale of `unusual`, and the fourth for a pointer in each condition and each disk, to
/// the basis of a problem and to a warning.
const HOST_BYTES: usize = 1_488 + 32 + 112 + 96;

const FULL: &[u8] = include_bytes!("../../resources-core/tests/golden/analysis_full.json");
const ALL_RULES: &str = include_str!("all-rules.toml");
const KEY: &str = "web-1.eu.example.com.analysis";

/// Resident memory of this process, in bytes. The program's code is left out, as the number of its
/// pages that are mapped depends on the page cache.
fn resident() -> usize {
    let status = std::fs::read_to_string("/proc/self/status").expect("Linux");
    let line = status.lines().find_map(|line| line.strip_prefix("RssAnon:")).expect("a line");
    line.split_whitespace().next().and_then(|word| word.parse::<usize>().ok()).expect("a number")
        << 10
}

/// Bytes that are allocated now. Growth is measured with this, because resident memory includes
/// freed blocks, and how many of those the allocator returns differs from run to run.
fn allocated() -> usize {
    let stats = ALLOCATOR.stats();
    stats.bytes_allocated - stats.bytes_deallocated
}

/// Gives the engine one sample from each of these hosts.
fn sample(engine: &mut Engine, sample: &mut Analysis, hosts: std::ops::Range<usize>, at_s: u64) {
    let mut alerts = Vec::new();
    for host in hosts {
        sample.host = format!("host-{host:05}.eu.example.com").parse().expect("a host name");
        sample.sequence = Some(at_s);
        sample.timestamp_ms = START_MS + at_s * SECOND_MS;
        engine.observe(sample, sample.timestamp_ms, &mut alerts);
        assert!(alerts.iter().all(|alert| alert.state == AlertState::Cleared));
        alerts.clear();
    }
}

/// Lets all hosts but the last be offline for a minute. Returns how many alerts that raises.
fn silence(engine: &mut Engine, analysis: &mut Analysis, from_s: u64) -> usize {
    let mut alerts: Vec<Alert> = Vec::new();
    for second in from_s + 1..from_s + 60 {
        sample(engine, analysis, HOSTS..HOSTS + 1, second);
        engine.tick(START_MS + second * SECOND_MS, &mut alerts);
    }
    let raised =
        |alert: &&Alert| (alert.kind, alert.state) == (AlertKind::Silent, AlertState::Raised);
    alerts.iter().filter(raised).count()
}

#[test]
fn a_host_needs_about_one_and_a_half_kibibytes_and_outages_add_a_bounded_amount() {
    let mut analysis = Analysis::decode(KEY, FULL).expect("the golden file");
    let before = resident();
    let mut engine = Engine::new(Rules::parse("all", ALL_RULES).expect("rules"));
    engine.tick(START_MS, &mut Vec::new());
    sample(&mut engine, &mut analysis, 0..HOSTS + 1, 1);
    let per_host = (resident() - before) / HOSTS;
    assert!(per_host <= HOST_BYTES, "{per_host} resident bytes a host");

    let mut after_round = Vec::new();
    for round in 0..5 {
        let from_s = 1 + round * 100;
        // From the fourth round on the hosts are flapping, and raise no alert for each outage.
        let raised = if round < 3 { HOSTS } else { 0 };
        assert_eq!(silence(&mut engine, &mut analysis, from_s), raised);
        sample(&mut engine, &mut analysis, 0..HOSTS + 1, from_s + 100);
        after_round.push(allocated());
    }
    println!("{per_host} resident bytes a host; allocated after each round: {after_round:?}");
    // Each host keeps six changes, which are those of three outages. Later outages add less than
    // a byte a host.
    let (third, last) = (after_round[2], after_round[4]);
    assert!(last < third + HOSTS, "{after_round:?}");
}

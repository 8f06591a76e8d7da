//! Tests that values read the same at every stage, and that damage costs only the damaged values.

use std::cell::Cell;

use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;
use crate::REPAIR;
use crate::read::{Grid, Plan, Range, Samples};

/// The buckets that a reader sees, including those in the open batch of `recorder`.
fn seen(recorder: &Recorder, tier: Tier, resource: &str) -> Vec<Bucket> {
    let view = View { pending: Some(recorder.pending()), ..View::new(recorder.connection()) };
    buckets(view, tier, "a", resource)
}

/// Three hours of samples of `cpu` and `load_1m`, each minute, all packed.
fn three_hours(dir: &TestDirectory) -> u64 {
    let (mut recorder, begin_ms) = (dir.recorder(), this_hour_ms() - 4 * HOUR_MS);
    for minute in 0..180 {
        let more = r#","load_average":[1,1,1]"#.to_owned();
        recorder.receive_sample(
            &Sample { more, ..Sample::of("a", minute, begin_ms + minute * 60_000) },
            0,
        );
    }
    recorder.commit(now_ms()).unwrap();
    recorder.pack_all();
    begin_ms
}

#[test]
fn a_sample_is_readable_at_once_and_counts_once_at_every_stage() {
    let mut recorder = Recorder::open(&Location::Memory, LIMITS).unwrap();
    let at_ms = this_hour_ms() + 1_234;
    recorder.receive_sample(&Sample::of("a", 0, at_ms), 0);
    let check = |recorder: &Recorder, tables| {
        let found: Vec<_> =
            seen(recorder, Tier::Raw, "cpu").iter().map(|one| (one.0, one.1.samples)).collect();
        assert_eq!(found, [(at_ms - 34, 1)]);
        let count = |table| number(recorder.connection(), &format!("SELECT count(*) FROM {table}"));
        assert_eq!((count("fresh"), count("block")), tables);
    };
    check(&recorder, (0, 0));
    recorder.commit(at_ms).unwrap();
    check(&recorder, (1, 0));
    assert!(!recorder.pack(at_ms + 50 * 60_000).unwrap(), "its hour is not over");
    assert!(recorder.pack(at_ms + 62 * 60_000).unwrap());
    check(&recorder, (0, 4));
}

#[test]
fn a_batch_that_is_written_while_a_reader_copies_it_counts_once() {
    let mut recorder = Recorder::open(&Location::Memory, LIMITS).unwrap();
    let copy = crate::pending::PendingSamples::after(recorder.connection()).unwrap();
    let sample = Sample::of("a", 0, now_ms());
    recorder.receive_sample(&sample, 0);
    copy.add("a", sample.timestamp_ms, &[(1, Decimal::of(sample.cpu))]);
    recorder.commit(now_ms()).unwrap();
    let view = View { pending: Some(&copy), ..View::new(recorder.connection()) };
    assert_eq!(buckets(view, Tier::Hour, "a", "cpu")[0].1.samples, 1);
}

#[test]
fn a_spike_of_one_second_is_on_the_chart_of_the_next_day() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let begin_ms = this_hour_ms() - HOUR_MS;
    for second in 0..600 {
        let cpu = if second == 321 { 99.0 } else { 3.0 };
        recorder.receive_sample(
            &Sample { cpu, ..Sample::of("a", second, begin_ms + second * 1_000) },
            0,
        );
    }
    recorder.commit(now_ms()).unwrap();
    let later_ms = begin_ms + 30 * HOUR_MS;
    recorder.sweep_all(later_ms);
    let range = Range { from_ms: begin_ms, to_ms: begin_ms + 600_000 };
    let Plan { tier, grid } =
        Plan::new(range, 1_000, &LIMITS.retention, Samples::default(), later_ms);
    assert_eq!(
        (tier, grid),
        (Tier::Raw, Grid { start_ms: begin_ms, step_ms: 1_000, columns: 600 })
    );
    let chart = read::series(View::new(&dir.connect()), tier, "a", &["cpu".into()], grid);
    let cells = chart.unwrap().unwrap().remove(0).cells;
    assert_eq!(
        cells[320..323].iter().map(|cell| cell.average()).collect::<Vec<_>>(),
        [3.0, 99.0, 3.0]
    );
}

#[test]
fn a_damaged_block_costs_only_its_own_values_and_a_repair_names_them() {
    let dir = TestDirectory::new();
    let second_hour_s = (three_hours(&dir) + HOUR_MS) / 1_000;
    let connection = dir.connect();
    let damage = "UPDATE block SET data = unhex('FF' || substr(hex(data), 3))
        WHERE width_s = 0 AND start_s = ?1 AND resource_id = (SELECT id FROM resource WHERE name = 'cpu')";
    assert_eq!(connection.execute(damage, [second_hour_s]), Ok(1));
    let reports = Cell::new(0);
    let view = View { on_damage: &|_| reports.set(reports.get() + 1), ..View::new(&connection) };
    let count = |tier, name| buckets(view, tier, "a", name).len();
    assert_eq!(
        (count(Tier::Raw, "load_1m"), count(Tier::Minute, "cpu"), reports.get()),
        (180, 180, 0)
    );
    assert_eq!((count(Tier::Raw, "cpu"), reports.get()), (120, 1));
    drop(connection);

    assert!(REPAIR.examine(&dir.file()).unwrap().unwrap().contains("checksum"));
    let report = REPAIR.repair(&dir.file(), "now").unwrap().report;
    assert_eq!(report.len(), 2, "{report:?}");
    assert!(report[1].starts_with("lost the single samples of cpu of a between 2"), "{report:?}");
    assert_eq!(REPAIR.examine(&dir.file()).unwrap(), None);
    assert_eq!(counted(&dir.connect(), "a"), [120, 180, 180, 180]);
}

#[test]
fn a_damaged_row_of_fresh_samples_keeps_no_other_from_being_packed() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    for sequence in 0..3 {
        recorder.receive_sample(&Sample::of("a", sequence, this_hour_ms()), 0);
        recorder.commit(now_ms()).unwrap();
    }
    dir.connect().execute("UPDATE fresh SET data = x'0102030405' WHERE rowid = 2", []).unwrap();
    recorder.pack_all();
    assert_eq!(counted(&dir.connect(), "a"), [2; 4]);
    assert!(recorder.database().damage().unwrap().contains("checksum"));
}

/// What happens after a sample arrived.
#[derive(Debug, Clone, Copy)]
enum Then {
    Nothing,
    Commit,
    Pack,
    Restart,
}

/// The time since the first hour, and the value.
type Timed = (u64, f64);

/// Times within three hours and values of many sizes, and an order of their arrival with
/// repetitions.
fn arrivals() -> impl Strategy<Value = (Vec<Timed>, Vec<(usize, Then)>)> {
    let time_ms = prop_oneof![0..3 * HOUR_MS, HOUR_MS - 300..HOUR_MS + 300];
    let value =
        (-99_999..99_999, -8..5).prop_map(|(digits, power)| f64::from(digits) * 10_f64.powi(power));
    prop::collection::vec((time_ms, value), 1..80).prop_flat_map(|samples| {
        let all: Vec<usize> = (0..samples.len()).collect();
        let then = prop_oneof![6 => Just(Then::Nothing), 2 => Just(Then::Commit), 1 => Just(Then::Pack), 1 => Just(Then::Restart)];
        let order = prop::collection::vec(0..samples.len(), 0..40)
            .prop_flat_map(move |again| Just([all.clone(), again].concat()).prop_shuffle());
        let steps = (order, prop::collection::vec(then, 120));
        (Just(samples), steps.prop_map(|(order, then)| order.into_iter().zip(then).collect()))
    })
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 24, rng_seed: RngSeed::Fixed(27), ..ProptestConfig::default() })]

    #[test]
    fn any_order_and_repetition_of_samples_gives_the_same_history((samples, steps) in arrivals()) {
        let begin_ms = this_hour_ms() - 4 * HOUR_MS;
        let sample = |at: usize| Sample {
            more: format!(r#","figures":[{{"name":"x","value":{}}}]"#, samples[at].1),
            ..Sample::of("a", at as u64, begin_ms + samples[at].0)
        };
        let history = |recorder: &Recorder| Tier::ALL.map(|tier| seen(recorder, tier, "figure:x"));
        let mut in_order = Recorder::open(&Location::Memory, LIMITS).unwrap();
        (0..samples.len()).for_each(|at| in_order.receive_sample(&sample(at), 0));
        let expected = history(&in_order);
        for buckets in &expected {
            prop_assert_eq!(buckets.iter().map(|(_, one)| one.samples).sum::<u64>(), samples.len() as u64);
        }

        let dir = TestDirectory::new();
        let mut recorder = dir.recorder();
        for (at, then) in steps {
            recorder.receive_sample(&sample(at), 0);
            if matches!(then, Then::Commit | Then::Restart) {
                recorder.commit(now_ms()).unwrap();
            }
            match then {
                Then::Pack => recorder.pack_all(),
                Then::Restart => {
                    drop(recorder);
                    recorder = dir.recorder();
                }
                Then::Nothing | Then::Commit => {}
            }
        }
        prop_assert_eq!(&history(&recorder), &expected);
        recorder.commit(now_ms()).unwrap();
        recorder.pack_all();
        prop_assert_eq!(number(recorder.connection(), "SELECT count(*) FROM fresh"), 0);
        prop_assert_eq!(&history(&recorder), &expected);
    }
}

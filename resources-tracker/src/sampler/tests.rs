use proptest::prelude::*;
use resources_core::bus::{Bus, BusConfig};
use resources_model::contract::{Disk, Item, ItemState, Temperature};

use super::*;
use crate::collect::CollectSettings;
use crate::outbox::OutboxSettings;

#[test]
fn samples_at_whole_seconds_and_skips_missed_ticks() {
    let mut grid = Grid::new(1000, 10_200);
    assert_eq!(grid.step(10_200), Step::Wait(800));
    assert_eq!(grid.step(11_001), Step::Sample);
    assert_eq!(grid.step(11_002), Step::Wait(998));
    assert_eq!(grid.step(15_300), Step::Sample, "late, and only once");
    assert_eq!(grid.step(15_301), Step::Wait(699));
    assert_eq!(grid.step(16_900), Step::Sample);
    assert_eq!(grid.step(16_901), Step::Wait(1099), "17,000 would be too close");
}

#[test]
fn the_first_sample_has_a_fair_interval_behind_it() {
    assert_eq!(Grid::new(1000, 10_999).next_ms, 12_000);
    assert_eq!(Grid::new(1000, 10_500).next_ms, 11_000);
    assert_eq!(Grid::new(3_600_000, 7_199_000).next_ms, 7_200_000);
}

#[test]
fn a_clock_set_back_does_not_stop_sampling() {
    let mut grid = Grid::new(1000, 1_000_000_000);
    assert_eq!(grid.step(1_000_001_000), Step::Sample);
    assert_eq!(grid.step(500_000_300), Step::Wait(700));
}

proptest! {
    #[test]
    fn the_next_tick_is_on_the_grid_half_to_one_and_a_half_intervals_away(
        now_ms in 0u64..1 << 45, interval_ms in 100u64..=3_600_000,
    ) {
        let tick = next_tick(now_ms, interval_ms);
        prop_assert_eq!(tick % interval_ms, 0);
        prop_assert!(tick - now_ms >= interval_ms / 2);
        prop_assert!(tick - now_ms <= interval_ms + interval_ms / 2);
    }

    /// Waits are short and positive, and there is at most one sample per tick.
    #[test]
    fn sampling_goes_on_whatever_the_clock_does(
        interval_ms in 100u64..=3_600_000,
        start_ms in 0u64..1 << 45,
        steps in prop::collection::vec(-10_000_000i64..10_000_000, 1..100),
    ) {
        let mut grid = Grid::new(interval_ms, start_ms);
        let mut now_ms = start_ms;
        for step in steps {
            now_ms = now_ms.saturating_add_signed(step);
            if grid.step(now_ms) == Step::Sample {
                let again = grid.step(now_ms);
                prop_assert!(matches!(again, Step::Wait(_)), "burst at {}", now_ms);
            }
            if let Step::Wait(ms) = grid.step(now_ms) {
                prop_assert!((1..=MAX_SLEEP_MS).contains(&ms));
                prop_assert!(grid.next_ms - now_ms <= 2 * interval_ms);
            }
        }
    }

    /// This holds even if each tick is noticed late.
    #[test]
    fn a_steady_clock_misses_no_tick(
        interval_ms in 100u64..=10_000, start_ms in 0u64..1 << 40, late_ms in 0u64..40,
    ) {
        let mut grid = Grid::new(interval_ms, start_ms);
        let first_ms = grid.next_ms;
        for tick in 0..50 {
            let now_ms = first_ms + tick * interval_ms + late_ms;
            prop_assert_eq!(grid.step(now_ms), Step::Sample);
        }
    }
}

fn whole(measure: Measure) -> MeasureMessage {
    MeasureMessage::new(measure, Coverage::default())
}

fn topic_and_measure() -> (Topic, Measure) {
    let host = HostName::new("me").unwrap();
    (RoutingKey::new(host.clone(), Kind::Measure).into(), Measure::new(host, 1, 5.0))
}

#[test]
fn a_sample_whose_analysis_would_be_too_large_keeps_the_disks_that_fit() {
    let (topic, mut measure) = topic_and_measure();
    let disk = |number: usize| Disk {
        mount_point: format!("/{number:03}{}", "x".repeat(10 * number)).into(),
        total_bytes: 2,
        used_bytes: 1,
        inodes: None,
    };
    measure.disks = (0..200).map(disk).collect();
    measure.disks[199].used_bytes = 2;
    let mut problems = Problems::default();
    let message = encode(&topic, whole(measure.clone()), &mut problems).unwrap();
    let decoded = Measure::decode("me.measure", &message.body, 0).unwrap();
    assert_eq!(decoded.disks[..99], measure.disks[..99], "long names went first");
    assert_eq!(decoded.disks[99..], measure.disks[199..], "the full disk stays");
    assert_eq!(Coverage::of_body(&message.body).unreadable[0].count, Some(100));
    assert!(message.body.len() * 3 < MAX_BODY_BYTES);
    encode(&topic, whole(measure), &mut problems).unwrap();
    assert_eq!(problems.0.len(), 1, "it is logged once");
}

#[test]
fn an_oversized_sample_is_published_without_its_temperatures() {
    let (topic, mut measure) = topic_and_measure();
    let temperature = |_| Temperature { label: "x".repeat(2_000).into(), celsius: 1.0 };
    measure.temperatures = (0..200).map(temperature).collect();
    let message = encode(&topic, whole(measure), &mut Problems::default()).unwrap();
    let decoded = Measure::decode("me.measure", &message.body, 0).unwrap();
    assert!(decoded.temperatures.is_empty());
    assert!((decoded.cpu_percentage - 5.0).abs() < f64::EPSILON);
}

fn settings() -> Settings {
    Settings {
        host: HostName::new("me").unwrap(),
        labels: Labels::parse(["role=web"]).unwrap(),
        interval_ms: 100,
        send_every: crate::SendEvery::SAMPLE,
        outbox: OutboxSettings::new(128),
        collect: CollectSettings::default(),
        textfile_dir: None,
        exporters: Vec::new(),
        scrape_interval: Duration::from_secs(15),
    }
}

#[tokio::test]
async fn a_sample_reports_how_many_were_dropped_before_it() {
    let settings = settings();
    let bus = Bus::open(BusConfig::in_memory("test"));
    let mut sampler = Sampler::new(&settings, bus.link());
    for (sequence, dropped, reported) in [(0, 7, Some(7)), (1, 0, None)] {
        let sample = loop {
            sampler.tick().await;
            if let Some(sample) = sampler.sample(dropped) {
                break sample;
            }
        };
        let measure = Measure::decode("me.measure", &sample.message.body, 0).unwrap();
        assert_eq!((measure.sequence, measure.dropped), (Some(sequence), reported));
        // Only the first sample has the labels.
        let role = (sequence == 0).then_some("web");
        assert_eq!(measure.labels.get("role"), role);
        assert_eq!(measure.system.is_some(), role.is_some());
        assert_eq!(sample.dropped, dropped);
    }
}

#[test]
fn an_invalid_value_is_left_out_of_its_sample() {
    let (topic, measure) = topic_and_measure();
    let disks = ["/".to_owned(), "x".repeat(4_226)];
    let disk = |name: String| Disk {
        mount_point: name.into(),
        total_bytes: 2,
        used_bytes: 1,
        inodes: None,
    };
    let measure = Measure { cpu_percentage: 101.0, disks: disks.map(disk).into(), ..measure };
    let mut problems = Problems::default();
    let message = encode(&topic, whole(measure), &mut problems).unwrap();
    let decoded = Measure::decode("me.measure", &message.body, 0).unwrap();
    assert!(decoded.cpu_percentage.is_nan());
    assert_eq!((decoded.disks.len(), problems.0.len()), (1, 2));
}

#[test]
fn without_any_usage_there_is_no_sample() {
    let (topic, measure) = topic_and_measure();
    let measure = Measure { cpu_percentage: f64::NAN, ..measure };
    assert!(encode(&topic, whole(measure), &mut Problems::default()).is_none());
}

#[test]
fn the_system_is_repeated_each_minute_in_a_sample_that_is_published_anyway() {
    let (send, mut system) = (
        SendSchedule::new(1_000, crate::SendEvery::Fixed(Duration::from_secs(10)), 7),
        SystemSchedule::default(),
    );
    let is_due = |at: &u64| system.is_due(Duration::from_secs(*at), None, send.wait_after(*at));
    assert_eq!((0..180).filter(is_due).collect::<Vec<_>>(), [0, 53, 113, 173]);
}

#[test]
fn the_sample_interval_survives_a_new_name() {
    let mut sample = whole(resources_core::test_support::full_measure("old", 1));
    sample.sample_interval_ms = Some(500);
    let message = encode(&"old.measure".parse().unwrap(), sample, &mut Problems::default());
    let message = crate::sample::renamed(message.unwrap(), &HostName::new("new").unwrap());
    assert!(message.body.ends_with(br#""sample_interval_ms":500}"#));
}

#[test]
fn the_coverage_is_published_also_after_a_new_name() {
    let coverage =
        Coverage::new([resources_model::contract::UnreadableCode::DbusAbsent.into()], true);
    let measure = resources_core::test_support::full_measure("old", 1);
    let topic = "old.measure".parse().unwrap();
    let message =
        encode(&topic, MeasureMessage::new(measure, coverage.clone()), &mut Problems::default())
            .unwrap();
    let message = crate::sample::renamed(message, &HostName::new("new").unwrap());
    assert_eq!(
        (message.topic.as_str(), Coverage::of_body(&message.body)),
        ("new.measure", coverage)
    );
}

#[test]
fn log_lines_are_dropped_before_items() {
    let mut sample = whole(resources_core::test_support::full_measure("a", 1));
    let mut list = List::new("a", 1_000);
    list.items = (0..256).map(|number| Item::new(&number.to_string())).collect();
    list.items.iter_mut().for_each(|item| item.log_lines = vec!["x".repeat(200); 10].into());
    sample.lists.push(list);
    let message = encode(&"a.measure".parse().unwrap(), sample, &mut Problems::default()).unwrap();
    assert_eq!(List::all_of_body(&message.body)[0].items.len(), 256);
}

#[test]
fn lists_are_shortened_before_anything_else_and_survive_a_new_name() {
    let mut sample = whole(resources_core::test_support::full_measure("old", 1));
    let item = |number: usize| Item::new(&format!("{number:0250}")).with_text(&"x".repeat(250));
    for kind in ["a", "b", "c", "d"] {
        let mut list = List::new(kind, 1_000);
        list.items = (0..255).map(item).chain([item(255).with_state(ItemState::Failed)]).collect();
        sample.lists.push(list);
    }
    let topic = "old.measure".parse().unwrap();
    let message = encode(&topic, sample.clone(), &mut Problems::default()).unwrap();
    assert_eq!(Measure::decode("old.measure", &message.body, 0).unwrap(), sample.measure);
    let message = crate::sample::renamed(message, &HostName::new("new").unwrap());
    let lists = List::all_of_body(&message.body);
    assert_eq!(lists.len(), 4);
    assert!(lists[3].omitted > 0 && lists[3].items[0].state == Some(ItemState::Failed));
}

#[tokio::test]
async fn samples_carry_the_lists_of_the_host_root_and_end_those_that_are_turned_off() {
    let root = tempfile::tempdir().unwrap();
    std::fs::create_dir(root.path().join("run")).unwrap();
    std::fs::write(root.path().join("run/reboot-required"), "").unwrap();
    let collect = CollectSettings {
        host_root: Some(root.path().into()),
        collectors: crate::NameFilter::new(&["reboot".into()], &[]).unwrap(),
        ..CollectSettings::default()
    };
    let settings = Settings { collect, ..settings() };
    let bus = Bus::open(BusConfig::in_memory("test"));
    let mut sampler = Sampler::new(&settings, bus.link());
    let mut lists = Vec::new();
    resources_core::test_support::in_time("a list is sent", async {
        while lists.iter().all(|list: &List| list.ended) {
            sampler.tick().await;
            lists.extend(
                sampler.sample(0).iter().flat_map(|it| List::all_of_body(&it.message.body)),
            );
        }
    })
    .await;
    let sent: Vec<_> = lists.iter().map(|list| (&*list.kind, list.ended)).collect();
    assert!(sent.contains(&("battery", true)) && sent.ends_with(&[("reboot", false)]), "{sent:?}");
    assert_eq!(message_once(&settings).unwrap().lists, lists[lists.len() - 1..]);
}

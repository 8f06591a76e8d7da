use resources_model::contract::{
    Coverage, FailedService, Item, ItemState, List, Measure, Memory, UnreadableCode, Usage,
};

use super::*;

/// The seconds from 1 to 119 at which a host with a period of one minute publishes.
fn published(change: impl Fn(u64, &mut MeasureMessage)) -> Vec<u64> {
    let mut schedule = SendSchedule::new(1_000, SendEvery::Fixed(Duration::from_secs(60)), 0);
    let is_published = |second: &u64| {
        let measure = Measure::new("me".parse().unwrap(), second * 1_000, 10.0);
        let measure = Measure { sequence: Some(*second), ..measure };
        let mut sample = MeasureMessage::new(measure, Coverage::default());
        change(*second, &mut sample);
        !schedule.can_wait(&sample) && *second > 0
    };
    (0..120).filter(is_published).collect()
}

#[test]
fn quiet_samples_wait_until_the_period_ends() {
    assert_eq!(published(|second, it| it.measure.cpu_percentage = (second % 20) as f64), [60]);
}

#[test]
fn the_period_is_whole_intervals_and_is_promised() {
    for (period_ms, promised) in
        [(0, (2_000, None)), (3_999, (2_000, None)), (5_000, (4_000, Some(2_000)))]
    {
        let mut schedule =
            SendSchedule::new(2_000, SendEvery::Fixed(Duration::from_millis(period_ms)), 1);
        let measure = Measure::new("me".parse().unwrap(), 0, 1.0);
        let mut sample = MeasureMessage::new(measure, Coverage::default());
        schedule.promise(&mut sample);
        assert_eq!((sample.measure.interval_ms.unwrap(), sample.sample_interval_ms), promised);
        assert_eq!(schedule.can_wait(&sample), promised.1.is_some());
    }
}

#[test]
fn a_value_that_moves_far_from_the_last_published_one_is_significant() {
    let rise = |second: u64, it: &mut MeasureMessage| {
        it.measure.cpu_percentage = second.min(55) as f64;
    };
    assert_eq!(published(rise), [25, 50, 60]);
}

#[test]
fn high_samples_are_significant_and_so_is_the_end_of_the_clear_hold() {
    let busy = |second, it: &mut MeasureMessage| {
        it.measure.cpu_percentage = match second {
            10 => 90.0,
            11 | 12 | 20 => 85.0,
            _ => 75.0,
        };
    };
    assert_eq!(published(busy), [10, 11, 12, 13, 20, 21, 60, 73, 81]);
}

#[test]
fn a_full_swap_is_not_significant_while_memory_is_plentiful() {
    let with_memory = |used_bytes| {
        published(|_, it| {
            it.measure.swap = Some(Usage { total_bytes: 1, used_bytes: 1 });
            it.measure.memory =
                Some(Memory { total_bytes: 100, used_bytes, cached_bytes: None, free_bytes: None });
        })
    };
    assert_eq!((with_memory(50).len(), with_memory(80).len()), (1, 119));
}

#[test]
fn a_new_problem_is_significant_and_so_is_the_end_of_its_hold() {
    fn list(state: ItemState) -> List {
        let mut list = List::new("raid", 1_000);
        list.items.push(Item::new("db").with_state(state));
        list
    }
    let problems: [fn(&mut MeasureMessage); 4] = [
        |it| it.measure.failed_services.push(FailedService { name: "a".into(), since_ms: None }),
        |it| it.coverage.unreadable.push(UnreadableCode::DbusAbsent.into()),
        |it| it.lists = vec![list(ItemState::Failed)],
        |it| it.lists = vec![list(ItemState::Ok).with_error("denied")],
    ];
    for problem in problems {
        let seconds = published(|second, it| {
            it.lists = vec![list(ItemState::Ok)];
            if (7..30).contains(&second) {
                problem(it);
            }
        });
        assert_eq!(seconds, [7, 30, 60, 67, 90]);
    }
}

#[test]
fn a_new_item_a_stop_and_steps_of_the_clock_are_significant_and_other_values_are_not() {
    let seconds = published(|second, it| {
        let mut list = List::new("container", 5_000);
        list.items.push(Item::new(if second < 15 { "a" } else { "b" }).with_value(second as f64));
        it.lists.extend(second.is_multiple_of(5).then_some(list));
        it.measure.timestamp_ms -= if second >= 41 { 30_000 } else { 0 };
        it.measure.timestamp_ms += if second >= 80 { 5_000 } else { 0 };
        it.measure.stopping = second == 119;
    });
    assert_eq!(seconds, [15, 41, 60, 80, 119]);
}

/// The period in seconds that a host with `auto` has promised at each second of 20 minutes.
fn automatic_periods(delay_ms: impl Fn(u64) -> u64) -> Vec<u64> {
    let mut schedule = SendSchedule::new(1_000, SendEvery::parse(" Auto ").unwrap(), 3);
    let (mut published_at, mut promised) = (0, 1);
    let promised_at = |second: u64| {
        schedule.adapt(second, Some(Duration::from_millis(delay_ms(second))));
        let measure = Measure::new("me".parse().unwrap(), second * 1_000, 10.0);
        let measure = Measure { sequence: Some(second), ..measure };
        let mut sample = MeasureMessage::new(measure, Coverage::default());
        schedule.promise(&mut sample);
        assert!(second <= published_at + promised, "the host is late at {second}");
        if !schedule.can_wait(&sample) {
            (published_at, promised) = (second, sample.measure.interval_ms.unwrap() / 1_000);
        }
        promised
    };
    (0..1_200).map(promised_at).collect()
}

#[test]
fn auto_batches_only_while_the_broker_is_slow_and_keeps_each_promise() {
    let mut periods = automatic_periods(|second| if (60..180).contains(&second) { 900 } else { 5 });
    assert_eq!([periods[60], periods[80], periods[230], periods[760]], [1, 10, 10, 1]);
    periods.dedup();
    assert_eq!(periods, [1, 2, 5, 10, 5, 2, 1]);
    assert_eq!(automatic_periods(|_| 5_000)[2..4], [1, 10], "an overload skips the steps");
}

#[test]
fn auto_ignores_short_stalls_and_a_long_round_trip() {
    assert_eq!(automatic_periods(|second| if second % 30 < 2 { 3_000 } else { 5 }), [1; 1_200]);
    assert_eq!(automatic_periods(|_| 800), [1; 1_200]);
}

#[test]
fn a_fleet_with_auto_settles_below_the_capacity_of_its_broker() {
    for capacity in [40.0, 100.0, 180.0] {
        let host = |phase| SendSchedule::new(1_000, SendEvery::Auto, phase);
        let mut fleet: Vec<_> = (0..200).map(host).collect();
        let (mut backlog, mut delay, mut late_changes) = (0.0_f64, Duration::ZERO, 0);
        for second in 0..7_200 {
            for host in &mut fleet {
                backlog += f64::from(host.wait_after(second).is_some());
                let has_changed = host.adapt(second, Some(delay)).is_some();
                late_changes += usize::from(has_changed && second >= 3_600);
            }
            // All hosts publish at the full second, so the average message waits for half of the
            // others.
            let left = (backlog - capacity).max(0.0);
            delay = Duration::from_secs_f64(backlog.midpoint(left) / capacity);
            backlog = left;
            assert!(second < 120 || backlog == 0.0, "overloaded at {second} with {capacity}");
        }
        assert!(late_changes < fleet.len() / 10, "{late_changes} changes with {capacity}");
    }
}

#[test]
fn a_rise_in_severity_is_significant() {
    let worse = |second: u64, it: &mut MeasureMessage| {
        let mut list = List::new("ups", 1_000);
        list.items.push(
            Item::new("rack")
                .with_state(ItemState::Failed)
                .with_problem("is on battery", (second >= 70).into()),
        );
        it.lists.push(list);
    };
    assert_eq!(published(worse), [60, 70]);
}

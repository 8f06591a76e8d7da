use resources_core::contract::{
    Coverage, FailedService, Item, ItemState, List, Measure, Memory, UnreadableCode, Usage,
};

use super::*;

/// The seconds at which a host publishes that sends every minute, from second 1 to 119.
fn published(change: impl Fn(u64, &mut MeasureMessage)) -> Vec<u64> {
    let mut schedule = SendSchedule::new(1_000, Duration::from_secs(60), 0);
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
        let mut schedule = SendSchedule::new(2_000, Duration::from_millis(period_ms), 1);
        let measure = Measure::new("me".parse().unwrap(), 0, 1.0);
        let mut sample = MeasureMessage::new(measure, Coverage::default());
        schedule.promise(&mut sample);
        assert_eq!((sample.measure.interval_ms.unwrap(), sample.sample_interval_ms), promised);
        assert_eq!(schedule.can_wait(&sample), promised.1.is_some());
    }
}

#[test]
fn a_value_that_moves_far_from_the_last_published_one_is_news() {
    let rise = |second: u64, it: &mut MeasureMessage| {
        it.measure.cpu_percentage = second.min(55) as f64;
    };
    assert_eq!(published(rise), [25, 50, 60]);
}

#[test]
fn high_samples_are_news_and_so_is_the_end_of_the_clear_hold() {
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
fn a_full_swap_is_no_news_while_memory_is_plenty() {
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
fn a_new_problem_is_news_and_so_is_the_end_of_its_hold() {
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
fn a_new_item_a_stop_and_steps_of_the_clock_are_news_and_other_values_are_not() {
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

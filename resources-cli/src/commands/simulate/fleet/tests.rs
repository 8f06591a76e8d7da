use std::num::NonZeroU16;

use resources_core::bus::Source;
use resources_core::test_support::{in_time, open_bus};
use resources_model::contract::List;

use super::*;

fn plan(interval: Duration, is_aligned: bool) -> FleetPlan<'static> {
    FleetPlan {
        hosts: 4,
        interval,
        send_every: SendEvery::SAMPLE,
        is_aligned,
        name_prefix: "sim-",
        seed: 1,
        episodes: None,
        lists: ListPlan::DEFAULT,
    }
}

#[tokio::test]
async fn hosts_sample_evenly_spread_or_all_at_once() {
    let bus = open_bus("memory:", "resources");
    for (is_aligned, due_at_first, hours) in
        [(false, 1, [0, 1, 2, 3, 4, 5]), (true, 4, [0, 0, 0, 0, 4, 4])]
    {
        let plan = plan(Duration::from_hours(4), is_aligned);
        let mut fleet = SimulatedFleet::new(&plan, bus.link()).unwrap();
        assert_eq!(fleet.due_by_now(), due_at_first);
        for hour in hours {
            assert_eq!(fleet.next_due() - fleet.start, Duration::from_hours(hour));
            fleet.sample(None).unwrap();
        }
    }
}

#[tokio::test]
async fn hosts_take_turns_within_the_period_of_their_messages() {
    let bus = open_bus("memory:", "resources");
    for is_aligned in [false, true] {
        let plan = FleetPlan {
            send_every: SendEvery::Fixed(Duration::from_secs(4)),
            lists: ListPlan { hosts_percentage: 0.0, ..ListPlan::DEFAULT },
            ..plan(Duration::from_secs(1), is_aligned)
        };
        let mut fleet = SimulatedFleet::new(&plan, bus.link()).unwrap();
        let mut messages =
            || (0..4).filter(|_| !fleet.sample(None).unwrap().unwrap().can_wait).count();
        assert_eq!([(); 5].map(|()| messages()), [4, 1, 1, 1, 1]);
    }
}

#[tokio::test]
async fn the_first_measure_has_lists() {
    let bus = open_bus("memory:", "resources");
    let mut fleet = SimulatedFleet::new(&plan(Duration::from_secs(1), true), bus.link()).unwrap();
    let lists = List::all_of_body(&fleet.sample(None).unwrap().unwrap().message.body);
    assert!(!lists.is_empty() && lists.iter().all(List::is_whole));
}

#[tokio::test]
async fn a_simulation_that_falls_behind_still_publishes() {
    let bus = open_bus("memory:", "resources");
    let mut measures = bus.subscribe(Source::Measures, NonZeroU16::MIN);
    // No host can sample this fast.
    let interval = Duration::from_micros(1);
    let fleet = SimulatedFleet::new(&plan(interval, false), bus.link()).unwrap();
    let stop = CancellationToken::new();
    let simulation = tokio::spawn(run(fleet, bus.clone(), stop.clone()));
    in_time("a measure", measures.next()).await.unwrap();
    stop.cancel();
    simulation.await.unwrap().unwrap();
}

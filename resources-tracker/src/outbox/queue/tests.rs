use std::collections::BTreeSet;

use proptest::prelude::*;

use super::*;

fn entry(sample: u64) -> Entry<u64> {
    Entry::new(Some(Box::new(sample)), None, 0)
}

fn next(queue: &Queue<u64>) -> Option<u64> {
    queue.next(Priority::Live).or_else(|| queue.next(Priority::Backlog))
}

/// Starts every waiting sample, live ones first, and returns them in that order.
fn start_all(queue: &mut Queue<u64>) -> Vec<u64> {
    let mut order = Vec::new();
    while let Some(id) = next(queue) {
        queue.start(id);
        order.extend(queue.get(id).and_then(|entry| entry.sample.as_deref()));
    }
    order
}

/// Pushes as the outbox does without a disk; returns how many samples were dropped.
fn push(queue: &mut Queue<u64>, sample: u64) -> u64 {
    let dropped = queue.overflow().and_then(|id| queue.remove(id));
    queue.push(entry(sample));
    u64::from(dropped.is_some())
}

#[test]
fn after_an_outage_the_newest_sample_goes_first_then_the_others_in_order() {
    let mut queue = Queue::new(10);
    for sample in 0..4 {
        push(&mut queue, sample);
    }
    queue.newest_is_live();
    assert_eq!(start_all(&mut queue), [3, 0, 1, 2]);
}

#[test]
fn samples_taken_after_the_outage_go_before_the_backlog() {
    let mut queue = Queue::new(10);
    for sample in 0..3 {
        push(&mut queue, sample);
    }
    queue.newest_is_live();
    for sample in 3..5 {
        push(&mut queue, sample);
    }
    assert_eq!(start_all(&mut queue), [2, 3, 4, 0, 1]);
}

#[test]
fn an_unconfirmed_sample_is_published_again_in_its_old_order() {
    let mut queue = Queue::new(10);
    let ids: Vec<u64> = (0..3).map(|sample| queue.push(entry(sample))).collect();
    queue.start(ids[0]);
    queue.start(ids[1]);
    queue.requeue(ids[1]);
    queue.requeue(ids[0]);
    assert_eq!(queue.next(Priority::Live), Some(ids[0]));
    queue.remove(ids[0]);
    assert_eq!(queue.next(Priority::Live), Some(ids[1]));
    assert_eq!(queue.len(), 2);
}

#[test]
fn a_full_queue_drops_the_oldest_waiting_sample() {
    let mut queue = Queue::new(2);
    assert_eq!((push(&mut queue, 0), push(&mut queue, 1)), (0, 0));
    queue.start(0);
    assert_eq!((push(&mut queue, 2), push(&mut queue, 3)), (1, 1));
    queue.remove(0);
    assert_eq!(push(&mut queue, 4), 0);
    assert_eq!(start_all(&mut queue), [3, 4]);
}

#[derive(Debug, Clone, Copy)]
enum Event {
    Push,
    Start,
    /// The sample in flight with this index is confirmed.
    Confirm(usize),
    /// The sample in flight with this index fails.
    Requeue(usize),
    LinkCameBack,
}

fn event() -> impl Strategy<Value = Event> {
    prop_oneof![
        3 => Just(Event::Push),
        3 => Just(Event::Start),
        2 => (0usize..64).prop_map(Event::Confirm),
        1 => (0usize..64).prop_map(Event::Requeue),
        1 => Just(Event::LinkCameBack),
    ]
}

/// Plays `events`; returns how many samples were pushed, which were confirmed, and how many
/// were dropped.
fn play(queue: &mut Queue<u64>, events: &[Event]) -> (u64, BTreeSet<u64>, u64) {
    let (mut pushed, mut confirmed, mut dropped) = (0, BTreeSet::new(), 0);
    let mut in_flight: Vec<u64> = Vec::new();
    for event in events {
        match *event {
            Event::Push => {
                dropped += push(queue, pushed);
                pushed += 1;
            }
            Event::Start => {
                if let Some(id) = next(queue) {
                    queue.start(id);
                    in_flight.push(id);
                }
            }
            Event::Confirm(n) if n < in_flight.len() => {
                let id = in_flight.remove(n);
                if queue.remove(id).is_some() {
                    confirmed.insert(id);
                }
            }
            Event::Requeue(n) if n < in_flight.len() => queue.requeue(in_flight.remove(n)),
            Event::Confirm(_) | Event::Requeue(_) => {}
            Event::LinkCameBack => queue.newest_is_live(),
        }
        assert!(queue.len() <= queue.capacity());
        assert!(queue.waiting.iter().all(|id| queue.entries.contains_key(id)));
    }
    (pushed, confirmed, dropped)
}

proptest! {
    #[test]
    fn every_sample_is_held_confirmed_or_counted_as_dropped(
        capacity in 1usize..20, events in prop::collection::vec(event(), 0..300),
    ) {
        let mut queue = Queue::new(capacity);
        let (pushed, confirmed, dropped) = play(&mut queue, &events);
        prop_assert_eq!(confirmed.len() as u64 + dropped + queue.len() as u64, pushed);
    }

    #[test]
    fn no_sample_is_lost_below_capacity(events in prop::collection::vec(event(), 0..300)) {
        let mut queue = Queue::new(300);
        let (pushed, confirmed, dropped) = play(&mut queue, &events);
        prop_assert_eq!(dropped, 0);
        let held: BTreeSet<u64> = queue.entries.keys().copied().collect();
        let all: BTreeSet<u64> = confirmed.union(&held).copied().collect();
        prop_assert_eq!(all, (0..pushed).collect::<BTreeSet<u64>>());
    }

    #[test]
    fn waiting_samples_go_in_order_after_at_most_one_newest(
        capacity in 1usize..20, events in prop::collection::vec(event(), 0..300),
    ) {
        let mut queue = Queue::new(capacity);
        play(&mut queue, &events);
        queue.newest_is_live();
        let mut order = start_all(&mut queue);
        if order.last().is_some_and(|last| *last < order[0]) {
            order.rotate_left(1);
        }
        prop_assert!(order.is_sorted());
    }
}

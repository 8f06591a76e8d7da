use proptest::prelude::*;
use resources_model::contract::{Alert, TraceParent};

use super::*;

const NONE: Limits = Limits { rate: None, parallel: 1, listed: 100, per_alert: false };

fn alert(number: u64) -> Alert {
    let alert = Notification::example("x", 0, None, false).alerts.remove(0).alert.alert;
    let state = if number.is_multiple_of(3) { AlertState::Cleared } else { AlertState::Raised };
    Alert { id: format!("alert-{number}").into(), state, ..alert }
}

fn entry(number: u64, trace: Option<TraceParent>, window_ms: u64) -> Entry {
    Entry { listed: ListedAlert::new(alert(number), trace), window_ms, began_in: None }
}

fn count(outgoing: Option<&InFlight>) -> Option<u64> {
    outgoing.map(|outgoing| outgoing.notification.group.count)
}

#[test]
fn alerts_within_the_window_are_one_notification() {
    let mut outbox = Outbox::default();
    for number in 0..40 {
        outbox.add(entry(number, None, 30_000), number * 700, &NONE);
    }
    assert_eq!(outbox.due_ms(&NONE), Some(30_000));
    assert_eq!(count(outbox.flush("x", 29_999, &NONE, None)), None);
    assert_eq!(count(outbox.flush("x", 30_000, &NONE, None)), Some(40));
    assert_eq!(outbox.due_ms(&NONE), None);
    assert_eq!(outbox.alert_count(), 40, "until the notification is settled");
    let id = outbox.in_flight()[0].notification.id.clone();
    assert!(outbox.settle(&id).is_some() && outbox.settle(&id).is_none());
    assert_eq!(outbox.alert_count(), 0);
}

#[test]
fn each_alert_of_a_list_has_its_own_trace() {
    let mut outbox = Outbox::default();
    let traces = [(); 3].map(|()| TraceParent::begin());
    for (number, trace) in (0..).zip(traces) {
        outbox.add(entry(number, Some(trace), 0), 0, &NONE);
    }
    outbox = serde_json::from_slice(&serde_json::to_vec(&outbox).unwrap()).unwrap();
    let outgoing = outbox.flush("x", 0, &NONE, None).unwrap();
    let body = serde_json::to_value(&outgoing.notification).unwrap();
    for (listed, trace) in body["alerts"].as_array().unwrap().iter().zip(traces) {
        assert_eq!(listed["traceparent"], trace.to_string());
    }
    assert_eq!(body["traceparent"], traces[0].to_string());
    assert_eq!(body["alerts"][2]["id"], "alert-2");
}

#[test]
fn a_shorter_window_applies_to_the_whole_group() {
    let mut outbox = Outbox::default();
    outbox.add(entry(1, None, 30_000), 0, &NONE);
    outbox.add(entry(2, None, 0), 5_000, &NONE);
    assert_eq!(count(outbox.flush("x", 5_000, &NONE, None)), Some(2));
}

#[test]
fn of_forty_thousand_alerts_the_first_are_listed_and_all_are_counted() {
    let mut outbox = Outbox::default();
    for number in 0..40_000 {
        outbox.add(entry(number, None, 30_000), 0, &NONE);
    }
    let outgoing = outbox.flush("x", 30_000, &NONE, None).unwrap();
    let notification = &outgoing.notification;
    assert_eq!((notification.group.count, notification.alerts.len()), (40_000, 100));
    assert_eq!(notification.truncated, Some(39_900));
    assert_eq!(outgoing.counted_ends.len(), MAX_COUNTED_ENDS);
    assert!(serde_json::to_vec(&outbox).unwrap().len() < 400 * (100 + MAX_COUNTED_ENDS));
}

#[test]
fn alerts_are_grouped_while_a_notification_is_in_flight() {
    let mut outbox = Outbox::default();
    outbox.add(entry(0, None, 0), 0, &NONE);
    let first = outbox.flush("x", 0, &NONE, None).unwrap().notification.id.clone();
    for number in 1..=9 {
        outbox.add(entry(number, None, 0), number, &NONE);
        assert_eq!(count(outbox.flush("x", number, &NONE, None)), None);
    }
    outbox.settle(&first);
    assert_eq!(count(outbox.flush("x", 10, &NONE, None)), Some(9));
}

#[test]
fn a_full_group_that_is_due_uses_a_free_slot_in_flight() {
    let limits = Limits { parallel: 3, listed: 1, ..NONE };
    let mut outbox = Outbox::default();
    for number in 0..5 {
        outbox.add(entry(number, None, 0), 0, &limits);
    }
    let counts = [(); 4].map(|()| count(outbox.flush("x", 0, &limits, None)));
    assert_eq!(counts, [Some(1), Some(1), Some(3), None]);
}

#[test]
fn with_per_alert_an_end_does_not_overtake_its_beginning() {
    let limits = Limits { parallel: 8, per_alert: true, ..NONE };
    let mut outbox = Outbox::default();
    let began_in = Some(outbox.add(entry(1, None, 0), 0, &limits));
    outbox.add(Entry { began_in, ..entry(3, None, 0) }, 0, &limits);
    let id = outbox.flush("x", 0, &limits, None).unwrap().notification.id.clone();
    assert_eq!(outbox.due_ms(&limits), None);
    outbox.settle(&id);
    assert_eq!(count(outbox.flush("x", 0, &limits, None)), Some(1));
}

#[test]
fn a_clock_that_is_set_back_delays_no_notification() {
    let rate = Some(Rate { count: 1, period_ms: 60_000 });
    let limits = Limits { rate, ..NONE };
    let mut outbox = Outbox::default();
    outbox.add(entry(0, None, 0), 9_000_000, &limits);
    let id = outbox.flush("x", 9_000_000, &limits, None).unwrap().notification.id.clone();
    outbox.settle(&id);
    outbox.add(entry(1, None, 30_000), 9_000_000, &limits);
    assert_eq!(count(outbox.flush("x", 1_000, &limits, None)), None);
    assert_eq!(outbox.due_ms(&limits), Some(31_000));
    assert_eq!(count(outbox.flush("x", 31_000, &limits, None)), Some(1));
}

proptest! {
    /// For any sequence of alerts: each is in exactly one notification, the rate is kept, no
    /// notification is late without a reason, and storing the outbox changes nothing.
    #[test]
    fn every_alert_is_notified_once_within_the_rate(
        steps in prop::collection::vec((0u64..3_000, 0usize..5, 0u64..5_000, any::<bool>()), 1..60),
        rate in prop::option::of((1usize..4, 1_000u64..20_000)),
        parallel in 1usize..3,
        listed in 1usize..5,
        per_alert: bool,
    ) {
        let rate = rate.map(|(count, period_ms)| Rate { count, period_ms });
        let limits = Limits { rate, parallel, listed, per_alert };
        let (mut outbox, mut now_ms, mut next) = (Outbox::default(), 0, 0);
        let (mut flushed_ms, mut notified) = (Vec::new(), 0);
        let finish = [(60_000, 0, 0, true); 300];
        let planned = steps.len();
        for (at, (wait_ms, count, window_ms, settles)) in steps.into_iter().chain(finish).enumerate() {
            now_ms += wait_ms;
            for _ in 0..count {
                outbox.add(entry(next, None, window_ms), now_ms, &limits);
                next += 1;
            }
            let due = outbox.due_ms(&limits);
            let mut any = false;
            while let Some(outgoing) = outbox.flush("x", now_ms, &limits, None) {
                any = true;
                let notification = &outgoing.notification;
                let listed = notification.alerts.len() as u64;
                prop_assert!(listed <= limits.listed as u64 && listed >= 1);
                prop_assert_eq!(listed + notification.truncated.unwrap_or(0), notification.group.count);
                prop_assert_eq!(
                    notification.group.raised + notification.group.cleared,
                    notification.group.count
                );
                notified += notification.group.count;
                flushed_ms.push(now_ms);
            }
            prop_assert_eq!(any, due.is_some_and(|due| due <= now_ms));
            prop_assert!(outbox.in_flight().len() <= parallel);
            // Storing takes most of the time, and the last steps are all alike.
            if at < planned + 3 {
                outbox = serde_json::from_slice(&serde_json::to_vec(&outbox).unwrap()).unwrap();
            }
            if settles && let Some(first) = outbox.in_flight().first() {
                let id = first.notification.id.clone();
                prop_assert!(outbox.settle(&id).is_some());
            }
        }
        prop_assert_eq!(notified, next);
        prop_assert_eq!(outbox.alert_count(), 0);
        if let Some(Rate { count, period_ms }) = rate {
            for window in flushed_ms.windows(count + 1) {
                prop_assert!(window[count] - window[0] >= period_ms, "{:?}", window);
            }
        }
    }
}

#[test]
fn an_end_that_waits_to_be_sent_again_is_not_overtaken_by_the_next_alert() {
    let limits = Limits { per_alert: true, ..NONE };
    let mut outbox = Outbox::default();
    outbox.add(entry(3, None, 60_000), 0, &limits);
    outbox.add(entry(4, None, 0), 1_000, &limits);
    let first = outbox.flush("x", 1_000, &limits, None).unwrap();
    assert_eq!(&*first.notification.alerts[0].alert.id, "alert-3");
}

#[test]
fn a_full_list_takes_an_alert_that_is_worse_than_all_in_it() {
    let (mut outbox, limits) = (Outbox::default(), Limits { listed: 2, ..NONE });
    let mut offline = entry(5, None, 0);
    offline.listed.alert.kind = resources_model::contract::AlertKind::Silent;
    for entry in [entry(1, None, 0), entry(2, None, 0), entry(4, None, 0), offline] {
        outbox.add(entry, 0, &limits);
    }
    let notification = &outbox.flush("x", 0, &limits, None).unwrap().notification;
    assert!(notification.title().ends_with("is offline (+3 more)"), "{}", notification.title());
}

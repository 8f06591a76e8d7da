//! Tests of events that are expected at times of day. 15 January 2027 is a Friday.

use super::*;

const WEEKDAYS: &str = "at = '03:00'\ndays = 'mon-fri'";

fn ms(time: &str) -> u64 {
    let time: jiff::Timestamp = format!("2027-{time}Z").parse().unwrap();
    time.as_millisecond().try_into().unwrap()
}

fn rules(keys: &str) -> String {
    format!("time_zone = 'Europe/Berlin'\n[host.web.events.done]\n{keys}")
}

/// An engine with its clock. Times are in UTC, an hour behind Berlin in winter.
struct Week {
    engine: Engine,
    now_ms: u64,
}

impl Week {
    fn new(keys: &str, at: &str) -> Self {
        let mut engine = Engine::new(Rules::parse("r.toml", &rules(keys)).unwrap());
        engine.evaluate_time(ms(at), &mut Vec::new());
        engine.set_events_link(true, ms(at));
        Self { engine, now_ms: ms(at) }
    }

    fn restart(&mut self, keys: &str) {
        self.engine = properties::restored(&self.engine, &rules(keys));
        self.engine.set_events_link(true, self.now_ms);
    }

    /// The times of the alerts until `to`.
    fn wait(&mut self, to: &str) -> Vec<u64> {
        let mut alerts = Vec::new();
        while self.now_ms < ms(to) {
            self.now_ms += 5 * MINUTE_MS;
            // Pretend that it has ticked each second, as after a pause it reports no event as
            // missing.
            let fleet = &mut self.engine.fleet;
            fleet.ticked_ms = fleet.ticked_ms.max(self.now_ms - SECOND_MS);
            self.engine.evaluate_time(self.now_ms, &mut alerts);
        }
        alerts.iter().map(|alert| alert.timestamp_ms).collect()
    }

    fn event(&mut self, sent: &str) -> Vec<Option<EndReason>> {
        let (mut alerts, web) = (Vec::new(), "web".parse().unwrap());
        assert!(self.engine.receive_event(&web, "done", ms(sent), self.now_ms, &mut alerts));
        alerts.iter().map(|alert| alert.reason).collect()
    }

    fn comes(&mut self, at: &str) {
        assert_eq!((self.wait(at), self.event(at)), (vec![], vec![]), "{at}");
    }
}

#[test]
fn days_off_raise_no_alert_and_yesterdays_event_does_not_count() {
    let mut week = Week::new(WEEKDAYS, "01-15T00:00");
    week.comes("01-15T02:20");
    week.comes("01-17T20:00");
    assert_eq!(week.wait("01-18T09:00"), [ms("01-18T03:00")]);
    assert_eq!(week.event("01-17T21:00"), [], "an old event that is delivered late");
    assert_eq!(week.event("01-18T09:00"), [Some(EndReason::Recovered)]);
    assert_eq!(week.wait("01-19T09:00"), [ms("01-19T03:00")]);
}

#[test]
fn an_event_counts_when_it_is_up_to_an_hour_early() {
    for (sent, missing) in [("01-15T01:00", "01-18T03:00"), ("01-15T00:55", "01-15T03:00")] {
        let mut week = Week::new(WEEKDAYS, "01-15T00:00");
        week.comes(sent);
        assert_eq!(week.wait("01-18T04:00"), [ms(missing)], "{sent}");
    }
}

#[test]
fn a_late_event_does_not_count_for_the_next_time_of_a_list() {
    let mut week = Week::new("at = ['03:00', 04:00:00]\nzone = 'UTC'", "01-15T00:00");
    week.comes("01-15T03:40");
    assert_eq!(week.wait("01-15T06:00"), [ms("01-15T05:00")]);
}

#[test]
fn a_new_or_changed_schedule_awaits_only_later_times() {
    assert_eq!(Week::new(WEEKDAYS, "01-15T02:05").wait("01-18T04:00"), [ms("01-18T03:00")]);
    assert_eq!(Week::new(WEEKDAYS, "01-15T01:55").wait("01-15T04:00"), [ms("01-15T03:00")]);
    let mut week = Week::new(WEEKDAYS, "01-15T00:00");
    week.comes("01-15T02:00");
    week.wait("01-15T15:00");
    week.restart("at = '12:00'");
    assert_eq!(week.wait("01-16T13:00"), [ms("01-16T12:00")]);
    week.restart("at = '12:00'\ngrace = '90m'");
    assert_eq!(week.wait("01-16T14:00").len(), 0, "it is missing by the new rule, too");
    week.restart("at = '12:00'\ndays = 'mon'");
    assert_eq!(week.wait("01-16T15:00").len(), 1, "the new rule does not miss it");
}

#[test]
fn a_time_is_awaited_once_on_the_days_when_the_clocks_change() {
    let mut week = Week::new("at = '02:30'", "03-27T12:00");
    assert_eq!(week.wait("03-28T12:00"), [ms("03-28T02:30")], "due at 03:30 in Berlin");
    let mut week = Week::new("at = '02:30'", "10-30T12:00");
    week.comes("10-31T00:30");
    assert_eq!(week.wait("11-01T12:00"), [ms("11-01T02:30")]);
}

#[test]
fn day_31_is_awaited_on_the_last_day_of_february() {
    let mut week = Week::new("at = '03:00'\nday_of_month = [15, 31]", "02-26T00:00");
    assert_eq!(week.wait("03-01T00:00"), [ms("02-28T03:00")]);
}

#[test]
fn an_event_waits_in_its_queue_while_observer_or_broker_is_down() {
    for has_come in [true, false] {
        let mut week = Week::new(WEEKDAYS, "01-15T00:00");
        week.restart(WEEKDAYS);
        week.engine.set_events_link(false, week.now_ms);
        assert_eq!(week.wait("01-15T08:00").len(), 0);
        week.restart(WEEKDAYS);
        if has_come {
            assert_eq!(week.event("01-15T02:10"), []);
        }
        assert_eq!(week.wait("01-15T09:00").len(), usize::from(!has_come));
    }
}

#[test]
fn an_event_stays_missing_when_our_clock_is_set_back() {
    let mut week = Week::new(WEEKDAYS, "01-15T00:00");
    assert_eq!(week.wait("01-15T04:00").len(), 1);
    week.now_ms = ms("01-14T12:00");
    assert_eq!(week.wait("01-14T13:00").len(), 0);
    assert_eq!(week.event("01-14T13:00"), [Some(EndReason::Recovered)]);
}

//! Tests uptime from end to end: samples go through a real recorder, and come out as timelines.

mod checks;
mod hosts;
mod model;
mod storage;

use std::ops::Range;

use resources_history::alerts::Absence;
use resources_history::{Limits, Location, Recorder};
use resources_model::contract::HostName;
use resources_model::dated::Dated;
use rusqlite::Connection;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::sources::{Sources, SubjectInput};
use super::subject::{MaintenanceWindows, Subject};
use super::timeline::{Downtime, Segment, Timeline};
use crate::checks::Locations;
use crate::fleet::LastSample;
use crate::protocol::{Outage, Period, Times};

/// Tests count seconds from here.
const START_MS: u64 = 1_800_000_000_000;

const DAY_S: u64 = 24 * 3_600;

const fn at(seconds: u64) -> u64 {
    START_MS + seconds * 1_000
}

fn name(host: &str) -> HostName {
    HostName::new(host).unwrap()
}

/// A sample of a host that sends one each second, and booted at `booted_s`.
fn sample(host: &str, seconds: u64, booted_s: Option<u64>) -> Value {
    json!({
        "host": host, "timestamp_ms": at(seconds), "cpu_percentage": 1, "cpu_result": "LOW",
        "level": "LOW", "interval_ms": 1_000, "uptime_seconds": booted_s.map(|it| seconds - it),
    })
}

/// The name of a check, its state, and since when. A failure is `timed out`, or `status 503` in the
/// state `answered`.
type Listed<'a> = (&'a str, &'a str, u64);

/// A sample with a list that is stale after 36 s.
fn listing(host: &str, seconds: u64, items: &[Listed<'_>]) -> Value {
    let item = |&(name, state, since_s): &Listed<'_>| {
        let (state, text, answer) = match state {
            "answered" => ("failed", Some("status 503"), Some(1)),
            _ => (state, (state == "failed").then_some("timed out"), None),
        };
        json!({
            "name": name, "state": state, "since_ms": at(since_s), "text": text, "values": [answer],
            "facts": {"target": format!("tcp://{name}:1")},
        })
    };
    let mut body = sample(host, seconds, None);
    body["lists"] = json!([{
        "kind": "check", "every_ms": 10_000, "columns": [{"name": "answer"}],
        "items": items.iter().map(item).collect::<Vec<_>>(),
    }]);
    body
}

/// A success without a duration, after which the failures of `check` count.
fn passed_once(check: &str) -> Value {
    listing("first", 0, &[(check, "ok", 0)])
}

struct Stored {
    recorder: Recorder,
    /// The server's current time, in seconds.
    now_s: u64,
    dir: TempDir,
}

impl Stored {
    fn new(now_s: u64) -> Self {
        Self::open(tempfile::tempdir().unwrap(), now_s)
    }

    fn open(dir: TempDir, now_s: u64) -> Self {
        let file = Location::File(dir.path().join("history.sqlite"));
        Self { recorder: Recorder::open(&file, Limits::default()).unwrap(), now_s, dir }
    }

    /// As after a kill: the open batch is lost.
    fn restart(self) -> Self {
        drop(self.recorder);
        Self::open(self.dir, self.now_s)
    }

    fn receive(&mut self, body: &Value) {
        let topic = format!("{}.analysis", body["host"].as_str().unwrap());
        self.recorder.receive(&topic, &body.to_string().into(), None, at(self.now_s)).unwrap();
    }

    fn commit(&mut self) {
        self.recorder.commit(at(self.now_s)).unwrap();
    }

    /// Writes `bodies` as one batch.
    fn write(&mut self, bodies: impl IntoIterator<Item = Value>) {
        bodies.into_iter().for_each(|body| self.receive(&body));
        self.commit();
    }

    fn connect(&self) -> Connection {
        Connection::open(self.dir.path().join("history.sqlite")).unwrap()
    }

    fn count(&self, table: &str) -> usize {
        let sql = format!("SELECT count(*) FROM {table}");
        self.connect().query_row(&sql, [], |row| row.get(0)).unwrap()
    }

    /// `None` for an unknown subject.
    fn read(&self, input: SubjectInput, period: Period) -> Option<(Times, Vec<Outage>)> {
        let time = period.start_ms(at(self.now_s))..at(self.now_s);
        let sources = Sources::new(
            time.clone(),
            MaintenanceWindows::default(),
            &Locations::default(),
            |_| true,
        );
        let mut found = None;
        let read =
            |_, it: &Timeline| found = Some((it.times(time.clone()), it.outages(time.clone())));
        sources.each_timeline(&self.connect(), vec![input], read).unwrap();
        found
    }

    fn check(&self, name: &str) -> Summary {
        summary(self.read(SubjectInput::new(Subject::Check(name.into())), Period::Year).unwrap())
    }

    fn host(&self, host: &str, absences: &[Absence], live: Option<LastSample>) -> Summary {
        let input = SubjectInput {
            absences: absences.into(),
            live,
            ..SubjectInput::new(Subject::Host(name(host)))
        };
        summary(self.read(input, Period::Year).unwrap())
    }
}

/// The seconds up and down, and the outages from the oldest on.
type Summary = (u64, u64, String);

fn summary((times, outages): (Times, Vec<Outage>)) -> Summary {
    let second = |time_ms: u64| ((time_ms - START_MS) / 1_000).to_string();
    let describe = |Outage { from_ms, until_ms, cause, places: locations }: &Outage| {
        let locations: String = locations.iter().flat_map(|host| [" @", host.as_str()]).collect();
        format!(
            "{}-{} {cause}{locations}",
            second(*from_ms),
            until_ms.map(second).unwrap_or_default()
        )
    };
    let outages: Vec<_> = outages.iter().rev().map(describe).collect();
    (times.up_ms / 1_000, times.down_ms / 1_000, outages.join("; "))
}

fn segment(seconds: Range<u64>, cause: Option<&str>) -> Segment {
    let failure = cause.map(|cause| Downtime { cause: cause.into(), locations: Vec::new() });
    Segment { time: at(seconds.start)..at(seconds.end), failure }
}

#[test]
fn one_millisecond_down_in_a_year_is_not_100_percent() {
    let now_s = 365 * DAY_S;
    let mut segments = vec![segment(0..now_s, None), segment(0..now_s, Some("refused"))];
    (segments[0].time.end, segments[1].time.start) = (at(now_s) - 1, at(now_s) - 1);
    let timeline = Timeline::new(segments, Vec::new(), at(now_s));
    assert_eq!(Period::ALL.map(|period| timeline.uptime(period).total.percent), [Some(99.999); 4]);
    let never_down = Timeline::new(vec![segment(0..1, None)], Vec::new(), at(1));
    assert_eq!(never_down.uptime(Period::Day).total.percent, Some(100.0));
    assert_eq!(
        Timeline::new(Vec::new(), Vec::new(), at(1)).uptime(Period::Day).total.percent,
        None
    );
}

#[test]
fn maintenance_and_unknown_time_count_as_neither_and_bars_add_up() {
    let segments = vec![segment(0..3_000, None), segment(3_000..6_000, Some("refused"))];
    let planned = [(4_000, 4_500), (2_000, 3_500), (4_200, 5_000), (DAY_S - 10, DAY_S + 99)];
    let planned = planned.map(|(from_s, until_s)| at(from_s)..at(until_s));
    let timeline = Timeline::new(segments, planned.into(), at(DAY_S));
    let (total, outages) = (timeline.uptime(Period::Day).total, timeline.outages(0..u64::MAX));
    assert_eq!((total.maintenance_ms, total.percent), (2_510_000, Some(57.142)));
    assert_eq!(total.unknown_ms, (DAY_S - 6_010) * 1_000);
    let expected = "3500-4000 refused; 5000-6000 refused";
    assert_eq!(summary((total, outages)), (2_000, 1_500, expected.into()));
    for period in Period::ALL {
        let uptime = timeline.uptime(period);
        let parts = |it: &Times| [it.up_ms, it.down_ms, it.unknown_ms, it.maintenance_ms];
        let sum = |part: usize| uptime.bars.iter().map(|bar| parts(bar)[part]).sum::<u64>();
        assert_eq!([0, 1, 2, 3].map(sum), parts(&uptime.total), "{period:?}");
    }
}

#[test]
fn only_a_short_unknown_time_does_not_split_an_outage() {
    let segments = vec![
        segment(0..10, Some("refused")),
        segment(40..50, Some("timed out")),
        segment(50..51, None),
        segment(51..60, Some("status 503")),
        segment(400..500, Some("refused")),
    ];
    let timeline = Timeline::new(segments, Vec::new(), at(500));
    let found = summary((timeline.uptime(Period::Day).total, timeline.outages(0..u64::MAX)));
    assert_eq!(found, (1, 129, "0-50 refused; 51-60 status 503; 400- refused".into()));
}

#[test]
fn an_incident_needs_an_alert_or_its_whole_hold() {
    let segments =
        [(0, 5), (20, 25), (40, 70), (90, 95)].into_iter().flat_map(|(from_s, until_s)| {
            [segment(from_s..until_s, Some("refused")), segment(until_s..until_s + 1, None)]
        });
    // Nothing is known after the last failure.
    let mut timeline = Timeline::new(segments.take(7).collect(), Vec::new(), at(500));
    timeline.alerted.push(at(22)..at(26));
    assert_eq!(
        timeline.incidents(&Dated::always(30_000), false),
        [(at(40), Some(at(70))), (at(20), Some(at(25)))]
    );
    assert_eq!(timeline.incidents(&Dated::always(0), false)[0], (at(90), None));
    // The hold changes from 20 s to an hour, or the other way, during the outage from 40 s to 70 s.
    for (holds_ms, edited_s, is_incident) in [
        ([20_000, 3_600_000], 59, false),
        ([20_000, 3_600_000], 60, true),
        ([3_600_000, 20_000], 69, true),
        ([3_600_000, 20_000], 70, false),
    ] {
        let holds_ms = [0, at(edited_s)].into_iter().zip(holds_ms).collect();
        assert_eq!(
            timeline.incidents(&holds_ms, false)[0].0 == at(40),
            is_incident,
            "{holds_ms:?}"
        );
    }
}

#[test]
fn adding_a_check_to_a_service_leaves_its_past_alone() {
    let check = |segments| {
        let timeline = Timeline::new(segments, Vec::new(), at(100));
        let incidents = timeline.incidents(&Dated::always(0), false);
        (timeline, incidents)
    };
    let old = check(vec![segment(0..10, None), segment(10..20, Some("")), segment(20..100, None)]);
    let new = check(vec![segment(90..100, None)]);
    let mut truncated = new.clone();
    truncated.0.is_truncated = true;
    // The seconds up, the seconds down and the incidents, if one check must be up, and if both must.
    for (other, expected) in [
        (Some(&new), [(90, 10, 1), (90, 10, 1)]),
        (Some(&truncated), [(90, 0, 0), (10, 10, 1)]),
        (None, [(90, 10, 1), (90, 10, 1)]),
    ] {
        let found = [1, 2].map(|needed| {
            let (timeline, incidents) = super::service::combine(
                &[Some(&old), other],
                &Dated::always((vec![0, 1], needed)),
                at(100),
            );
            let times = timeline.times(at(0)..at(100));
            (times.up_ms / 1_000, times.down_ms / 1_000, incidents.len())
        });
        assert_eq!(found, expected);
    }
}

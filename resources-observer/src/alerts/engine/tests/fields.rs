//! Tests of thresholds on a sample's fields, of failed services, and of the causes in alerts.

use serde_json::{Value, json};

use super::*;

/// The sample of `web` in this second, with more fields.
pub(super) fn sample_with(second: u64, fields: &Value) -> Analysis {
    let mut value = serde_json::to_value(sample("web", second, second * SECOND_MS, 1.0)).unwrap();
    value.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    serde_json::from_value(value).unwrap()
}

pub(super) fn script_sample(second: u64, value: f64) -> Analysis {
    let analysis = json!({
        "host": "web", "timestamp_ms": START_MS + second * SECOND_MS, "cpu_result": "LOW",
        "level": "LOW", "figures": [{"name": "queue", "value": value, "unit": "jobs"}],
    });
    serde_json::from_value(analysis).unwrap()
}

impl Stage {
    /// Observes a sample with these fields in each of these seconds.
    pub(super) fn observe_all(&mut self, seconds: Range<u64>, fields: &Value) {
        for second in seconds {
            self.observe(&sample_with(second, fields), second * SECOND_MS);
        }
    }

    /// The alerts since the last call: resource, and whether raised.
    pub(super) fn take_resources(&mut self) -> Vec<(String, bool)> {
        let of = |it: AlertMessage| {
            (it.resource.clone().unwrap_or_default().into(), it.state == AlertState::Raised)
        };
        self.alerts.drain(..).map(of).collect()
    }
}

pub(super) fn about(resource: &str, is_raised: bool) -> Vec<(String, bool)> {
    vec![(resource.to_owned(), is_raised)]
}

#[test]
fn each_built_in_metric_has_a_rule() {
    let network = |rate: f64| {
        let interface = |name: &str, duplicate: bool| {
            json!({"interface": name, "received_bytes_per_second": 1,
                "transmitted_bytes_per_second": rate, "duplicate": duplicate})
        };
        json!({"networks": [interface("eth0", false), interface("br0", true)]})
    };
    let load = |load: f64| json!({"cores_percentage": [1, 1, 1, 1], "load_average": [load, 0, 0]});
    let iowait = |iowait: f64| json!({"cpu_modes_percentage": {"user": 0, "system": 0, "steal": 0, "iowait": iowait}});
    let heat = |celsius: f64| json!({"temperatures": [{"label": "a", "celsius": celsius - 1.0}, {"label": "b", "celsius": celsius}]});
    let inodes = |used: u64| {
        json!({"disks": [{"mount_point": "/", "total_bytes": 9, "used_bytes": 1,
            "inodes": {"total": 100, "used": used}}]})
    };
    for (rules, resource, low, high, value) in [
        ("", "load", load(5.0), load(9.0), 2.25),
        ("", "iowait", iowait(20.0), iowait(60.0), 60.0),
        ("", "temperature", heat(80.0), heat(95.0), 95.0),
        ("default.temperatures.a.raise = 40", "temperature:a", heat(30.0), heat(51.0), 50.0),
        ("default.inodes.raise = 70", "inodes:/", inodes(60), inodes(75), 75.0),
        ("default.network.raise = '800Mbit/s'", "network:eth0", network(9e7), network(1e8), 1e8),
    ] {
        let mut stage = Stage::new(rules);
        stage.observe_all(0..1_000, &low);
        stage.observe_all(1_000..1_030, &high);
        assert_eq!(stage.take(), [], "{resource}");
        stage.observe_all(1_030..2_000, &high);
        assert_eq!(stage.alerts[0].details.as_ref().unwrap().value, Some(value));
        assert_eq!(stage.take_resources(), about(resource, true));
        stage.observe_all(2_000..2_100, &low);
        assert_eq!(stage.take_resources(), about(resource, false));
    }
}

#[test]
fn the_last_value_of_a_script_counts_and_hides_no_dead_tracker() {
    let mut stage = Stage::new("default.figures.queue.raise_below = 10");
    stage.observe_all(0..5, &json!({}));
    stage.observe(&script_sample(5, 3.0), 5_000);
    assert_eq!(stage.alerts[0].details.as_ref().unwrap().unit.as_deref(), Some("jobs"));
    assert_eq!(stage.take_resources(), about("figure:queue", true));
    stage.observe_all(6..100, &json!({}));
    stage.observe(&script_sample(4, 50.0), 100_000);
    assert_eq!(stage.take(), [], "neither the tracker nor a late value clears it");
    stage.observe(&script_sample(100, 10.0), 100_000);
    assert_eq!(stage.take_resources(), about("figure:queue", false));
    for second in 100..140 {
        stage.observe(&script_sample(second, 50.0), second * SECOND_MS);
        stage.tick(second * SECOND_MS);
    }
    assert!(stage.take().contains(&one(AlertKind::Silent, true)[0]));
}

#[test]
fn a_failed_service_is_an_alert_since_it_failed() {
    let mut stage = Stage::new("default.services.ignore = ['fwupd*', 'motd']");
    let failed = json!({"failed_services": [
        {"name": "nginx.service", "since_ms": 5}, {"name": "fwupd-refresh.timer"}, {"name": "motd.service"},
    ]});
    stage.observe_all(0..100, &failed);
    assert_eq!((stage.alerts[0].kind, stage.alerts[0].since_ms), (AlertKind::Failed, 5));
    assert_eq!(stage.take_resources(), about("service:nginx.service", true));
    stage.observe_all(100..101, &json!({}));
    stage.observe_all(101..200, &failed);
    assert_eq!(stage.take(), [], "a tracker that starts does not know them at once");
    let full = |ignored: &str| {
        let units = (0..32).map(|number| json!({"name": format!("{ignored}{number}.service")}));
        json!({"failed_services": units.collect::<Value>()})
    };
    stage.observe_all(200..300, &full("fwupd-"));
    assert_eq!(stage.take(), [], "a full list does not say that it works again");
    stage.observe_all(300..400, &full("fwupd@"));
    assert_eq!(stage.take_resources(), about("service:nginx.service", false));
}

#[test]
fn alerts_about_metrics_services_trends_and_events_are_adopted_and_cleared() {
    let rules = "[default]\nunusual = { enabled = true, figures = ['cpu', 'network:gone'] }\nevents.done.every = '1h'";
    let mut stage = Stage::new(rules);
    let raised = [
        ("level", "load"),
        ("level", "figure:gone"),
        ("failed", "service:a"),
        ("filling", "disk:/"),
        ("unusual", "cpu"),
        ("unusual", "network:gone"),
        ("missing", "event:done"),
    ];
    let alerts = raised.iter().enumerate().map(|(id, (kind, resource))| {
        let alert = json!({"id": format!("{id:016x}"), "host": "web", "kind": kind,
            "resource": resource, "state": "raised", "since_ms": 1, "timestamp_ms": START_MS});
        serde_json::from_value(alert).unwrap()
    });
    stage.adopt(&alerts.collect::<Vec<Alert>>(), 0);
    stage.observe_all(0..2_000, &json!({}));
    let (host, now_ms) = ("web".parse().unwrap(), START_MS + 2_000 * SECOND_MS);
    stage.engine.receive_event(&host, "done", now_ms, now_ms, &mut stage.alerts);
    let mut cleared = stage.take_resources();
    cleared.sort();
    let mut expected = raised.map(|(_, resource)| (resource.to_owned(), false));
    expected.sort();
    assert_eq!(cleared, expected);
}

#[test]
fn an_alert_names_the_processes_that_were_listed_last() {
    let mut stage = Stage::new("default.cpu.hold = '5s'\ndefault.memory.hold = '5s'");
    let high = |name: &str| json!({"name": name, "percentage": 97, "level": "HIGH"});
    let mut fields = json!({"resources": [high("cpu"), high("memory")], "processes": [
        {"pid": 1, "name": "ffmpeg", "cpu_percentage": 81, "memory_bytes": 5},
        {"pid": 2, "name": "java", "cpu_percentage": 0, "memory_bytes": 900},
    ]});
    stage.observe_all(0..1, &fields);
    fields["processes"] = json!([]);
    stage.observe_all(1..9, &fields);
    let names = |alert: &AlertMessage| -> Vec<String> {
        alert.details.as_ref().unwrap().processes.iter().map(|one| one.name.to_string()).collect()
    };
    let named: Vec<_> = stage.alerts.iter().map(names).collect();
    assert_eq!(named, [vec!["ffmpeg"], vec!["java", "ffmpeg"]]);
}

#[test]
fn rules_are_reported_for_a_new_host_and_when_its_labels_change() {
    let mut stage = Stage::new("[[group]]\nlabels.role = 'db'\nrules.cpu.enabled = false");
    let mut reported = |second, fields: &Value| {
        stage.observe_all(second..second + 1, fields);
        stage.engine.take_unreported(9).pop().map(|it| it.rules.metrics.usage_rule("cpu").is_some())
    };
    assert_eq!(reported(0, &json!({})), Some(true));
    assert_eq!(reported(1, &json!({})), None);
    assert_eq!(reported(2, &json!({"system": {}, "labels": {"role": "db"}})), Some(false));
}

#[test]
fn holds_of_a_script_end_between_its_values() {
    let mut stage =
        Stage::new("default.figures.queue = { raise = 100, hold = '1m', repeat = '5m' }");
    stage.observe(&script_sample(0, 120.0), 0);
    stage.wait(0, 59);
    assert_eq!(stage.take(), []);
    stage.wait(59, 70);
    assert_eq!(stage.alerts[0].details.as_ref().unwrap().value, Some(120.0));
    stage.wait(70, 400);
    assert_eq!(stage.alerts.iter().map(|alert| alert.repeat).collect::<Vec<_>>(), [None, Some(1)]);

    let mut stage = Stage::new("default.figures.queue.raise = 100");
    stage.observe(&script_sample(0, 120.0), 0);
    stage.observe(&script_sample(3, 5.0), 3_000);
    stage.wait(3, 15);
    let brief = [true, false].map(|is_raised| about("figure:queue", is_raised));
    assert_eq!(stage.take_resources(), brief.concat());
}

#[test]
fn an_alert_about_load_names_processes_of_an_earlier_sample() {
    let mut stage = Stage::new("");
    let mut fields = json!({"cores_percentage": [1], "load_average": [9, 0, 0]});
    fields["processes"] =
        json!([{"pid": 1, "name": "make", "cpu_percentage": 9, "memory_bytes": 1}]);
    stage.observe_all(0..10, &fields);
    fields["processes"] = json!([]);
    stage.observe_all(10..1_000, &fields);
    assert_eq!(&*stage.alerts[0].details.as_ref().unwrap().processes[0].name, "make");
}

#[test]
fn the_last_value_of_a_script_is_not_evaluated_before_the_backlog_is_read() {
    let mut stage = Stage::new("default.figures.queue = { raise = 100, hold = '10m' }");
    stage.observe(&script_sample(0, 120.0), 0);
    stage.wait(0, 60);
    // The observer was down for half an hour.
    stage.wait(1_800, 1_802);
    stage.observe(&script_sample(120, 5.0), 1_802 * SECOND_MS);
    stage.wait(1_802, 1_900);
    assert!(stage.alerts.iter().all(|alert| alert.resource.is_none()), "{:?}", stage.alerts);
}

#[test]
fn a_temperature_beyond_its_threshold_is_pending_until_it_falls() {
    let heat = |celsius: f64| json!({"temperatures": [{"label": "a", "celsius": celsius}]});
    let mut stage = Stage::new("");
    stage.observe_all(0..10, &heat(98.0));
    let pending: Vec<_> = stage.engine.pending().into_iter().map(|it| it.resource).collect();
    assert_eq!(pending, ["temperature".into()]);
    stage.observe_all(10..20, &heat(40.0));
    assert!(stage.engine.pending().is_empty());
}

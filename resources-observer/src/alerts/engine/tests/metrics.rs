//! Tests of thresholds with patterns and units, and of what a host's report says about them.

use resources_model::contract::{Column, Item, ItemState};
use resources_model::metric::{Family, Sample};
use serde_json::{Value, json};

use super::fields::{about, script_sample};
use super::lists::list;
use super::*;

const GIB: f64 = 1_073_741_824.0;

fn containers(unit: &str, memory: &[(&str, Option<f64>)]) -> [List; 1] {
    let item =
        |(name, value): &(&str, _)| Item::new(name).with_state(ItemState::Ok).with_value(*value);
    let mut list = list("container", memory.iter().map(item));
    list.columns.push(Column::new("memory", unit));
    [list]
}

/// An analysis with a metric of every family.
fn full() -> Analysis {
    let body = include_bytes!("../../../../../resources-core/tests/golden/analysis_full.json");
    let mut fields: Value = serde_json::from_slice(body).unwrap();
    fields["figures"] = json!([{"name": "queue", "value": 3}]);
    fields["failed_services"] = json!([{"name": "a.service"}]);
    fields["resources"][2]["percentage"] = 1.into();
    fields["swap"]["used_bytes"] = 1.into();
    fields["resources"]
        .as_array_mut()
        .unwrap()
        .push(json!({"name": "gpu", "percentage": 7, "level": "LOW"}));
    serde_json::from_value(fields).unwrap()
}

#[test]
fn every_metric_of_the_walk_can_have_a_rule() {
    let (analysis, mut families) = (full(), HashSet::new());
    Sample::from(&analysis).each_metric(|metric| {
        families.extend(metric.family.map(Family::example));
        for (raise, expected) in
            [(metric.value, about(&metric.name.resource(), true)), (metric.value * 1.1, Vec::new())]
        {
            let rules = format!(
                "[default.metrics.'{}']\nraise = '{raise} {}'\nhold = '0s'",
                metric.name, metric.unit
            );
            let mut stage = Stage::new(&rules);
            stage.observe(&analysis, 0);
            assert_eq!(stage.take_resources(), expected, "{rules}");
        }
    });
    assert_eq!(families.len(), Family::ALL.len());
}

#[test]
fn any_metric_can_be_compared_with_its_usual_range() {
    let (analysis, lists) = (full(), containers("B", &[("db", Some(GIB))]));
    let mut names = vec!["container:db:memory".to_owned()];
    Sample::from(&analysis).each_metric(|it| names.extend(it.family.map(|_| it.name.resource())));
    let mut stage = Stage::new(&format!(
        "default.unusual = {{ enabled = true, hold = '0s', metrics = {names:?} }}"
    ));
    stage.observe_lists(&analysis, &lists, 0);
    let learned = Learned { bands: [Some(-2.0..=-1.0), None], ..Learned::default() };
    stage.engine.select_due_hours(false);
    stage.engine.set_learned(vec![learned; stage.engine.hours.due().len()]);
    let later =
        Analysis { sequence: Some(43), timestamp_ms: analysis.timestamp_ms + 10_000, ..analysis };
    stage.observe_lists(&later, &lists, 10);
    let value_of = |name: &str| {
        let alert = stage.alerts.iter().find(|alert| alert.resource.as_deref() == Some(name));
        alert.expect(name).details.as_ref().unwrap().value.unwrap()
    };
    assert!(names.iter().all(|name| value_of(name) > 0.0));
    assert_eq!((value_of("load"), value_of("iowait")), (1.25, 2.5), "the load is not per core");
}

#[test]
fn a_pattern_gives_each_item_a_threshold_in_the_unit_of_its_column() {
    for (unit, gib) in [("B", GIB), ("MiB", 1_024.0)] {
        let mut stage = Stage::new("[default.metrics.'container:*:*']\nraise = '2GiB'");
        stage
            .send(0..100, &containers(unit, &[("db", Some(2.0 * gib)), ("web", Some(1.99 * gib))]));
        let details = stage.alerts[0].details.as_ref().unwrap();
        assert_eq!((details.value, details.unit.as_deref()), (Some(2.0 * gib), Some(unit)));
        assert_eq!(stage.take_resources(), about("container:db:memory", true));
        stage.send(100..200, &containers(unit, &[("db", Some(1.95 * gib))]));
        assert_eq!(stage.take(), []);
        stage.send(200..300, &containers(unit, &[("db", Some(1.8 * gib))]));
        assert_eq!(stage.take_ends(), [(AlertKind::Level, Some(EndReason::Recovered))]);
    }
}

#[test]
fn a_value_that_a_list_no_longer_has_is_gone() {
    let mut stage = Stage::new("default.metrics.'container:*:*'.raise = 50");
    stage.send(0..100, &containers("%", &[("db", Some(60.0))]));
    stage.send(100..200, &containers("%", &[("db", None)]));
    assert_eq!(
        stage.take_ends(),
        episode(AlertKind::Level, EndReason::Gone),
        "and no state is a number"
    );
}

#[test]
fn one_metric_has_an_upper_and_a_lower_threshold() {
    let mut stage = Stage::new("default.figures.queue = { raise = 240, raise_below = 230 }");
    let mut raised = Vec::new();
    for (step, value) in (0..).zip([235.0, 240.0, 236.0, 234.0, 229.0, 230.0]) {
        stage.observe(&script_sample(step * 600, value), step * 600 * SECOND_MS);
        raised.push(stage.take().pop().map(|(.., is_raised)| is_raised));
    }
    assert_eq!(raised, [None, Some(true), None, Some(false), Some(true), Some(false)]);
}

#[test]
fn a_disk_has_a_threshold_in_free_bytes() {
    let mut stage = Stage::new("host.web.metrics.'disk_free:/var'.raise_below = '10GB'");
    let disk = |name| json!({"mount_point": name, "total_bytes": 20_000_000_000_u64, "used_bytes": 11_000_000_000_u64});
    stage.observe_all(0..100, &json!({"disks": [disk("/"), disk("/var")]}));
    assert_eq!(stage.take_resources(), about("disk_free:/var", true));
}

#[test]
fn a_threshold_in_another_unit_raises_nothing_and_is_named_in_the_report() {
    let mut stage = Stage::new("default.metrics.'container:*:memory'.raise = '2B'");
    stage.send(0..100, &containers("%", &[("db", Some(60.0))]));
    assert_eq!(stage.take(), []);
    let line = stage.reported("container:*:memory").unwrap();
    assert!(
        line.ends_with("its threshold in B does not apply to container:db:memory, which is in %"),
        "{line}"
    );
    stage.send(100..200, &containers("B", &[("db", Some(1.0))]));
    assert!(!stage.reported("container:*:memory").unwrap().contains("does not apply"));
}

#[test]
fn a_pattern_that_matches_nothing_is_named_in_the_report() {
    for (rule, line) in [
        ("metrics.'container:*:memory'.raise = '2GiB'", "container:*:memory"),
        ("states.'container:d*'.hold = '5m'", "state container:d*"),
        ("lists.container = {}", "list container"),
    ] {
        let mut stage = Stage::new(&format!("default.{rule}"));
        let mut lacks = |seconds, lists: &[List]| {
            stage.send(seconds, lists);
            stage.reported(line).map(|text| text.contains("matches nothing"))
        };
        assert_eq!(lacks(0..10, &[]), Some(false), "{rule}: its list may still come");
        assert_eq!(lacks(10..100, &[]), Some(true), "{rule}");
        assert_eq!(lacks(100..300, &[]), None, "{rule}");
        assert_eq!(lacks(300..400, &containers("B", &[("db", Some(1.0))])), Some(false), "{rule}");
        stage.engine = properties::restored(&stage.engine, &format!("default.{rule}"));
        stage.send(400..600, &[]);
        assert!(!stage.reported(line).unwrap().contains("matches nothing"), "{rule}");
    }
}

#[test]
fn the_report_has_the_threshold_of_each_metric_that_a_pattern_matches() {
    let rules = "[default.metrics]\n'container:*:memory' = { raise = '2GiB', raise_below = '1MiB' }\n\
                 'container:db:memory'.raise = '8GiB'";
    let mut stage = Stage::new(rules);
    let mut thresholds = |seconds, names: &[&str]| {
        let memory: Vec<_> = names.iter().map(|name| (*name, Some(5.0))).collect();
        stage.send(seconds, &containers("MiB", &memory));
        let Reported { rules, findings, .. } = stage.engine.take_unreported(1).pop().unwrap();
        let thresholds = rules.lines(&findings).into_iter().filter_map(|line| line.limit);
        json!(
            thresholds
                .filter(|threshold| threshold.resource.ends_with(":memory"))
                .collect::<Vec<_>>()
        )
    };
    let db = json!({"resource": "container:db:memory", "from": 8192.0});
    let web = json!({"resource": "container:web:memory", "from": 2048.0, "below": 1.0});
    assert_eq!(thresholds(0..1, &["db", "web"]), json!([db, web]));
    assert_eq!(thresholds(1..100, &["db"]), json!([db]));
}

#[test]
fn only_families_with_a_threshold_are_walked() {
    let walked = |text: &str| {
        let rules =
            Rules::parse("r", text).unwrap().for_host(&"web".parse().unwrap(), &Labels::default());
        let families = rules.metrics.families.iter().map(|(family, _)| family.example());
        (families.collect::<Vec<_>>().join(" "), rules.needs_survey)
    };
    assert_eq!(walked(""), ("load cpu_iowait temperature".to_owned(), false));
    let text = "[default]\nload.enabled = false\nmetrics.'*:*:cpu'.raise = 5";
    assert_eq!(walked(text), ("cpu_iowait temperature process:<process>:cpu".to_owned(), true));
}

//! Tests of lists and items that used to be readable and stay unknown.

use resources_model::contract::{Item, ItemState};
use serde_json::json;

use super::lists::list;
use super::world::World;
use super::*;

fn ups(state: ItemState) -> Vec<List> {
    vec![list("ups", [Item::new("rack").with_state(state)])]
}

#[test]
fn an_item_that_has_worked_alerts_after_ten_unknown_minutes_also_across_a_restart() {
    let error = vec![list("ups", []).with_error("refused")];
    for (unknown, thing) in [
        (ups(ItemState::Unknown), "UPS rack"),
        (error, "UPS monitoring"),
        (vec![], "UPS monitoring"),
    ] {
        let mut stage = Stage::new("");
        stage.send(0..700, &unknown);
        stage.send(700..800, &ups(ItemState::Ok));
        stage.engine = properties::restored(&stage.engine, "");
        stage.send(800..1_400, &unknown);
        assert_eq!(stage.take(), []);
        stage.send(1_400..1_500, &unknown);
        stage.send(1_500..1_600, &ups(ItemState::Ok));
        assert_eq!(
            stage.take_titles(),
            ["has stopped reporting", "is reporting again"]
                .map(|it| format!("{thing} on web {it}"))
        );
    }
}

#[test]
fn an_unknown_item_that_disappears_has_not_recovered() {
    let mut stage = Stage::new("");
    stage.send(0..10, &ups(ItemState::Ok));
    stage.send(10..700, &ups(ItemState::Unknown));
    stage.send(700..900, &[list("ups", [])]);
    assert_eq!(stage.take_ends(), episode(AlertKind::Failed, EndReason::Gone));
}

/// A stage at second 700, with a raised alert about the unknown UPS of `web`.
fn with_unknown_ups() -> Stage {
    let mut stage = Stage::new("");
    stage.send(0..10, &ups(ItemState::Ok));
    stage.send(10..700, &ups(ItemState::Unknown));
    stage
}

#[test]
fn an_unknown_item_keeps_its_alert_while_its_list_has_no_room_for_it() {
    let (mut stage, mut shortened) = (with_unknown_ups(), list("ups", []));
    shortened.omitted = 1;
    stage.send(700..900, &[shortened]);
    stage.send(900..1_000, &ups(ItemState::Unknown));
    assert_eq!(stage.take_ends(), [(AlertKind::Failed, None)]);
    stage.send(1_000..1_100, &ups(ItemState::Ok));
    assert_eq!(stage.take_ends(), [(AlertKind::Failed, Some(EndReason::Recovered))]);
}

#[test]
fn the_alert_of_a_disk_or_sensor_stays_while_it_is_omitted_or_unreadable() {
    let disk = json!({
        "disks": [{"mount_point": "/db", "total_bytes": 100, "used_bytes": 99}],
        "resources": [{"name": "disk:/db", "percentage": 99.0, "level": "HIGH"}],
    });
    let sensor = json!({"temperatures": [{"label": "cpu", "celsius": 99.0}]});
    let rules = "default.lists.'*'.enabled = false";
    for (fields, code, name, stays) in [
        (&disk, "omitted", "disks", true),
        (&disk, "disk_hangs", "/db", true),
        (&disk, "disk_hangs", "/other", false),
        (&disk, "omitted", "networks", false),
        (&sensor, "sensor_failed", "cpu", true),
        (&sensor, "sensor_hangs", "/sys/class/hwmon/hwmon0", true),
        (&sensor, "sensor_failed", "other", false),
    ] {
        let mut stage = Stage::new(rules);
        let gap = json!({"coverage": {"unreadable": [{"code": code, "name": name}]}});
        for second in 0..600 {
            let mut body = json!(sample("web", second, second * SECOND_MS, 1.0));
            let more = if second < 400 { fields } else { &gap };
            body.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
            let message = AnalysisMessage::decode("web.analysis", body.to_string().as_bytes());
            let now_ms = START_MS + second * SECOND_MS;
            stage.engine.evaluate_message(message.unwrap(), now_ms, &mut stage.alerts);
        }
        assert_eq!(stage.take_ends().len(), if stays { 1 } else { 2 }, "{code}, {name}");
    }
}

#[test]
fn a_failing_check_that_its_location_has_no_room_for_keeps_its_alert() {
    let mut world = World::new("check.shop.places = 1", &["hub: shop", "paris: shop"]);
    world.fail("paris", "shop", "status 500");
    assert_eq!(world.run(60), ["+check:shop"]);
    for _ in 0..120 {
        let mut sent = world.step();
        let of_paris = sent.iter_mut().filter(|(analysis, _)| analysis.host.as_str() == "paris");
        of_paris.flat_map(|(_, lists)| lists).for_each(|list| list.keep_items(0));
        world.receive(sent);
        world.stage.tick(world.now_s * SECOND_MS);
    }
    assert_eq!(world.take(), [""; 0]);
}

#[test]
fn an_unknown_item_does_not_recover_when_the_state_is_lost() {
    let (raised, mut stage) = (with_unknown_ups().alerts.remove(0), Stage::new(""));
    stage.engine.adopt(&raised, START_MS + 700 * SECOND_MS);
    stage.send(700..900, &ups(ItemState::Unknown));
    assert_eq!(stage.take_titles(), [""; 0]);
    stage.send(900..1_000, &ups(ItemState::Ok));
    assert_eq!(stage.take_titles(), ["UPS rack on web is reporting again"]);
}

#[test]
fn an_unknown_item_keeps_its_alert_under_the_new_name_of_its_host() {
    let (mut stage, timestamp_ms) = (with_unknown_ups(), START_MS + 700 * SECOND_MS);
    let removal =
        Removal { host: "web".parse().unwrap(), successor: "nas".parse().ok(), timestamp_ms };
    stage.engine.evaluate_removal(&removal, timestamp_ms, &mut stage.alerts);
    for second in 701..1_400 {
        let (analysis, now_ms) =
            (sample("nas", second, second * SECOND_MS, 1.0), START_MS + second * SECOND_MS);
        let lists = ups(if second < 1_300 { ItemState::Unknown } else { ItemState::Ok });
        stage.engine.evaluate_sample(
            &ReceivedSample::alone(&analysis, &lists),
            now_ms,
            &mut stage.alerts,
        );
    }
    assert_eq!(stage.alerts[0].id, stage.alerts[1].id);
    assert_eq!(
        stage.take_titles(),
        ["UPS rack on web has stopped reporting", "UPS rack on nas is reporting again"]
    );
}

#[test]
fn a_check_that_can_never_run_raises_an_alert() {
    let mut world = World::at_start("", &["hub: ping shop"]);
    world.fail("hub", "ping", "cannot check");
    assert_eq!(world.run(90), ["+hub list:check"]);
    assert_eq!(world.note(), "cannot check");
}

#[test]
fn a_file_system_that_hangs_raises_an_alert_and_recovers_only_if_it_is_read_again() {
    let mounted = json!([{"mount_point": "/mnt", "total_bytes": 100, "used_bytes": 1}]);
    for (rules, disks, end) in [
        ("", &mounted, Some(EndReason::Recovered)),
        ("", &json!([]), Some(EndReason::Gone)),
        ("default.lists.disk.enabled = false", &mounted, None),
    ] {
        let mut stage = Stage::new(rules);
        for second in 0..900 {
            let mut body = json!(sample("web", second, second * SECOND_MS, 1.0));
            if second < 700 {
                body["coverage"] = json!({"unreadable": [{"code": "disk_hangs", "name": "/mnt"}]});
            } else {
                body["disks"] = disks.clone();
            }
            let message =
                AnalysisMessage::decode("web.analysis", body.to_string().as_bytes()).unwrap();
            stage.engine.evaluate_message(
                message,
                START_MS + second * SECOND_MS,
                &mut stage.alerts,
            );
        }
        let expected = end.into_iter().flat_map(|end| episode(AlertKind::Failed, end));
        assert_eq!(stage.take_ends(), expected.collect::<Vec<_>>());
    }
}

#[test]
fn a_list_whose_source_has_an_alert_raises_no_second_one() {
    let mut stage = Stage::new("");
    stage.send(0..10, &[list("node", [])]);
    let exporter = list("exporter", [Item::new("node").with_state(ItemState::Failed)]);
    stage.send(10..900, &[list("node", []).with_error("refused"), exporter]);
    assert_eq!(stage.take_titles(), ["Exporter node failed on web"]);
}

#[test]
fn unknown_items_with_the_text_of_a_failed_one_raise_no_second_alert() {
    let item = |name, state, text| Item::new(name).with_state(state).with_text(text);
    for (kind, text, count) in [
        ("container", "down", 1),
        ("inspector", "down", 1),
        ("container", "odd", 2),
        ("ups", "down", 2),
    ] {
        let mut stage = Stage::new("");
        stage.send(0..10, &[list("container", [item("app", ItemState::Ok, "running")])]);
        let (cause, mut lists) = (
            item("engine", ItemState::Failed, "down"),
            vec![list("container", [item("app", ItemState::Unknown, text)])],
        );
        match kind {
            "container" => lists[0].items.push(cause),
            _ => lists.push(list(kind, [cause])),
        }
        stage.send(10..900, &lists);
        assert_eq!(stage.take_titles().len(), count, "{kind}, {text}");
    }
}

#[test]
fn unknown_items_with_the_cause_code_of_a_failed_one_raise_no_second_alert() {
    let item = |name, state| Item::new(name).with_state(state);
    for (code, text, count) in [("docker", "its engine is gone", 1), ("podman", "down", 2)] {
        let mut stage = Stage::new("");
        stage.send(0..10, &[list("container", [item("app", ItemState::Ok)])]);
        let engine = item("engine", ItemState::Failed).with_cause("docker", "down");
        let app = item("app", ItemState::Unknown).with_cause(code, text);
        stage.send(10..900, &[list("container", [app, engine])]);
        assert_eq!(stage.take_titles().len(), count, "{code}");
    }
}

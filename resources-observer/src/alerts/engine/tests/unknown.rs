//! Things that were monitored and stay unknown.

use resources_core::contract::{Item, ItemState};
use serde_json::json;

use super::lists::list;
use super::world::World;
use super::*;

fn ups(state: ItemState) -> Vec<List> {
    vec![list("ups", [Item::new("rack").with_state(state)])]
}

#[test]
fn what_has_worked_alerts_after_ten_unknown_minutes_also_across_a_restart() {
    let error = vec![list("ups", []).with_error("refused")];
    for (unknown, thing) in [
        (ups(ItemState::Unknown), "Ups rack"),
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
            ["has stopped reporting", "reports again"].map(|it| format!("{thing} on web {it}"))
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

#[test]
fn a_check_that_can_never_run_raises_an_alert() {
    let mut world = World::at_start("", &["hub: ping shop"]);
    world.fail("hub", "ping", "cannot check");
    assert_eq!(world.run(90), ["+hub list:check"]);
    assert_eq!(world.note(), "cannot check");
}

#[test]
fn a_file_system_that_hangs_raises_an_alert() {
    for (rules, count) in [("", 2), ("default.lists.disk.enabled = false", 0)] {
        let mut stage = Stage::new(rules);
        for second in 0..800 {
            let mut body = json!(sample("web", second, second * SECOND_MS, 1.0));
            if second < 700 {
                body["coverage"] = json!({"unreadable": [{"code": "disk_hangs", "name": "/mnt"}]});
            }
            let message =
                AnalysisMessage::decode("web.analysis", body.to_string().as_bytes()).unwrap();
            stage.engine.judge_message(message, START_MS + second * SECOND_MS, &mut stage.alerts);
        }
        assert_eq!(stage.take_ends(), episode(AlertKind::Failed, EndReason::Recovered)[..count]);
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

//! Tests that a parent that is down raises one alert, instead of one for each dependent.

use resources_model::checks::{DISCONNECTED, FAILURES, HOLD_MS};

use super::checks::NONE;
use super::world::World;
use super::*;

const SITE: &[&str] = &["hub: uplink shop other", "gw", "db", "web"];

const BEHIND_GW: &str = "check.shop.depends_on = { host = 'gw' }\n\
     [[group]]\nhosts = ['gw', 'db', 'web']\nrules.depends_on = { host = 'gw' }";

#[test]
fn a_gateway_has_the_one_alert_and_afterwards_only_dead_dependents_have_theirs() {
    let mut world = World::new(BEHIND_GW, SITE);
    world.set_away("gw db web", true);
    world.fail("hub", "shop", "timed out");
    assert_eq!(world.run(400), ["+gw silent"]);
    assert_eq!(world.note(), "2 hosts and 1 check depend on it: db, web, check shop");
    world.restart();
    assert_eq!(world.run(400), NONE);
    world.at("hub").is_stuck = true;
    world.set_away("gw", false);
    assert_eq!(world.run(60), ["-gw silent"]);
    world.restart();
    world.set_away("web", false);
    assert_eq!(world.run(55), NONE);
    assert_eq!(world.run(10), ["+db silent"]);
    world.at("hub").is_stuck = false;
    assert_eq!(world.run(10), ["+check:shop"]);
}

#[test]
fn a_check_needs_a_result_from_after_its_parent_returned() {
    let mut world = World::new(BEHIND_GW, SITE);
    world.set_away("gw", true);
    world.fail("hub", "shop", "timed out");
    assert_eq!(world.run(102), ["+gw silent"]);
    world.set_away("gw", false);
    world.fail("hub", "shop", "");
    assert_eq!(world.run(100), ["-gw silent"]);
}

#[test]
fn a_working_parent_does_not_delay_the_alerts_of_its_dependents() {
    let mut world = World::new(BEHIND_GW, SITE);
    world.set_away("db", true);
    world.fail("hub", "shop", "refused");
    assert_eq!(world.run(3), ["+check:shop"]);
    assert_eq!(world.run(12), ["+db silent"]);
    world.set_away("gw", true);
    assert_eq!(world.run(100), ["+gw silent"], "raised alerts stay");
    world.set_away("db", false);
    assert_eq!(world.run(1), ["-db silent"]);
}

#[test]
fn a_dependent_that_fails_first_waits_for_a_slow_parent_with_a_bound() {
    for parent in ["fails", "passes", "hangs"] {
        let mut world = World::new("host.db.depends_on = { check = 'uplink' }", SITE);
        world.at("hub").is_stuck = true;
        world.set_away("db", true);
        assert_eq!(world.run(200), NONE);
        world.at("hub").is_stuck = parent == "hangs";
        world.fail("hub", "uplink", if parent == "fails" { "no reply" } else { "" });
        let expected = match parent {
            "fails" => [&["+check:uplink"][..], &[]],
            "passes" => [&["+db silent"][..], &[]],
            _ => [&[][..], &["+db silent"]],
        };
        assert_eq!([world.run(10), world.run(400)], expected, "{parent}");
        if parent == "fails" {
            assert_eq!(
                world.note(),
                "no reply (checked from hub); address: https://uplink.test; 1 host depends on it: db"
            );
        }
    }
}

#[test]
fn a_parent_check_counts_as_down_while_its_only_location_is_cut_off() {
    let mut world = World::new("host.db.depends_on = { check = 'uplink' }", SITE);
    world.set_away("db", true);
    world.fail("hub", "*", DISCONNECTED);
    assert_eq!(world.run(400), ["+hub cut-off"]);
    assert!(world.note().ends_with("its checks cannot run; 1 host depends on it: db"));
}

#[test]
fn stopped_missing_and_cut_off_alerts_are_suppressed_too() {
    let rules = "[host.db]\ndepends_on = { host = 'gw' }\nevents.done.every = '100s'\n\
                 [host.hub]\ndepends_on = [{ host = 'web' }, { host = 'gw' }]";
    let mut world = World::new(rules, SITE);
    world.stage.engine.set_events_link(true, world.now_ms());
    (world.at("gw").is_stopping, world.at("db").is_stopping) = (true, true);
    world.fail("hub", "*", DISCONNECTED);
    assert_eq!(world.run(400), ["+gw stopped"]);
    world.set_away("gw", false);
    assert_eq!(world.run(30), ["-gw stopped", "+hub cut-off"]);
    assert_eq!(world.run(100), ["+db event:done", "+db stopped"]);
}

#[test]
fn a_label_is_down_when_all_its_hosts_are() {
    let mut world = World::at_start("default.depends_on.labels.role = 'gateway'", SITE);
    world.at("gw").labels = vec!["role=gateway"];
    world.at("web").labels = vec!["role=gateway", "zone=b"];
    world.run(60);
    world.set_away("gw db", true);
    assert_eq!(world.run(100), ["+db silent", "+gw silent"]);
    assert_eq!(world.note(), "");
    world.set_away("db", false);
    world.run(700);
    world.restart();
    world.set_away("web db", true);
    assert_eq!(world.run(400), ["+web silent"]);
    assert_eq!(world.note(), "2 hosts depend on it: db, hub");
}

#[test]
fn a_chain_has_one_alert_and_returns_link_by_link() {
    let rules = "host.gw.depends_on.check = 'uplink'\nhost.db.depends_on.host = 'gw'\n\
                 check.shop.depends_on.host = 'db'";
    let mut world = World::new(rules, SITE);
    world.set_away("gw db", true);
    world.fail("hub", "shop", "timed out");
    assert_eq!(world.run(1), NONE);
    world.fail("hub", "uplink", "no reply");
    world.at("hub").is_stuck = true;
    assert_eq!(world.run(100), NONE);
    world.at("hub").is_stuck = false;
    assert_eq!(world.run(400), ["+check:uplink"]);
    assert!(world.note().ends_with("2 hosts and 1 check depend on it: db, gw, check shop"));
    world.fail("hub", "uplink", "");
    assert_eq!(world.run(100), ["-check:uplink"]);
    world.set_away("gw", false);
    assert_eq!(world.run(100), NONE);
    world.set_away("db", false);
    world.fail("hub", "shop", "");
    assert_eq!(world.run(400), NONE);
}

#[test]
fn a_dependency_cycle_raises_one_alert() {
    let rules = "host.db.depends_on.host = 'web'\nhost.web.depends_on.host = 'db'";
    let mut world = World::new(rules, SITE);
    world.set_away("db web", true);
    assert_eq!(world.run(400), ["+db silent"]);
    assert_eq!(world.note(), "1 host depends on it: web");
    world.set_away("db", false);
    assert_eq!(world.run(130), ["-db silent", "+web silent"]);
}

#[test]
fn a_parent_that_is_unknown_or_raises_no_alert_suppresses_nothing() {
    let rules = "host.db.depends_on = [{ host = 'typo' }, { check = 'nope' }, { host = 'gw' }]\n\
                 host.gw.expected_offline = true";
    let mut world = World::new(rules, SITE);
    world.set_away("gw db", true);
    assert_eq!(world.run(15), ["+db silent"]);
    assert_eq!(world.stage.engine.take_warnings(world.now_ms()), NONE);
    world.run(300);
    let warnings = world.stage.engine.take_warnings(world.now_ms());
    assert!(matches!(&*warnings, [check, host] if check.contains("nope") && host.contains("typo")));
    assert_eq!(world.stage.engine.take_warnings(world.now_ms()), NONE);
}

#[test]
fn the_note_of_a_parent_counts_the_dependents_that_do_not_fit() {
    let names = (0..100).map(|number| &*format!("server-{number:03}").leak()).chain(["gw"]);
    let mut world = World::at_start("default.depends_on.host = 'gw'", &names.collect::<Vec<_>>());
    world.run(31);
    world.set_away("gw", true);
    assert_eq!(world.run(16), ["+gw silent"]);
    let note = world.note();
    assert!(
        note.starts_with("100 hosts depend on it: server-000, ") && note.ends_with(" and 62 more")
    );
    assert!(note.chars().count() <= AlertMessage::MAX_NOTE, "{note}");
}

#[test]
fn dependents_get_time_to_reconnect_after_a_reboot_without_an_alert() {
    let mut world = World::new(BEHIND_GW, SITE);
    world.at("gw").is_stopping = true;
    world.set_away("db web", true);
    assert_eq!(world.run(45), NONE);
    world.set_away("gw", false);
    assert_eq!(world.run(30), NONE);
    world.set_away("web", false);
    assert_eq!(world.run(100), ["+db silent"]);
}

#[test]
fn a_location_is_not_cut_off_when_a_parent_explains_all_its_failures() {
    let mut world = World::new("check.'*'.depends_on = { host = 'gw' }", SITE);
    world.set_away("gw", true);
    world.fail("hub", "*", "timed out");
    assert_eq!(world.run(400), ["+gw silent"]);
}

#[test]
fn a_second_reboot_of_a_parent_leaves_dependents_their_time() {
    let mut world = World::new(BEHIND_GW, SITE);
    world.set_away("gw db web", true);
    assert_eq!(world.run(100), ["+gw silent"]);
    world.set_away("gw", false);
    assert_eq!(world.run(30), ["-gw silent"]);
    world.at("gw").is_stopping = true;
    assert_eq!(world.run(45), NONE);
}

#[test]
fn a_dependent_waits_for_the_failures_of_its_parent() {
    let mut world = World::new("host.db.depends_on = { check = 'uplink' }", SITE);
    world.at("hub").facts = vec![(FAILURES, "1 of 3"), (HOLD_MS, "750000")];
    world.fail("hub", "uplink", "no reply");
    world.set_away("db", true);
    assert_eq!(world.run(600), NONE);
    world.at("hub").facts.clear();
    assert_eq!(world.run(600), ["+check:uplink"]);
}

/// The names of `count` hosts, and rules by which each depends on the one before.
fn chain(count: usize) -> (Vec<&'static str>, String) {
    let names: Vec<&'static str> = (0..count).map(|n| &*format!("h{n}").leak()).collect();
    let link = |pair: &[&str]| format!("host.{}.depends_on.host = '{}'\n", pair[1], pair[0]);
    let rules = names.windows(2).map(link).collect();
    (names, rules)
}

#[test]
fn a_parent_suppresses_the_alerts_of_32_levels_below_it() {
    let (names, rules) = chain(80);
    let mut world = World::new(&rules, &names);
    world.set_away(&names[..40].join(" "), true);
    assert_eq!(world.run(120), ["+h0 silent", "+h33 silent"]);
}

#[test]
fn a_chain_of_thousands_of_hosts_does_not_overflow_the_stack() {
    let (names, rules) = chain(3_300);
    // Without alerts of their own, all hosts of the chain are searched for one that is down.
    let mut world = World::at_start(&(rules + "default.silent.enabled = false"), &names);
    world.run(2);
    world.set_away(&names[..3_200].join(" "), true);
    assert_eq!(world.run(20), NONE);
}

#[test]
fn an_event_raises_no_alert_about_another_one_that_a_parent_explains() {
    let rules = "[host.web]\ndepends_on = { host = 'gw' }\nevents.one.every = '1h'\nevents.two.every = '100s'";
    let mut world = World::new(rules, &["hub", "gw"]);
    world.stage.engine.set_events_link(true, START_MS);
    world.set_away("gw", true);
    assert_eq!(world.run(100).len(), 1);
    let (web, now_ms) = (HostName::new("web").unwrap(), world.now_ms());
    assert!(world.stage.engine.receive_event(&web, "one", now_ms, now_ms, &mut world.stage.alerts));
    assert_eq!(world.take(), [""; 0]);
}

#[test]
fn only_a_late_host_without_an_alert_waits_for_its_parents() {
    let mut world = World::new("", &["hub", "web"]);
    world.set_away("web", true);
    let is_waiting = [0, 10, 30].map(|seconds| {
        world.run(seconds);
        let Engine { hosts, fleet, .. } = &world.stage.engine;
        let web = hosts.get(&HostName::new("web").unwrap()).unwrap();
        web.failed_ms(fleet, world.now_ms()).is_some()
    });
    assert_eq!(is_waiting, [false, true, false]);
}

#[test]
fn setting_our_clock_back_does_not_extend_a_dependents_time_to_reconnect() {
    let mut stage = Stage::new("host.web.depends_on.host = 'gw'");
    let mut send = |seconds: Range<u64>, hosts: &[&str]| {
        for at_ms in seconds.map(|second| second * SECOND_MS) {
            stage.sent += 1;
            for host in hosts {
                stage.observe(&sample(host, stage.sent, at_ms, 1.0), at_ms);
            }
            stage.tick(at_ms);
        }
        stage.take()
    };
    let gateway = |is_raised| [("gw".to_owned(), AlertKind::Silent, is_raised)];
    send(3_600..3_610, &["hub", "gw", "web"]);
    assert_eq!(send(3_610..3_670, &["hub"]), gateway(true));
    assert_eq!(send(3_670..3_680, &["hub", "gw"]), gateway(false));
    assert_eq!(send(0..130, &["hub", "gw"]), one(AlertKind::Silent, true));
}

#[test]
fn a_label_with_many_hosts_is_down_when_their_parent_is() {
    let rules = "host.db.depends_on.labels.role = 'switch'\n\
                 [[group]]\nhosts = ['switch-*']\nrules.depends_on.host = 'gw'";
    let switches = Vec::from_iter((0..20).map(|number| &*format!("switch-{number}").leak()));
    let mut world = World::at_start(rules, &[&["hub", "gw", "db"], &switches[..]].concat());
    switches.iter().for_each(|name| world.at(name).labels = vec!["role=switch"]);
    world.run(2);
    world.hosts.retain(|name, _| *name == "hub");
    assert_eq!(world.run(70), ["+gw silent"]);
}

#[test]
fn a_location_is_not_cut_off_by_failures_from_before_a_parent_returned() {
    let hosts = ["a: shop mail", "b: shop mail", "gw"];
    let mut world = World::new("check.'*'.depends_on.host = 'gw'", &hosts);
    world.set_away("gw", true);
    world.fail("a", "*", "timed out");
    assert_eq!(world.run(30), ["+gw silent"]);
    world.at("a").is_stuck = true;
    world.set_away("gw", false);
    assert_eq!(world.run(20), ["-gw silent"]);
    world.at("a").is_stuck = false;
    assert_eq!(world.run(20), ["+a cut-off"]);
}

#[test]
fn a_parent_check_that_passes_elsewhere_is_not_down_while_one_location_is_cut_off() {
    let hosts = ["a: uplink shop", "b: uplink shop", "db"];
    let mut world = World::new("host.db.depends_on.check = 'uplink'", &hosts);
    world.fail("a", "*", "timed out");
    assert_eq!(world.run(30), ["+a cut-off"]);
    world.set_away("db", true);
    assert_eq!(world.run(30), ["+db silent"]);
}

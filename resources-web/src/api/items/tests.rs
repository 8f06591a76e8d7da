use std::time::Duration;

use serde_json::json;

use super::*;
use crate::live::tests::{containers, live};

fn parse(sent: &str) -> ApiResult<Search> {
    Search::read(&Query::parse(Some(sent), PARAMETERS)?)
}

fn search(sent: &str) -> FleetItems {
    let live = live(Duration::ZERO);
    let mut list = containers(&[("db", "ok", 5), ("mail", "failed", 6)]);
    list["items"][0]["facts"] = json!({"image": "Postgres:17", "cause_code": "invisible"});
    live.receive_now("a", 1, json!({"lists": [list]}));
    live.receive_now("b", 1, json!({"failed_services": [{"name": "mail.service"}]}));
    live.receive_now("c", 1, json!({"lists": [containers(&[("db", "ok", 7)])]}));
    live.silence("c");
    parse(sent).unwrap().run(&live.fleet(Fleet::all_lists), 0)
}

fn names(sent: &str) -> String {
    let name = |item: &FleetItem| format!("{}/{}", item.host, item.name);
    search(sent).items.iter().map(name).collect::<Vec<_>>().join(" ")
}

#[tokio::test]
async fn items_are_found_by_kind_state_host_and_words_the_worst_first() {
    for (sent, expected) in [
        ("", "a/mail b/mail.service c/db a/db"),
        ("kind=service&state=failed", "b/mail.service"),
        ("state=ok,unknown", "c/db a/db"),
        ("state=none", ""),
        ("text=-mail", "c/db a/db"),
        ("text=db+!postgres+-", "c/db"),
        ("name=-mail", ""),
        ("host=b,c", "b/mail.service c/db"),
        ("text=postgres+DB", "a/db"),
        ("name=postgres", ""),
        ("sort=column:memory", "a/mail a/db b/mail.service c/db"),
        ("sort=column:memory&order=asc&limit=3", "a/db a/mail b/mail.service"),
        ("sort=host", "c/db b/mail.service a/mail a/db"),
        ("name=MAIL", "a/mail b/mail.service"),
    ] {
        assert_eq!(names(sent), expected, "{sent}");
    }
}

#[tokio::test]
async fn a_cause_code_is_neither_listed_nor_searched() {
    assert_eq!(json!(search("text=postgres").items[0].facts), json!({"image": "Postgres:17"}));
    assert_eq!(names("text=invisible"), "");
}

#[tokio::test]
async fn the_limit_shortens_neither_hosts_nor_counts() {
    let found = search("state=failed&limit=1");
    assert_eq!((found.total, found.items.len(), found.hosts.len()), (2, 1, 2));
    let expected = KindCounts {
        kind: "container".into(),
        title: Some("Containers".into()),
        columns: Some(vec![Column::new("memory", "B")]),
        failed: 1,
        unknown: 1,
        ok: 1,
        lists: 2,
        unknown_lists: 1,
        ..KindCounts::default()
    };
    assert_eq!(found.kinds[0], expected);
    assert_eq!(found.items[0].values["memory"], MetricValue { value: 6.0, unit: "B".into() });
}

#[tokio::test]
async fn groups_span_hosts_and_the_group_with_the_worst_item_comes_first() {
    let live = live(Duration::ZERO);
    for (host, state) in [("a", "ok"), ("b", "failed")] {
        let mut list = containers(&[("alone", "ok", 1), ("cms", "ok", 1), ("db", state, 1)]);
        list["group_by"] = "project".into();
        list["items"][1]["facts"] = json!({"project": "blog"});
        list["items"][2]["facts"] = json!({"project": "shop"});
        live.receive_now(host, 1, json!({"lists": [list]}));
    }
    let search = parse("group=project&limit=5").unwrap();
    let found = search.run(&live.fleet(Fleet::all_lists), 0);
    let names: Vec<_> = found.items.iter().map(|it| format!("{}/{}", it.host, it.name)).collect();
    assert_eq!(names.join(" "), "b/db a/db a/cms b/cms a/alone");
    let groups = json!([{"name": "shop", "total": 2, "hosts": 2}, {"name": "blog", "total": 2, "hosts": 2},
        {"total": 2, "hosts": 2}]);
    assert_eq!(
        (json!(found.groups), found.kinds[0].group_by.as_deref()),
        (groups, Some("project"))
    );
}

#[tokio::test]
async fn an_item_of_an_offline_host_has_no_values() {
    let found = serde_json::to_value(search("host=c")).unwrap();
    let item = json!({"host": "c", "kind": "container", "name": "db", "state": "unknown",
        "unknown": "silent", "values": {}, "facts": {}});
    assert_eq!(
        (&found["items"][0], &found["unknown_lists"][0]["reason"]),
        (&item, &json!("silent"))
    );
}

#[test]
fn a_wrong_parameter_is_rejected_with_what_is_allowed() {
    for (sent, words) in [
        ("state=broken", "failed, warning, unknown, ok or none"),
        ("limit=10001", "from 0 to 10000"),
        ("text=a+b+c+d+e+f+g+h+i", "at most 8 words"),
    ] {
        assert!(format!("{:?}", parse(sent).unwrap_err()).contains(words), "{sent}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_search_waits_while_others_run() {
    let live = live(Duration::ZERO);
    live.assert_waits_for_permit(find(&live, parse("").unwrap())).await.unwrap();
}

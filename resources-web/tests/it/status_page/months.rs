//! Tests that the API, the status page and summaries have the planned uptime for a calendar month.

use resources_core::bus::Source;
use resources_model::contract::Report;
use resources_model::jobs::WEB_HEARTBEAT_KEY;
use resources_model::month::Month;
use resources_model::zone::Zone;

use super::*;

const HOUR_MS: u64 = 3_600_000;

const FILE: &str = "time_zone = 'Europe/Berlin'\ntarget = 99.8
show = [{ check = 'a', name = 'A' }, { checks = ['a', 'b'], name = 'Both' },
        { checks = ['a', 'b'], needed = 1, name = 'Either' }]";

#[tokio::test]
async fn a_month_is_exact_across_its_ends_a_change_of_the_clocks_and_a_late_result() {
    let utc = Zone::default();
    let running = Month::at(now_ms() - 24 * HOUR_MS, &utc);
    let mut past = std::iter::successors(Some(running), |it| Some(it.previous())).skip(1);
    let october = past.find(|it| it.to_string().ends_with("-10")).unwrap();
    // Hour 10 is midnight in Berlin, where October has 745 hours.
    let at = |hour: u64| october.time(&utc).start - 12 * HOUR_MS + hour * HOUR_MS;
    let file = StatusPageFile::new(FILE);
    let history = file.dir.path().join("history.sqlite");
    let dashboard =
        Dashboard::start(&["--status-page", file.path(), "--history", history.to_str().unwrap()])
            .await;
    let report = async |name: &str, state: &str, from: u64, until: u64| {
        let mut sample =
            sample(name, until, &json!({"name": name, "state": state, "since_ms": at(from)}));
        sample["timestamp_ms"] = at(until).into();
        publish(&dashboard, &sample).await;
    };
    for (name, changes) in
        [("a", &[0, 9, 11, 300, 310, 753, 757, 760][..]), ("b", &[0, 309, 312, 760])]
    {
        for (pair, state) in changes.windows(2).zip(["ok", "failed"].iter().cycle()) {
            if pair[0] != 300 {
                report(name, state, pair[0], pair[1]).await;
            }
        }
    }
    let path = format!("/api/v1/uptime?check=a&month={october}&time_zone=Europe/Berlin&format=csv");
    let csv_has = async |cells: &str| {
        eventually(cells, async || dashboard.get(&path).await.text().contains(cells)).await;
    };
    csv_has(",a,732:00:00,3:00:00,10:00:00,0:00:00,2,true").await;
    report("a", "failed", 300, 310).await;
    csv_has(",a,732:00:00,13:00:00,0:00:00,0:00:00,3,false").await;

    // New settings update the page at once.
    file.write(&format!("title = 'New'\n{FILE}"));
    let page = until(dashboard.address, "it is new", |page| page["title"] == "New").await;
    let month = |entry: usize| {
        let months = page["entries"][entry]["months"].as_array().unwrap();
        months.iter().find(|it| it["month"] == october.to_string()).unwrap()
    };
    let found = [0, 1, 2].map(|it| json!([month(it)["total"]["percent"], month(it)["outages"]]));
    // 732, 730 and 744 of 745 hours.
    assert_eq!(json!(found), json!([[98.255, 3], [97.986, 3], [99.865, 1]]));
    let html = dashboard.get(&format!("/status/report.html?month={october}")).await;
    assert_eq!([">Met<", ">Missed<"].map(|it| html.text().matches(it).count()), [1, 2]);

    let mut heartbeats = dashboard.bus.subscribe(
        Source::Patterns(vec![WEB_HEARTBEAT_KEY.parse().unwrap()]),
        100.try_into().unwrap(),
    );
    heartbeats.ready().await;
    let request = json!({
        "hosts": [], "rules": [], "notifications": [], "known_since_ms": 0, "timestamp_ms": now_ms(),
        "sign_of_life": {"every_ms": 15_000, "uptime_requests": [[at(10), at(755)]]},
    });
    crate::uptime::publish(&dashboard, Report::KEY, request).await;
    let row = in_time("the uptime for a summary", async {
        loop {
            let body: Value =
                serde_json::from_slice(&heartbeats.next().await.unwrap().body).unwrap();
            if let Some(row) = body.pointer("/uptime/rows/0") {
                break row.clone();
            }
        }
    });
    assert_eq!(row.await["total"], month(0)["total"]);

    for query in ["month=2001-01", "month=9999-12", "month=May", "month=last&period=7d"] {
        assert_eq!(dashboard.get(&format!("/api/v1/uptime?{query}")).await.status, 400, "{query}");
    }
    dashboard.stop().await;
}

//! Tests that no edit changes what a status page, its reports or the API say about the past.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use resources_core::bus::Bus;
use resources_model::contract::Report;
use resources_model::month::Month;
use resources_model::zone::Zone;

use super::*;

const HOUR_MS: u64 = 3_600_000;

/// The checks with a history, and one that has never had a result.
const CHECKS: [&str; 5] = ["a", "b", "c", "d", "new"];

/// Everything that an edit can change.
#[derive(Clone)]
struct Settings {
    /// The name, the members and the needed number of each entry.
    entries: Vec<(String, Vec<&'static str>, usize)>,
    target: &'static str,
    zone: &'static str,
    rules: Value,
    /// The checks that the locations run, each with the hold time of its `failures`.
    checks: BTreeMap<&'static str, u64>,
}

struct Hub {
    file: StatusPageFile,
    dashboard: Dashboard,
    settings: Settings,
    locations: Vec<String>,
    /// Counts the versions of the settings, and the samples.
    version: u64,
    /// History ends here. Later time is not compared.
    until_ms: u64,
}

fn last_month() -> Month {
    Month::at(now_ms() - 24 * HOUR_MS, &Zone::default()).previous()
}

async fn start(file: &StatusPageFile, bus: Bus) -> Dashboard {
    let history = file.dir.path().join("history.sqlite");
    let args = ["--status-page", file.path(), "--history", history.to_str().unwrap()];
    Dashboard::start_over(bus, &args).await
}

impl Hub {
    /// Starts a hub at which two locations have seen random outages since before last month.
    async fn with_history(random: &mut fastrand::Rng) -> Self {
        let entries = [("One", &["a"][..], 1), ("Either", &["a", "b"], 1), ("All", &["c", "d"], 2)];
        let settings = Settings {
            entries: entries
                .map(|(name, checks, needed)| (name.into(), checks.into(), needed))
                .into(),
            target: "98",
            zone: "UTC",
            rules: json!([{"checks": "*", "places": 1, "hold_ms": 2 * HOUR_MS}]),
            checks: CHECKS[..4].iter().map(|check| (*check, 0)).collect(),
        };
        let file = StatusPageFile::absent();
        let dashboard =
            start(&file, Bus::open(resources_core::bus::BusConfig::in_memory("test"))).await;
        let (locations, until_ms) = (vec!["p".to_owned(), "q".to_owned()], now_ms() - 60_000);
        let mut hub = Self { file, dashboard, settings, locations, version: 0, until_ms };
        for location in hub.locations.clone() {
            for name in &CHECKS[..4] {
                let mut since_ms = last_month().time(&Zone::default()).start - 48 * HOUR_MS;
                for state in ["ok", "failed"].iter().cycle() {
                    let hours = if *state == "ok" { random.u64(20..200) } else { random.u64(1..5) };
                    let at_ms = (since_ms + hours * HOUR_MS).min(until_ms - 2 * HOUR_MS);
                    let item = json!({"name": name, "state": state, "since_ms": since_ms});
                    hub.report(&location, vec![item], at_ms).await;
                    if std::mem::replace(&mut since_ms, at_ms) == at_ms {
                        break;
                    }
                }
            }
        }
        hub.report_checks().await;
        hub.report_rules().await;
        hub.wait_for_history().await;
        hub.write_file().await;
        hub
    }

    async fn report(&mut self, location: &str, items: Vec<Value>, at_ms: u64) {
        self.version += 1;
        let mut sample = sample(location, self.version, &Value::Null);
        (sample["timestamp_ms"], sample["lists"][0]["items"]) = (at_ms.into(), items.into());
        publish(&self.dashboard, &sample).await;
    }

    async fn report_checks(&mut self) {
        let item = |(name, hold_ms): (&&str, &u64)| {
            let mut item = check(name, "ok", self.until_ms - HOUR_MS);
            item["facts"] = json!({"hold_ms": hold_ms.to_string()});
            item
        };
        let items: Vec<_> = self.settings.checks.iter().map(item).collect();
        for location in self.locations.clone() {
            self.report(&location, items.clone(), now_ms()).await;
        }
    }

    async fn report_rules(&self) {
        let heartbeat = json!({
            "hosts": [], "rules": [], "notifications": [], "known_since_ms": 0, "timestamp_ms": now_ms(),
            "sign_of_life": {"every_ms": 15_000, "check_rules": self.settings.rules, "time_zone": self.settings.zone},
        });
        crate::uptime::publish(&self.dashboard, Report::KEY, heartbeat).await;
        let has_rules = async || {
            let checks = self.dashboard.get("/api/v1/checks").await.json();
            checks["checks"][0]["places_needed"] == self.settings.rules[0]["places"]
        };
        eventually("the rules apply", has_rules).await;
        let has_zone = async || {
            let uptime = self.dashboard.get("/api/v1/checks/a/uptime").await.json();
            uptime["time_zone"] == self.settings.zone
        };
        eventually("the zone applies", has_zone).await;
    }

    /// Waits until history has everything that was published so far.
    async fn wait_for_history(&mut self) {
        let marker = format!("marker-{}", self.version);
        let item = check(&marker, "ok", now_ms());
        self.report("marker", vec![item], now_ms()).await;
        self.report("marker", Vec::new(), now_ms() + 1).await;
        let is_stored = async || {
            let status = async |path| {
                self.dashboard.get(&format!("/api/v1/checks/{marker}{path}")).await.status
            };
            (status("").await, status("/uptime").await) == (404, 200)
        };
        eventually("history has the marker", is_stored).await;
    }

    /// Writes the page's file, and waits until the page has it.
    async fn write_file(&mut self) {
        self.version += 1;
        let Settings { entries, target, zone, .. } = &self.settings;
        let mut text = format!("description = '{}'\ntime_zone = '{zone}'\n", self.version);
        if !target.is_empty() {
            writeln!(text, "target = {target}").unwrap();
        }
        for (name, checks, needed) in entries {
            writeln!(text, "[[show]]\nname = '{name}'\nchecks = {checks:?}\nneeded = {needed}")
                .unwrap();
        }
        for at in ["13T12:00:00Z", "14 12:00"] {
            writeln!(text, "[[note]]\nat = {}-{at}\ntext = 'Sorry'", last_month()).unwrap();
        }
        self.file.write(&text);
        let version = self.version.to_string();
        until(self.dashboard.address, "it has the file", |page| page["description"] == version)
            .await;
    }

    /// Makes a random edit, and returns what it has changed.
    async fn edit(&mut self, kind: u8, random: &mut fastrand::Rng) -> &'static str {
        let settings = &mut self.settings;
        let (name, checks, needed) = &mut settings.entries[random.usize(..3)];
        match kind {
            0 => {
                *checks = random.choose_multiple(CHECKS, 3)[random.usize(..3)..].to_vec();
                *needed = random.usize(1..=checks.len());
                "members"
            }
            1 => {
                *name = format!("{}-{}", name.split('-').next().unwrap(), self.version);
                "a name"
            }
            2 => {
                settings.target = random.choice(["", "50", "99.999"]).unwrap();
                // A zone east of UTC would end the running month if that has only hours left.
                settings.zone = random.choice(["America/New_York", "-10:00"]).unwrap();
                "the target and the zone"
            }
            3 => {
                let places = 3 - settings.rules[0]["places"].as_u64().unwrap();
                settings.rules = json!([{"checks": "*", "places": places, "hold_ms": random.u64(..3) * HOUR_MS}]);
                "the rules"
            }
            4 => {
                settings.checks.values_mut().for_each(|ms| *ms = random.u64(3..6) * HOUR_MS);
                "the failures"
            }
            5 => {
                settings.checks.remove(CHECKS[random.usize(1..4)]);
                "the checks"
            }
            _ => {
                let (host, renamed) = (self.locations.remove(0), format!("r{}", self.version));
                let successor = (kind == 6).then_some(&renamed);
                let removal =
                    json!({"host": host, "successor": successor, "timestamp_ms": now_ms()});
                crate::uptime::publish(&self.dashboard, &format!("{host}.removal"), removal).await;
                self.locations.push(renamed);
                "a location"
            }
        }
    }

    async fn apply(&mut self) {
        self.report_checks().await;
        self.report_rules().await;
        self.wait_for_history().await;
        self.write_file().await;
    }

    /// Everything that the page, its report and the API say about the time until `until_ms`, with each
    /// entry under its first name.
    async fn past(&self) -> Vec<String> {
        let get = async |path: &str| {
            let mut text = String::from_utf8(self.dashboard.get(path).await.whole()).unwrap();
            for (name, ..) in &self.settings.entries {
                let first = name.split('-').next().unwrap();
                text =
                    text.replace(name, first).replace(&name.to_lowercase(), &first.to_lowercase());
            }
            text
        };
        let page: Value = serde_json::from_str(&get("/status/status.json").await).unwrap();
        let mut past = Vec::new();
        for month in page["entries"]
            .as_array()
            .unwrap()
            .iter()
            .flat_map(|it| it["months"].as_array().unwrap())
        {
            let running = json!([month["from_ms"], month["outages"], month["total"]["down_ms"]]);
            past.push(if month["is_running"] == true { &running } else { month }.to_string());
        }
        past.extend(
            ["incidents", "older_incidents", "announcements"].map(|key| page[key].to_string()),
        );
        let report = get(&format!("/status/report.html?month={}", last_month())).await;
        past.push(report[report.find("<table>").unwrap()..].to_owned());
        let feed = get("/status/feed.atom").await;
        past.extend(
            feed.lines()
                .filter(|it| it.starts_with("<id>") || it.starts_with("<published>"))
                .map(Into::into),
        );
        let query = format!("check=a,b,c,d&month={}&format=csv", last_month());
        past.push(get(&format!("/api/v1/uptime?{query}")).await);
        let outages = get(&format!("/api/v1/outages?{query}")).await;
        past.extend(outages.lines().map(|it| it.split(',').take(5).collect()));
        past.sort();
        past
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn no_edit_changes_the_past() {
    let mut random = fastrand::Rng::with_seed(7);
    let mut hub = Hub::with_history(&mut random).await;
    let past = hub.past().await;
    assert!(
        past.iter().any(|it| it.contains("incident-"))
            && past.iter().any(|it| it.contains("Sorry"))
    );
    let mut kinds: Vec<u8> = (0..8).chain([0, 0, 3]).collect();
    random.shuffle(&mut kinds);
    for kind in kinds {
        let before = hub.settings.clone();
        let edited = hub.edit(kind, &mut random).await;
        hub.apply().await;
        assert_eq!(hub.past().await, past, "after an edit of {edited}");
        if random.u8(..3) == 0 {
            hub.settings = before;
            hub.apply().await;
            assert_eq!(hub.past().await, past, "after undoing an edit of {edited}");
        }
        if random.bool() {
            let bus = hub.dashboard.stop().await;
            hub.dashboard = start(&hub.file, bus).await;
            // The feed waits for the first reading of history.
            hub.dashboard.get("/status/feed.atom").await;
            assert_eq!(hub.past().await, past, "after an edit of {edited} and a restart");
        }
    }
    hub.dashboard.stop().await;
}

#[tokio::test]
async fn an_entry_keeps_the_time_of_a_host_that_is_removed_before_or_after_it_is_replaced() {
    let entry =
        |host: &str| format!("description = '{host}'\n[[show]]\nname = 'Shop'\nhost = '{host}'");
    let send = async |dashboard: &Dashboard, sequence, minutes_ago: u64, uptime_minutes: u64| {
        let mut sample = sample("old", sequence, &Value::Null);
        (sample["timestamp_ms"], sample["lists"]) =
            ((now_ms() - minutes_ago * 60_000).into(), json!([]));
        sample["uptime_seconds"] = (uptime_minutes * 60).into();
        publish(dashboard, &sample).await;
    };
    let past = |page: &Value| {
        let total = &page["entries"][0]["uptime"][0]["total"];
        json!([page["incidents"], total["down_ms"], total["up_ms"].as_u64() >= Some(20 * 60_000)])
    };
    let is_whole = |page: &Value| past(page)[1].as_u64() > Some(0) && past(page)[2] == true;
    for steps in [
        ["replace", "remove", "return"],
        ["remove", "return", "replace"],
        ["remove", "typo", "return"],
    ] {
        let file = StatusPageFile::new(&entry("old"));
        let mut dashboard =
            start(&file, Bus::open(resources_core::bus::BusConfig::in_memory("test"))).await;
        // The host reboots, and is down for 80 minutes.
        for (sequence, (ago, uptime)) in (1..).zip([(150, 10), (140, 20), (60, 0), (50, 10)]) {
            send(&dashboard, sequence, ago, uptime).await;
        }
        let before = past(&until(dashboard.address, "it has the past", is_whole).await);
        assert!(before[0][0]["until_ms"].is_u64(), "{before}");
        for step in steps {
            match step {
                "replace" => file.write(&entry("new")),
                "typo" => {
                    let bus = dashboard.stop().await;
                    file.write("[[show");
                    dashboard = start(&file, bus).await;
                    let record = file.dir.path().join("history.pages.json");
                    let is_off = async || {
                        !std::fs::read_to_string(&record).unwrap().contains(r#""is_shown":true"#)
                    };
                    eventually("the entry is off", is_off).await;
                    file.write(&entry("old"));
                }
                "remove" => {
                    let removal = json!({"host": "old", "timestamp_ms": now_ms()});
                    crate::uptime::publish(&dashboard, "old.removal", removal).await;
                }
                _ => send(&dashboard, 5, 0, 60).await,
            }
            let status = if matches!(step, "remove" | "typo") { 404 } else { 200 };
            let is_stored =
                async || dashboard.get("/api/v1/hosts/old/uptime").await.status == status;
            eventually("history has followed", is_stored).await;
            dashboard = start(&file, dashboard.stop().await).await;
            // The feed waits for the first reading of history.
            dashboard.get("/status/feed.atom").await;
            let after = past(&dashboard.get("/status/status.json").await.json());
            assert_eq!(after, before, "after {step} of {steps:?}");
        }
        dashboard.stop().await;
    }
}

#[tokio::test]
async fn a_host_that_is_renamed_to_the_name_in_an_entry_brings_no_past_into_it() {
    let entry =
        |host: &str| format!("description = '{host}'\n[[show]]\nname = 'Shop'\nhost = '{host}'");
    let file = StatusPageFile::new(&entry("first"));
    let dashboard =
        start(&file, Bus::open(resources_core::bus::BusConfig::in_memory("test"))).await;
    until(dashboard.address, "it has the entry", |page| page["description"] == "first").await;
    file.write(&entry("web"));
    until(dashboard.address, "it has the edit", |page| page["description"] == "web").await;
    let began_ms = now_ms();
    eventually("a millisecond has passed", async || now_ms() > began_ms).await;
    for (sequence, at_ms) in [(1, began_ms), (2, now_ms())] {
        let mut sample = sample("spare", sequence, &Value::Null);
        (sample["timestamp_ms"], sample["lists"]) = (at_ms.into(), json!([]));
        publish(&dashboard, &sample).await;
    }
    let has_uptime = async |host: &str| {
        dashboard.get(&format!("/api/v1/hosts/{host}/uptime")).await.status == 200
    };
    eventually("history has the host", async || has_uptime("spare").await).await;
    let renamed_ms = now_ms();
    let rename = json!({"host": "spare", "successor": "web", "timestamp_ms": renamed_ms});
    crate::uptime::publish(&dashboard, "spare.removal", rename).await;
    eventually("history has the rename", async || has_uptime("web").await).await;
    let dashboard = start(&file, dashboard.stop().await).await;
    // The feed waits for the first reading of history.
    dashboard.get("/status/feed.atom").await;
    let page = dashboard.get("/status/status.json").await.json();
    let up_ms = page["entries"][0]["uptime"][0]["total"]["up_ms"].as_u64().unwrap_or(0);
    let record = std::fs::read_to_string(file.dir.path().join("history.pages.json")).unwrap();
    assert!(
        up_ms <= now_ms() - renamed_ms && record.contains(&format!("[{renamed_ms},")),
        "{record}"
    );
    dashboard.stop().await;
}

#[tokio::test]
async fn a_check_is_up_since_before_its_checker_restarted() {
    let dashboard = Dashboard::start(&["--history", "memory"]).await;
    let (up_ms, restarted_ms) = (now_ms() - 48 * HOUR_MS, now_ms() - 1_000);
    let mut before = sample("place", 1, &check("shop", "ok", up_ms));
    before["timestamp_ms"] = (restarted_ms - 60_000).into();
    publish(&dashboard, &before).await;
    publish(&dashboard, &sample("place", 2, &check("shop", "ok", restarted_ms))).await;
    let has_age = async || {
        let shop = dashboard.get("/api/v1/checks/shop").await.json();
        shop["places"][0]["since_ms"] == restarted_ms && shop["since_ms"] == up_ms
    };
    eventually("it has been up for two days", has_age).await;
    dashboard.stop().await;
}

#[tokio::test]
async fn without_its_earlier_settings_a_report_is_an_error_and_their_file_stays() {
    let file = StatusPageFile::new(SHOP);
    let record = file.dir.path().join("history.pages.json");
    std::fs::write(&record, "{").unwrap();
    let dashboard =
        start(&file, Bus::open(resources_core::bus::BusConfig::in_memory("test"))).await;
    assert_eq!(dashboard.get("/status/report.html").await.status, 503);
    assert_eq!(dashboard.get("/status/").await.status, 200);
    dashboard.stop().await;
    assert_eq!(std::fs::read(record).unwrap(), b"{");
}

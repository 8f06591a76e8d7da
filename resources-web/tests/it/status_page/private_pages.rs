//! Tests that a lost, broken or replaced page shows nothing to the wrong visitors.

use std::path::Path;

use super::*;

const SECRET: &str = "0123456789abcdef0123456789abcdef";

async fn start(file: &StatusPageFile) -> Dashboard {
    let [history, settings] = ["history.sqlite", "settings"].map(|it| file.dir.path().join(it));
    let [history, settings] = [&history, &settings].map(|path| path.to_str().unwrap());
    let args = ["--status-page", file.path(), "--history", history, "--settings-dir", settings];
    Dashboard::start_personal(&[&args[..], &["--status-listen", "127.0.0.1:0"]].concat()).await
}

async fn post(dashboard: &Dashboard, path: &str, body: Value) -> (u16, Value) {
    let headers = [("content-type", "application/json")];
    let response =
        dashboard.send("POST", &format!("/api/v1/{path}"), &headers, &body.to_string()).await;
    (response.status, response.json())
}

async fn set(dashboard: &Dashboard, path: &[&str], value: Value) -> u16 {
    post(dashboard, "settings/status/changes", json!({"edits": [{"path": path, "value": value}]}))
        .await
        .0
}

fn show() -> Value {
    json!([{"check": "shop", "name": "Shop"}])
}

#[tokio::test]
async fn entries_stay_private_without_either_file() {
    let file = StatusPageFile::new(&format!("{SHOP}[page.b]\nsecret = '{SECRET}'"));
    let dashboard = start(&file).await;
    assert_eq!(set(&dashboard, &["secret"], format!("x{SECRET}").into()).await, 400);
    assert_eq!(set(&dashboard, &["page", "b", "show"], show()).await, 200);
    assert_eq!(dashboard.get(&format!("/status/p/{SECRET}/")).await.status, 200);
    dashboard.stop().await;

    file.write("");
    let dashboard = start(&file).await;
    assert_eq!(dashboard.get("/status/p/b/").await.status, 404);
    dashboard.stop().await;
}

/// Replaces the dashboard's file with `text`.
fn store(file: &StatusPageFile, text: &str) {
    let dir = file.dir.path().join("settings/status");
    std::fs::create_dir_all(&dir).unwrap();
    std::fs::write(dir.join("new"), text).unwrap();
    std::fs::rename(dir.join("new"), dir.join("status.toml")).unwrap();
}

/// Stores an entry of the page `b` as the dashboard did before 0.6.0, without `private`.
fn store_old_entry(file: &StatusPageFile) {
    store(file, "[[page.b.show]]\ncheck = 'pay'\nname = 'Pay'");
}

#[tokio::test]
async fn stored_entries_are_marked_private_once() {
    let private = format!("[page.b]\nsecret = '{SECRET}'\n");
    let file = StatusPageFile::new(&private);
    store_old_entry(&file);
    for (text, status) in [(&*private, 200), ("", 404), (&private, 200)] {
        file.write(text);
        let dashboard = start(&file).await;
        assert_eq!(dashboard.get("/status/p/b/").await.status, 404, "{text}");
        assert_eq!(dashboard.get(&format!("/status/p/{SECRET}/")).await.status, status);
        let log = dashboard.get("/api/v1/settings/status/changes").await.json();
        let changes = log["changes"].as_array().unwrap().iter();
        assert_eq!(changes.filter(|it| it["by"] == "resources-web").count(), 1, "{log}");
        dashboard.stop().await;
    }
}

#[tokio::test]
async fn stored_entries_are_off_after_the_upgrade_until_the_file_tells_whether_they_are_private() {
    let private = format!("[page.b]\nsecret = '{SECRET}'\n");
    let unusable = [
        format!("{private}[[show]]\ncheck = 'pay'\nname = 'Pay'"),
        format!("title = \n{private}"),
        private.replace('\'', ""),
        private.replace("ret", "rte"),
    ];
    for (corrected, expected) in [(&*private, [404, 200]), (SHOP, [200, 404])] {
        let files = unusable.iter().map(|text| StatusPageFile::new(text));
        for file in files.chain([StatusPageFile::absent()]) {
            store_old_entry(&file);
            let off = [404, 404];
            for (text, expected) in [(None, off), (Some(""), off), (Some(corrected), expected)] {
                text.inspect(|text| file.write(text));
                let dashboard = start(&file).await;
                for (key, status) in ["b", SECRET].into_iter().zip(expected) {
                    let found = dashboard.get(&format!("/status/p/{key}/")).await.status;
                    assert_eq!(found, status, "{key} with {text:?}");
                }
                dashboard.stop().await;
            }
        }
    }
}

#[tokio::test]
async fn stored_entries_stay_off_when_they_return_while_the_file_is_missing() {
    for at_first in [None, Some("[[page")] {
        let file = StatusPageFile::absent();
        at_first.inspect(|broken| store(&file, broken));
        start(&file).await.stop().await;
        store_old_entry(&file);
        let dashboard = start(&file).await;
        for page in [json!({"show": show()}), Value::Null, json!({"show": show()})] {
            assert_eq!(set(&dashboard, &["page", "b"], page).await, 200);
            assert_eq!(dashboard.get("/status/p/b/").await.status, 404, "{at_first:?}");
        }
        dashboard.stop().await;
    }
}

#[tokio::test]
async fn a_page_that_is_published_beside_a_missing_file_stays_public() {
    let file = StatusPageFile::absent();
    let settings = file.dir.path().join("settings");
    let args = ["--status-page", file.path(), "--settings-dir", settings.to_str().unwrap()];
    let dashboard = Dashboard::start_personal(&args).await;
    assert_eq!(set(&dashboard, &["show"], show()).await, 200);
    dashboard.stop().await;
    let dashboard = Dashboard::start_personal(&args).await;
    assert_eq!(dashboard.get("/status/").await.status, 200);
    dashboard.stop().await;
}

#[tokio::test]
async fn the_files_entries_stay_private_without_the_dashboards_settings_until_they_are_published() {
    let file = StatusPageFile::new("");
    let dashboard = start(&file).await;
    assert_eq!(set(&dashboard, &["secret"], SECRET.into()).await, 200);
    file.write(SHOP);
    let warnings = async |dashboard: &Dashboard| {
        dashboard.get("/api/v1/settings/status").await.json()["warnings"].to_string()
    };
    eventually("it is refused", async || warnings(&dashboard).await.contains("is off")).await;
    assert!(!warnings(&dashboard).await.contains("no link"));
    dashboard.stop().await;

    std::fs::remove_dir_all(file.dir.path().join("settings")).unwrap();
    let history = file.dir.path().join("history.sqlite");
    let args = ["--status-page", file.path(), "--history", history.to_str().unwrap()];
    let without_settings = Dashboard::start(&args).await;
    assert_eq!(without_settings.get("/status/").await.status, 404);
    without_settings.stop().await;

    let dashboard = start(&file).await;
    assert_eq!(dashboard.get("/status/").await.status, 404);
    assert!(warnings(&dashboard).await.contains("untick Private"));
    for (private, status) in [(false.into(), 200), (Value::Null, 404)] {
        assert_eq!(set(&dashboard, &["private"], private).await, 200);
        assert_eq!(dashboard.get("/status/").await.status, status);
    }
    dashboard.stop().await;

    for text in [&format!("private = false\n{SHOP}"), SHOP] {
        file.write(text);
        let dashboard = start(&file).await;
        assert_eq!(dashboard.get("/status/").await.status, 200, "{text}");
        dashboard.stop().await;
    }
}

#[tokio::test]
async fn entries_are_marked_private_when_the_file_makes_their_page_private() {
    let file = StatusPageFile::new("");
    store_old_entry(&file);
    let dashboard = start(&file).await;
    assert_eq!(dashboard.get("/status/p/b/").await.status, 200);
    file.write(&format!("[page.b]\nsecret = '{SECRET}'"));
    let is_marked = async || {
        dashboard.get("/api/v1/settings/status").await.json()["page"]["page"]["b"]["private"]
            == true
    };
    eventually("the page is marked", is_marked).await;
    dashboard.stop().await;
}

#[tokio::test]
async fn a_page_is_off_while_only_the_dashboard_keeps_the_files_entries_private() {
    let file = StatusPageFile::new("");
    let dashboard = start(&file).await;
    assert_eq!(set(&dashboard, &["secret"], SECRET.into()).await, 200);
    dashboard.stop().await;
    for (text, status) in [(SHOP.to_owned(), 404), (format!("private = true\n{SHOP}"), 200)] {
        file.write(&text);
        let dashboard = start(&file).await;
        assert_eq!(dashboard.get("/status/").await.status, 404);
        assert_eq!(dashboard.get(&format!("/status/p/{SECRET}/")).await.status, status);
        let settings = dashboard.get("/api/v1/settings/status").await;
        assert_eq!(settings.text().contains("add `private = true`"), status == 404);
        dashboard.stop().await;
    }
}

#[tokio::test]
async fn a_mistyped_secret_in_the_dashboards_file_publishes_nothing() {
    for text in [
        format!("secert = '{SECRET}'\n{SHOP}"),
        format!("{SHOP}[[show]]\nhost = 'a'\nname = 'A'\nsecret = '{SECRET}'"),
    ] {
        let file = StatusPageFile::new("");
        store(&file, &text);
        let dashboard = start(&file).await;
        assert_eq!(dashboard.get("/status/").await.status, 404, "{text}");
        dashboard.stop().await;
    }
}

/// An operator's file with entries of the main page and of the page `b`.
fn two_pages() -> StatusPageFile {
    StatusPageFile::new(&format!("{SHOP}[[page.b.show]]\ncheck = 'pay'\nname = 'Pay'"))
}

async fn statuses(dashboard: &Dashboard) -> [u16; 2] {
    [dashboard.get("/status/").await.status, dashboard.get("/status/p/b/").await.status]
}

#[tokio::test]
async fn the_files_entries_are_off_after_the_upgrade_until_the_dashboards_file_is_corrected() {
    let private = format!("title = 'Ours'\n[page.b]\nsecret = '{SECRET}'\n");
    for broken in [
        format!("secert = '{SECRET}'"),
        format!("secret = {SECRET}"),
        private.replace("ret", "rte"),
        private.replace("[page.b]", "[[page.b]]"),
        private.replace(".b", ""),
        format!("{private}time_zone = 'Nowhere'"),
    ] {
        for (corrected, expected) in [(&*private, [200, 404]), ("title = 'Ours'", [200, 200])] {
            let file = two_pages();
            store(&file, &broken);
            start(&file).await.stop().await;
            let dashboard = start(&file).await;
            assert_eq!(statuses(&dashboard).await, [404, 404], "{broken}");
            store(&file, corrected);
            eventually("it is read", async || statuses(&dashboard).await == expected).await;
            dashboard.stop().await;
        }
    }
}

#[tokio::test]
async fn deleting_a_dashboards_file_that_was_never_read_publishes_nothing() {
    let file = two_pages();
    store(&file, &format!("secert = '{SECRET}'"));
    start(&file).await.stop().await;
    std::fs::remove_dir_all(file.dir.path().join("settings")).unwrap();
    let dashboard = start(&file).await;
    assert_eq!(statuses(&dashboard).await, [404, 404]);
    assert_eq!(set(&dashboard, &["page", "b", "private"], false.into()).await, 200);
    assert_eq!(statuses(&dashboard).await, [404, 200]);
    dashboard.stop().await;
}

/// Serves the main page from the operator's file and the page `b` from the dashboard's, each with
/// `privacy` in the other file. Leaves the records that 0.6.0 had.
async fn served_by_0_6(privacy: [&str; 2]) -> StatusPageFile {
    let file = StatusPageFile::new(&format!(
        "{}\n{SHOP}[page.b]\n{}\n[[page.b.show]]\ncheck = 'pay'\nname = 'Pay'",
        privacy[0], privacy[1]
    ));
    let dashboard = start(&file).await;
    let record = file.dir.path().join("history.pages.json");
    eventually("the pages are recorded", async || record.exists()).await;
    dashboard.stop().await;
    let mut past: Value = serde_json::from_slice(&std::fs::read(&record).unwrap()).unwrap();
    past.as_object_mut().unwrap().remove("is_from_before_upgrade");
    std::fs::write(&record, past.to_string()).unwrap();
    std::fs::remove_file(record.with_file_name("history.closed-pages")).unwrap();
    file.write(&format!("{SHOP}[page.b]\n{}", privacy[1]));
    store(&file, &format!("{}\n[[page.b.show]]\ncheck = 'pay'\nname = 'Pay'", privacy[0]));
    file
}

#[tokio::test]
async fn a_file_that_is_emptied_around_the_upgrade_publishes_nothing() {
    let secrets = [format!("secret = '{SECRET}'"), format!("secret = 'b{SECRET}'")];
    let (linked, unlinked) = ([&*secrets[0], &*secrets[1]], ["private = true"; 2]);
    let (empty, broken_at_first) = (&[""][..], &["titel = 1", ""][..]);
    for (privacy, texts, status) in [
        (linked, empty, 404),
        (linked, broken_at_first, 404),
        (unlinked, broken_at_first, 404),
        (["", ""], empty, 200),
    ] {
        let (without_dashboards, without_operators) =
            (served_by_0_6(privacy).await, served_by_0_6(privacy).await);
        for text in texts {
            store(&without_dashboards, text);
            without_operators.write(text);
            for (file, path) in
                [(&without_dashboards, "/status/"), (&without_operators, "/status/p/b/")]
            {
                let dashboard = start(file).await;
                assert_eq!(dashboard.get(path).await.status, status, "{path} {privacy:?} {text}");
                dashboard.stop().await;
            }
        }
    }
}

/// Does to the status pages' files what a restore of `resources up`'s data does.
fn restore(up: &StatusPageFile, hub: &StatusPageFile) {
    let (work, root) = (tempfile::tempdir().unwrap(), hub.dir.path());
    let unpacked = |path: &Path| work.path().join(path.file_name().unwrap());
    let files = ["history.pages.json", "history.closed-pages", "settings/status/status.toml"];
    for file in files.map(Path::new) {
        std::fs::copy(up.dir.path().join(file), unpacked(file)).ok();
    }
    let (history, dir) = (root.join("history.sqlite"), root.join("settings/status"));
    resources_status::keep_pages_closed(&history, &dir, unpacked).unwrap();
    for file in files.map(Path::new).into_iter().filter(|file| unpacked(file).exists()) {
        std::fs::copy(unpacked(file), root.join(file)).unwrap();
    }
}

/// A hub whose main page is off, as only the dashboard makes the file's entries private.
async fn hub_with_refused_page() -> StatusPageFile {
    let hub = StatusPageFile::new(SHOP);
    store(&hub, &format!("secret = '{SECRET}'"));
    start(&hub).await.stop().await;
    hub
}

#[tokio::test]
async fn a_restore_opens_neither_the_hubs_private_pages_nor_those_of_the_backup() {
    let (of_main, of_b) = (format!("secret = '{SECRET}'"), format!("secret = 'b{SECRET}'"));
    let old = served_by_0_6(["", &of_b]).await;
    let [closed, waiting] = [served_by_0_6(["", &of_b]).await, served_by_0_6(["", &of_b]).await];
    for (up, text) in [(&closed, ""), (&waiting, "titel = 1")] {
        up.write(text);
        start(up).await.stop().await;
    }
    let damaged = served_by_0_6(["", "private = true"]).await;
    std::fs::write(damaged.dir.path().join("history.closed-pages"), "{").unwrap();
    let without_past = served_by_0_6(["", &of_b]).await;
    std::fs::write(without_past.dir.path().join("history.pages.json"), "{").unwrap();
    let without_settings = served_by_0_6(["", ""]).await;
    std::fs::remove_dir_all(without_settings.dir.path().join("settings")).unwrap();
    for (number, up) in [old, closed, waiting, damaged, without_past].iter().enumerate() {
        for hub in [hub_with_refused_page().await, served_by_0_6([&of_main, ""]).await] {
            restore(up, &hub);
            restore(&without_settings, &hub);
            for _ in 0..2 {
                let dashboard = start(&hub).await;
                assert_eq!(statuses(&dashboard).await, [404, 404], "backup {number}");
                dashboard.stop().await;
            }
            let dashboard = start(&hub).await;
            for path in [&["private"][..], &["page", "b", "private"]] {
                assert_eq!(set(&dashboard, path, false.into()).await, 200);
            }
            assert_eq!(statuses(&dashboard).await, [200, 200], "backup {number}");
            dashboard.stop().await;
        }
    }
}

#[tokio::test]
async fn a_restore_leaves_public_pages_on_whatever_the_backup_had_under_their_names() {
    let hub = StatusPageFile::new(SHOP);
    store(&hub, "title = 'Ours'");
    start(&hub).await.stop().await;
    let up = served_by_0_6([&format!("secret = '{SECRET}'"), ""]).await;
    store_old_entry(&up);
    restore(&up, &hub);
    let dashboard = start(&hub).await;
    assert_eq!(statuses(&dashboard).await, [200, 200]);
    dashboard.stop().await;
}

#[tokio::test]
async fn what_one_side_of_a_restore_publishes_opens_nothing_of_the_other() {
    let secret = format!("secret = '{SECRET}'");
    let note = "note = [{ at = 2026-01-31 18:05:00, text = 'Late' }]";
    for (privacy, stored, of_hub) in [
        ("", "private = false", "private = true"),
        (&*secret, note, ""),
        (&*secret, "show = [{ check = 'pay', name = 'Pay' }]", "private = false"),
    ] {
        let up = served_by_0_6([privacy, ""]).await;
        store(&up, stored);
        let hub = StatusPageFile::new(&format!("{of_hub}\n{SHOP}"));
        start(&hub).await.stop().await;
        restore(&up, &hub);
        let dashboard = start(&hub).await;
        assert_eq!(dashboard.get("/status/").await.status, 404, "{stored}");
        let settings = dashboard.get("/api/v1/settings/status").await.json();
        assert!(settings["mistake"].is_null(), "{settings}");
        dashboard.stop().await;
    }
}

#[tokio::test]
async fn a_record_from_before_a_return_to_0_6_opens_no_page() {
    let file = served_by_0_6([&format!("secret = '{SECRET}'"), ""]).await;
    std::fs::write(file.dir.path().join("history.closed-pages"), r#"{"names":[]}"#).unwrap();
    store_old_entry(&file);
    let dashboard = start(&file).await;
    assert_eq!(statuses(&dashboard).await, [404, 200]);
    dashboard.stop().await;
}

#[tokio::test]
async fn a_damaged_record_opens_no_page_and_is_kept() {
    let file = hub_with_refused_page().await;
    store(&file, "");
    let record = file.dir.path().join("history.closed-pages");
    std::fs::write(&record, "{").unwrap();
    let dashboard = start(&file).await;
    assert_eq!(dashboard.get("/status/").await.status, 404);
    let settings = dashboard.get("/api/v1/settings/status").await;
    assert!(settings.text().contains("closed-pages cannot be read"), "{}", settings.text());
    dashboard.stop().await;
    assert_eq!(std::fs::read_to_string(record).unwrap(), "{");
}

#[tokio::test]
async fn the_change_log_shows_which_pages_were_private_before_the_upgrade() {
    let file = StatusPageFile::new("");
    let dashboard = start(&file).await;
    assert_eq!(set(&dashboard, &["private"], true.into()).await, 200);
    dashboard.stop().await;
    std::fs::remove_file(file.dir.path().join("history.closed-pages")).unwrap();
    store(&file, "");
    file.write(&format!("{SHOP}[[page.b.show]]\ncheck = 'pay'\nname = 'Pay'"));
    let dashboard = start(&file).await;
    assert_eq!(statuses(&dashboard).await, [404, 200]);
    dashboard.stop().await;
}

#[tokio::test]
async fn a_new_page_is_public_while_stored_ones_wait_for_the_missing_file() {
    let file = StatusPageFile::absent();
    store_old_entry(&file);
    let dashboard = start(&file).await;
    assert_eq!(set(&dashboard, &["show"], show()).await, 200);
    assert_eq!(statuses(&dashboard).await, [200, 404]);
    dashboard.stop().await;
}

#[tokio::test]
async fn pages_return_without_a_restart_when_an_error_no_longer_hides_their_privacy() {
    let file = two_pages();
    let dashboard = start(&file).await;
    assert_eq!(set(&dashboard, &["title"], "Ours".into()).await, 200);
    dashboard.stop().await;
    std::fs::remove_file(file.dir.path().join("history.closed-pages")).unwrap();
    store(&file, "title = 'Ours'\nx =");
    let dashboard = start(&file).await;
    assert_eq!(statuses(&dashboard).await, [404, 404]);
    store(&file, "title = 'Ours'\nx = 1");
    eventually("they return", async || statuses(&dashboard).await == [200, 200]).await;
    dashboard.stop().await;
}

#[tokio::test]
async fn public_pages_stay_on_after_the_upgrade_beside_an_empty_or_conflicting_dashboards_file() {
    for stored in ["# Edited in the dashboard.\n", SHOP, "time_zone = 'Nowhere'\ntitle = 'Ours'"] {
        let file = two_pages();
        store(&file, stored);
        let dashboard = start(&file).await;
        assert_eq!(statuses(&dashboard).await, [200, 200], "{stored}");
        dashboard.stop().await;
    }
}

#[tokio::test]
async fn a_removed_page_leaves_neither_its_domain_nor_its_notices_to_another() {
    let file = StatusPageFile::new(SHOP);
    let dashboard = start(&file).await;
    let page = json!({"title": "First", "domains": "a.example", "show": show()});
    assert_eq!(set(&dashboard, &["page", "a"], page).await, 200);
    for (page, is_shown) in [("a", true), ("b", false)] {
        let maintenance = json!({
            "host": "resources.checks", "for_ms": 3_600_000, "by": "me", "maintenance": true,
            "notice": format!("For {page}"), "status_page": page,
        });
        let (status, silence) = post(&dashboard, "silences", maintenance).await;
        assert_eq!((status, silence["warning"].is_null()), (201, is_shown), "{silence}");
    }
    let has_notice = async || dashboard.get("/status/p/a/").await.text().contains("For a");
    eventually("it has its notice", has_notice).await;

    assert_eq!(set(&dashboard, &["page", "a"], Value::Null).await, 200);
    assert_eq!(
        set(&dashboard, &["page", "a"], json!({"title": "Second", "show": show()})).await,
        200
    );
    let page = dashboard.get("/status/p/a/status.json").await.json();
    assert!(page["maintenance"][0].is_object() && !page.to_string().contains("For a"), "{page}");
    dashboard.stop().await;

    let dashboard = start(&file).await;
    let visit = async |host: &str, path: &str, accept: &str| {
        let headers = [("host", host), ("accept", accept)];
        let response = send_to(dashboard.status_address.unwrap(), "GET", path, &headers, "").await;
        (response.status, response.text().to_owned())
    };
    assert_eq!(visit("other.example", "/", "text/html").await.0, 200);
    let (status, text) = visit("a.example", "/", "text/html").await;
    assert!(status == 404 && text.starts_with("<!doctype html>"), "{text}");
    for path in [&format!("/p/{SECRET}/report.html"), "/nothing"] {
        assert_eq!(visit("other.example", path, "text/html,*/*").await, (status, text.clone()));
    }
    assert!(visit("a.example", "/status.json", "*/*").await.1.starts_with(r#"{"error":"#));
    dashboard.stop().await;
}

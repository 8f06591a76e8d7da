use std::fs;

use rusqlite::Connection;
use tempfile::TempDir;

use crate::tests::parser;
use crate::{Converted, Targets};

const VERSION_1: &str = r#"
PRAGMA journal_mode = WAL;
CREATE TABLE notification (config); INSERT INTO notification VALUES ('hunter');
CREATE TABLE proxy (id, protocol, host, port, auth, username, password, active);
INSERT INTO proxy VALUES (1, 'socks4', 'a', 1, 0, NULL, NULL, 1), (2, 'socks', 'a', 1, 1, 'anna', 'hunter@%', 1);
CREATE TABLE monitor (
  id INTEGER PRIMARY KEY, name, type, active DEFAULT 1, parent, interval DEFAULT 60, timeout DOUBLE DEFAULT 0,
  url DEFAULT 'https://', hostname, port, keyword, invert_keyword DEFAULT 0, maxretries DEFAULT 0,
  ignore_tls DEFAULT 0, upside_down DEFAULT 0, maxredirects DEFAULT 10, method DEFAULT 'GET', body, headers,
  accepted_statuscodes_json DEFAULT '["200-299"]', auth_method, basic_auth_user, basic_auth_pass, proxy_id,
  dns_resolve_type, dns_resolve_server, push_token, json_path, expected_value, resend_interval DEFAULT 0,
  retry_interval DEFAULT 0, expiry_notification DEFAULT 0, mqtt_topic DEFAULT 'x'
);"#;

const VERSION_2: &str = "
ALTER TABLE monitor ADD json_path_operator; ALTER TABLE monitor ADD ping_count DEFAULT 1;
ALTER TABLE monitor ADD conditions DEFAULT '[]'; ALTER TABLE monitor ADD ip_family;
ALTER TABLE monitor ADD bearer_token; ALTER TABLE monitor ADD newer_column DEFAULT 'usual';
ALTER TABLE monitor ADD smtp_security; ALTER TABLE monitor ADD domain_expiry_notification;";

/// The database of a running Kuma, whose monitors are still in the write-ahead log.
fn running(statements: &[&str]) -> (TempDir, Connection) {
    let dir = tempfile::Builder::new().prefix("a b?#%").tempdir().unwrap();
    let connection = Connection::open(dir.path().join("kuma.db")).unwrap();
    statements.iter().for_each(|statement| connection.execute_batch(statement).unwrap());
    (dir, connection)
}

fn of(dir: &TempDir) -> Converted {
    let converted =
        crate::convert(&dir.path().join("kuma.db"), &Targets::default(), &parser).unwrap();
    converted.keeps_secrets();
    converted
}

#[test]
fn the_monitors_of_version_1_are_converted_or_listed() {
    let (dir, _kuma) = running(&[
        VERSION_1,
        r#"
INSERT INTO monitor (name, type, url, keyword, invert_keyword, method, body, headers, auth_method, basic_auth_user,
  basic_auth_pass, accepted_statuscodes_json, maxredirects, ignore_tls, maxretries, resend_interval)
VALUES ('Shop', 'keyword', 'https://shop', 'error', 1, 'POST', '{}', '{"X-Id": 7}', 'basic', 'anna', 'hunter',
  '["200-299", "300-399", "401"]', 0, 1, 3, 5);
INSERT INTO monitor (name, type, url, json_path, expected_value, timeout, basic_auth_user) VALUES
  ('api', 'json-query', 'http://api', '$.data[0].up', 'true', 2.5, 'unused'),
  ('sum', 'json-query', 'http://api', '$sum(items)', '1', 48, NULL);
INSERT INTO monitor (id, name, type, active, parent, hostname, port, dns_resolve_server, dns_resolve_type) VALUES
  (10, 'Old', 'group', 0, NULL, NULL, NULL, NULL, NULL), (11, 'db', 'port', 1, 10, '::1', 5432, '1.1.1.1', 'A'),
  (12, 'router', 'ping', 0, NULL, 'router', NULL, NULL, NULL), (13, 'ptr', 'dns', 1, 13, '192.0.2.1', 53, '::1', 'PTR');
INSERT INTO monitor (name, type, url, upside_down, push_token, auth_method, proxy_id, headers) VALUES
  ('backup', 'push', NULL, 0, 'hunter', NULL, NULL, NULL), ('closed', 'http', 'http://a', 1, NULL, NULL, NULL, NULL),
  ('https://windows/hunter', 'http', 'http://a', 0, NULL, 'ntlm', 1, NULL), ('broken', 'http', 'http://a', 0, NULL, NULL, NULL, 'hunter');
"#,
    ]);
    let converted = of(&dir);
    assert_eq!(
        converted.table("shop"),
        r#"url = "https://shop"
method = "POST"
verify = false
redirects = 0
status = ["200-399", 401]
headers = { X-Id = "7", Accept = "text/html,application/xml;q=0.9,*/*;q=0.8", Content-Type = "application/json" }
user = "anna"
password = "hunter"
body = "{}"
lacks = ["error"]
every = "1m"
timeout = "48s"
failures = 4
display_name = "Shop"
max_body = "64MiB""#
    );
    let accept = r#"headers = { Accept = "text/html,application/xml;q=0.9,*/*;q=0.8" }"#;
    let end = "every = \"1m\"\nretry = \"off\"";
    for (name, expected) in [
        (
            "api",
            format!(
                "\"http://api\"\n{accept}\njson = {{ \"data[0].up\" = \"true\" }}\nevery = \"1m\"\ntimeout = \"2500ms\"\nretry = \"off\"\nmax_body = \"64MiB\""
            ),
        ),
        ("db", format!("\"tcp://[::1]:5432\"\n{end}\ngroup = \"Old\"\nenabled = false")),
        ("router", format!("\"ping://router\"\ncount = 1\n{end}\nenabled = false")),
        ("ptr", format!("\"dns://[::1]/192.0.2.1\"\ntype = \"PTR\"\n{end}")),
    ] {
        assert_eq!(converted.table(name), format!("url = {expected}"));
    }
    for (subject, part) in [
        ("shop", "`repeat`"),
        ("api", "list with one item"),
        ("sum", "JSON query is not checked"),
        ("backup", "new token"),
        ("closed", "upside down"),
        ("windows", "ntlm"),
        ("windows", "proxy"),
        ("broken", "headers"),
        ("notifications", "notification channels"),
        ("groups", "no alert"),
    ] {
        converted.notes(subject, part);
    }
    assert_eq!(converted.counts(), (8, 3, 2));
}

#[test]
fn no_check_alerts_before_the_retries_of_its_monitor_are_over() {
    for (every_s, patience_s, expected) in
        [(300, 120, "retry = \"4m\""), (300, 200, "failures = 2"), (60, 130, "failures = 4")]
    {
        let mut draft = crate::draft::Draft::titled("wiki");
        let [every, tolerance] = [every_s, patience_s].map(std::time::Duration::from_secs);
        super::add_retries(&mut draft, every, tolerance);
        assert_eq!(draft.toml(crate::value::Purpose::Output).lines().last(), Some(expected));
    }
}

#[test]
fn the_columns_of_version_2_are_converted_or_listed() {
    let (dir, _kuma) = running(&[
        VERSION_1,
        VERSION_2,
        r#"
INSERT INTO monitor (name, type, url, json_path, json_path_operator, expected_value, auth_method, bearer_token,
  ip_family, newer_column)
VALUES ('api', 'json-query', 'http://api', '$count(jobs)', '<', '5', 'bearer', 'hunter', 'ipv6', 'hunter');
INSERT INTO monitor (name, type, url, keyword, headers, proxy_id, maxretries, retry_interval)
VALUES ('origin', 'keyword', 'https://192.0.2.1', 'Störung', '{"host": "shop:8443"}', 2, 5, 20);
INSERT INTO monitor (name, type, hostname, port, smtp_security, expiry_notification)
VALUES ('imap', 'port', 'mail', 143, 'starttls', 1), ('smtps', 'smtp', 'mail', 465, 'secure', 0);
INSERT INTO monitor (name, type, push_token, maxretries, retry_interval) VALUES ('backup', 'push', 'hunter6789', 2, 300);
CREATE TABLE setting (key, value); INSERT INTO setting VALUES ('tlsExpiryNotifyDays', '[7,30]');
UPDATE monitor SET domain_expiry_notification = 1;
INSERT INTO monitor (name, type, hostname, ping_count, timeout) VALUES ('router', 'ping', 'router', 4, 7);
INSERT INTO monitor (name, type, hostname, port, dns_resolve_server, conditions)
VALUES ('dns', 'dns', 'example.org', 5353, 'a, b', '[{"value": "x"}]');
"#,
    ]);
    let converted = of(&dir);
    for (name, parts) in [
        (
            "api",
            &["Bearer hunter", "ipv6", r#"json = [{ path = "jobs", length = { below = 5 } }]"#][..],
        ),
        ("origin", &[r#"server_name = "shop""#, "socks5h://anna:hunter%40%25@a:1", "failures = 3"]),
        ("imap", &["tls://mail:143", r#"starttls = "imap""#, "certificate_days = 30"]),
        ("smtps", &["tls://mail:465", "^220"]),
        ("backup", &["token = \"hunter6789\"\nevery = \"1m\"\ntimeout = \"11m\"\ngrace = \"10m\""]),
    ] {
        assert!(
            parts.iter().all(|part| converted.table(name).contains(part)),
            "{}",
            converted.table(name)
        );
    }
    assert!(converted.table("router").contains("count = 4\nevery = \"1m\"\ntimeout = \"7s\""));
    assert!(converted.table("dns").contains("dns://a:5353/example.org"));
    for (subject, part) in [
        ("origin", "`hold`"),
        ("origin", "keywords in JSON"),
        ("api", "newer_column"),
        ("dns", "first"),
        ("dns", "conditions"),
    ] {
        converted.notes(subject, part);
    }
    assert!(!converted.notes.iter().any(|note| note.starts_with("router")));
}

#[test]
fn a_copy_with_its_log_and_a_closed_database_are_read_without_a_change() {
    let monitor = "INSERT INTO monitor (name, type, url) VALUES ('a', 'http', 'http://a')";
    let (dir, kuma) = running(&[VERSION_1, monitor]);
    let copy = TempDir::new().unwrap();
    for name in ["kuma.db", "kuma.db-wal"] {
        fs::copy(dir.path().join(name), copy.path().join(name)).unwrap();
    }
    drop(kuma);
    for dir in [&copy, &dir] {
        let files = || {
            let paths = fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path());
            paths
                .map(|path| (fs::read(&path).unwrap(), path))
                .collect::<std::collections::BTreeSet<_>>()
        };
        let before = files();
        assert_eq!(of(dir).entries.len(), 1);
        assert!(files() == before);
    }
}

#[test]
fn another_database_is_refused_and_none_of_its_sql_runs() {
    let endless = "WITH RECURSIVE n(id) AS (SELECT 1 UNION ALL SELECT id FROM n) \
                   SELECT id, 'http' AS type, 60 AS interval FROM n WHERE id = 0";
    for schema in [
        "CREATE TABLE samples (value)",
        &format!("CREATE VIEW monitor AS {endless}"),
        "CREATE TABLE monitor (id, interval, type AS (zeroblob(999999999)))",
    ] {
        let (dir, _other) = running(&[schema]);
        let converted = crate::convert(&dir.path().join("kuma.db"), &Targets::default(), &parser);
        let error = converted.unwrap_err().to_string();
        assert!(error.contains("no monitors of Uptime Kuma"), "{error}");
    }
}

#[test]
fn a_view_beside_the_monitors_is_not_expanded() {
    let level = |n: u32| format!(", t{n} AS (SELECT 1 FROM t{0} a, t{0} b)", n - 1);
    let levels: String = (1..=22).map(level).collect();
    let view = format!("CREATE VIEW wide AS WITH t0 AS (SELECT 1){levels} SELECT * FROM t22");
    let monitor = "INSERT INTO monitor (name, type, url) VALUES ('a', 'http', 'http://a')";
    let (dir, _kuma) = running(&[VERSION_1, monitor, &view]);
    assert_eq!(of(&dir).entries.len(), 1);
}

#[test]
fn a_huge_value_that_monitors_can_share_is_refused() {
    for statement in [
        "UPDATE proxy SET password = hex(zeroblob(5000))",
        "INSERT INTO monitor (name, type) VALUES (hex(zeroblob(5000)), 'group')",
    ] {
        let (dir, _kuma) = running(&[VERSION_1, statement]);
        let converted = crate::convert(&dir.path().join("kuma.db"), &Targets::default(), &parser);
        assert!(converted.unwrap_err().to_string().contains("too long"));
    }
}

#[test]
fn push_monitors_that_share_a_token_get_a_note() {
    let monitors = "INSERT INTO monitor (name, type, push_token) VALUES ('a', 'push', 'hunter6789'), \
                    ('b', 'push', 'hunter6789'), ('c', 'push', 'hunter0000'), ('d', 'manual', 'hunter0000')";
    let (dir, _kuma) = running(&[VERSION_1, monitors]);
    let converted = of(&dir);
    converted.notes("a", "same token");
    converted.notes("b", "same token");
    converted.notes("d", "by hand");
    assert!(converted.entries[2].notes.is_empty());
}

/// Uploads a database that Kuma has closed.
fn upload(statements: &[&str]) -> Result<Converted, String> {
    let (dir, kuma) = running(statements);
    drop(kuma);
    let bytes = fs::read(dir.path().join("kuma.db")).unwrap();
    crate::Upload::new().unwrap().append(&bytes).unwrap().convert()
}

/// Stores the SQL that the expression `sql` gives, `count` times and without parsing it.
fn in_schema(count: usize, sql: &str) -> String {
    format!(
        "PRAGMA writable_schema = ON;
         WITH RECURSIVE n(id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM n LIMIT {count})
         INSERT INTO sqlite_schema SELECT 'view', 'v' || id, 'v' || id, 0,
           'CREATE VIEW v' || id || ' AS SELECT ' || {sql} FROM n"
    )
}

/// An SQL expression for `text`, repeated `count` times.
fn repeated(text: &str, count: usize) -> String {
    format!("replace(hex(zeroblob({count})), '00', '{text}')")
}

#[test]
fn a_huge_schema_is_refused_before_sqlite_parses_it() {
    let view = |count, values| {
        in_schema(count, &format!("'1 IN (' || {} || '1)'", repeated("1,", values)))
    };
    upload(&[VERSION_1, &view(300, 100)]).unwrap();
    for (page_size, views) in
        [(4_096, view(1, 1_000_000)), (512, view(9_000, 50)), (65_536, view(300, 2_000))]
    {
        let error = upload(&[&format!("PRAGMA page_size = {page_size}"), VERSION_1, &views]);
        assert!(error.unwrap_err().contains("schema is too large"));
    }
}

#[test]
fn a_schema_whose_pages_form_a_cycle_is_refused() {
    let (dir, kuma) = running(&[VERSION_1]);
    drop(kuma);
    let file = dir.path().join("kuma.db");
    let mut bytes = fs::read(&file).unwrap();
    bytes[100..112].copy_from_slice(&[5, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1]);
    fs::write(&file, &bytes).unwrap();
    assert!(super::schema::is_too_large(&file));
    let mut state = 29_u64;
    for _ in 0..300 {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        let [at, byte, ..] = state.to_be_bytes();
        bytes[[16, 17, 100, 103, 104, 108, 111, 112, 113][usize::from(at) % 9]] = byte;
        fs::write(&file, &bytes).unwrap();
        assert!(crate::convert(&file, &Targets::default(), &parser).is_err());
    }
}

#[test]
fn deep_sql_in_the_schema_is_an_error() {
    for (open, close) in [("(", ")"), ("(SELECT ", ")"), ("1+", ""), ("1 UNION SELECT ", "")] {
        let sql = format!("{} || '1' || {}", repeated(open, 60_000), repeated(close, 60_000));
        let error = upload(&[VERSION_1, &in_schema(1, &sql)]).unwrap_err();
        assert!(error.contains("cannot read the database"), "{open}: {error}");
    }
}

#[test]
fn a_monitor_with_a_huge_or_deep_value_affects_no_other() {
    let headers: Vec<_> = (0..5_000).map(|n| format!("\"{n}\":1")).collect();
    for (column, value, note) in [
        ("headers", repeated("[", 12_800), "not a JSON object"),
        ("headers", format!("'{{{}}}'", headers.join(",")), "at most 100 keys"),
        (
            "accepted_statuscodes_json",
            format!("'[' || {} || '200]'", repeated("200,", 200_000)),
            "cannot be read",
        ),
        ("json_path", repeated("$count(", 100_000), "no JSONata"),
        ("json_path", repeated("a.", 10_000), "names and positions"),
        ("expected_value", repeated("a", 1_000_000), "regular expression"),
    ] {
        let insert = format!(
            "INSERT INTO monitor (name, type, url, {column}) VALUES \
             ('a', 'json-query', 'http://a', {value}); \
             INSERT INTO monitor (name, type, url) VALUES ('b', 'http', 'http://b')"
        );
        let converted = upload(&[VERSION_1, &insert]).unwrap();
        converted.notes("a", note);
        assert!(converted.table("b").contains("http://b"));
    }
    let insert = "INSERT INTO monitor (name, type, body) VALUES ('a', 'http', zeroblob(2000000))";
    assert!(upload(&[VERSION_1, insert]).unwrap_err().contains("too large"));
}

#[test]
fn databases_domains_and_conditions_on_one_element_are_kept() {
    let (dir, _kuma) = running(&[
        VERSION_1,
        VERSION_2,
        r#"
ALTER TABLE monitor ADD database_connection_string; ALTER TABLE monitor ADD database_query;
ALTER TABLE monitor ADD radius_password;
INSERT INTO monitor (name, type, database_connection_string, database_query, radius_password, ignore_tls) VALUES
  ('orders', 'postgres', 'postgres://u:hunter@db/a', 'SELECT hunter', 'unused', 0),
  ('blog', 'mysql', 'mysql://u:old@db/b', NULL, 'hunter@', 0), ('queue', 'redis', 'rediss://db', NULL, NULL, 1);
INSERT INTO monitor (name, type, url, domain_expiry_notification, json_path, expected_value) VALUES
  ('a', 'http', 'https://www.example.com.br', 1, NULL, NULL), ('b', 'http', 'https://me.duckdns.org', 1, NULL, NULL),
  ('c', 'http', 'http://nas.lan', 1, NULL, NULL), ('d', 'http', 'http://example.org', 0, NULL, NULL),
  ('pool', 'json-query', 'https://api.example.com.br', 1, 'pools[name="a b"].state', 'ok');
INSERT INTO monitor (name, type, hostname, port, dns_resolve_server, dns_resolve_type, conditions) VALUES
  ('port', 'port', 'db', 3306, NULL, NULL, '[]'),
  ('mx', 'dns', 'a', 53, 'ns', 'MX', '[{"operator": "equals", "value": "mail.a"}]'),
  ('txt', 'dns', 'a', 53, 'ns', 'TXT', '[{"operator": "contains", "value": "a.b"}, {"operator": "equals", "value": "c", "andOr": "or"}]');
"#,
    ]);
    let converted = of(&dir);
    for (name, expected) in [
        ("orders", "\"postgres://u:hunter@db/a\"\nevery"),
        ("blog", "\"mysql://u@db/b\"\npassword = \"hunter@\""),
        ("queue", "\"rediss://db\"\nverify = false"),
        ("port", "\"mysql://db\""),
        ("example.com.br", "\"domain://example.com.br\""),
        ("pool", r#"json = { 'pools[name="a b"].state' = "ok" }"#),
        ("mx", "includes = [\"mail.a\"]"),
        ("txt", r"matches = ['a\.b|^c$']"),
    ] {
        assert!(converted.table(name).contains(expected), "{}", converted.table(name));
    }
    converted.notes("orders", "its query is not run");
    assert_eq!(converted.counts(), (12, 0, 0));
}

#[test]
fn a_status_page_keeps_its_order_groups_domains_and_pinned_incident() {
    let (dir, _kuma) = running(&[
        VERSION_1,
        r#"
INSERT INTO monitor (id, name, type, url, parent, active, push_token) VALUES
  (1, 'Web', 'group', '', NULL, 1, ''), (2, 'Inner', 'group', '', 1, 1, ''), (3, 'a', 'http', 'http://a', 1, 1, ''),
  (4, 'b', 'http', 'http://b', 2, 1, ''), (5, 'paused', 'http', 'http://c', 1, 0, ''),
  (6, 'web', 'push', '', NULL, 1, 'hunter'), (7, 'Box', 'docker', '', NULL, 1, ''), (8, 'Loop', 'group', '', 8, 1, '');
CREATE TABLE status_page (id, slug, title, description, footer_text, published);
INSERT INTO status_page VALUES (1, 'acme', 'Acme', '**Our** [shop](https://a)', 'Bye', 1), (2, 'default', 'Home', NULL, '', 0);
CREATE TABLE status_page_cname (status_page_id, domain); INSERT INTO status_page_cname VALUES (1, 'a.example');
CREATE TABLE "group" (id, name, public, weight, status_page_id);
INSERT INTO "group" VALUES (1, 'Last', 1, 10, 1), (2, 'First', 1, 9, 1), (3, 'Hidden', 0, 1, 1);
CREATE TABLE monitor_group (monitor_id, group_id, weight);
INSERT INTO monitor_group VALUES (6, 1, 2), (1, 1, 1), (3, 2, 1), (7, 2, 2), (8, 2, 3), (4, 3, 1);
CREATE TABLE incident (title, content, created_date, pin, status_page_id);
INSERT INTO incident VALUES ('Slow', 'Sorry', '2026-01-31 18:00:00', 1, 1), ('Old', '', '', 0, 1);"#,
    ]);
    let Converted { pages, .. } = of(&dir);
    let pages_toml = crate::pages_toml(&pages).unwrap();
    let expected = serde_json::json!({
        "title": "Acme", "description": "Our shop (https://a)", "domains": ["a.example"],
        "note": [{"at": "2026-01-31T18:00:00Z", "pinned": true, "text": "Slow\nSorry"}],
        "show": [
            {"check": "a", "name": "a", "group": "First"},
            {"checks": ["a", "b"], "name": "Web", "group": "Last"},
            {"check": "job:web", "name": "web 2", "group": "Last"},
        ],
    });
    assert_eq!((&pages[0].table, &pages[1].table["private"]), (&expected, &true.into()));
    for named in ["footer", "not pinned", "Markdown", "Box is left", "Loop is left", "[page.acme]"]
    {
        assert!(pages_toml.contains(named), "{named}: {pages_toml}");
    }
}

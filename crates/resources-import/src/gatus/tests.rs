use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::condition::{Condition, OPERATORS, Operand, Operator};
use super::*;
use crate::Converted;

fn of(text: &str) -> Converted {
    let converted = crate::tests::of(text).unwrap();
    converted.keeps_secrets();
    converted
}

/// Converts one endpoint `a` with this URL and these conditions.
fn with(url: &str, conditions: &[&str]) -> Converted {
    of(&format!("endpoints: [{{name: a, url: '{url}', conditions: {}}}]", json!(conditions)))
}

#[test]
fn each_kind_keeps_its_settings_and_the_defaults_of_gatus() {
    let converted = of(r#"
defaults: &defaults
  group: core
  interval: 1m30s
  client: { insecure: true, ignore-redirect: yes, timeout: 4s }
endpoints:
  - <<: *defaults
    name: API
    url: https://api.example.org/graphql?key=hunter
    method: post
    graphql: true
    body: '{ user(id: "1") }'
    headers: { X-Version: 1.10 }
    conditions: ["[STATUS] == 200", "[BODY].data.users[0].up == true"]
  - { name: plain, url: "http://example.org", enabled: false, conditions: ["[CONNECTED] == true"] }
  - { name: redis, url: "tcp://localhost:6379", body: "PING\r\n", conditions: ["[BODY] == pat(*PONG*)"] }
  - { <<: *defaults, name: ldap, url: "tls://example.org:636" }
  - { name: router, url: "icmp://fd00::1", client: { network: ip6 } }
  - { name: mail, url: "starttls://example.org:587", body: "[ENDPOINT_NAME]" }
  - { name: shell, url: "ssh://example.org", conditions: ["[STATUS] == 0"] }
  - { name: chat, url: "wss://example.org/live", conditions: ["[CONNECTED] == true"] }
  - name: inside
    url: https://example.org
    client: { proxy-url: "socks5://a:hunter@b:1", tls: { certificate-file: /a, private-key-file: /b } }
  - name: dns
    url: 192.0.2.53
    dns: { query-name: example.org, query-type: A }
    conditions: ["[DNS_RCODE] == NOERROR", "[BODY] == 192.0.2.1"]
"#);
    assert_eq!(
        converted.table("core-api"),
        r#"url = "https://api.example.org/graphql?key=hunter"
json = { "data.users[0].up" = "true" }
status = [200]
every = "90s"
timeout = "4s"
verify = false
method = "POST"
headers = { X-Version = "1.10", Content-Type = "application/json" }
body = '{"query":"{ user(id: \"1\") }"}'
redirects = 0
display_name = "API"
group = "core"
max_body = "64MiB""#
    );
    for (name, parts) in [
        ("plain", &["status = [\"100-599\"]\nevery = \"1m\"\nenabled = false"][..]),
        ("redis", &[r#"contains = ["PONG"]"#, r#"send = "PING\r\n""#]),
        ("core-ldap", &["tls://example.org:636", "verify = false"]),
        ("router", &["ping://[fd00::1]", "count = 1", r#"family = "ipv6""#]),
        ("mail", &["tls://example.org:587", r#"starttls = "smtp""#, r#"send = "mail""#]),
        ("shell", &["tcp://example.org:22", "SSH-"]),
        ("chat", &["https://example.org/live", r#"Upgrade = "websocket""#, "status = 101"]),
        ("inside", &["socks5h://a:hunter@b:1", r#"client_key = "/b""#]),
        ("dns", &["dns://192.0.2.53/example.org", r#"includes = ["192.0.2.1"]"#]),
    ] {
        assert!(
            parts.iter().all(|part| converted.table(name).contains(part)),
            "{}",
            converted.toml
        );
    }
    converted.notes("dns", "only the last");
    assert!(!converted.notes.iter().any(|note| note.starts_with("core-")), "{:?}", converted.notes);
}

#[test]
fn conditions_become_keys() {
    for (conditions, expected) in [
        (&["[STATUS] < 300"][..], r#"status = ["100-299"]"#),
        (&["200 <= [STATUS]", "[status] < 400", "[STATUS] != 204"], r#"["200-203", "205-399"]"#),
        (&["[STATUS] == any(200, 429)"], "status = [200, 429]"),
        (&["[STATUS] == pat(4*)"], r#"status = ["400-499"]"#),
        (&["[STATUS] == 301"], "redirects = 10"),
        (&["[RESPONSE_TIME] < 300"], r#"slow = "300ms""#),
        (&["[CERTIFICATE_EXPIRATION] > 50h"], "certificate_days = 3"),
        (&["has([BODY].id) == true"], r#"[{ path = "id", not = "null" }]"#),
        (&["has([BODY].errors) != true"], r#"[{ path = "errors", exists = false }]"#),
        (
            &["len([BODY].a) == 2", "0 < len([BODY].b)"],
            r#"length = 2 }, { path = "b", length = { above = 0 } }"#,
        ),
        (
            &["[BODY].a != down", "[BODY].a == any(x, 1)"],
            r#"not = "down" }, { path = "a", one_of = ["x", "1"] }"#,
        ),
        (&["[BODY].load <= 0.5"], "at_most = 0.5"),
        (&["[BODY].name == pat(j[a-o]*)"], r"matches = '(?s)^\s*j[a-o].*\s*$'"),
        (&["len([BODY]) > 10000"], r#"matches = ["(?s)^.{10001}"]"#),
        (&["[BODY] contains OK"], r#"contains = ["OK"]"#),
        (&["has([BODY]) == true"], r"matches = ['\S']"),
        (&["[BODY] != pat(*error*)"], r#"lacks = ["error"]"#),
        (&["[BODY] == pat(v1.?*)"], r"matches = ['(?s)^\s*v1\...*\s*$']"),
        (&["[BODY] == any(a.b, c)"], r"matches = ['^\s*(?:a\.b|c)\s*$']"),
        (&["[BODY][0].id == 1"], r#"json = { "[0].id" = "1" }"#),
    ] {
        let converted = with("http://localhost", conditions);
        assert!(converted.table("a").contains(expected), "{}", converted.toml);
    }
}

#[test]
fn the_note_on_response_times_has_the_rule_that_alerts() {
    let converted = with("http://localhost", &["[RESPONSE_TIME] < 300"]);
    converted.notes("a", r#"`[default.states."check:*"]` with `raise = "warning"`"#);
}

#[test]
fn an_unreadable_status_condition_does_not_accept_every_status() {
    for condition in ["[STATUS] == 200 || [STATUS] == 404", "[STATUS]==200"] {
        let converted = with("http://localhost", &[condition]);
        assert!(!converted.table("a").contains("status"), "{}", converted.toml);
        converted.notes("a", "200-299");
    }
}

#[test]
fn misplaced_keys_unreadable_thresholds_and_embedded_suites_get_a_note() {
    let converted = of(r"
apiVersion: v1
data:
  a.yaml: |
    alerting: { slack: { default-alert: { failure-threshold: $COUNT } } }
    endpoints: [{ name: a, url: 'https://a', insecure: true, timeout: 3s, alerts: [{ type: slack }] }]
  b.yaml: |
    suites: [{ name: login, endpoints: [] }]
");
    assert!(!converted.table("a").contains("verify") && !converted.table("a").contains("timeout"));
    converted.notes("a", "ignored, as in Gatus");
    converted.notes("a", "failure-threshold is not a number");
    converted.notes("login", "left out");
}

#[test]
fn each_other_condition_is_listed_without_its_value() {
    for condition in [
        "[BODY].token < hunter",
        "[BODY].token != pat(hunter*)",
        "[BODY].items[*].token == hunter",
        "[BODY] == pat([hunter)",
        "[BODY] == ${HUNTER}",
        "len([BODY]) < 2",
        "[STATUS]==hunter",
        "[STATUS] == hunter",
        "[IP] == 192.0.2.1",
        "[DOMAIN_EXPIRATION] > 48h",
    ] {
        let converted = with("https://localhost", &["[STATUS] == 200", condition]);
        converted.notes("a", "condition 2");
        assert_eq!(converted.table("a").lines().count(), 3, "{}", converted.toml);
    }
    let converted = with("https://localhost", &["[STATUS] == ${CODE}"]);
    assert!(!converted.table("a").contains("status"));
    converted.notes("a", "200-299");
}

#[test]
fn a_check_that_would_mean_something_else_is_left_out() {
    for (url, condition, reason) in [
        ("tcp://localhost:1", "[CONNECTED] == false", "no connection"),
        ("http://localhost", "[STATUS] == 0", "no status"),
        ("http://localhost", "[DOMAIN_EXPIRATION] > 720h", "no registered domain"),
        ("udp://localhost:25", "[CONNECTED] == true", "udp"),
        ("hunter://localhost", "[CONNECTED] == true", "no known scheme"),
        ("http://anna:hunter@localhost:99999", "[CONNECTED] == true", "port"),
    ] {
        let converted = with(url, &[condition]);
        assert_eq!(converted.counts(), (0, 0, 1));
        converted.notes("a", reason);
    }
}

#[test]
fn every_other_setting_is_listed() {
    let converted = of("
alerting: { slack: { webhook-url: hunter } }
suites: [{ name: backup, context: hunter }]
endpoints:
  - name: a
    url: http://localhost
    interval: $EVERY
    newer-key: hunter
    alerts: [{ type: slack }]
    client: { oauth2: { client-secret: hunter }, other: 1 }
");
    converted.notes("a", "client.other, interval, newer-key");
    converted.notes("a", "enabled = false, as the checker has no OAuth 2 authentication");
    converted.notes("backup", "left out");
    converted.notes("`alerting`", "notification channels");
    assert!(converted.table("a").ends_with("enabled = false"));
}

#[test]
fn variables_stay_variables() {
    let converted = of("
endpoints:
  - name: a
    url: ${SHOP_URL}
    headers: { Authorization: Bearer ${TOKEN} hunter, Key: $KEY, Price: 5$$ or 5$ }
  - { name: b, url: 'tcp://${DB:-db}:5432' }
");
    let table = converted.table("a");
    assert!(table.starts_with(r#"url = { env = "SHOP_URL" }"#));
    let headers = r#"{ Authorization = ["Bearer ", { env = "TOKEN" }, " hunter"], Key = { env = "KEY" }, Price = "5$ or 5$" }"#;
    assert!(table.ends_with(headers), "{table}");
    assert!(converted.table("b").starts_with(r#"url = ["tcp://", { env = "DB" }, ":5432"]"#));
    converted.notes("environment variables", "DB, KEY, SHOP_URL, TOKEN");
}

#[test]
fn the_lowest_threshold_of_the_enabled_alerts_counts() {
    let converted = of("
alerting: { slack: { default-alert: { failure-threshold: 7, success-threshold: 1 } } }
endpoints:
  - { name: a, url: 'http://a', alerts: [{ type: slack }, { type: email, enabled: false }] }
  - { name: b, url: 'http://a', alerts: [{ type: slack, failure-threshold: 5 }, { type: email }] }
  - { name: c, url: 'http://a', conditions: ['[RESPONSE_TIME] < 10000'] }
external-endpoints:
  - { name: a, token: hunter-0123, heartbeat: { interval: 1h }, alerts: [{ type: slack }] }
");
    assert!(
        converted.table("a").ends_with("failures = 7") && converted.entries[0].notes.is_empty()
    );
    assert!(
        converted.table("b").ends_with("failures = 3") && !converted.table("c").contains("slow")
    );
    assert!(
        converted
            .table("a-2")
            .starts_with("token = \"hunter-0123\"\nevery = \"1h\"\ngrace = \"6h\"")
    );
    for (name, part) in
        [("b", "several"), ("b", "clear_hold"), ("c", "sent none"), ("a-2", "for 7")]
    {
        converted.notes(name, part);
    }
}

#[test]
fn a_directory_helm_values_and_manifests_are_read_alike() {
    let alerting = "alerting: { slack: { default-alert: { failure-threshold: 7 } } }";
    let endpoints = "endpoints: [{ url: 'http://a', conditions: ['[STATUS] == 200'], alerts: [{ type: slack }] }]";
    let expected = of(&format!("{alerting}\n{endpoints}")).toml;
    let monitor = "apiVersion: v1\nspec: { endpoints: [{ port: http }] }";
    for text in [
        format!("gatus:\n  config:\n    {alerting}\n    {endpoints}"),
        format!(
            "# Gatus\n---\n{monitor}\n---\ndata:\n  config.yaml: |\n    {alerting}\n    {endpoints}\n---\n"
        ),
    ] {
        assert_eq!(of(&text).toml, expected);
    }
    let directory = tempfile::tempdir().unwrap();
    for (name, text) in [("a.yaml", alerting), ("b/c.yml", endpoints), ("..data/c.yml", endpoints)]
    {
        let path = directory.path().join(name);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, text).unwrap();
    }
    let converted =
        crate::convert(directory.path(), &crate::Targets::default(), &crate::tests::parser);
    assert_eq!(converted.unwrap().toml, expected);
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(29), ..ProptestConfig::with_cases(128) })]

    #[test]
    fn a_condition_is_read_as_it_was_written(
        path in "([a-z]{1,3}(\\[[0-9]\\])?)?",
        (sign, operator) in prop::sample::select(&OPERATORS[..]),
        values in prop::collection::vec("[a-zé0-9*<=]{1,4}", 1..4),
    ) {
        let text = format!(" [BODY].{path}{sign} any({}) ", values.join(" , "));
        let operand = Operand::OneOf(values.iter().map(String::as_str).collect());
        let expected = Condition { function: None, placeholder: "[BODY]", path: &path, operator, operand };
        prop_assert_eq!(Condition::parse(&text), Ok(expected));
    }

    #[test]
    fn a_status_passes_when_the_comparison_holds(
        (sign, operator) in prop::sample::select(&OPERATORS[..]),
        limit in 150..550_u64,
        distance in 0..3_u64,
        is_swapped: bool,
    ) {
        let code = limit + distance - 1;
        let (left, right) = if is_swapped { (limit, code) } else { (code, limit) };
        let holds = match operator {
            Operator::Equal => left == right,
            Operator::Unequal => left != right,
            Operator::AtMost => left <= right,
            Operator::AtLeast => left >= right,
            Operator::Above => left > right,
            Operator::Below => left < right,
        };
        let text = if is_swapped { format!("{limit}{sign}[STATUS]") } else { format!("[STATUS]{sign}{limit}") };
        // A check that accepts no status is left out.
        let converted = with("http://localhost", &[&text, &format!("[STATUS] == {code}")]);
        prop_assert_eq!(converted.left_out == 0, holds);
    }
}

#[test]
fn a_huge_condition_or_table_of_headers_gets_a_note() {
    for (condition, note) in [
        (format!("[BODY] == pat({})", "*".repeat(819_200)), "longer than 8 KiB"),
        (
            format!("{}[BODY]{} > 1", "len(".repeat(1_000), ")".repeat(1_000)),
            "no known placeholder",
        ),
        (format!("[BODY].{}a == 1", "a.".repeat(4_000)), "names and positions"),
    ] {
        with("http://a", &[&condition]).notes("a", note);
    }
    let headers: String = (0..10_000).map(|n| format!("h{n}: a, ")).collect();
    of(&format!("endpoints: [{{name: a, url: 'http://a', headers: {{{headers}}}}}]"))
        .notes("a", "not imported");
}

#[test]
fn a_domain_gets_its_own_check_and_an_unreachable_response_time_a_note() {
    let converted = crate::tests::of(
        "endpoints:
- {name: a, url: 'https://a.example.org', conditions: ['[DOMAIN_EXPIRATION] > 720h']}
- {name: b, url: 'https://example.org', conditions: ['[DOMAIN_EXPIRATION] > 1h', '[RESPONSE_TIME] < 10000']}",
    )
    .unwrap();
    assert!(converted.table("example.org").contains("domain_days = 30"));
    converted.notes("b", "`[RESPONSE_TIME]` is not imported");
    assert_eq!(converted.counts(), (2, 0, 0));
}

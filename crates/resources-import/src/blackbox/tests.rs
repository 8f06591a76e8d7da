use std::fs;

use crate::tests::parser;
use crate::{Converted, Targets, convert_text};

const MODULES: &str = r#"
modules:
  http_2xx: { prober: http }
  api:
    prober: http
    timeout: 5s
    http:
      method: POST
      body: '{}'
      headers: { Host: "shop.example.org:8443" }
      basic_auth: { username: anna, password: hunter }
      valid_status_codes: [200, 201, 401]
      follow_redirects: false
      fail_if_not_ssl: true
      fail_if_body_not_matches_regexp: ['v1\.2', 'up \d+', '\pL']
      fail_if_body_matches_regexp: ['error|down', 'hunter.*']
      fail_if_header_matches: [{ header: Key, regexp: hunter }]
      preferred_ip_protocol: ip4
      ip_protocol_fallback: false
      tls_config: { ca_file: /no/such/ca.pem }
  token: { prober: http, http: { bearer_token: hunter, proxy_url: "http://hunter@proxy", tls_config: { insecure_skip_verify: true } } }
  imap: { prober: tcp, tcp: { tls: true, query_response: [{ send: a NOOP }, { expect: "^a OK$" }] } }
  smtp: { prober: tcp, tcp: { query_response: [{ expect: ^220 }, { send: STARTTLS }, { starttls: true }] } }
  chat: { prober: tcp, tcp: { query_response: [{ expect: ^220 }, { send: QUIT }] } }
  mutual: { prober: http, http: { bearer_token_file: /token, tls_config: { cert_file: /a.pem, key_file: /a.key } } }
  ping: { prober: icmp, icmp: { ttl: 5 } }
  bound: { prober: icmp, icmp: { source_ip_address: "::1" } }
  name: { prober: dns, dns: { query_name: example.org, valid_rcodes: [NOERROR, NXDOMAIN] } }
  grpc: { prober: grpc }
"#;

fn of(module: &str, target: &str) -> Converted {
    let targets = Targets { module: Some(module.into()), named: vec![target.into()], file: None };
    let converted = convert_text(MODULES, Some(&targets)).unwrap().finish(&parser).unwrap();
    converted.keeps_secrets();
    converted
}

/// Converts with the given files, of which the first has the targets.
fn with_files(module: Option<&str>, files: &[(&str, &str)]) -> Result<Converted, String> {
    let dir = tempfile::tempdir().unwrap();
    for (name, text) in files {
        fs::write(dir.path().join(name), text).unwrap();
    }
    let file = Some(dir.path().join(files[0].0));
    let targets = Targets { module: module.map(Into::into), file, named: Vec::new() };
    convert_text(MODULES, Some(&targets))?.finish(&parser)
}

#[test]
fn an_http_module_keeps_its_request_and_expectations() {
    let converted = of("api", "https://192.0.2.1/hunter");
    assert_eq!(
        converted.table("192.0.2.1"),
        r#"url = "https://192.0.2.1/hunter"
every = "1m"
timeout = "5s"
method = "POST"
user = "anna"
password = "hunter"
authority = "/no/such/ca.pem"
server_name = "shop.example.org"
headers = { Host = "shop.example.org:8443" }
body = "{}"
redirects = 0
status = ["200-201", 401]
contains = ["v1.2"]
matches = ['up \d+']
lacks = ["error", "down"]
family = "ipv4"
max_body = "64MiB""#
    );
    for part in [
        "entry 3 of fail_if_body_not",
        "entry 2 of fail_if_body_matches",
        "fail_if_header_matches",
        "ca.pem",
    ] {
        converted.notes("192.0.2.1", part);
    }
    of("api", "192.0.2.1").notes("192.0.2.1", "fail_if_not_ssl");
}

#[test]
fn each_prober_has_its_kind_or_a_note() {
    for (module, target, name, part, note) in [
        ("http_2xx", "a:81", "a-81", "\"http://a:81\"\nevery = \"1m\"\ntimeout = \"9500ms\"", ""),
        (
            "token",
            "a",
            "a",
            "Bearer hunter\" }\nproxy = \"http://hunter@proxy\"\nverify = false",
            "",
        ),
        (
            "mutual",
            "a",
            "a",
            "[\"Bearer \", { file = \"/token\" }] }\nclient_certificate = \"/a.pem\"",
            "/a.key",
        ),
        ("imap", "a:993", "a-993", "matches = [\"(?mR)^a OK$\"]\nsend = \"a NOOP\\n\"", ""),
        ("chat", "a:25", "a-25", "(?mR)^220", "from step 2"),
        ("smtp", "a:25", "a-25", "starttls = \"smtp\"", "its own dialogue"),
        ("ping", "::1", "1", "ping://[::1]", "ttl"),
        ("bound", "::1", "1", "source = \"::1\"", ""),
        ("name", "a:5353", "a-5353", "dns://a:5353/example.org", "only NOERROR"),
    ] {
        let converted = of(module, target);
        assert!(converted.table(name).contains(part), "{}", converted.toml);
        match note {
            "" => assert!(converted.notes.iter().all(|note| note.starts_with("all checks"))),
            note => converted.notes(name, note),
        }
    }
    of("grpc", "a:1").notes("a:1", "left out");
}

#[test]
fn lists_of_targets_are_read_alike() {
    let expected = with_files(Some("imap"), &[("list", "[::1]:1\nb:2\n")]).unwrap();
    assert_eq!(expected.entries.len(), 2);
    for text in [
        "\u{feff}# Mail\r\n [::1]:1 # old\r\n\r\nb:2",
        "- '[::1]:1'\n- b:2",
        r#"[{"targets":["[::1]:1","b:2"]}]"#,
        "- targets: ['[::1]:1']\n  labels: { module: imap }\n- targets: ['b:2']",
    ] {
        assert_eq!(with_files(Some("imap"), &[("list", text)]).unwrap().toml, expected.toml);
    }
    for (module, text, error) in [
        (None, "a", "--module: api, bound"),
        (Some("htp"), "a", "choose one of: api"),
        (Some("api"), "a b", "one target on each line"),
        (Some("api"), "- target: [a]", "entry 1"),
    ] {
        assert!(with_files(module, &[("list", text)]).unwrap_err().contains(error), "{error}");
    }
}

#[test]
fn the_jobs_of_prometheus_give_targets_modules_and_times() {
    let prometheus = r#"
global: { scrape_interval: 15s }
scrape_configs:
  - { job_name: node, static_configs: [{ targets: ["node:9100"] }] }
  - job_name: probes
    metrics_path: /probe
    params: { module: [ping] }
    static_configs: [{ targets: [router] }]
    file_sd_configs: [{ files: ["*.json", missing.yml] }]
    dns_sd_configs: [{ names: [a] }]
    relabel_configs:
      - { source_labels: [__address__], target_label: __param_target }
      - { source_labels: [__param_target], regex: "(.*):.*", target_label: instance }
      - { target_label: __address__, replacement: "localhost:9115" }
  - job_name: by-label
    metrics_path: /probe
    scrape_interval: 5s
    static_configs: [{ targets: [shop], labels: { kind: http_2xx } }]
    relabel_configs:
      - { source_labels: [kind], target_label: __param_module }
      - { source_labels: [__address__], target_label: __param_target, replacement: "https://$1/up" }
  - job_name: filtered
    metrics_path: /probe
    static_configs: [{ targets: [other] }]
    relabel_configs: [{ source_labels: [__address__], regex: o.*, action: drop }]
"#;
    let files = [("prometheus.yml", prometheus), ("a.json", r#"[{"targets": ["switch"]}]"#)];
    let converted = with_files(None, &files).unwrap();
    assert_eq!(converted.counts(), (3, 0, 3));
    assert!(converted.table("switch-ping").starts_with("url = \"ping://switch\"\nevery = \"15s\""));
    let shop = "url = \"https://shop/up\"\nevery = \"5s\"\ntimeout = \"4500ms\"";
    assert_eq!(converted.table("shop-http_2xx"), shop);
    converted.notes("job node", "skipped");
    converted.notes("job filtered", "rule 1");
    converted.notes("job probes, missing.yml", "no such file");
    converted.notes("job probes, dns_sd_configs", "left out");
    with_files(Some("ping"), &files).unwrap().notes("shop", "not that of --module");
}

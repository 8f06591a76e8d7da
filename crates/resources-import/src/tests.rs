use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use resources_checker::ChecksFile;
use resources_service::reload::Format as _;
use resources_service::settings_file::SettingsFileError;

use super::*;

/// Parses checks. The parser of jobs is covered by the tests of `resources check import`.
pub(crate) fn parser(kind: Kind, path: &str, text: &str) -> Result<(), SettingsFileError> {
    if kind == Kind::Check { ChecksFile::parse_checks(path, text).map(drop) } else { Ok(()) }
}

impl Converted {
    /// The keys of the check or job `name`.
    pub(crate) fn table(&self, name: &str) -> &str {
        let after = |kind: &str| format!("[{kind}.{}]\n", value::key(name));
        let found =
            self.toml.split_once(&after("check")).or(self.jobs_toml.split_once(&after("job")));
        let (_, rest) = found.unwrap_or_else(|| panic!("{name}: {self:#?}"));
        rest.split("\n\n").next().unwrap().trim_end()
    }

    /// Asserts that a note about `subject` contains `part`, both in the notes and in the file.
    #[track_caller]
    pub(crate) fn notes(&self, subject: &str, part: &str) {
        let is_about = |note: &str| {
            let names = note.split_once(". Applies to ").map_or("", |it| it.1);
            note.starts_with(&format!("{subject}: ")) || names.split(", ").any(|it| it == subject)
        };
        let is_it = |note: &String| is_about(note) && note.contains(part);
        assert!(self.notes.iter().any(is_it), "{subject}, {part}: {:#?}", self.notes);
        let mut lines = self.toml.lines().chain(self.jobs_toml.lines());
        assert!(lines.any(|line| line.starts_with('#') && line.contains(part)));
    }

    /// The number of entries, of disabled entries, and of entries that were left out.
    pub(crate) fn counts(&self) -> (usize, usize, usize) {
        let disabled = self.entries.iter().filter(|entry| entry.is_disabled).count();
        (self.entries.len(), disabled, self.left_out)
    }

    /// Asserts that no note has the word `hunter`, which every secret in these tests contains.
    #[track_caller]
    pub(crate) fn keeps_secrets(&self) {
        assert!(!self.notes.concat().to_lowercase().contains("hunter"), "{:#?}", self.notes);
    }
}

pub(crate) fn of(text: &str) -> Result<Converted, String> {
    convert_text(text, Some(&Targets::default()))?.finish(&parser)
}

#[test]
fn another_file_is_refused_with_what_to_name_instead() {
    for (text, expected) in [
        ("", "not a configuration of Gatus"),
        ("[check.shop]\nurl = 'x'", "YAML"),
        ("scrape_configs: []", "--targets"),
        (r#"{"monitorList": []}"#, "kuma.db"),
        ("endpoints:\n  - url: a\n    url: hunter\n", "line 3"),
        ("endpoints:\n  - url: *hunter\n", "line 2"),
        ("a: b\n---\nendpoints:\n  - url: *hunter\n", "line 4"),
        (&format!("endpoints: [{}]", "{},".repeat(5_001)), "more than 5000"),
    ] {
        let error = of(text).unwrap_err();
        assert!(error.contains(expected) && !error.contains("hunter"), "{error}");
    }
    let targets = Targets { module: Some("a".into()), ..Targets::default() };
    assert!(
        convert_text("endpoints: []", Some(&targets)).unwrap_err().contains("only for blackbox")
    );
}

#[test]
fn a_file_is_read_alike_or_refused_with_its_encoding() {
    let text = "endpoints:\n  - name: a\n    url: http://localhost\n    body: |\n      x\n";
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("config.yaml");
    std::fs::write(&file, format!("\u{feff}{}", text.replace('\n', "\r\n"))).unwrap();
    assert_eq!(convert(&file, &Targets::default(), &parser).unwrap().toml, of(text).unwrap().toml);
    let wide: Vec<_> =
        format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    std::fs::write(&file, wide).unwrap();
    let error = convert(&file, &Targets::default(), &parser).unwrap_err().to_string();
    assert!(error.contains("save it as UTF-8"), "{error}");
}

#[test]
fn scalars_stay_as_they_are_written() {
    let read =
        yaml::parse("a: &a {b: 1.10, 1: 007}\nc: {<<: *a, d: [no, 0x1F, 1e999, ~]}").unwrap();
    let expected = serde_json::json!({"b": "1.10", "1": "007", "d": ["no", "0x1F", "1e999", null]});
    assert_eq!(read["c"], expected);
}

#[test]
fn anchors_cannot_fill_the_memory() {
    let level = |n: u32| format!("a{n}: &a{n} [{}]\n", format!("*a{}, ", n - 1).repeat(9));
    assert!(
        of(&format!("endpoints: []\na0: &a0 x\n{}", (1..12).map(level).collect::<String>()))
            .is_err()
    );
}

#[test]
fn a_text_that_is_too_deep_is_refused() {
    let nested =
        |open: &str, close: &str| format!("{}1{}", open.repeat(12_800), close.repeat(12_800));
    let aliases: String = (1..6_400).map(|n| format!("a{n}: &a{n} [*a{}]\n", n - 1)).collect();
    let merges: String = (1..6_400).map(|n| format!("a{n}: &a{n} {{<<: *a{}}}\n", n - 1)).collect();
    for text in [
        format!("endpoints: {}", nested("[", "]")),
        format!("endpoints: {}", nested("{a: ", "}")),
        format!("endpoints:\n{}", nested("- ", "")),
        format!("endpoints:\n  {}", nested("? ", "")),
        format!("endpoints: []\na0: &a0 x\n{aliases}"),
        format!("endpoints: []\na0: &a0 {{a: b}}\n{merges}"),
        format!("{{\"checks\": {}}}", nested("[", "]")),
    ] {
        assert!(of(&text).unwrap_err().contains("YAML"), "{text:.40}");
    }
}

#[test]
fn many_tiny_values_count_towards_the_size_limit() {
    for tiny in [",", "$a"] {
        let text = format!("a: &a '{}'\nendpoints: [{}]", tiny.repeat(1_000), "*a,".repeat(300));
        assert!(of(&text).unwrap_err().contains("too large"), "{tiny}");
    }
}

#[test]
fn the_parser_stops_at_a_quarter_of_a_million_values() {
    let error = yaml::parse(&format!("[{}]", "1,".repeat(250_000))).err();
    assert_eq!(error, Some(format!("line 1: {}", yaml::TOO_LARGE)));
}

#[test]
fn names_are_valid_and_unique_and_the_number_of_checks_is_limited() {
    let long = "x".repeat(70);
    let names = ["Shop API", "shop/api", "..", "⭐ Büro", "Почта", &long, &long]
        .into_iter()
        .chain(["n"; 994]);
    let endpoints: String =
        names.map(|name| format!("- {{name: '{name}', <<: *port}}\n")).collect();
    let converted =
        of(&format!("x: &port {{url: 'tcp://localhost:1'}}\nendpoints:\n{endpoints}")).unwrap();
    for name in [
        "shop-api",
        "shop-api-2",
        "check",
        "buro",
        "pochta",
        &long[..64],
        &format!("{}-2", &long[..62]),
    ] {
        assert!(!converted.table(name).contains("enabled"));
    }
    assert!(converted.table("shop-api").contains("display_name = \"Shop API\""));
    assert!(converted.toml.contains(&format!("# In Gatus: {long}\n")));
    assert_eq!(converted.counts(), (1_001, 1, 0));
    converted.notes("n-994", "more than 1000 checks");
}

#[test]
fn the_checks_of_healthchecks_become_jobs() {
    let converted = of(r#"{"checks": [
        {"name": "Nightly backup", "slug": "backup", "tags": "prod db", "uuid": "hunter-0123456789",
         "timeout": 86400, "grace": 3600, "methods": "POST", "status": "up"},
        {"name": "Report", "slug": "", "ping_url": "https://hc.example.org/ping/hunter-9876543210",
         "schedule": "0 3 1-7 * */7", "tz": "Europe/Berlin", "grace": 60, "status": "paused",
         "filter_http_body": true},
        {"name": "timer", "uuid": "hunter-5555555555", "schedule": "*-*-01 12:00", "grace": 60},
        {"name": "read-only", "timeout": 60, "grace": 60}]}"#)
    .unwrap();
    converted.keeps_secrets();
    let expected = serde_json::json!({"token": "hunter-0123456789", "every": "24h", "grace": "1h",
        "post_only": true, "display_name": "Nightly backup", "group": "prod"});
    assert_eq!(
        (&*converted.entries[0].name, &converted.entries[0].table),
        ("backup", &Some(expected))
    );
    let report =
        "token = \"hunter-9876543210\"\ncron = \"0 3 1-7 * */7\"\nzone = \"Europe/Berlin\"";
    assert!(converted.table("report").starts_with(report) && !converted.toml.contains("hunter"));
    for (subject, part) in [
        ("report", "stays paused"),
        ("report", "keywords"),
        ("timer", "not a cron"),
        ("read-only", "not read-only"),
    ] {
        converted.notes(subject, part);
    }
}

#[test]
fn an_upload_names_no_file_and_no_environment_variable_of_the_hub() {
    let upload = |text: &str| Upload::new().unwrap().append(text.as_bytes()).unwrap().convert();
    let converted = upload(
        "endpoints:
- { name: a, url: 'https://${HOME}/' }
- { name: b, url: 'https://b', client: { tls: { certificate-file: /a, private-key-file: /b } } }
- { name: c, url: 'tcp://c:1', enabled: false }",
    )
    .unwrap();
    let tables: Vec<_> = converted.entries.into_iter().map(|entry| entry.table).collect();
    let plain = serde_json::json!({"url": "tcp://c:1", "every": "1m", "enabled": false});
    assert_eq!(tables, [None, None, Some(plain)]);
    assert!(converted.variables.iter().eq(["HOME"]));
    assert!(upload("modules: {}").unwrap_err().contains("--targets"));
    assert!(upload(&"#".repeat(3 << 20)).unwrap_err().contains("2 MiB"));
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(29), ..ProptestConfig::with_cases(128) })]

    #[test]
    fn no_text_gives_a_file_that_the_checker_refuses(
        text in r#"(endpoints:|modules:|job_name: |targets: |\[BODY\]|\[STATUS\]|len\(|has\(|\n---\n| != | == | < |pat\(|any\(|\$\{A\}|[-\[\]{}()*&:,.$'"\\ \n2aé]){0,12}"#,
    ) {
        fuzz(&text, &parser);
    }

    #[test]
    fn any_text_stays_inside_its_value_or_comment(text in r#"[a'"\\\n\r\x00\x1b\x7f\u{202e}\u{2028}#\[\]=😀]{1,12}"#) {
        let endpoint = serde_json::json!({"name": text, "url": "http://localhost", "body": text, &text: "x"});
        let toml = gatus::convert(serde_json::json!({"endpoints": [endpoint]})).finish(&parser).unwrap().toml;
        prop_assert!(!toml.contains(|it: char| it.is_control() && it != '\n'));
        let mut checks = ChecksFile.parse("checks.toml", &toml).unwrap();
        let shown = checks.enabled[0].display_name.take();
        prop_assert!(shown.is_none_or(|it| resources_model::text::plain_line(&text).contains(it.as_str())));
        let bytes: String = text.chars().map(|it| format!("\\U{:08X}", u32::from(it))).collect();
        let name = &checks[0].name;
        let expected = format!("[check.'{name}']\nurl = 'http://localhost'\nevery = '1m'\nstatus = '100-599'\nbody = \"{bytes}\"");
        prop_assert_eq!(&checks, &ChecksFile.parse("checks.toml", &expected).unwrap());
    }
}

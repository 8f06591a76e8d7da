use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use resources_service::reload::Source;

use super::*;
use crate::Pages;
use crate::model::tests::first_page as read;
use crate::settings_format::StatusFormat;

const SHOP: &str = "[[show]]\ncheck = \"shop\"\nname = \"Shop\"\n";

/// 2026-01-31 17:00 UTC.
const EVENING_MS: u64 = 1_769_878_800_000;

#[test]
fn the_example_is_valid() {
    let file = read(include_str!("../../../../resources-web/status.example.toml"));
    let shown: Vec<_> = file.shown().flat_map(|it| it.0).cloned().collect();
    assert_eq!(
        shown,
        [EntrySource::Check("shop".into()), EntrySource::Host(HostName::new("mail-1").unwrap())]
    );
    assert_eq!(file.frame_sites, ["https://acme.example:443"]);
    assert_eq!(file.notes[0].at.ms, EVENING_MS + 300_000);
}

#[test]
fn a_file_without_entries_is_off() {
    for text in ["", "# nothing", "title = \"Acme\"", "show = []"] {
        assert!(Pages::parse("s.toml", text).unwrap().all().is_empty(), "{text}");
    }
}

#[test]
fn line_endings_quotes_and_spaces_do_not_change_the_settings() {
    let plain =
        format!("{SHOP}[[note]]\nat = 2026-01-31 17:00:00\nabout = [\"Shop\"]\ntext = '''a\nb'''");
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("s.toml");
    for saved in [
        format!("\u{feff}{}", plain.replace('\n', "\r\n")),
        plain.replace('"', "'"),
        plain.replace("[\"Shop\"]", "\" shop \""),
        plain.replace("\"shop\"", "\"shop \""),
    ] {
        std::fs::write(&path, &saved).unwrap();
        let file = Source::new(&path).read(&StatusFormat::default()).unwrap();
        assert_eq!(file.all()[0], read(&plain), "{saved:?}");
    }
}

#[test]
fn a_time_is_in_the_zone_of_the_file_unless_it_has_an_offset() {
    for time in [
        "2026-01-31 18:00",
        "2026-01-31T18:00:00",
        "\"2026-01-31 18:00\"",
        "2026-01-31T17:00:00Z",
        "2026-01-31T12:00-05:00",
    ] {
        let text = format!("time_zone = 'europe/berlin'\n{SHOP}[[note]]\ntext = 'a'\nat = {time}");
        assert_eq!(read(&text).notes[0].at.ms, EVENING_MS, "{time}");
    }
}

#[test]
fn a_slug_has_the_letters_and_digits_of_a_name() {
    for (name, expected) in [("Shop", "shop"), (" API (EU/2) ", "api-eu-2"), ("Büro", "büro")] {
        assert_eq!(slug(name), expected);
    }
}

#[test]
fn an_error_has_its_line_and_a_remedy() {
    let note = |lines: &str| format!("{SHOP}[[note]]\ntext = 'a'\n{lines}");
    let many = (0..=MAX_STATUS_ENTRIES).map(|n| format!("[[show]]\ncheck = 'a'\nname = '{n}'\n"));
    for (text, line, wanted) in [
        ("\n[[show]]\ncheck = 'shop'".to_owned(), 2, "name = \"Shop\""),
        ("[[show]]\nname = 'Shop'".to_owned(), 1, "add check ="),
        ("[show]\nname = 'Shop'".to_owned(), 1, "[[show]]"),
        ("[[show]]\ncheck = 'a'\nname = ' '".to_owned(), 3, "is empty"),
        ("[[show]]\ncheck = 'a'\nname = '?'".to_owned(), 3, "needs a letter or digit"),
        ("[[show]]\ncheck = 'shop*'\nname = 'a'".to_owned(), 2, "[check.NAME]"),
        ("[[show]]\nhost = 'db 1'\nname = 'a'".to_owned(), 2, "host"),
        (format!("{SHOP}host = 'db'"), 4, "one [[show]] for each"),
        (format!("{SHOP}title = 'Acme'"), 4, "unknown field `title`"),
        (format!("{SHOP}[[show]]\ncheck = 'b'\nname = 'SHOP!'"), 6, "choose another"),
        (format!("title = '{}'", "x".repeat(101)), 1, "at most 100"),
        (many.collect(), 601, "at most 200"),
        ("time_zone = 'Berlin'".to_owned(), 1, "Europe/Berlin"),
        ("url = 'status.example.com'".to_owned(), 1, "https://"),
        ("url = 'javascript:alert(1)'".to_owned(), 1, "https://"),
        ("url = 'https://ada:hunter2@example.com'".to_owned(), 1, "without credentials"),
        ("frame_sites = ['acme.example']".to_owned(), 1, "scheme"),
        ("frame_sites = ['*']".to_owned(), 1, "scheme"),
        ("frame_sites = ['https://*.acme.example']".to_owned(), 1, "full address"),
        ("frame_sites = ['https://a;script-src']".to_owned(), 1, "full address"),
        ("frame_sites = true".to_owned(), 1, "a list"),
        ("[[withdrawn]]\nincident = 'note-1'".to_owned(), 2, "status.json"),
        ("[page.Acme]".to_owned(), 1, "lower-case"),
        ("[page.default]".to_owned(), 1, "main page"),
        ("[page.a.page.b]".to_owned(), 1, "cannot have pages"),
        ((100..201).map(|it| format!("[page.{it}]\n")).collect(), 101, "at most 100"),
        ("domains = 'https://a.example'".to_owned(), 1, "only the name"),
        ("domains = 'a.example'\npage.b.domains = 'A.example.'".to_owned(), 2, "only one page"),
        ("secret = 'hunter2'".to_owned(), 1, "openssl"),
        (
            format!("secret = '{0}'\n{SHOP}[page.b]\nsecret = '{0}'", "hunter2".repeat(3)),
            5,
            "same link",
        ),
        (format!("secret = '{0}'\nurl = 'http://a/{0}'", "hunter2".repeat(3)), 2, "needs none"),
        ("language = 'it'".to_owned(), 1, "en, de, fr, es"),
        ("phrases.upp = 'a'".to_owned(), 1, "no phrase"),
        ("phrases.is_down = '{name} fails'".to_owned(), 1, "{names} is down"),
        ("target = 0.999".to_owned(), 1, "such as 99.9"),
        ("[[show]]\nchecks = ['a', 'a']".to_owned(), 2, "only once"),
        ("[[show]]\nchecks = ['a', 'b']\nneeded = 3".to_owned(), 3, "from 1 to 2"),
        (note(""), 4, "`at`"),
        (note("at = 2026-01-31"), 6, "date and time"),
        (note("at = 18:00:00"), 6, "date and time"),
        (note("at = 1769878800"), 6, "2026-01-31 18:00"),
        (note("at = 2026-01-31 18:00\nuntil = 2026-01-31 18:00"), 7, "a later time"),
        (
            note("at = 2026-01-31 18:00\nabout = ['Shop', 'Mail']"),
            7,
            "\"Mail\", which is not shown",
        ),
    ] {
        let error = Pages::parse("s.toml", &text).expect_err(&text).to_string();
        assert!(error.starts_with(&format!("s.toml, line {line}: ")), "{text}: {error}");
        assert!(error.contains(wanted) && !error.contains("hunter2"), "{text}: {error}");
    }
}

fn any_value() -> impl Strategy<Value = String> {
    prop_oneof![
        "'\\PC{0,12}'",
        "'https://[a-c;,*:\\[\\]. /%-]{1,8}'",
        "(0000|1969|2026|9999)-(01|03|12)-(01|29|31)[T ](00|02|23):59(:60|:00\\.5)?(Z|[+-]23:59)?",
        "'([{}a]|\\{month\\}){1,4}'",
        "'incident-[0-9+-]{0,22}'",
        "\\PC{0,8}",
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(29), ..ProptestConfig::default() })]

    #[test]
    fn any_value_is_rendered_or_rejected_with_a_line(
        key in prop::sample::select(&["title", "url", "frame_sites", "time_zone", "name", "at", "until", "incident", "domains", "secret", "target", "phrases.report_for"][..]),
        value in any_value(),
    ) {
        let text = match key {
            "name" => format!("[[show]]\ncheck = 'a'\nname = {value}"),
            "incident" => format!("{SHOP}[[withdrawn]]\nincident = {value}"),
            "at" => format!("{SHOP}[[note]]\ntext = 'a'\nat = {value}"),
            "until" => format!("{SHOP}[[note]]\ntext = 'a'\nat = 2026-01-01 00:00\nuntil = {value}"),
            _ => format!("{key} = {value}\n{SHOP}"),
        };
        crate::render_any(&text);
        match Pages::parse("s.toml", &text) {
            Ok(file) => prop_assert!(!file.all()[0].frame_sites.concat().contains([';', ',', '*', ' '])),
            Err(error) => prop_assert!(error.to_string().starts_with("s.toml, line ")),
        }
    }
}

#[test]
fn the_time_zone_may_be_an_offset_as_in_the_rules() {
    let file = read(&format!(
        "time_zone = '+02:00'\n{SHOP}[[note]]\ntext = 'a'\nat = 1970-01-01 03:00:00"
    ));
    assert_eq!(file.notes[0].at.ms, 3_600_000);
}

#[test]
fn a_value_over_its_limit_is_refused_and_stops_no_start() {
    use resources_service::reload::Format as _;

    let many = |count, form: &str| {
        format!(
            "{:?}",
            Vec::from_iter((0..count).map(|at: u32| form.replace('#', &at.to_string())))
        )
    };
    let note = "at = 2026-01-31 18:00, text = 'a'";
    for (setting, is_left_out) in [
        (format!("url = 'https://a.example/{}'", "a".repeat(100_000)), true),
        (format!("frame_sites = {}", many(15_000, "https://s#.example")), true),
        (format!("note = [{{ {note}, about = {} }}]", many(20_000, "Shop")), true),
        (format!("withdrawn = [{{ incident = 'incident{}' }}]", "-1".repeat(5_000)), true),
        (format!("domains = {}", many(100_000, "s#.example")), false),
        (format!("url = 'https://a.example/{}'\nsecret = 'short'", "a".repeat(2_000)), false),
    ] {
        let text = format!("{setting}\n{SHOP}");
        let reason = Pages::parse("s.toml", &text).unwrap_err().reason();
        assert!(reason.contains("over the limit") || reason.contains("`secret`"), "{reason}");
        let rest = StatusFormat::default().parse_within_limits("s.toml", &text);
        assert_eq!(rest.is_some_and(|pages| pages.all().len() == 1), is_left_out, "{setting:.30}");
    }
}

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::{Value, json};

use super::Format::{Json, Lines, Prometheus};
use super::*;

fn parse(format: Format, text: &str) -> Result<Content, String> {
    Content::parse("backup", format, text.into())
}

fn list(format: Format, text: &str) -> Value {
    serde_json::to_value(parse(format, text).unwrap().list).unwrap()
}

#[test]
fn an_empty_prom_file_is_an_empty_list() {
    assert_eq!(Content::parse("a", Prometheus, Vec::new()).unwrap().list.items, []);
}

#[test]
fn lines_have_numbers_with_units_and_states_with_texts() {
    let text = "\u{feff}# title Nightly backups\r\n# every line is a job\n#every: 30s\n\n\
                home 5e9 B\n  home\tFAILED exit  3\n/var 42%\nage_seconds -1.5\nmail ok\nlost nan\n";
    let items = json!([
        {"name": "home", "state": "failed", "text": "exit  3", "values": [5e9], "unit": "B"},
        {"name": "/var", "values": [42.0], "unit": "%"},
        {"name": "age_seconds", "values": [-1.5]},
        {"name": "mail", "state": "ok"},
        {"name": "lost", "values": [null]},
    ]);
    let expected = json!({"kind": "backup", "title": "Nightly backups", "every_ms": 30_000,
        "columns": [{"name": "value"}], "items": items});
    assert_eq!(list(Lines, text), expected);
}

#[test]
fn json_is_the_list_of_a_measure_and_needs_only_items() {
    let whole = json!({"kind": "backup", "title": "Backups", "every_ms": 10_000, "omitted": 2,
        "hint": "Insert a tape.", "group_by": "to",
        "columns": [{"name": "size", "unit": "B", "part_of": "memory"}, {"name": "files"}],
        "items": [{"name": "home", "state": "ok", "text": "done", "since_ms": 1_790_000_000_000_u64,
            "values": [null, 3.0], "facts": {"to": "tape"}}]});
    assert_eq!(list(Json, &whole.to_string()), whole);
    let short = list(Json, r#"{"items": [{"name": "a", "value": 2, "text": "1\n2"}]}"#);
    assert_eq!(short["columns"], json!([{"name": "value"}]));
    assert_eq!(short["items"], json!([{"name": "a", "text": "1 2", "values": [2.0]}]));
}

#[test]
fn a_script_runs_every_hour_unless_it_says_otherwise() {
    for (format, text, seconds) in [
        (Lines, "a 1\n", 3600),
        (Lines, "# every 90d\n", 90 * 86_400),
        (Prometheus, "a 1\n# every 5 minutes\n", 300),
        (Json, r#"{"every": "1d", "items": []}"#, 86_400),
    ] {
        let content = parse(format, text).unwrap();
        assert_eq!((content.period.as_secs(), content.list.every_ms), (seconds, 60_000), "{text}");
    }
}

#[test]
fn a_wrong_file_has_its_cause() {
    for (format, text, words) in [
        (Lines, "", "empty"),
        (Json, "\n", "empty"),
        (Lines, "a 1\nb 2", "half-written"),
        (Prometheus, "a 1", "half-written"),
        (Json, r#"{"items": [{"name": "a"#, "half-written"),
        (Lines, "a\0\n\0", "UTF-16"),
        (Lines, "a 1\n\nb\n", "line 3 has no number"),
        (Lines, "a 1,5\n", "line 1 has no number"),
        (Lines, "a 1 b 2\n", "line 1 has more than a unit"),
        (Lines, "a 1\na 2\n", "line 2 repeats"),
        (Lines, "a ok\na failed\n", "line 2 repeats"),
        (Lines, "# every 5 moons\n", "not a period"),
        (Lines, "# every 0s\n", "not a period"),
        (Prometheus, "a 1\nb{ 2\n", "line 2 has labels"),
        (Json, "{\"items\": [\n{\"name\": \"a\", \"valeu\": 1}]}", "valeu"),
        (Json, r#"{"items": [{"name": "a", "state": "fail"}]}"#, "items[0]: state"),
        (Json, r#"{"items": [{"name": "a", "value": 1, "values": [1]}]}"#, "either"),
        (Json, r#"{"items": [{"name": "a"}, {"name": "a"}]}"#, "items[1].name"),
        (Json, r#"{"kind": "service", "items": []}"#, "not the name of the file"),
        (Json, r#"{"error": "no tape"}"#, "reports: no tape"),
        (Json, "{}", "`items` is missing"),
    ] {
        let error = parse(format, text).map_or_else(Some, |content| content.error).unwrap();
        assert!(error.contains(words), "{text}: {error}");
    }
}

#[test]
fn an_invalid_item_hides_no_other_and_the_worst_of_one_name_wins() {
    let failed = json!({"name": "db", "state": "failed"});
    let lines = list(Lines, "db ok\nmail\ndb failed\ndb ok\n");
    assert_eq!((&lines["items"], &lines["omitted"]), (&json!([failed]), &json!(3)));
    let items = json!([{"name": "db", "state": "ok"}, failed, {"name": "mail", "value": "many"}]);
    let items = &list(Json, &json!({"items": items}).to_string())["items"];
    assert_eq!((&items[0]["name"], &items[1]), (&json!("db (2)"), &failed));
    assert_eq!((&items[2]["name"], &items[2]["state"]), (&json!("mail"), &json!("unknown")));
}

#[test]
fn json_that_is_nested_a_hundred_times_too_deep_loses_only_its_item() {
    let nested = format!("{}{}", "[".repeat(12_800), "]".repeat(12_800));
    let text = format!(r#"{{"items": [{{"name": "a", "values": {nested}}}, {{"name": "b"}}]}}"#);
    let content = parse(Json, &text).unwrap();
    assert_eq!((content.list.items.len(), content.error.is_some()), (2, true));
    let text = format!(r#"{{"items": [], "columns": [{{"name": "a", "other": {nested}}}]}}"#);
    assert_eq!(parse(Json, &text).unwrap().list.columns.len(), 1);
}

#[test]
fn with_too_many_lines_the_failed_items_are_kept_and_the_others_are_counted() {
    let text: String = (0..2000).map(|n| format!("a{n} ok\n")).collect();
    let list = parse(Lines, &(text + "last failed\n")).unwrap().list;
    assert_eq!((&*list.items[0].name, list.items.len(), list.omitted), ("last", 256, 2001 - 256));
}

#[test]
fn hidden_and_temporary_files_are_skipped() {
    for name in
        ".a.txt #a.txt# a.txt~ a.tmp a.tmp.txt a.prom.1234 a.json.dpkg-new tmp.Xy12".split(' ')
    {
        assert!(is_skipped(name), "{name}");
    }
    for name in ["a.txt", "new.txt", "apt.new.prom", "a.json.txt", "a.csv", "README"] {
        assert!(!is_skipped(name), "{name}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn numbers_in_lines_and_in_json_give_the_same_list(
        numbers in prop::collection::btree_map("[a-zü/:{]{1,5}", (-1e15..1e15, "[B%°/s]{1,3}"), 1..9),
    ) {
        let lines = numbers.iter().map(|(name, (value, unit))| format!("{name} {value} {unit}\n"));
        let items = numbers.iter().map(|(name, (value, unit))| {
            json!({"name": name, "value": value, "unit": unit})
        });
        let json = json!({"items": items.collect::<Vec<_>>()}).to_string();
        prop_assert_eq!(list(Lines, &lines.collect::<String>()), list(Json, &json));
    }

    #[test]
    fn json_that_is_cut_anywhere_is_half_written(cut in 1_usize..76) {
        let text = r#"{"every": "5m", "items": [{"name": "a", "values": [-1.5e3, null], "facts": {}}]}"#;
        prop_assert!(parse(Json, &text[..cut]).unwrap_err().contains("half-written"));
    }

    #[test]
    fn any_lines_give_a_valid_list_or_name_a_line(
        text in r"# a\n((a|.{1,3}) (ok|1%?|1e99|.{0,2})( .{0,20})?\n){1,5}",
    ) {
        match parse(Lines, &text) {
            Ok(content) => prop_assert_eq!(content.list.validate(), Ok(())),
            Err(error) => prop_assert!(error.starts_with("line "), "{}", error),
        }
    }
}

use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::{Config, RngSeed};
use resources_service::reload::Format as _;

use super::*;
use crate::ChecksFile;
use crate::protocol::http::Http;

const BODY: &str = r#"{"state": "ok", "n": 1.0, "big": 9007199254740993, "text": "12", "name": "Zoë",
    "items": [1, 2], "none": null, "up": true,
    "pools": [3, {"id": 1, "ok": false}, {"id": 2, "of": {"name": "a]=b"}, "ok": true}]}"#;

fn flaw_of(mismatch: Mismatch) -> String {
    mismatch.cause.split_once(", expected ").unwrap().0.to_owned()
}

#[test]
fn each_operator_passes_or_names_its_flaw() {
    for (path, operators, flaw) in [
        ("n", "equals = 1, one_of = ['1', 'a'], not = [2, 'a']", ""),
        ("state", "not = 'down', one_of = ['ok', 'fine'], matches = '^o', exists = true", ""),
        ("state", "one_of = ['a', 'b']", "differs"),
        ("n", "not = 1", "has a forbidden value"),
        ("text", "not = 12", "has a forbidden value"),
        ("none", "not = 'null'", "has a forbidden value"),
        ("absent", "not = 1", "missing"),
        ("n", "above = 0.5, below = 2, at_least = 1, at_most = 1", ""),
        ("n", "above = 1", "is too low"),
        ("n", "below = 1", "is too high"),
        ("big", "above = 9007199254740992", ""),
        ("text", "above = 9", ""),
        ("state", "below = 9", "is not a number"),
        ("absent.deeper", "exists = false", ""),
        ("none", "exists = false", "is present"),
        ("$", "length = 9", ""),
        ("name", "length = 3", ""),
        ("items", "length = { above = 0, not = 3 }", ""),
        ("items", "length = { at_least = 3 }", "has the wrong length"),
        ("pools[id=1].ok", "equals = true", "differs"),
        ("pools[ of.name = \"a]=b\" ].id", "equals = 2", ""),
        ("pools[ok=true].id", "equals = 2", ""),
        ("pools[id=3]", "exists = true", "missing"),
        ("up", "length = 4", "has no length"),
        ("name", "matches = '^z'", "does not match"),
    ] {
        let text =
            format!("[check.a]\nurl = 'http://h'\njson = [{{ path = '{path}', {operators} }}]");
        let checks = ChecksFile.parse("checks.toml", &text).unwrap();
        let http: &Http = checks[0].probe.client_as().unwrap();
        let cause = http.content.mismatch(BODY.as_bytes(), false, &Lease::detached());
        let cause = cause.unwrap().map(flaw_of);
        let expected = (!flaw.is_empty()).then(|| format!("JSON field {path} {flaw}"));
        assert_eq!(cause, expected, "{operators}");
    }
}

/// The flaw of `found`, decided on a tree.
fn flaw_in_tree(condition: &Condition, found: &Value) -> Option<&'static str> {
    let compare = |bound, accepts: fn(Ordering) -> bool, flaw| match number_in(found) {
        Some(number) => (order(&number, bound).is_some_and(accepts), flaw),
        None => (false, "is not a number"),
    };
    let (holds, flaw) = match condition {
        Condition::OneOf(values) => (values.iter().any(|it| equals(it, found)), "differs"),
        Condition::NoneOf(values) => (
            !values.iter().any(|it| equals(it, found) || equals(found, it)),
            "has a forbidden value",
        ),
        Condition::Above(bound) => compare(bound, Ordering::is_gt, "is too low"),
        Condition::AtLeast(bound) => compare(bound, Ordering::is_ge, "is too low"),
        Condition::Below(bound) => compare(bound, Ordering::is_lt, "is too high"),
        Condition::AtMost(bound) => compare(bound, Ordering::is_le, "is too high"),
        Condition::Exists(is_wanted) => (*is_wanted, "is present"),
        Condition::Length(condition) => {
            let length = match found {
                Value::Array(items) => items.len(),
                Value::Object(fields) => fields.len(),
                Value::String(text) => text.chars().count(),
                _ => return Some("has no length"),
            };
            (flaw_in_tree(condition, &length.into()).is_none(), "has the wrong length")
        }
        Condition::Matches(pattern) => {
            let text = found.as_str().map_or_else(|| found.to_string(), str::to_owned);
            (regex_lite::Regex::new(&pattern.0).unwrap().is_match(&text), "does not match")
        }
    };
    (!holds).then_some(flaw)
}

fn cause_in_tree(field: &Field, tree: &Value) -> Option<String> {
    let found = field.steps.iter().try_fold(tree, |value, step| match (value, step) {
        (Value::Array(items), Step::Child(index)) => items.get(index.parse::<usize>().ok()?),
        (_, Step::Child(key)) => value.get(&**key),
        (_, Step::Element(key, wanted)) => {
            value.as_array()?.iter().find(|it| it.get(&**key).is_some_and(|it| equals(wanted, it)))
        }
    });
    let flaw = match found {
        Some(found) => flaw_in_tree(&field.condition, found)?,
        None if field.condition == Condition::Exists(false) => return None,
        None => "missing",
    };
    Some(format!("JSON field {} {flaw}", field.path))
}

/// Documents with whitespace, escapes, repeated keys, and now and then an invalid scalar.
fn documents() -> impl Strategy<Value = String> {
    let valid = r#"null true false 0 -0 1 1.0 2e0 -1.5 1e15 18446744073709551616 "" "1" "true" "a" "\u0061" "é\n" "\ud83d\ude00" "[]""#;
    let invalid = r#"1e999 "\ud800" 01 "\x" nul ,"#;
    let words = |text: &'static str| select(text.split(' ').collect::<Vec<_>>());
    let scalar = prop_oneof![40 => words(valid), 1 => words(invalid)].prop_map(str::to_owned);
    let value = scalar.prop_recursive(4, 24, 4, move |value| {
        let entry = (words(r"a \u0061 b 0 1"), value.clone());
        let entry = entry.prop_map(|(key, value)| format!("\"{key}\" :\t{value}"));
        prop_oneof![
            prop::collection::vec(value, 0..4).prop_map(|it| format!("[ {} ]", it.join(",\n"))),
            prop::collection::vec(entry, 0..5).prop_map(|it| format!("{{{}}}", it.join(" , "))),
        ]
    });
    value.prop_map(|value| format!("\r\n {value} "))
}

proptest! {
    #![proptest_config(Config { cases: 300, rng_seed: RngSeed::Fixed(1), ..Config::default() })]

    #[test]
    fn conditions_give_the_same_results_as_on_a_tree(json in documents()) {
        let tree = serde_json::from_str::<Value>(&json);
        let error = document::validate(&json).err().map(|it| it.to_string());
        prop_assert_eq!(error, tree.as_ref().err().map(ToString::to_string));
        let Ok(tree) = tree else { return Ok(()) };
        let lease = Lease::detached();
        for path in ["$", "a", "b", "[0]", "1", "+1", "a.a", "a[1]", "[0].b", "[1][0]", "b.0.a", "[a=1]"] {
            let values = || [1.into(), "a".into(), "true".into(), "[]".into()].into();
            let length = |count: u8| Condition::OneOf([count.into()].into());
            let lengths = (0..4).map(|count| Condition::Length(Box::new(length(count))));
            let patterns = [r#"^\{"0"|"a":[^{]*"b":"#, r"\s", r"0\.0|^a$"].map(Pattern::new);
            let others = [
                Condition::OneOf(values()),
                Condition::NoneOf(values()),
                Condition::Above(0.into()),
                Condition::AtLeast(1.into()),
                Condition::Below(1.into()),
                Condition::AtMost(1.into()),
                Condition::Exists(true),
                Condition::Exists(false),
            ];
            let patterns = patterns.map(|it| Condition::Matches(it.unwrap()));
            for condition in lengths.chain(patterns).chain(others) {
                let field = Field::new(path, condition).unwrap();
                let cause = field.mismatch(json.trim(), &lease).unwrap().map(flaw_of);
                prop_assert_eq!(cause, cause_in_tree(&field, &tree), "{}", field);
            }
        }
    }
}

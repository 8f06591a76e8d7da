use serde::Deserialize;

use super::*;

#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
struct Disk {
    sizes: Vec<u64>,
    kind: Option<DiskKind>,
}

#[derive(Debug, PartialEq, Deserialize)]
enum DiskKind {
    Flash,
    Tape,
}

fn error_of(json: &str) -> String {
    serde_json::from_str::<Disk>(json).expect_err(json).to_string()
}

#[test]
fn the_errors_of_serde_json_are_classified() {
    for (json, kind) in [
        (r#"{"colour": 1}"#, SerdeErrorKind::UnknownField),
        (r#"{"missing field": 1}"#, SerdeErrorKind::UnknownField),
        ("{}", SerdeErrorKind::MissingField),
        (r#"{"kind": "Drum"}"#, SerdeErrorKind::UnknownVariant),
        (r#"{"sizes": "EOF while parsing"}"#, SerdeErrorKind::InvalidType),
        (r#"{"sizes": [1, "#, SerdeErrorKind::UnexpectedEnd),
        (r#"{"kind": "Ta"#, SerdeErrorKind::UnexpectedEnd),
        ("{]", SerdeErrorKind::Other),
    ] {
        let message = error_of(json);
        assert_eq!(SerdeErrorKind::of(&message), kind, "{message}");
        let reworded = without_types(&without_value(&message), "an object");
        assert_eq!(SerdeErrorKind::of(&reworded), kind, "{reworded}");
    }
}

#[test]
fn an_unknown_variant_names_the_expected_ones() {
    let error = serde_json::from_value::<DiskKind>("a, expected b".into()).unwrap_err();
    assert_eq!(expected(&error.to_string()), Some("`Flash` or `Tape`"));
}

#[test]
fn the_value_of_an_invalid_type_is_removed() {
    for (value, found) in [(r#""hunter2, expected x""#, "string"), ("123456", "integer")] {
        let message = without_value(&error_of(&format!(r#"{{"sizes": {value}}}"#)));
        let beginning = format!("invalid type: {found}, expected a sequence at line 1");
        assert!(message.starts_with(&beginning), "{message}");
    }
    let unknown = error_of(r#"{"colour": 1}"#);
    assert_eq!(without_value(&unknown), unknown);
}

#[test]
fn the_remark_about_a_table_without_keys_is_removed() {
    #[derive(Debug, Deserialize)]
    #[serde(deny_unknown_fields)]
    struct Empty {}

    let error = serde_json::from_value::<Empty>(serde_json::json!({"a": 1})).unwrap_err();
    assert_eq!(without_empty_field_list(&error.to_string()), "unknown field `a`");
}

#[test]
fn messages_name_no_types_of_rust() {
    for (message, expected) in [
        ("a, expected f64 at line 1", "a, expected a number at line 1"),
        ("a, expected u64", "a, expected a whole number of at least 0"),
        ("a, expected a map", "a, expected an object"),
        ("a, expected struct Usage, in `b`", "a, expected an object, in `b`"),
        ("a, expected `b` or `c`", "a, expected `b` or `c`"),
        ("expected value", "expected value"),
    ] {
        assert_eq!(without_types(message, "an object"), expected);
    }
}

use super::*;

#[test]
fn labels_are_read_in_any_order_and_sorted_by_name() {
    let labels = Labels::parse(["zone=eu-1", "role=web", "example.com/team=", "a=b=c"]).unwrap();
    let seen: Vec<_> = labels.iter().collect();
    assert_eq!(seen, [("a", "b=c"), ("example.com/team", ""), ("role", "web"), ("zone", "eu-1")]);
    assert_eq!((labels.get("role"), labels.get("none")), (Some("web"), None));
    let json = serde_json::to_string(&labels).unwrap();
    assert_eq!(json, r#"{"a":"b=c","example.com/team":"","role":"web","zone":"eu-1"}"#);
    assert_eq!(serde_json::from_str::<Labels>(&json).unwrap(), labels);
    assert!(Labels::parse([]).unwrap().is_empty());
}

#[test]
fn a_tag_is_a_label_with_an_empty_value() {
    let labels = Labels::parse([" prod ", "role=db"]).unwrap();
    assert_eq!(serde_json::to_string(&labels).unwrap(), r#"{"prod":"","role":"db"}"#);
    assert_eq!(labels.iter().map(Labels::written).collect::<Vec<_>>(), ["prod", "role=db"]);
}

#[test]
fn a_value_may_have_blanks_semicolons_and_equals_signs() {
    for (label, value) in [
        ("note = disk full ", "disk full"),
        ("note='disk full'", "disk full"),
        ("note=a; b = c", "a; b = c"),
        ("note=see ticket=5 first", "see ticket=5 first"),
        ("note=java -Xmx=1g", "java -Xmx=1g"),
        ("note=host=db port=5432", "host=db port=5432"),
        ("note=http://a/?b=1;c=2", "http://a/?b=1;c=2"),
        ("note=\"web zone=eu-1\"", "web zone=eu-1"),
    ] {
        let labels = Labels::parse(["", label]).unwrap();
        assert_eq!(labels.get("note"), Some(value), "{label}");
    }
}

#[test]
fn a_label_past_a_bound_is_an_error_that_names_it() {
    let long_name = format!("{}=x", "n".repeat(63));
    let long_value = format!("v={}", "ä".repeat(128));
    assert!(Labels::parse([&*long_name, &long_value]).is_ok());
    let sixteen: Vec<_> = (0..16).map(|i| format!("l{i}=")).collect();
    assert!(Labels::parse(sixteen.iter().map(|label| &**label)).is_ok());

    for (labels, words) in [
        (vec!["role:web".to_owned()], "as in role=web or the tag prod"),
        (vec!["=web".to_owned()], "1–63 bytes, not 0"),
        (vec![format!("n{long_name}")], "1–63 bytes, not 64"),
        (vec!["a b=c".to_owned()], "contains ' '; use only letters, digits"),
        (vec!["rôle=web".to_owned()], "contains 'ô'"),
        (vec![format!("{long_value}x")], "label v has at most 128 characters, not 129"),
        (vec!["v=a\nb".to_owned()], "label v contains '\\n'"),
        (vec!["v=\u{202e}cba".to_owned()], "label v contains '\\u{202e}'"),
        (vec!["v=1".to_owned(), "v=2".to_owned()], "label v is given twice"),
        (vec!["role=web;zone=eu-1".to_owned()], "contains another label, zone=eu-1"),
        (vec!["role=web; zone=eu-1".to_owned()], "separate labels with a comma"),
        (vec!["role=web zone=eu-1 a=b".to_owned()], "write role=\"web zone=eu-1 a=b\" if"),
        ((0..17).map(|i| format!("l{i}=")).collect(), "at most 16 labels, not 17"),
    ] {
        let error = Labels::parse(labels.iter().map(|label| &**label)).unwrap_err();
        assert!(error.to_string().contains(words), "{labels:?}: {error}");
    }
}

use proptest::prelude::*;
use serde_json::json;

use super::*;

fn matches(filter: &str, body: &Value) -> bool {
    filter.parse::<Filter>().unwrap().matches("web-1.eu.alert", body)
}

#[test]
fn an_event_matches_when_all_terms_match() {
    let alert = json!({
        "host": "web-1.eu", "state": "raised", "kind": "level", "level": "HIGH",
        "percentage": 93.5, "since_ms": u64::MAX, "note": "disk full | \"really\"",
        "restarted": true, "gone": null, "labels": {"role": "db", "a": {"b": 1}},
        "disks": [{"mount": "/", "level": "LOW"}, {"mount": "/data", "level": "HIGH"}],
        "tags": ["red", "blue"], "none": [],
    });
    for (filter, expected) in [
        ("level=HIGH", true),
        ("level=high", false),
        ("level=HIGH state=raised", true),
        ("level=HIGH state=cleared", false),
        ("  level=HIGH \t state=raised\n", true),
        ("level=LOW|HIGH", true),
        ("level=LOW|MEDIUM", false),
        ("level!=LOW|MEDIUM", true),
        ("level!=LOW|HIGH", false),
        ("level>=MEDIUM", true),
        ("level>HIGH", false),
        ("level<=HIGH", true),
        ("host>=MEDIUM", false),
        ("host=web-*", true),
        ("host=*-1.*", true),
        ("host=web-?.eu", true),
        ("host=web-?", false),
        ("host={db,web}-*", true),
        ("host=d?-*|*.e?", true),
        ("host=web-*eu.*eu", false),
        ("host=*", true),
        ("host!=db*", true),
        ("key=*.alert", true),
        ("key=web-1.eu.alert|x", true),
        ("key!=*.alert", false),
        ("percentage>93", true),
        ("percentage>=93.5 percentage<=93.5", true),
        ("percentage<93.5", false),
        ("percentage>93.5", false),
        ("percentage=93.50", true),
        ("percentage=9*", true),
        ("percentage>-1", true),
        ("since_ms=18446744073709551615", true),
        ("since_ms=18446744073709551614", false),
        ("since_ms>18446744073709551614", true),
        ("level>90", false),
        ("restarted=true", true),
        ("restarted!=true", false),
        ("gone=null", true),
        ("resource=*", false),
        ("resource!=*", true),
        ("resource!=cpu", true),
        ("resource=cpu", false),
        ("resource<5", false),
        ("labels.role=db", true),
        ("labels.a.b=1", true),
        ("labels.a.b.c=1", false),
        ("labels=*", true),
        ("labels=db", false),
        ("labels.role.x!=1", true),
        ("disks.level=HIGH", true),
        ("disks.level=MEDIUM", false),
        ("disks.level!=HIGH", false),
        ("tags=blue", true),
        ("tags!=green", true),
        ("none=*", false),
        (r#"note="disk full*""#, true),
        (r#"note="disk full | \"really\"""#, true),
        (r#"note="disk full \*""#, false),
        (r#"note="disk fu?l*""#, true),
        (r#"note="disk fu\?l*""#, false),
        (r#"host="web-1.eu""#, true),
        (r#"host="""#, false),
    ] {
        assert_eq!(matches(filter, &alert), expected, "{filter}");
    }
    assert!(Filter::default().matches("any", &json!(null)));
    assert!(Filter::default().takes_everything());
}

#[test]
fn a_body_that_is_no_object_has_no_fields() {
    for body in [json!(null), json!("text"), json!(5)] {
        assert!(!matches("level=*", &body), "{body}");
        assert!(matches("key=web-1.*", &body), "{body}");
    }
    assert!(matches("level=HIGH", &json!([{"level": "LOW"}, {"level": "HIGH"}])));
}

#[test]
fn a_filter_in_a_rules_file_reports_its_error_with_the_line() {
    #[derive(Debug, Deserialize)]
    struct Route {
        #[serde(rename = "where")]
        filter: Filter,
    }
    let route: Route = toml::from_str(r#"where = "level=HIGH labels.role=db""#).unwrap();
    assert_eq!(route.filter, "level=HIGH labels.role=db".parse().unwrap());
    let error = toml::from_str::<Route>("# routes\nwhere = \"level=\"").unwrap_err();
    assert!(error.to_string().contains("line 2"), "{error}");
    assert!(error.message().contains("`level=`"), "{error}");
}

/// Texts with every character that filters treat in a special way.
fn any_text() -> impl Strategy<Value = String> {
    prop_oneof![r#"[a-z*|"\\ =<>!]{0,8}"#, ".{0,12}", "-?[0-9]{1,20}", "HIGH|LOW"]
}

fn quoted(text: &str) -> String {
    let escape = |c: char| match c {
        '"' | '\\' | '*' => format!("\\{c}"),
        _ => c.to_string(),
    };
    format!("\"{}\"", text.chars().map(escape).collect::<String>())
}

proptest! {
    #[test]
    fn a_filter_shown_reads_back_the_same(
        text in prop_oneof![
            ".{0,40}",
            r#"([a-z.]{1,4}(=|!=|<|<=|>|>=)("[a-z*| ]{0,4}"|[a-z*|]{1,4}|-?[0-9]{1,3}|HIGH) ?){1,4}"#,
        ],
    ) {
        if let Ok(filter) = text.parse::<Filter>() {
            let shown = filter.to_string();
            prop_assert_eq!(shown.parse::<Filter>(), Ok(filter), "{}", shown);
        }
    }

    #[test]
    fn a_quoted_text_is_equal_to_itself_and_shown_so_that_it_stays(text in any_text()) {
        let body = json!({ "note": &text });
        let filter: Filter = format!("note={}", quoted(&text)).parse().unwrap();
        prop_assert!(filter.matches("", &body), "{}", filter);
        let other = json!({ "note": format!("{text}.") });
        prop_assert!(!filter.matches("", &other), "{}", filter);
        prop_assert_eq!(filter.to_string().parse::<Filter>().unwrap(), filter);
    }

    #[test]
    fn not_equal_is_the_opposite_of_equal(
        value in "[a-c*]{1,4}(\\|[a-c*]{1,3})?",
        text in prop::option::of("[a-c]{0,5}"),
    ) {
        let body = text.map_or_else(|| json!({}), |text| json!({ "a": text }));
        let equal: Filter = format!("a={value}").parse().unwrap();
        let unequal: Filter = format!("a!={value}").parse().unwrap();
        prop_assert_ne!(equal.matches("", &body), unequal.matches("", &body));
    }
}

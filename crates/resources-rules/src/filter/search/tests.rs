use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use resources_model::contract::Kind;
use serde_json::Value;

use super::*;

#[test]
fn the_cases_of_the_dashboard_search_match_alike() {
    let cases: Value =
        serde_json::from_str(include_str!("../../../../../static/src/lib/cases/filters.json"))
            .unwrap();
    for (text, expected) in cases["filters"].as_object().unwrap() {
        let filter = Filter::for_alerts(text).unwrap();
        let hosts = cases["hosts"].as_array().unwrap().iter().filter(|it| filter.matches("", it));
        assert_eq!(hosts.map(|it| it["host"].clone()).collect::<Value>(), *expected, "{text}");
    }
}

#[test]
fn a_tag_is_matched_by_its_name() {
    let alerts = [serde_json::json!({"labels": {"prod": ""}}), serde_json::json!({})];
    for (text, is_tagged) in
        [("label:prod", true), ("prod=*", true), ("prod=\"\"", true), ("-label:prod", false)]
    {
        let filter = Filter::for_alerts(text).unwrap();
        assert_eq!(alerts.each_ref().map(|it| filter.matches("", it)), [is_tagged, !is_tagged]);
    }
    for text in ["prod", "label:prod,staging"] {
        assert!(Filter::for_alerts(text).unwrap_err().contains("labels.NAME=*"), "{text}");
    }
}

#[test]
fn a_check_is_matched_with_its_certificate_and_domain() {
    let resources = ["check:shop", "certificate:shop", "domain:shop", "check:job:dump", "check:db"];
    let alert = |resource| serde_json::json!({"kind": "failed", "resource": resource});
    for (text, expected) in [
        ("check=shop", [true, true, true, false, false]),
        ("check:db,job:dump", [false, false, false, true, true]),
        ("-check:shop", [false, false, false, true, true]),
        ("checks=shop", [false; 5]),
    ] {
        let filter = Filter::for_alerts(text).unwrap();
        let matched = resources.map(|it| filter.matches("resources.checks.alert", &alert(it)));
        assert_eq!(matched, expected, "{text}");
    }
    let of_host = alert("container:shop");
    assert!(!Filter::for_alerts("check=*").unwrap().matches("nas.alert", &of_host));
}

#[test]
fn a_misspelt_field_or_a_term_about_metrics_is_rejected() {
    for text in [
        "levle=HIGH",
        "hosts=a",
        "severity=critical",
        "Kind=silent",
        "label.role=db",
        "has:alerts",
        "cpu=80",
        "container:db:memory>1",
    ] {
        assert!(Filter::for_alerts(text).is_err(), "{text}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn a_plain_filter_keeps_its_meaning(
        text in r#"((host|id|labels\.a|resource)(=|!=)[aä*,|{}":]{1,5} ?){1,2}"#,
    ) {
        let read = Filter::for_alerts(&text);
        if let Ok(plain) = text.parse::<Filter>()
            && plain.check_for(Kind::Alert).is_ok()
        {
            prop_assert_eq!(read, Ok(plain));
        }
    }
}

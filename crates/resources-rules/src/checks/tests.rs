use resources_model::checks::Quorums;

use super::*;
use crate::Rules;

const RULES: &str = r#"
    default.repeat = "4h"
    [check.shop]
    places = "most"
    certificate = "off"
    [check."sh*"]
    places = 1
    hold = "2m"
    depends_on = [{ host = "gw" }, { check = "uplink" }, { labels = { role = "gateway" } }]
    [check."*"]
    places = 2
    certificate = "25%"
    [check.db]
    hold = "1s"
"#;

#[test]
fn the_more_exact_table_wins_here_and_at_the_web_server() {
    let rules = Rules::parse("r.toml", RULES).unwrap();
    let quorums = Quorums::new(&rules.quorums());
    for (name, locations, hold_ms, certificate) in
        [("shop", 0, 120_000, None), ("shed", 1, 120_000, Some(25.0)), ("db", 2, 1_000, Some(25.0))]
    {
        let (rule, locations) = (rules.for_check(name), NonZeroU16::new(locations));
        assert_eq!(
            (rule.locations, rule.hold_ms, rule.certificate),
            (locations, hold_ms, certificate)
        );
        assert_eq!((quorums.needed(name), rule.repeat_ms), (locations, Some(4 * 3_600_000)));
        assert_eq!(quorums.hold_ms(name), hold_ms);
    }
}

#[test]
fn the_web_server_has_the_same_certificate_thresholds() {
    let text = r#"
        check."sh*" = { certificate = 25, places = 2 }
        check.shop.certificate = "off"
        check.shed.hold = "1m"
        check.ship.certificate = 50
    "#;
    let rules = Rules::parse("r.toml", text).unwrap();
    let quorums = Quorums::new(&rules.quorums());
    for (name, percent_left, expected) in [
        ("db", 9.0, true),
        ("db", 11.0, false),
        ("shop", 1.0, false),
        ("shed", 24.0, true),
        ("shed", 26.0, false),
        ("ship", 49.0, true),
    ] {
        let left = Expiry { percent_left, days_left: None, renew_days: None };
        assert_eq!(rules.for_check(name).needs_renewal(&left), expected, "{name}");
        assert_eq!(quorums.needs_renewal(name, &left), expected, "{name}");
    }
    assert_eq!(quorums.needed("ship"), NonZeroU16::new(2), "a threshold changes no quorum");
}

#[test]
fn the_rules_of_checks_are_explained() {
    let text = Rules::parse("r.toml", RULES).unwrap().explain();
    for expected_text in [
        "Every check, unless its table says otherwise:\n  check      raised at once when it fails from 2 locations",
        "less than 25% of its lifetime",
        "Checks sh*, where it differs:\n  check      raised for 2 min when it fails from any location",
        "while the host gw, the check uplink or every host with role=gateway is down",
        "certificate no alert",
    ] {
        assert!(text.contains(expected_text), "{expected_text}\n{text}");
    }
}

#[test]
fn parents_keep_the_keys_that_stored_states_have() {
    let parents = Rules::parse("r.toml", RULES).unwrap().parents();
    let keys: Vec<&str> = parents.iter().map(|parent| &*parent.key).collect();
    assert_eq!(keys, ["every host with role=gateway", "the check uplink", "the host gw"]);
}

#[test]
fn an_error_has_its_line_and_a_remedy() {
    for (text, remedy) in [
        ("[check.a]\nurl = 'https://u:hunter22@localhost'", "belongs in the checks file"),
        ("[check.a]\nplace = 2", "expected one of `enabled`, `places`"),
        ("\n[check.shop.eu]\nplaces = 2", "[check.\"shop.eu\"]"),
        ("[check.a]\nplaces = 0", "\"most\" or a number"),
        ("[check.a]\nplaces = 'all'", "\"most\" or a number"),
        ("[check.a]\ncertificate = '14d'", "percentage of its lifetime"),
        ("[check.a]\ncertificate = nan", "percentage of its lifetime"),
        ("\n[check.'my shop']", "letters, digits"),
        ("[check.a]\ndepends_on = 'gw'", "{ host = \"NAME\" }"),
        ("[check.a]\ndepends_on = { host = 'a', check = 'b' }", "{ host = \"NAME\" }"),
        ("[default]\ndepends_on = { hosts = 'a' }", "{ host = \"NAME\" }"),
        ("[default]\ndepends_on = { labels = {} }", "at least one label"),
        ("[default]\ndepends_on = { check = 'up*' }", "letters, digits"),
        ("[default]\ndepends_on = { host = 'gw*' }", "depends_on"),
    ] {
        let error = Rules::parse("r.toml", text).unwrap_err().to_string();
        assert!(error.contains("line 2") && error.contains(remedy), "{text}: {error}");
        assert!(!error.contains("hunter22"));
    }
}

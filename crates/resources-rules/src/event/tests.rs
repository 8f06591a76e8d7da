use resources_model::contract::Labels;

use crate::Rules;

fn explained(text: &str) -> Result<String, String> {
    let rules = Rules::parse("r.toml", text).map_err(|error| error.to_string())?;
    Ok(rules.for_host(&"db".parse().unwrap(), &Labels::default()).events["done"].explain())
}

#[test]
fn a_schedule_is_explained_in_words() {
    for (keys, words) in [
        (
            "at = '3am'\ndays = 'mon-fri'",
            "on mon, tue, wed, thu, fri at 03:00 (Asia/Tokyo), at most 1 h early and 1 h late",
        ),
        (
            "at = ['24:00', 23:00:00]\nzone = '+02'\ngrace = '5m'",
            "each day at 23:00 and 24:00 (+02), at most 15 min early and 5 min late",
        ),
        ("at = 03:00:30\nday_of_month = 31", "on the last day of each month at 03:00:30"),
    ] {
        let text = format!("time_zone = 'Asia/Tokyo'\n[host.db.events.done]\n{keys}");
        let found = explained(&text).unwrap();
        assert!(found.contains(words), "{found}");
    }
}

#[test]
fn a_later_table_replaces_the_period_or_the_whole_schedule() {
    let of = |default: &str, host: &str| {
        explained(&format!("[default.events.done]\n{default}\n[host.db.events.done]\n{host}"))
            .unwrap()
    };
    assert!(
        of("every = '2h'\ngrace = '1m'", "at = '03:00'")
            .contains("(UTC), at most 1 h early and 1 min")
    );
    assert!(of("at = '03:00'", "every = '2h'").contains("within 2 h and 12 min"));
    assert!(of("at = '03:00'\ndays = 'sat'", "at = '04:00'").contains("each day at 04:00"));
    assert!(of("at = '03:00'\ndays = 'sat'", "grace = '2h'").contains("on sat at 03:00"));
}

#[test]
fn a_wrong_schedule_is_refused_with_its_line_and_a_remedy() {
    for (keys, line, words) in [
        ("at = '03:00'\nevery = '1h'", 2, "both `at` and `every`"),
        ("every = '1h'\ndays = 'mon'", 2, "write at = "),
        ("at = '03:00'\ndays = 'mon'\nday_of_month = 1", 2, "keep one"),
        ("at = '03:00'\ndays = []", 2, "never due"),
        ("at = []", 3, "1 to 96"),
        ("at = ['03:00', '25:00']", 3, "\"25:00\" is no time of day"),
        ("at = 3", 3, "in quotes"),
        ("at = '03:00'\nday_of_month = 32", 4, "1 to 31"),
        ("at = '03:00'\nzone = 'Berlin'", 4, "Europe/Berlin"),
    ] {
        let error = explained(&format!("\n[host.db.events.done]\n{keys}")).unwrap_err();
        let has_line =
            error.contains(&format!("r.toml:{line}")) || error.contains(&format!("line {line}"));
        assert!(has_line && error.contains(words), "{error}");
    }
}

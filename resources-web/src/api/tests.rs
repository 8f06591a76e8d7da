//! Tests the parsing of query parameters.

use axum::response::IntoResponse as _;
use resources_history::read::Range;

use super::query::Query;
use crate::error::ApiResult;

const KNOWN: &[&str] = &["from", "to", "points", "resource", "tier"];

fn query(sent: &str) -> ApiResult<Query> {
    Query::parse(Some(sent), KNOWN)
}

/// Asserts that the outcome is an error with status 400, and returns its text.
fn bad_request<T: std::fmt::Debug>(outcome: ApiResult<T>) -> String {
    let error = outcome.unwrap_err();
    let message = format!("{error:?}");
    assert_eq!(error.into_response().status(), 400, "{message}");
    message
}

#[test]
fn a_parameter_is_known_and_given_once() {
    assert!(query("").is_ok());
    assert!(bad_request(query("form=1")).contains("known are from, to, points, resource, tier"));
    assert!(bad_request(query("to=1&to=1")).contains("to may be given only once"));
}

#[test]
fn a_number_is_whole_and_in_its_range() {
    let points = |sent: &str| query(sent).unwrap().number("points", 1..=10_000);
    assert_eq!(points("").unwrap(), None);
    assert_eq!(points("points=10000").unwrap(), Some(10_000));
    for bad in ["0", "10001", "-1", "1.5", "", "ten", "99999999999999999999"] {
        assert!(bad_request(points(&format!("points={bad}"))).contains("from 1 to 10000"), "{bad}");
    }
}

#[test]
fn a_range_has_a_beginning_before_its_end() {
    let range = |sent: &str| query(sent).unwrap().range(9_000, |to_ms| to_ms.saturating_sub(100));
    assert_eq!(range("").unwrap(), Range { from_ms: 8_900, to_ms: 9_000 });
    assert_eq!(range("to=50").unwrap(), Range { from_ms: 0, to_ms: 50 });
    assert_eq!(range("from=1&to=2").unwrap(), Range { from_ms: 1, to_ms: 2 });
    for bad in ["from=9000", "from=2&to=2", "from=3&to=2", "to=0"] {
        assert!(bad_request(range(bad)).contains("must be earlier than"), "{bad}");
    }
    let day = Range { from_ms: 1_769_817_600_000, to_ms: 1_769_904_000_000 };
    assert_eq!(range("from=2026-01-31&to=2026-02-01T00:00:00Z").unwrap(), day);
    assert_eq!(range("from=20260131&to=1769904000000").unwrap(), day);
    for bad in ["from=253402300800000", "to=-5", "from=yesterday", "to="] {
        assert!(bad_request(range(bad)).contains("milliseconds since 1970 or a time"), "{bad}");
    }
    for seconds in ["from=1790000000", "to=1790000000.25"] {
        assert!(bad_request(range(seconds)).contains("looks like seconds"), "{seconds}");
    }
}

#[test]
fn names_are_split_at_commas_and_bounded() {
    let names = |sent: &str| query(sent).unwrap().names("resource");
    assert_eq!(names("").unwrap(), []);
    let expected: [Box<str>; 2] = ["cpu".into(), "disk:/".into()];
    assert_eq!(names("resource=cpu,disk%3A%2F,cpu").unwrap(), expected);
    assert_eq!(names("resource=cpu,%20disk%3A%2F,+cpu").unwrap(), expected);
    for bad in ["", ",", "cpu,", "cpu,,swap"] {
        assert!(
            bad_request(names(&format!("resource={bad}"))).contains("commas between"),
            "{bad:?}"
        );
    }
    let many: Vec<String> = (0..65).map(|number| format!("disk:/{number}")).collect();
    assert!(names(&format!("resource={}", many[..64].join(","))).is_ok());
    assert!(bad_request(names(&format!("resource={}", many.join(",")))).contains("at most 64"));
}

#[test]
fn an_unknown_tier_is_rejected() {
    assert_eq!(query("tier=1h").unwrap().tier().unwrap(), Some(resources_history::Tier::Hour));
    assert!(bad_request(query("tier=1d").unwrap().tier()).contains("10s, 1m or 1h"));
}

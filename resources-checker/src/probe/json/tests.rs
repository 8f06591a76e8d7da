use resources_service::reload::Format as _;

use crate::ChecksFile;
use crate::probe::Kind;

const BODY: &str = r#"{"state": "ok", "n": 1.0, "big": 9007199254740993, "text": "12", "name": "Zoë",
    "items": [1, 2], "none": null, "up": true}"#;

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
        ("$", "length = 8", ""),
        ("name", "length = 3", ""),
        ("items", "length = { above = 0, not = 3 }", ""),
        ("items", "length = { at_least = 3 }", "has the wrong length"),
        ("up", "length = 4", "has no length"),
        ("name", "matches = '^z'", "does not match"),
    ] {
        let text =
            format!("[check.a]\nurl = 'http://h'\njson = [{{ path = '{path}', {operators} }}]");
        let checks = ChecksFile.parse("checks.toml", &text).unwrap();
        let Kind::Http(http) = &checks[0].probe.kind else { panic!("not HTTP") };
        let json = serde_json::from_str(BODY).unwrap();
        let cause = http.content.fields.iter().find_map(|it| it.mismatch(&json)).map(|it| it.cause);
        let expected = (!flaw.is_empty()).then(|| format!("JSON field {path} {flaw}"));
        assert_eq!(cause, expected, "{operators}");
    }
}

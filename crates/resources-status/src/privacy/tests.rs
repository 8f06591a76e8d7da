use serde_json::json;

use super::*;

const SHOW: &str = "check = 'a'\nname = 'A'\n";

#[test]
fn a_change_that_puts_a_page_at_risk_is_completed_or_refused() {
    let show = json!([{"check": "a", "name": "A"}]);
    // The operator's table and the dashboard's, and whether the page gets `private`.
    for (operator, after, expected) in [
        (json!({"secret": "s"}), json!({"show": show}), Some(true)),
        (json!({"secret": "s"}), json!({"show": show, "private": false}), Some(true)),
        (json!({"private": true}), json!({"show": show}), Some(true)),
        (json!({"private": true}), json!({"show": show, "private": false}), Some(false)),
        (json!({"private": true, "show": show}), json!({"secret": "s"}), Some(false)),
        (json!({"title": "A"}), json!({"secret": "s", "show": show}), Some(false)),
        (json!({"show": show}), json!({"secret": "s"}), None),
        (json!({"show": show}), json!({"private": true}), None),
    ] {
        let further = |table: &Value| json!({"page": {"a": table}});
        for (operator, after) in [(further(&operator), further(&after)), (operator, after)] {
            let edits = complete(&operator, &json!({}), &after).ok();
            assert_eq!(edits.map(|it| !it.is_empty()), expected, "{operator} {after}");
            assert_eq!(warnings(&operator, &after).count(), usize::from(expected != Some(false)));
        }
    }
}

#[test]
fn a_page_that_is_at_risk_already_can_still_be_edited() {
    let (entries, secret) = (json!({"show": [{}]}), json!({"secret": "s"}));
    assert_eq!(complete(&entries, &secret, &json!({"secret": "t"})), Ok(Vec::new()));
    for (key, count) in [("note", 0), ("title", 1)] {
        let after = json!({"show": [{}], key: "a"});
        assert_eq!(complete(&secret, &entries, &after).unwrap().len(), count);
    }
}

#[test]
fn a_public_entry_below_a_private_page_gets_one_warning() {
    let private = "[page.clients]\nsecret = 's'\n";
    for (text, line) in [
        (format!("{private}[[show]]\n{SHOW}[[show]]\n{SHOW}"), Some(3)),
        (format!("{private}[[page.client.show]]\n{SHOW}"), Some(3)),
        (format!("{private}[[page.clients.show]]\n{SHOW}[[show]]\n{SHOW}"), Some(6)),
        (format!("[[show]]\n{SHOW}{private}[[page.clients.show]]\n{SHOW}"), None),
        (format!("{private}[page.all]\n[[page.all.show]]\n{SHOW}"), None),
        (format!("private = true\n{private}[[show]]\n{SHOW}"), None),
        ("page.a.secret = 's'\nshow = [{ check = 'a', name = 'A' }]".to_owned(), None),
    ] {
        let found = misplaced_entries(&text);
        assert_eq!(found.len(), usize::from(line.is_some()), "{text}: {found:?}");
        assert!(line.is_none_or(|it| found[0].contains(&format!("line {it} "))), "{found:?}");
    }
}

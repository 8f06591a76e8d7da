use resources_service::editing::{Part, text_of};
use resources_service::settings_file::{self, SettingsFileError};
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
            assert_eq!(refused_pages(&operator, &after).len(), usize::from(expected.is_none()));
        }
    }
}

#[test]
fn a_page_that_is_at_risk_already_can_still_be_edited() {
    let (entries, secret) = (json!({"show": [{}]}), json!({"secret": "s"}));
    assert_eq!(complete(&entries, &secret, &json!({"secret": "t"})), Ok(Vec::new()));
}

#[test]
fn stored_entries_are_marked_private_without_a_change() {
    let (operator, mut stored) = (json!({"secret": "s"}), json!({"show": [{}]}));
    for edit in complete(&operator, &stored, &stored).unwrap() {
        edit.apply(&mut stored).unwrap();
    }
    assert_eq!(stored, json!({"show": [{}], "private": true}));
    assert_eq!(complete(&operator, &stored, &stored), Ok(Vec::new()));
}

#[test]
fn a_generated_file_has_no_public_entry_below_a_private_page() {
    let show = json!([{"check": "a", "name": "A"}]);
    let (private, public) = (json!({"private": true, "show": show}), json!({"show": show}));
    for table in [
        json!({"show": show, "page": {"a": private, "b": public, "c": {"secret": "s"}}}),
        json!({"page": {"a": private}}),
        json!({"show": show, "page": {"a": {"title": "Empty"}, "b": public}}),
    ] {
        let text = text_of(Part::Status, &table).unwrap();
        assert!(check_entries(&text).is_ok(), "{text}");
        assert_eq!(toml::from_str::<Value>(&text).unwrap(), table);
    }
}

#[test]
fn a_public_entry_below_a_private_page_is_refused() {
    let private = "[page.clients]\nsecret = 's'\n";
    for (text, line) in [
        (format!("{private}[[show]]\n{SHOW}[[show]]\n{SHOW}"), Some(3)),
        (format!("{private}[[page.client.show]]\n{SHOW}"), Some(3)),
        (format!("{private}[[page.clients.show]]\n{SHOW}[[show]]\n{SHOW}"), Some(6)),
        (format!("[[page.clients.show]]\n{SHOW}{private}[[show]]\n{SHOW}"), Some(6)),
        (format!("[page.clients.phrases]\n{private}[[show]]\n{SHOW}"), Some(4)),
        (format!("[[page.clients.show]]\n{SHOW}[[show]]\n{SHOW}{private}"), Some(4)),
        (format!("[page.clients]\ntitle = 'Private by the dashboard'\n[[show]]\n{SHOW}"), Some(3)),
        (format!("[page.all]\n[[page.all.show]]\n{SHOW}[[show]]\n{SHOW}"), None),
        (format!("[[show]]\n{SHOW}{private}[[page.clients.show]]\n{SHOW}"), None),
        (format!("{private}[page.all]\n[[page.all.show]]\n{SHOW}"), None),
        (format!("private = true\n{private}[[show]]\n{SHOW}"), None),
        ("page.a.secret = 's'\nshow = [{ check = 'a', name = 'A' }]".to_owned(), None),
    ] {
        let error = settings_file::parse("s.toml", &text, check_entries).err();
        assert_eq!(error.as_ref().map(SettingsFileError::line), line, "{text}");
        assert!(error.is_none_or(|it| it.reason().contains("write [[page.clients.show]]")));
    }
}

//! The edits by which the page's table of one part follows a renamed or removed host.

use resources_core::contract::HostName;
use resources_core::editing::Edit;
use resources_status::slug;
use serde_json::Value;

/// Without `to`, the host was removed. Its routes stay then, as a route without its filter would match
/// every alert.
pub(super) fn edits(page: &Value, from: &HostName, to: Option<&HostName>) -> Vec<Edit> {
    let mut edits = of_host_table(page, from, to);
    let (from, to) = (from.as_str(), to.map(HostName::as_str));
    let mut after = page.clone();
    let is_its = |entry: &Value| entry["host"] == from;
    if let Some(to) = to {
        for entry in entries(&mut after, "show").filter(|entry| is_its(entry)) {
            entry["host"] = to.into();
        }
        for route in entries(&mut after, "route") {
            if let Some(Value::String(filter)) = route.get_mut("where") {
                *filter = renamed_in_filter(filter, from, to);
            }
        }
    } else if let Some(Value::Array(shown)) = after.get_mut("show") {
        let gone = shown.iter().filter(|entry| is_its(entry));
        let gone: Vec<Value> = gone.map(|entry| entry["name"].clone()).collect();
        shown.retain(|entry| !is_its(entry));
        if let Some(Value::Array(notes)) = after.get_mut("note") {
            notes.retain_mut(|note| is_about_more(note, &gone));
        }
    }
    for key in ["route", "show", "note"] {
        if after[key] != page[key] {
            let list = after[key].as_array().filter(|list| !list.is_empty()).cloned();
            edits.push(Edit { path: vec![key.to_owned()], value: list.into(), entry: None });
        }
    }
    edits
}

/// Keys that only the new name has stay.
fn of_host_table(page: &Value, from: &HostName, to: Option<&HostName>) -> Vec<Edit> {
    let of = |host: &HostName| page["host"][host.as_str()].as_object().cloned();
    let edit = |host: &HostName, value| Edit {
        path: vec!["host".to_owned(), host.to_string()],
        value,
        entry: None,
    };
    let Some(moved) = of(from) else { return Vec::new() };
    let mut edits = vec![edit(from, Value::Null)];
    if let Some(to) = to {
        let mut joined = of(to).unwrap_or_default();
        joined.extend(moved);
        edits.push(edit(to, Value::Object(joined)));
    }
    edits
}

fn entries<'a>(page: &'a mut Value, key: &str) -> impl Iterator<Item = &'a mut Value> + use<'a> {
    page.get_mut(key).and_then(Value::as_array_mut).into_iter().flatten()
}

/// Takes the entries that are `gone` out of a note of the status page. Returns whether the note stays.
fn is_about_more(note: &mut Value, gone: &[Value]) -> bool {
    let is_gone =
        |name: &Value| gone.iter().any(|one| one.as_str().map(slug) == name.as_str().map(slug));
    match note.get_mut("about") {
        Some(Value::Array(names)) if !names.is_empty() => {
            names.retain(|name| !is_gone(name));
            !names.is_empty()
        }
        Some(name) => !is_gone(name),
        None => true,
    }
}

/// `filter` with `to` for each value of `host=` and `host!=` that is exactly `from`.
fn renamed_in_filter(filter: &str, from: &str, to: &str) -> String {
    let (mut renamed, mut is_host) = (String::new(), false);
    let mut is_new_term = true;
    for piece in pieces(filter) {
        let text = piece.trim_end_matches(is_separator);
        let mut value = text;
        if is_new_term {
            let rest = text.strip_prefix("host=").or_else(|| text.strip_prefix("host!="));
            (is_host, value) = (rest.is_some(), rest.unwrap_or(text));
        }
        if is_host && value.trim_matches('"') == from {
            renamed.extend([&text[..text.len() - value.len()], to, &piece[text.len()..]]);
        } else {
            renamed.push_str(piece);
        }
        is_new_term = !piece.ends_with('|');
    }
    renamed
}

fn is_separator(character: char) -> bool {
    character == '|' || character.is_whitespace()
}

/// Cuts a filter behind each separator that is not in quotes.
fn pieces(filter: &str) -> Vec<&str> {
    let (mut pieces, mut start) = (Vec::new(), 0);
    let (mut is_quoted, mut is_escaped) = (false, false);
    for (at, character) in filter.char_indices() {
        if is_escaped {
            is_escaped = false;
        } else if character == '"' {
            is_quoted = !is_quoted;
        } else if is_quoted {
            is_escaped = character == '\\';
        } else if is_separator(character) {
            let end = at + character.len_utf8();
            pieces.push(&filter[start..end]);
            start = end;
        }
    }
    pieces.push(&filter[start..]);
    pieces
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn edited(page: &Value, from: &str, to: Option<&str>) -> Value {
        let host = |name| HostName::new(name).unwrap();
        json!(edits(page, &host(from), to.map(host).as_ref()))
    }

    #[test]
    fn settings_move_over_those_of_the_new_name_or_end() {
        let page = json!({"host": {"a": {"note": "new"}, "b": {"note": "old", "paused": true}}});
        let ended = json!({"path": ["host", "a"], "value": null});
        let moved = json!({"path": ["host", "b"], "value": {"note": "new", "paused": true}});
        assert_eq!(edited(&page, "a", Some("b")), json!([ended, moved]));
        assert_eq!(edited(&page, "a", None), json!([ended]));
        assert_eq!(edited(&page, "c", Some("b")), json!([]));
        assert_eq!(edited(&Value::Null, "a", None), json!([]));
    }

    #[test]
    fn routes_get_the_new_name_and_stay_at_a_removal() {
        let routes = |filter: &str| json!([{"to": ["x"]}, {"to": ["y"], "where": filter}]);
        for (before, after) in [
            ("host=web|db", "host=shop|db"),
            ("level=HIGH  host!=db|\"web\" kind=web", "level=HIGH  host!=db|shop kind=web"),
            (r#"note="\" host=web|web " host=web"#, r#"note="\" host=web|web " host=shop"#),
        ] {
            let page = json!({"route": routes(before)});
            let expected = json!([{"path": ["route"], "value": routes(after)}]);
            assert_eq!(edited(&page, "web", Some("shop")), expected);
            assert_eq!(edited(&page, "web", None), json!([]));
        }
        let others = json!({"route": routes("host=web-1|web* labels.host=web kind=a|web")});
        assert_eq!(edited(&others, "web", Some("shop")), json!([]));
    }

    #[test]
    fn a_rename_changes_nothing_of_a_filter_but_the_name() {
        let words = ["host=", "host!=", "web", "|", " ", "\"", "\\", "ä", "\u{a0}", "*"];
        let (mut random, mut changed) = (fastrand::Rng::with_seed(30), 0);
        for _ in 0..5_000 {
            let filter: String = (0..6).map(|_| words[random.usize(..words.len())]).collect();
            let renamed = renamed_in_filter(&filter, "web", "shop");
            assert_eq!(renamed.replace("shop", "web").replace('"', ""), filter.replace('"', ""));
            changed += usize::from(renamed != filter);
        }
        assert!(changed > 10, "{changed}");
    }

    #[test]
    fn entries_of_the_status_page_get_the_new_name_or_end_with_their_notes() {
        let check = json!({"check": "web", "name": "Site"});
        let page = json!({
            "show": [{"host": "web", "name": "Shop"}, check],
            "note": [{"about": "Shop"}, {"about": ["Shop", "Site"]}, {"text": "all"}],
        });
        let shown = json!([{"host": "new", "name": "Shop"}, check]);
        assert_eq!(edited(&page, "web", Some("new")), json!([{"path": ["show"], "value": shown}]));
        let notes = json!({"path": ["note"], "value": [{"about": ["Site"]}, {"text": "all"}]});
        let expected = json!([{"path": ["show"], "value": [check]}, notes]);
        assert_eq!(edited(&page, "web", None), expected);
    }
}

//! Finds every reference to a host or a check in the dashboard's settings, and computes the edits
//! that update them after a rename or a removal.

use resources_model::filter_syntax;
use resources_service::editing::Edit;
use resources_status::slug;
use serde_json::{Map, Value};

/// The rename or removal of a host or a check.
#[derive(Debug, Clone, Copy)]
pub(in crate::api) struct Moved<'a> {
    /// `host` or `check`, which is also the key under which the settings refer to it.
    pub(in crate::api) kind: &'static str,
    pub(in crate::api) from: &'a str,
    /// The new name; `None` after a removal.
    pub(in crate::api) to: Option<&'a str>,
}

impl Moved<'_> {
    /// Returns the edits that update the `settings` of one part.
    pub(super) fn edits(self, settings: &Value) -> Vec<Edit> {
        let mut after = settings.clone();
        self.in_named_table(&mut after);
        self.in_status_page(&mut after);
        if let Some(Value::Object(pages)) = after.get_mut("page") {
            pages.values_mut().for_each(|page| self.in_status_page(page));
        }
        if self.kind == "host" {
            self.in_groups_and_routes(&mut after);
        }
        self.in_rules(&mut after);
        Edit::between(settings, &after)
    }

    /// The names of the entries that leave the status pages in `settings`.
    pub(super) fn lost_entries(self, settings: &Value) -> Vec<String> {
        let further = settings["page"].as_object().into_iter().flat_map(Map::values);
        let entries = [settings].into_iter().chain(further).filter_map(|it| it["show"].as_array());
        let lost = entries.flatten().filter(|&entry| !self.in_entry(&mut entry.clone()));
        lost.map(|entry| entry["name"].to_string()).collect()
    }

    /// Moves or removes the table `[host.NAME]` or `[check.NAME]`. If the new name already has a
    /// table, the moved keys overwrite its keys, and its other keys stay.
    fn in_named_table(self, settings: &mut Value) {
        let Some(Value::Object(tables)) = settings.get_mut(self.kind) else { return };
        if let (Some(Value::Object(moved)), Some(to)) = (tables.remove(self.from), self.to)
            && let Value::Object(target) = tables.entry(to).or_insert(Map::new().into())
        {
            target.extend(moved);
        }
    }

    /// Renames or removes the entries of the status page that show this host or check. Removed
    /// entries are also removed from the notes that refer to them.
    fn in_status_page(self, settings: &mut Value) {
        let Some(Value::Array(shown)) = settings.get_mut("show") else { return };
        let gone = shown.extract_if(.., |entry| !self.in_entry(entry));
        let gone: Vec<Value> = gone.map(|entry| entry["name"].clone()).collect();
        if let Some(Value::Array(notes)) = settings.get_mut("note") {
            notes.retain_mut(|note| prune_note(note, &gone));
        }
    }

    /// Updates an entry of a status page. Returns `false` if it shows nothing any more.
    fn in_entry(self, entry: &mut Value) -> bool {
        let Some(checks) = entry.get_mut("checks").filter(|_| self.kind == "check") else {
            return self.rename_or_drop(entry.get_mut(self.kind));
        };
        let stays = retain(checks, |check| self.rename_or_drop(Some(check)));
        let left = checks.as_array().map_or(1, Vec::len) as u64;
        if entry["needed"].as_u64().is_some_and(|needed| needed > left) {
            entry["needed"] = left.into();
        }
        stays
    }

    /// Updates host groups and the filters of routes. The routes of a removed host stay, because
    /// they are still needed to notify people that the host's alerts have cleared.
    fn in_groups_and_routes(self, settings: &mut Value) {
        if let Some(Value::Array(groups)) = settings.get_mut("group") {
            groups.retain_mut(|group| {
                group
                    .get_mut("hosts")
                    .is_none_or(|hosts| retain(hosts, |host| self.rename_or_drop(Some(host))))
            });
        }
        for route in settings.get_mut("route").and_then(Value::as_array_mut).into_iter().flatten() {
            if let (Some(Value::String(filter)), Some(to)) = (route.get_mut("where"), self.to) {
                *filter = renamed_in_filter(filter, self.from, to);
            }
        }
    }

    /// Updates every `depends_on` in `value`, at any depth. For a check, it also removes the
    /// thresholds of the check's metrics (`check:NAME:…`).
    fn in_rules(self, value: &mut Value) {
        match value {
            Value::Array(list) => list.iter_mut().for_each(|one| self.in_rules(one)),
            Value::Object(table) => table.retain(|key, value| {
                self.in_rules(value);
                match key.as_str() {
                    "depends_on" => {
                        retain(value, |parent| self.rename_or_drop(parent.get_mut(self.kind)))
                    }
                    _ => self.kind != "check" || key.split(':').take(2).ne(["check", self.from]),
                }
            }),
            _ => {}
        }
    }

    /// Renames `name` if it is the moved name. Returns `false` if the caller must drop it, because
    /// it was removed.
    fn rename_or_drop(self, name: Option<&mut Value>) -> bool {
        name.filter(|name| **name == self.from)
            .is_none_or(|name| self.to.map(|to| *name = to.into()).is_some())
    }
}

/// Filters a setting that is either a single value or a list, by calling `rename_or_drop` with each
/// value. Returns `false` if no value is left.
fn retain(values: &mut Value, mut rename_or_drop: impl FnMut(&mut Value) -> bool) -> bool {
    match values {
        Value::Array(list) if !list.is_empty() => {
            list.retain_mut(rename_or_drop);
            !list.is_empty()
        }
        one => rename_or_drop(one),
    }
}

/// Removes the status page entries that are `gone` from a note's `about`, which lists the entries
/// that the note concerns. Returns whether the note stays.
fn prune_note(note: &mut Value, gone: &[Value]) -> bool {
    let is_gone =
        |name: &Value| gone.iter().any(|one| one.as_str().map(slug) == name.as_str().map(slug));
    note.get_mut("about").is_none_or(|names| retain(names, |name| !is_gone(name)))
}

/// Replaces `from` with `to` in a route's filter, wherever it is a whole value of `host=`, `host!=`
/// or `host:`.
fn renamed_in_filter(filter: &str, from: &str, to: &str) -> String {
    let mut renamed = String::new();
    for term in filter_syntax::terms(filter).pieces {
        let condition = term.text.trim_start_matches(['-', '!']);
        let hosts = ["host=", "host!=", "host:"].iter().find_map(|it| condition.strip_prefix(it));
        let hosts = hosts.unwrap_or_default();
        renamed.push_str(&term.text[..term.text.len() - hosts.len()]);
        for host in filter_syntax::search_values(hosts).pieces {
            let name = if host.text.trim_matches('"') == from { to } else { host.text };
            renamed.extend([name, host.separator]);
        }
        renamed.push_str(term.separator);
    }
    renamed
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn edited(settings: &Value, from: &str, to: Option<&str>) -> Value {
        json!(Moved { kind: "host", from, to }.edits(settings))
    }

    #[test]
    fn a_rename_merges_the_settings_of_a_host_and_a_removal_deletes_them() {
        let settings =
            json!({"host": {"a": {"note": "new"}, "b": {"note": "old", "paused": true}}});
        let ended = json!({"path": ["host", "a"], "value": null});
        let moved = json!({"path": ["host", "b", "note"], "value": "new"});
        assert_eq!(edited(&settings, "a", Some("b")), json!([ended, moved]));
        assert_eq!(edited(&settings, "a", None), json!([ended]));
        assert_eq!(edited(&settings, "c", Some("b")), json!([]));
        assert_eq!(edited(&Value::Null, "a", None), json!([]));
    }

    #[test]
    fn a_display_name_follows_a_rename_and_ends_at_a_removal() {
        let settings = json!({"host": {"a": {"display_name": "Büro"}}});
        let ended = json!({"path": ["host", "a"], "value": null});
        let moved = json!({"path": ["host", "b"], "value": {"display_name": "Büro"}});
        assert_eq!(edited(&settings, "a", Some("b")), json!([ended, moved]));
        assert_eq!(edited(&settings, "a", None), json!([ended]));
    }

    #[test]
    fn routes_get_the_new_name_and_stay_at_a_removal() {
        let routes = |filter: &str| json!([{"to": ["x"]}, {"to": ["y"], "where": filter}]);
        for (before, after) in [
            ("-host:db,web,{a,web,b}-1", "-host:db,shop,{a,web,b}-1"),
            ("host=web|db", "host=shop|db"),
            ("level=HIGH  host!=db|\"web\" kind=web", "level=HIGH  host!=db|shop kind=web"),
            (r#"note="\" host=web|web " host=web"#, r#"note="\" host=web|web " host=shop"#),
        ] {
            let settings = json!({"route": routes(before)});
            let expected = json!([{"path": ["route"], "value": routes(after)}]);
            assert_eq!(edited(&settings, "web", Some("shop")), expected);
            assert_eq!(edited(&settings, "web", None), json!([]));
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
        let settings = json!({
            "show": [{"host": "web", "name": "Shop"}, check],
            "note": [{"about": "Shop"}, {"about": ["Shop", "Site"]}, {"text": "all"}],
        });
        let shown = json!([{"host": "new", "name": "Shop"}, check]);
        assert_eq!(
            edited(&settings, "web", Some("new")),
            json!([{"path": ["show"], "value": shown}])
        );
        let notes = json!({"path": ["note"], "value": [{"about": ["Site"]}, {"text": "all"}]});
        let expected = json!([notes, {"path": ["show"], "value": [check]}]);
        assert_eq!(edited(&settings, "web", None), expected);
    }

    #[test]
    fn further_pages_follow_a_host_and_lose_a_removed_check() {
        let pair = json!({"checks": ["a", "b"], "needed": 2});
        let settings = json!({"page": {"acme": {"show": [{"host": "a"}, pair]}}});
        let edits = |show| json!([{"path": ["page", "acme", "show"], "value": show}]);
        assert_eq!(edited(&settings, "a", Some("z")), edits(json!([{"host": "z"}, pair])));
        assert_eq!(edited(&settings, "a", None), edits(json!([pair])));
        let removal = Moved { kind: "check", from: "a", to: None }.edits(&settings);
        assert_eq!(json!(removal), edits(json!([{"host": "a"}, {"checks": ["b"], "needed": 1}])));
    }

    #[test]
    fn removing_a_check_drops_its_references_but_keeps_a_host_of_the_same_name() {
        let mut settings = json!({
            "check": {"a": {"hold": "1m"}, "b": {"depends_on": [{"check": "a"}, {"host": "a"}]}},
            "default": {"metrics": {"check:a:duration": {"raise": 1}}},
            "show": [{"check": "a", "name": "A"}],
        });
        for edit in (Moved { kind: "check", from: "a", to: None }).edits(&settings) {
            edit.apply(&mut settings).unwrap();
        }
        assert_eq!(settings, json!({"check": {"b": {"depends_on": [{"host": "a"}]}}}));
    }
}

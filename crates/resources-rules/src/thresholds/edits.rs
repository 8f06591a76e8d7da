//! Turns a change of a threshold into an edit of the dashboard's file.

use resources_service::editing::{Edit, Part, Refusal};
use serde_json::{Value, json};

use super::{Resolver, ThresholdTarget, Values};
use crate::file::METRIC_ALIASES;
use crate::limit_table::BOUNDS;
use crate::scope::Scope;
use crate::selector::is_pattern;

impl Resolver<'_> {
    /// Sets the `changed` keys, of which `null` removes one. Without them it removes the dashboard's
    /// entry. `None` when the file would stay as it is.
    pub fn edit(
        &self,
        target: &ThresholdTarget,
        changed: Option<Values>,
    ) -> Result<Option<Edit>, Refusal> {
        let before = self.page_entry(target).and_then(|(_, it)| it.of_page.clone());
        let after =
            changed.map(|changed| self.merged(target, before.clone().unwrap_or_default(), changed));
        let after = after.filter(|values| !values.is_empty());
        (after != before).then(|| self.edit_of(target, after.into())).transpose()
    }

    fn merged(&self, target: &ThresholdTarget, mut values: Values, changed: Values) -> Values {
        let together: &[&str] =
            if self.part == Part::Levels { &["medium", "high"] } else { &BOUNDS };
        // One of them replaces all that are inherited, so the others are written too.
        if together.iter().any(|key| changed.contains_key(*key)) {
            let mut kept = self.effective(target).values;
            for (raise, clear) in [("raise", "clear"), ("raise_below", "clear_above")] {
                let plain =
                    |value: &Value| value.as_f64().map_or_else(|| value.clone(), Value::from);
                if changed
                    .get(raise)
                    .is_some_and(|new| kept.get(raise).map(plain) != Some(plain(new)))
                {
                    kept.remove(clear);
                }
            }
            values.extend(together.iter().map(|key| ((*key).to_owned(), kept.remove(*key).into())));
        }
        values.extend(changed);
        values.retain(|_, value| !value.is_null());
        values
    }

    pub(super) fn edit_of(&self, target: &ThresholdTarget, values: Value) -> Result<Edit, Refusal> {
        let own = self.page_entry(target).map(|(_, setting)| setting);
        let key = own.map_or_else(|| shortest_key(&target.metric), |own| own.entry.path.clone());
        let below = |table: &[&str]| Edit {
            path: table.iter().map(ToString::to_string).chain(key).collect(),
            entry: None,
            value: values,
        };
        let group = match &target.scope {
            Scope::All => return Ok(below(&["default"])),
            Scope::Host { host } => return Ok(below(&["host", host.as_str()])),
            Scope::Group(group) => group,
        };
        let sibling =
            own.or_else(|| self.settings.iter().rfind(|it| it.target.scope == target.scope));
        let stored = sibling.and_then(|it| self.tables.page["group"].get(it.page_group?)).cloned();
        let mut table = stored.clone().unwrap_or_else(|| {
            let keys = [("hosts", json!(group.hosts)), ("labels", json!(group.labels))];
            keys.into_iter().filter(|(_, it)| *it != json!([]) && *it != json!({})).collect()
        });
        below(if self.part == Part::Levels { &[] } else { &["rules"] }).apply(&mut table)?;
        let has_settings = table
            .as_object()
            .into_iter()
            .flatten()
            .any(|(key, _)| key != "hosts" && key != "labels");
        Ok(Edit {
            path: vec!["group".to_owned()],
            entry: stored.or_else(|| Some(json!({}))),
            value: has_settings.then_some(table).into(),
        })
    }
}

fn shortest_key(metric: &str) -> Vec<String> {
    let alias = METRIC_ALIASES.iter().find(|(_, pattern)| *pattern == metric);
    match (alias, metric.strip_prefix("disk:")) {
        (Some((alias, _)), _) => vec![(*alias).to_owned()],
        (_, Some(disk)) if !is_pattern(disk) => vec!["disks".to_owned(), disk.to_owned()],
        _ => vec!["metrics".to_owned(), metric.to_owned()],
    }
}

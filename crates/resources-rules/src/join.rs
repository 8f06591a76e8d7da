//! Merges two settings files: the *operator's*, which is edited by hand, and the one that the
//! dashboard writes.
//!
//! In a table that both files have, such as `[host.db-1]`, a key of the dashboard replaces the
//! operator's.

use resources_model::metric::MetricName;
use resources_service::editing::{EditError, overlay};
use toml::{Table, Value};

use crate::file::{ITEM_ALIASES, METRIC_ALIASES};
use crate::threshold_table::BOUNDS;

/// Sets of keys that only make sense together. If the dashboard sets any key of a set, all of the
/// operator's keys in that set are dropped.
const TOGETHER: [&[&str]; 3] = [
    &BOUNDS,
    &["every", "cron", "at", "days", "day_of_month", "zone"],
    // These are two names for one key of `unusual`.
    &["metrics", "figures"],
];

/// Keys whose values may be tables or lists of tables, but are replaced as a whole.
const WHOLE: [&str; 2] = ["depends_on", "quiet"];

/// Merges the two rules files.
pub fn rules(mut operator: Table, mut dashboard: Table) -> Table {
    remove_replaced_keys(operator.get_mut("default"), dashboard.get("default"));
    for key in ["host", "check"] {
        for (name, table) in dashboard.get(key).and_then(Value::as_table).into_iter().flatten() {
            remove_replaced_keys(
                operator.get_mut(key).and_then(|tables| tables.get_mut(name)),
                Some(table),
            );
        }
    }
    let groups = [take_list(&mut operator, "group"), take_list(&mut dashboard, "group")].concat();
    // An alert that matches a route with `stop` reaches no later route. So the dashboard's routes
    // come first, where no route of the operator can block them. They cannot block the operator's
    // routes in turn, as the dashboard's routes cannot have `stop`.
    let routes = [take_list(&mut dashboard, "route"), take_list(&mut operator, "route")].concat();
    operator.insert("group".to_owned(), Value::Array(groups));
    operator.insert("route".to_owned(), Value::Array(routes));
    overlay(&mut operator, dashboard);
    operator
}

fn take_list(table: &mut Table, key: &str) -> Vec<Value> {
    match table.remove(key) {
        Some(Value::Array(list)) => list,
        _ => Vec::new(),
    }
}

/// Takes the operator's and the dashboard's table for the same hosts, and removes each of the
/// operator's keys that the dashboard replaces.
fn remove_replaced_keys(operator: Option<&mut Value>, dashboard: Option<&Value>) {
    let operator = operator.and_then(Value::as_table_mut);
    let (Some(operator), Some(mut dashboard)) =
        (operator, dashboard.and_then(Value::as_table).cloned())
    else {
        return;
    };
    operator.retain(|key, _| !(WHOLE.contains(&key) && dashboard.contains_key(key)));
    let mut dashboard_rules = rules_in(&mut dashboard);
    dashboard_rules.sort_by(|(one, _), (other, _)| one.cmp(other));
    for (subject, rule) in rules_in(operator) {
        let from =
            &dashboard_rules[dashboard_rules.partition_point(|(other, _)| *other < subject)..];
        for (_, replacing) in from.iter().take_while(|(other, _)| *other == subject) {
            rule.retain(|key, _| !replaces(replacing, key));
        }
    }
}

fn replaces(rule: &Table, key: &str) -> bool {
    let together = TOGETHER.iter().filter(|keys| keys.contains(&key));
    rule.contains_key(key) || together.copied().flatten().any(|key| rule.contains_key(*key))
}

/// Each rule of a table, with a normalised name for what it is about. For example, `cpu` and
/// `metrics.cpu` get the same name.
fn rules_in(table: &mut Table) -> Vec<(String, &mut Table)> {
    let mut rules = Vec::new();
    for (key, value) in table.iter_mut() {
        let Some(below) = value.as_table_mut() else { continue };
        let key = key.as_str();
        let kind = ITEM_ALIASES.iter().find(|(alias, _)| *alias == key).map(|(_, kind)| *kind);
        if kind.is_none() && !matches!(key, "metrics" | "states" | "events") {
            rules.push((subject_of(key), below));
            continue;
        }
        for (name, rule) in below.iter_mut() {
            let subject = match (kind, key) {
                (Some(kind), _) => format!("metrics {kind}:{name}"),
                (None, "metrics") => format!("metrics {}", MetricName::of_resource(name)),
                (None, "states") if !name.contains(':') => format!("states {name}:*"),
                _ => format!("{key} {name}"),
            };
            rules.extend(rule.as_table_mut().map(|rule| (subject, rule)));
        }
    }
    rules
}

fn subject_of(key: &str) -> String {
    match METRIC_ALIASES.iter().find(|(alias, _)| *alias == key) {
        Some((_, pattern)) => format!("metrics {pattern}"),
        None if key == "services" => "states service:*".to_owned(),
        None => key.to_owned(),
    }
}

/// Merges the two levels files.
pub fn levels(mut operator: Table, dashboard: Table) -> Result<Table, EditError> {
    if dashboard.is_empty() {
        return Ok(operator);
    }
    if dashboard.get("host").is_some_and(Value::is_array) {
        return Err(EditError::at(&["host"], "write a table for each host, as in [host.web-1]"));
    }
    // In version 0.1, `[[host]]` was a group.
    if operator.get("host").is_some_and(Value::is_array)
        && let Some(groups) = operator.remove("host")
    {
        // A file with both forms is rejected: their order decides which group wins for a host that
        // is in several, and parsing has lost that order.
        if operator.contains_key("group") {
            let reason =
                "the thresholds file has both [[host]] and [[group]]; write [[group]] for all";
            return Err(EditError::at(&[""; 0], reason));
        }
        overlay(&mut operator, Table::from_iter([("group".to_owned(), groups)]));
    }
    drop_replaced_disks(&mut operator, &dashboard);
    overlay(&mut operator, dashboard);
    Ok(operator)
}

/// Removes each of the operator's keys in the notation of version 0.1, such as `"disk:/var"`, for
/// which the dashboard has `disks."/var"`. Otherwise the older key would win.
fn drop_replaced_disks(operator: &mut Table, dashboard: &Table) {
    for (key, value) in dashboard {
        let Value::Table(table) = value else { continue };
        if key == "disks" {
            table
                .keys()
                .for_each(|mount_point| drop(operator.remove(&format!("disk:{mount_point}"))));
        } else if let Some(Value::Table(operator)) = operator.get_mut(key) {
            drop_replaced_disks(operator, table);
        }
    }
}

//! Restricts which rules can be set in the dashboard.
//!
//! Rules come from two files, which `editable` merges. The *operator's* file is the rules file that
//! is edited by hand on the hub. The dashboard stores its rules in a file of its own. In both, the
//! key `reaction` holds the notification channels.
//!
//! An admin of the dashboard may have no access to the hub itself. So the dashboard's rules may not
//! run programs, publish messages or read environment variables. They also may not replace the
//! operator's jobs, channels and heartbeat, send to those channels, or keep alerts from them.
//!
//! This module checks only these restrictions, and the shapes that merging relies on. Other errors
//! are found when the merged rules are parsed.

use resources_model::limit;
use resources_service::editing::EditError;
use toml::{Table, Value};

use crate::notifications::reads_environment;

/// The top-level keys that the dashboard may set.
const KEYS: &str =
    "default, group, host, check, job, reaction, route, heartbeat, page_url, time_zone";

/// How many channels and routes the dashboard may have. A channel holds the system's CA
/// certificates, and a route its expanded filter, so more would not fit into the observer's memory.
const MAX_CHANNELS: usize = 200;
const MAX_ROUTES: usize = 1_000;

/// Checks that the `dashboard`'s rules keep to the restrictions. `operator` is the operator's file,
/// whose names of jobs and channels the dashboard may not use.
pub(super) fn check(operator: &Table, dashboard: &Table) -> Result<(), EditError> {
    if let Some(key) = dashboard.keys().find(|key| !KEYS.split(", ").any(|it| it == *key)) {
        let reason = format!("the dashboard sets only {KEYS}; use the rules file");
        return Err(EditError::at(&[key], reason));
    }
    for key in ["default", "host", "check", "job", "reaction", "heartbeat"] {
        if dashboard.get(key).is_some_and(|value| !value.is_table()) {
            return Err(EditError::at(&[key], "write a table"));
        }
    }
    for key in ["group", "route"] {
        let are_tables = |list: &Vec<Value>| list.iter().all(Value::is_table);
        if dashboard.get(key).is_some_and(|value| !value.as_array().is_some_and(are_tables)) {
            return Err(EditError::at(&[key], "write a list of tables"));
        }
    }
    if operator.contains_key("heartbeat") && dashboard.contains_key("heartbeat") {
        return Err(EditError::at(
            &["heartbeat"],
            "the rules file has a heartbeat; change it there",
        ));
    }
    let too_many = |key, name: &str, max, unit| {
        let reason = limit::exceeded("the dashboard's file", max, unit, "remove some");
        Err(EditError::at(&[key, name], reason))
    };
    let channels = dashboard.get("reaction").and_then(Value::as_table).into_iter().flatten();
    for (number, (name, channel)) in channels.enumerate() {
        if number == MAX_CHANNELS {
            return too_many("reaction", name, MAX_CHANNELS, "notification channels");
        }
        check_channel(operator, name, channel)?;
    }
    let mut jobs = dashboard.get("job").and_then(Value::as_table).into_iter().flatten();
    if let Some((name, _)) = jobs.find(|(name, _)| has_job(operator, name)) {
        let reason = "the rules file has a job of this name; choose another name";
        return Err(EditError::at(&["job", name], reason));
    }
    let routes = dashboard.get("route").and_then(Value::as_array).into_iter().flatten();
    routes.enumerate().try_for_each(|(index, route)| match index {
        MAX_ROUTES => too_many("route", &index.to_string(), MAX_ROUTES, "routes"),
        _ => check_route(dashboard, &index.to_string(), route),
    })
}

pub(super) fn has_channel(file: &Table, name: &str) -> bool {
    file.get("reaction").is_some_and(|channels| channels.get(name).is_some())
}

fn has_job(file: &Table, name: &str) -> bool {
    file.get("job").is_some_and(|jobs| jobs.get(name).is_some())
}

fn check_channel(operator: &Table, name: &str, channel: &Value) -> Result<(), EditError> {
    if has_channel(operator, name) {
        let reason = "the rules file has a notification channel of this name; choose another name";
        return Err(EditError::at(&["reaction", name], reason));
    }
    let text = |key: &str| channel.get(key).and_then(Value::as_str).unwrap_or_default();
    if matches!(text("type").to_ascii_lowercase().as_str(), "exec" | "publish") {
        let reason = "the dashboard cannot run a program or publish a message; use the rules file";
        return Err(EditError::at(&["reaction", name, "type"], reason));
    }
    if reads_environment(text("template")) {
        let reason =
            "the dashboard cannot refer to an environment variable; write the value itself";
        return Err(EditError::at(&["reaction", name, "template"], reason));
    }
    Ok(())
}

fn check_route(dashboard: &Table, index: &str, route: &Value) -> Result<(), EditError> {
    if route.get("stop").and_then(Value::as_bool) == Some(true) {
        let reason =
            "a route of the dashboard cannot stop those of the rules file; use `where` instead";
        return Err(EditError::at(&["route", index, "stop"], reason));
    }
    let mut names = route.get("to").and_then(Value::as_array).into_iter().flatten();
    if names.any(|name| !name.as_str().is_some_and(|name| has_channel(dashboard, name))) {
        let reason = "a route of the dashboard leads only to notification channels that were created in the dashboard";
        return Err(EditError::at(&["route", index, "to"], reason));
    }
    Ok(())
}

/// Removes each job and channel from the dashboard's rules that has the same name as one in the
/// operator's file. Also removes those channels from the dashboard's routes, and the routes that
/// are left without a channel. The operator's heartbeat replaces the dashboard's.
///
/// Such a clash arises when the operator's file gains a name that the dashboard already uses.
/// Without this, [`check`] would refuse all of the dashboard's rules.
pub(super) fn remove_clashes(operator: &Table, dashboard: &mut Table) {
    dashboard.retain(|key, _| key != "heartbeat" || !operator.contains_key(key));
    if let Some(jobs) = dashboard.get_mut("job").and_then(Value::as_table_mut) {
        jobs.retain(|name, _| !has_job(operator, name));
    }
    if let Some(channels) = dashboard.get_mut("reaction").and_then(Value::as_table_mut) {
        channels.retain(|name, _| !has_channel(operator, name));
    }
    let Some(routes) = dashboard.get_mut("route").and_then(Value::as_array_mut) else { return };
    routes.retain_mut(|route| {
        let Some(names) = route.get_mut("to").and_then(Value::as_array_mut) else { return true };
        names.retain(|name| !name.as_str().is_some_and(|name| has_channel(operator, name)));
        !names.is_empty()
    });
}

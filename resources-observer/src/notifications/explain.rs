//! Describes the channels and routes for people, for `resources observer check` and for the rules
//! of a host in the dashboard.

use std::fmt::Write as _;
use std::time::Duration;

use humantime::format_duration;
use resources_model::alert_subject::{checks_host, hub_host};
use resources_model::contract::{
    Alert, AlertKind, AlertMessage, HostName, Labels, Level, RuleText,
};
use resources_rules::{HostRules, Rules};

use super::config::{Channel, Config, PERIODS};
use super::notification::example_alert;
use super::outbox::{Limits, Rate};
use super::route::{Route, Target, as_cleared, end_targets, targets};
use super::warnings::unreachable_routes;

/// Describes each channel and each route. The text is empty if there are none.
pub(super) fn describe_all(config: &Config) -> String {
    let Config { channels, routes, .. } = config;
    let mut text = String::new();
    if !channels.is_empty() {
        text.push_str("\nReactions:\n");
    }
    for (index, channel) in channels.iter().enumerate() {
        // Writing to a string cannot fail.
        writeln!(text, "  {:<10} {}", channel.name, describe_channel(channel)).ok();
        if !config.is_used(index) {
            writeln!(text, "  {:<10} never used: no [[route]] leads to it", "").ok();
        }
    }
    if let Some(heartbeat) = &config.heartbeat {
        let (server, every) = (heartbeat.endpoint.server(), format_duration(heartbeat.every));
        writeln!(text, "\nHeartbeat to {server} every {every}").ok();
    }
    if !routes.is_empty() {
        text.push_str("\nRoutes, in this order:\n");
    }
    for route in routes {
        writeln!(text, "  {}", describe_route(config, route)).ok();
    }
    text.extend(unreachable_routes(config).map(|warning| format!("\nWarning: {warning}\n")));
    text
}

fn describe_route(config: &Config, route: &Route) -> String {
    let filter = if route.filter.takes_everything() {
        "every alert goes".to_owned()
    } else {
        format!("alerts with {} go", route.filter)
    };
    let to: Vec<&str> = route.to.iter().map(|index| &*config.channels[*index].name).collect();
    let stop = if route.stop { "; later routes are skipped" } else { "" };
    format!(
        "{filter} to {}, {}{stop}",
        to.join(", "),
        describe_wait(route.after_ms, route.usual_group_ms())
    )
}

/// Describes which channels get each kind of alert that `rules` can raise for `host`.
pub(super) fn describe_host(
    config: &Config,
    host: &HostName,
    labels: &Labels,
    rules: &Rules,
) -> String {
    if config.channels.is_empty() {
        return String::new();
    }
    let shown = |RuleText { name, text, .. }: &RuleText| {
        format!("  {name:<10} {}\n", text.replace('\n', "\n               "))
    };
    let lines = lines_of_host(config, host, labels, &rules.for_host(host, labels));
    let mut text = format!("\nNotifications about {host}:\n");
    text.extend(lines.iter().map(shown));
    text += "\nNotifications when no samples arrive from any host:\n";
    text += &shown(&describe_alert(
        config,
        "pipeline",
        &example_alert(&hub_host(), AlertKind::Pipeline, None).into(),
    ));
    text += "\nNotifications about checks:\n";
    let down = example_alert(&checks_host(), AlertKind::Failed, Some("check:example"));
    let resource = Some("certificate:example".into());
    let certificate = Alert { resource, level: Some(Level::Medium), ..down.clone() };
    text += &shown(&describe_alert(config, "check", &down.into()));
    text += &shown(&describe_alert(config, "certificate", &certificate.into()));
    text
}

/// Returns a line with the channels of each kind of alert that `rules` can raise for `host`. There
/// are no lines if there is no channel.
pub(super) fn lines_of_host(
    config: &Config,
    host: &HostName,
    labels: &Labels,
    rules: &HostRules,
) -> Vec<RuleText> {
    if config.channels.is_empty() {
        return Vec::new();
    }
    let line = |(name, kind, resource): (String, _, Option<String>)| {
        let mut alert = AlertMessage::from(example_alert(host, kind, resource.as_deref()));
        alert.labels = Some(labels.clone().into());
        describe_alert(config, &name, &alert)
    };
    rules.examples().into_iter().map(line).collect()
}

/// Describes which channels get `alert`, and, if they differ, which get its reminders and the
/// message that clears it.
fn describe_alert(config: &Config, name: &str, alert: &AlertMessage) -> RuleText {
    let routes = &config.routes;
    let raised = targets(routes, alert, None);
    let mut reminder = alert.clone();
    reminder.repeat = Some(1);
    let reminders = targets(routes, &reminder, None);
    let mut ends = targets(routes, &as_cleared(alert), Some(alert));
    for target in end_targets(routes, &reminder, &reminders) {
        if !ends.iter().any(|known| known.channel == target.channel) {
            ends.push(target);
        }
    }
    let mut text = describe_targets(config, &raised);
    for (when, targets) in [("reminders", reminders), ("when cleared", ends)] {
        if targets != raised {
            text += &format!("\n{when}: {}", describe_targets(config, &targets));
        }
    }
    RuleText::new(name, text)
}

fn describe_targets(config: &Config, targets: &[Target]) -> String {
    let describe_channel = |target: &Target| {
        let Channel { name, limits, .. } = &config.channels[target.channel];
        format!(
            "{name}, {}",
            describe_wait(target.after_ms, if limits.per_alert { 0 } else { target.group_ms })
        )
    };
    let targets: Vec<String> = targets.iter().map(describe_channel).collect();
    if targets.is_empty() { "nobody".to_owned() } else { targets.join("; ") }
}

fn describe_wait(after_ms: u64, group_ms: u64) -> String {
    match group_ms {
        _ if after_ms > 0 => format!(
            "if not acknowledged within {}",
            format_duration(Duration::from_millis(after_ms))
        ),
        0 => "at once".to_owned(),
        _ => format!("grouped for {}", format_duration(Duration::from_millis(group_ms))),
    }
}

fn describe_channel(channel: &Channel) -> String {
    let Channel { sender, limits: Limits { rate, parallel, listed, per_alert }, retry_for, .. } =
        channel;
    let rate = rate.map_or_else(String::new, |Rate { count, period_ms }| {
        let period = PERIODS.iter().find(|(_, ms, _)| *ms == period_ms);
        format!(", at most {count} times {}", period.map_or("", |(_, _, name)| name))
    });
    let parallel =
        if *parallel > 1 { format!(", {parallel} notifications at a time") } else { String::new() };
    let lists = match per_alert {
        true => "one notification for each alert, at once".to_owned(),
        false => format!("lists up to {listed} alerts in one notification"),
    };
    let logs = if channel.has_log_lines { "; includes log lines" } else { "" };
    let summary = channel.summary.map(|schedule| format!("; gets {schedule}")).unwrap_or_default();
    let origin = if channel.is_from_dashboard { "; created in the dashboard" } else { "" };
    format!(
        "{}{rate}{parallel}; {lists}; retried for {}{logs}{summary}{origin}",
        sender.target(),
        format_duration(*retry_for),
    )
}

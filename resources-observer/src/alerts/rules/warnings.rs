//! Rules that are valid but can never be met, or that mean something else than they seem to.

use std::collections::BTreeSet;

use resources_core::contract::HostName;

use super::Rules;
use super::effective::HostRules;
use super::file::Table;
use super::limits::{Limit, LimitRule};

/// The values that a measure may have for a temperature, and for a figure of a script.
const CELSIUS: (f64, f64) = (-273.15, 10_000.0);
const FIGURE: (f64, f64) = (-1e13, 1e13);

impl Rules {
    /// One line for each rule that cannot work as it is written, with the remedy.
    pub(crate) fn warnings(&self) -> Vec<String> {
        let file = &*self.file;
        let groups =
            file.group.iter().zip(1..).map(|(group, number)| {
                (format!("[[group]] {number}"), &group.get_ref().rules, None)
            });
        let hosts =
            file.host.iter().map(|(host, table)| (format!("[host.{host}]"), table, Some(host)));
        let tables =
            [("[default]".to_owned(), &file.default, None)].into_iter().chain(groups).chain(hosts);
        let (mut warnings, mut of_default) = (Vec::new(), Vec::new());
        for (number, (name, table, host)) in tables.enumerate() {
            let mut found = never_met(&HostRules::of([&file.default, table].into_iter()), host);
            found.extend(self.without_effect(table));
            found.extend(table.quiet.iter().flatten().filter_map(|quiet| quiet.warning()));
            found.retain(|warning| !of_default.contains(warning));
            warnings.extend(found.iter().map(|warning| format!("{name}: {warning}")));
            if number == 0 {
                of_default = found;
            }
        }
        warnings
    }

    /// The same for a program that has no broker: nothing reaches it from outside.
    pub(crate) fn warnings_without_broker(&self) -> Vec<String> {
        const REMEDY: &str = "start with --broker-url, or delete the rule";
        let events = self.event_names().into_iter().map(|name| {
            format!("the event {name} cannot arrive without a broker, and will be reported as missing; {REMEDY}")
        });
        let figures: BTreeSet<_> =
            self.file.tables().flat_map(|table| table.figures.keys()).collect();
        let figures = figures.into_iter().map(|name| {
            format!("no script can send the figure {} without a broker; {REMEDY}", name.0)
        });
        events.chain(figures).collect()
    }

    /// The rules of `table` that lack a key which no other table has either.
    fn without_effect(&self, table: &Table) -> Vec<String> {
        let any = |has: &dyn Fn(&Table) -> bool| self.file.tables().any(has);
        let any_network = any(&|other| other.network.has_limit());
        let mut lacking = Vec::new();
        if table.inodes.needs_limit() && !any(&|other| other.inodes.has_limit()) {
            lacking.push("inodes".to_owned());
        }
        let any_interface = any(&|other| other.networks.values().any(|own| own.has_limit()));
        if table.network.needs_limit() && !any_network && !any_interface {
            lacking.push("network".to_owned());
        }
        for (name, _) in table.networks.iter().filter(|(_, own)| own.needs_limit() && !any_network)
        {
            if !any(&|other| other.networks.get(name).is_some_and(|own| own.has_limit())) {
                lacking.push(format!("networks.{name}"));
            }
        }
        for (name, _) in table.figures.iter().filter(|(_, own)| !own.is_turned_off()) {
            if !any(&|other| other.figures.get(name).is_some_and(|own| own.has_limit())) {
                lacking.push(format!("figures.{}", name.0));
            }
        }
        let no_limit =
            |rule| format!("{rule} has no limit and raises no alert; add raise or raise_below");
        let mut found: Vec<String> = lacking.into_iter().map(no_limit).collect();
        if table.unusual.has_keys()
            && table.unusual.enabled.is_none()
            && !any(&|other| other.unusual.enabled == Some(true))
        {
            found.push("unusual is off by default and raises no alert; add enabled = true".into());
        }
        found
    }
}

/// What can never happen by `rules`. They are those of `host` alone, if that is given.
fn never_met(rules: &HostRules, host: Option<&HostName>) -> Vec<String> {
    let mut found = Vec::new();
    let limits = &rules.limits;
    for (table, named) in [("networks", &limits.networks), ("temperatures", &limits.temperatures)] {
        for name in named.keys().filter(|name| name.is_empty() || name.contains(['*', '?'])) {
            found.push(format!(
                "{table}.{name:?} matches nothing; write the exact name, not a pattern"
            ));
        }
    }
    let sensors = limits
        .temperatures
        .iter()
        .map(|(name, rule)| (format!("temperatures.{name:?}"), rule, CELSIUS));
    let figures =
        limits.figures.iter().map(|(name, rule)| (format!("figures.{name}"), rule, FIGURE));
    for (name, rule, (least, most)) in [("temperature".to_owned(), &limits.temperature, CELSIUS)]
        .into_iter()
        .chain(sensors)
        .chain(figures)
    {
        if is_out_of_reach(rule, least, most) {
            found.push(format!("{name} never reaches its limit; write one from {least} to {most}"));
        }
    }
    for name in rules.events.keys() {
        let Some(host) = host else { break };
        if let Some(rest) = name.strip_prefix(&format!("{host}.")) {
            found.push(format!(
                "the event {name} would have the key {host}.{name}; write events.{rest:?}, without the host"
            ));
        }
    }
    if rules.services.enabled && rules.services.ignored.texts.iter().any(|text| text.trim() == "*")
    {
        found.push("services ignores every unit; name the units, or write enabled = false".into());
    }
    if rules.restarted.enabled && rules.restarted.clear_after_ms == 0 {
        found.push("restarted is never raised with clear_after = \"0s\"; write a longer time, or enabled = false".into());
    }
    if rules.flapping.enabled && rules.flapping.window_ms.min(rules.flapping.calm_ms) == 0 {
        found.push("flapping is never noticed with a window or calm of 0s; write a longer time, or enabled = false".into());
    }
    found
}

fn is_out_of_reach(rule: &LimitRule, least: f64, most: f64) -> bool {
    match rule.limit.filter(|_| rule.enabled) {
        Some(Limit::Above { raise, .. }) => raise > most,
        Some(Limit::Below { raise, .. }) => raise <= least,
        None => false,
    }
}

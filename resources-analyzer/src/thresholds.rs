//! Reads the thresholds of the levels from the operator's file, the dashboard and flags.
//!
//! The dashboard's values override those in the same table of the operator's file, and flags
//! override the table `[default]` of both.

use std::path::PathBuf;

use clap::Args;
use resources_core::service::Failure;
use resources_core::service::reload::{Format, Source};
use resources_model::contract::Thresholds;
use resources_model::text::parse_percentage;
use resources_rules::join;
use resources_rules::levels::{LevelRules, Resource};
use resources_service::editing::{
    EditError, Editable, ParseError, Part, overlay, text_within_limits,
};
use serde_json::json;
use toml::Table;

/// From which percentage a resource counts as MEDIUM and from which as HIGH.
#[derive(Debug, Clone, Default, Args)]
#[command(next_help_heading = "Analysis")]
pub struct ThresholdArgs {
    /// A TOML file with the MEDIUM and HIGH thresholds of resources and host groups.
    ///
    /// An example is `[[group]] hosts = "db-*"` with `memory = { medium = 95, high = 99 }`. Flags
    /// such as --cpu-high override its `[default]`, but not `[[group]]` or `[host.NAME]`. If a flag
    /// crosses the other threshold of its resource, that threshold moves with it, unless it is also
    /// set by a flag. The file is reloaded when it changes, and on SIGHUP.
    #[arg(long = "thresholds", value_name = "FILE", env = "RESOURCES_THRESHOLDS")]
    pub file: Option<PathBuf>,

    /// CPU is MEDIUM from this percentage [default: 25]
    #[arg(long, value_name = "PERCENT", env = "RESOURCES_CPU_MEDIUM", value_parser = parse_percentage)]
    pub cpu_medium: Option<f64>,

    /// CPU is HIGH from this percentage [default: 75]
    #[arg(long, value_name = "PERCENT", env = "RESOURCES_CPU_HIGH", value_parser = parse_percentage)]
    pub cpu_high: Option<f64>,

    /// Memory is MEDIUM from this percentage [default: 80]
    #[arg(long, value_name = "PERCENT", env = "RESOURCES_MEMORY_MEDIUM", value_parser = parse_percentage)]
    pub memory_medium: Option<f64>,

    /// Memory is HIGH from this percentage [default: 90]
    #[arg(long, value_name = "PERCENT", env = "RESOURCES_MEMORY_HIGH", value_parser = parse_percentage)]
    pub memory_high: Option<f64>,

    /// Swap is MEDIUM from this percentage [default: 80]
    #[arg(long, value_name = "PERCENT", env = "RESOURCES_SWAP_MEDIUM", value_parser = parse_percentage)]
    pub swap_medium: Option<f64>,

    /// Swap is HIGH from this percentage [default: 90]
    #[arg(long, value_name = "PERCENT", env = "RESOURCES_SWAP_HIGH", value_parser = parse_percentage)]
    pub swap_high: Option<f64>,

    /// A filesystem is MEDIUM from this percentage [default: 80]
    #[arg(long, value_name = "PERCENT", env = "RESOURCES_DISK_MEDIUM", value_parser = parse_percentage)]
    pub disk_medium: Option<f64>,

    /// A filesystem is HIGH from this percentage [default: 90]
    #[arg(long, value_name = "PERCENT", env = "RESOURCES_DISK_HIGH", value_parser = parse_percentage)]
    pub disk_high: Option<f64>,
}

impl ThresholdArgs {
    /// Reads the thresholds once, without the dashboard's settings.
    pub(crate) fn rules(&self) -> Result<LevelRules, Failure> {
        match &self.file {
            None => self.with_flags(LevelRules::default()),
            Some(path) => Source::new(path).read(self),
        }
    }

    /// Overrides the table `[default]` of `rules` with the flags.
    fn with_flags(&self, mut rules: LevelRules) -> Result<LevelRules, Failure> {
        let default = &mut rules.default;
        for (flag, resource, medium, high, thresholds) in [
            ("cpu", Resource::Cpu, self.cpu_medium, self.cpu_high, &mut default.cpu),
            ("memory", Resource::Memory, self.memory_medium, self.memory_high, &mut default.memory),
            ("swap", Resource::Swap, self.swap_medium, self.swap_high, &mut default.swap),
            ("disk", Resource::Disk("/"), self.disk_medium, self.disk_high, &mut default.disk),
        ] {
            if medium.is_none() && high.is_none() {
                continue;
            }
            let others = thresholds.unwrap_or_else(|| resource.default_thresholds());
            let pair = Thresholds::new(
                medium.unwrap_or_else(|| others.medium().min(high.unwrap_or(100.0))),
                high.unwrap_or_else(|| others.high().max(medium.unwrap_or(0.0))),
            );
            *thresholds = Some(pair.map_err(|error| {
                Failure::settings(format_args!("--{flag}-medium, --{flag}-high: {error}"))
            })?);
        }
        Ok(rules)
    }

    /// Rejects a `[default]` threshold that a flag overrides, because it would have no effect.
    fn reject_overridden(&self, dashboard: &Table) -> Result<(), EditError> {
        for (name, medium, high) in [
            ("cpu", self.cpu_medium, self.cpu_high),
            ("memory", self.memory_medium, self.memory_high),
            ("swap", self.swap_medium, self.swap_high),
            ("disk", self.disk_medium, self.disk_high),
        ] {
            let is_set = dashboard.get("default").and_then(|table| table.get(name)).is_some();
            if is_set && medium.or(high).is_some() {
                let level = if high.is_some() { "high" } else { "medium" };
                let reason = format!(
                    "the analyzer's flag --{name}-{level} sets this for all hosts; remove the flag, or \
                     set the level for a label or a host"
                );
                return Err(EditError::at(&["default", name], reason));
            }
        }
        Ok(())
    }
}

impl Format for ThresholdArgs {
    type Settings = LevelRules;
    const ID: &'static str = Part::Levels.id_in_errors();
    const NAME: &'static str = "thresholds";
    const FILE: &'static str = "--thresholds";

    fn parse(&self, path: &str, text: &str) -> Result<LevelRules, Failure> {
        self.parse_located(path, text).map_err(Failure::settings)
    }

    fn parse_within_limits(&self, path: &str, text: &str) -> Option<LevelRules> {
        self.parse(path, &text_within_limits(self, path, text)?).ok()
    }
}

impl Editable for ThresholdArgs {
    const PART: Part = Part::Levels;

    fn parse_located(&self, path: &str, text: &str) -> Result<LevelRules, ParseError> {
        Ok(self.with_flags(LevelRules::parse(path, text)?)?)
    }

    fn join(&self, operator: Table, dashboard: Table) -> Result<Table, EditError> {
        self.reject_overridden(&dashboard)?;
        join::levels(operator, dashboard)
    }

    fn add_flags(&self, operator: &mut Table) {
        let Ok(written) = LevelRules::parse("", &operator.to_string()) else { return };
        let Ok(flagged) = self.with_flags(written.clone()) else { return };
        let [written, flagged] = [written.default, flagged.default].map(|it| {
            [("cpu", it.cpu), ("memory", it.memory), ("swap", it.swap), ("disk", it.disk)]
        });
        for (name, pair) in flagged.into_iter().filter(|it| !written.contains(it)) {
            let pair = pair.map(|it| json!({"medium": it.medium(), "high": it.high()}));
            overlay(
                operator,
                Table::try_from(json!({"default": {name: pair}})).unwrap_or_default(),
            );
        }
    }
}

#[cfg(test)]
mod tests;

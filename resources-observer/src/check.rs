//! Validates a rules file, for `--check` and `resources observer check`. On a host with the
//! observer's systemd unit, the default is the file that the service uses.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use resources_core::service::reload::Source;
use resources_core::service::{Failure, Unit, read_text};
use resources_service::editing::{self, Part, SettingsDir};

use crate::alerts::Rules;
use crate::notifications::{ActiveConfig, Channels};
use crate::rules_file::{RulesFile, named_files};

const SERVICE: &str = "resources-observer";

/// A rules file that is valid.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Checked {
    /// The alert rules.
    pub rules: Rules,
    /// The notification channels and routes.
    pub reactions: Channels,
    /// A line that says which file was checked, and whose settings were used.
    pub heading: String,
    /// Whether the service's settings were used.
    pub is_of_service: bool,
}

/// The rules file of the observer that systemd starts as `unit`.
#[must_use]
pub fn rules_of(unit: &Unit) -> Option<Source> {
    source(unit.path("RESOURCES_RULES"), unit.path("RESOURCES_DEFAULT_RULES"))
}

/// The file that is `named`, or else the `default`. Only the default may be missing.
pub(crate) fn source(named: Option<PathBuf>, default: Option<PathBuf>) -> Option<Source> {
    let is_optional = named.is_none();
    let mut source = Source::new(named.or(default)?);
    source.is_optional = is_optional;
    Some(source)
}

/// Checks the file that is `named`, or else the `default`, or else the service's file. On a host
/// with that service, this executes the current program again, with the service's environment
/// variables; see [`Unit::adopt`].
///
/// # Errors
/// When the file has an error, or the service cannot read it.
pub fn check_rules(named: Option<&Path>, default: Option<&Path>) -> Result<Checked, Failure> {
    check_rules_with_dashboard(named, default, &SettingsDir::default())
}

/// Like [`check_rules`], but adds the rules that the dashboard has stored in `settings_dir`.
///
/// # Errors
/// As [`check_rules`], for both files.
pub fn check_rules_with_dashboard(
    named: Option<&Path>,
    default: Option<&Path>,
    settings_dir: &SettingsDir,
) -> Result<Checked, Failure> {
    let given = source(named.map(Path::to_owned), default.map(Path::to_owned));
    let unit = Unit::adopt(SERVICE, given.is_some())?;
    check(given, unit.as_ref(), settings_dir)
}

/// The former name of [`check_rules_with_dashboard`].
pub use check_rules_with_dashboard as check_rules_with_page;

fn check(
    given: Option<Source>,
    unit: Option<&Unit>,
    settings_dir: &SettingsDir,
) -> Result<Checked, Failure> {
    let service_source = unit.and_then(rules_of);
    let source = given.as_ref().or(service_source.as_ref());
    // If the caller names a file, the dashboard's file is skipped when it cannot be read. So
    // anybody can check their own file, even without permission to read the dashboard's.
    let is_there = |file: &PathBuf| match std::fs::File::open(file) {
        Ok(_) => true,
        Err(error) => error.kind() != ErrorKind::NotFound && given.is_none(),
    };
    let dashboard =
        settings_dir.of(Part::Rules.name()).map(|part| part.join(Part::Rules.file_name()));
    let dashboard = dashboard.filter(is_there);
    let settings_dir =
        if dashboard.is_some() { settings_dir.clone() } else { SettingsDir::default() };
    let ActiveConfig { rules, channels } = editing::read(&RulesFile, source, &settings_dir)?;
    let mut heading = heading(source, service_source.as_ref(), unit)?;
    if let Some(dashboard) = dashboard {
        heading += &format!(" The dashboard adds {}.", dashboard.display());
    }
    heading.push('\n');
    let channels = channels.unwrap_or_default();
    Ok(Checked { rules, reactions: channels, heading, is_of_service: unit.is_some() })
}

/// Says which file `source` is. Fails if it is the service's file and the service cannot read it.
fn heading(
    source: Option<&Source>,
    service_source: Option<&Source>,
    unit: Option<&Unit>,
) -> Result<String, Failure> {
    let Some(source) = source else {
        return Ok("No rules file is set, so these are the default rules.".to_owned());
    };
    let name = source.path.display();
    let real = |source: &Source| source.path.canonicalize().ok();
    Ok(match unit {
        _ if source.is_absent() => {
            format!("{name} does not exist, so these are the default rules.")
        }
        None => format!("Checked {name}."),
        Some(unit) if service_source.and_then(real) == real(source) => {
            check_access(unit, &source.path)?;
            format!("Checked {name}, the rules of {}.", unit.name())
        }
        Some(unit) => format!("Checked {name}, which {} does not use.", unit.name()),
    })
}

/// Checks that the service can read the rules and their secrets. That this process could read them
/// proves nothing, as it may run as root.
fn check_access(unit: &Unit, rules: &Path) -> Result<(), Failure> {
    unit.check_readable(rules)?;
    let named = named_files(&read_text(rules).unwrap_or_default());
    named.iter().try_for_each(|file| unit.check_readable(file))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_file_of_the_service_is_checked_unless_another_one_is_named() {
        let dir = tempfile::tempdir().unwrap();
        let [default, other] = ["default", "other"].map(|name| dir.path().join(name));
        let checked = |given: Option<&Path>, more: &str| {
            let shown = format!(
                "LoadState=loaded\nEnvironment=RESOURCES_DEFAULT_RULES={} {more}",
                default.display()
            );
            let unit = Unit::from_properties("resources-observer.service", &shown).unwrap();
            check(given.map(Source::new), unit.as_ref(), &SettingsDir::default())
                .map_or_else(|it| it.to_string(), |it| it.heading)
        };
        assert!(checked(None, "").contains("default does not exist"));
        std::fs::write(&default, "\n[colour]").unwrap();
        std::fs::write(&other, "").unwrap();
        assert!(checked(None, "").contains("default, line 2"));
        let named = format!("RESOURCES_RULES={}", other.display());
        assert!(checked(None, &named).contains("other, the rules of resources-observer.service"));
        assert!(
            checked(Some(&other), "").contains("other, which resources-observer.service does not")
        );
    }
}

//! Defines how the dashboard may edit checks. The dashboard keeps its checks in a file of its own.
//! Those checks are added to the ones in the operator's file (the checks file that is written by
//! hand), and never change them.

use std::collections::HashSet;

use resources_service::editing::{
    EditError, EditResponse, Editable, Hint, ParseError, Part, Trial, overlay,
};
use toml::{Table, Value};

use super::target::Target;
use super::{ChecksFile, catalog, proxy, trial};
use crate::check::Check;
use crate::keys::description::{Holds, Key};

const CHECK: &str = "check";

impl Editable for ChecksFile {
    const PART: Part = Part::Checks;

    fn parse_located(&self, path: &str, text: &str) -> Result<Self::Settings, ParseError> {
        Ok(Self::parse_checks(path, text)?)
    }

    fn join(&self, mut operator: Table, dashboard: Table) -> Result<Table, EditError> {
        if let Some(key) = dashboard.keys().find(|key| *key != CHECK) {
            let reason = "the dashboard only adds checks; set the keys in each [check.NAME]";
            return Err(EditError::at(&[key], reason));
        }
        let Some(checks) = dashboard.get(CHECK) else { return Ok(operator) };
        let checks = checks.as_table().ok_or_else(|| {
            EditError::at(&[CHECK], "checks are a table in which each check has a name")
        })?;
        let taken = lower_case_names(&operator);
        for (name, check) in checks {
            if taken.contains(&name.to_ascii_lowercase()) {
                let reason = format!(
                    "the checks file already has a check called {name}; choose another name, or \
                     remove one of them"
                );
                return Err(EditError::at(&[CHECK, name], reason));
            }
            // The dashboard may not name files. Test that here and not in the parser, which skips
            // the keys of a paused check.
            let mut files = catalog::all().filter(|key| key.holds == Holds::File);
            if let Some(key) = files.find(|key| check.get(key.name).is_some()) {
                let key = key.name;
                let reason = format!(
                    "a file cannot be chosen in the dashboard; set `{key}` in the checks file"
                );
                return Err(EditError::at(&[CHECK, name, key], reason));
            }
        }
        overlay(&mut operator, dashboard);
        Ok(operator)
    }

    fn remove_conflicts(operator: &Table, dashboard: &mut Table) {
        if let Some(Value::Table(checks)) = dashboard.get_mut(CHECK) {
            let taken = lower_case_names(operator);
            checks.retain(|name, _| !taken.contains(&name.to_ascii_lowercase()));
        }
    }

    fn is_secret(path: &[&str]) -> bool {
        key_at(path).is_some_and(Key::is_secret)
    }

    /// Shows a secret URL with `…` for each hidden part.
    fn hint(path: &[&str], secret: &str, check: &serde_json::Value) -> Option<Hint> {
        if key_at(path)?.name == "proxy" {
            return proxy::hint(secret);
        }
        let target = Target::parse(secret).ok().filter(|_| matches!(path, [_, _, "url"]))?;
        Some(match target.has_secret() {
            false => Hint { text: target.shown(), is_masked: false },
            true if check["secret_path"] == false || target.names_database() => {
                target.hint_with_path()
            }
            true => Hint { text: target.shown() + "/…", is_masked: true },
        })
    }

    fn trial(&self, checks: Self::Settings, name: &str) -> Result<Trial<EditResponse>, EditError> {
        let missing = || EditError::at(&[CHECK, name], "there is no such check, or it is paused");
        let check = checks.enabled.into_iter().find(|it| &*it.name == name).ok_or_else(missing)?;
        Ok(Box::pin(async { EditResponse::Checked(trial::run(check).await) }))
    }

    fn warnings(checks: &Self::Settings) -> Vec<String> {
        let warning = |check: &Check| Some(format!("{}: {}", check.name, check.probe.warning()?));
        checks.iter().filter_map(warning).collect()
    }

    fn is_address(path: &[&str]) -> bool {
        key_at(path).is_some_and(|key| key.is_address)
    }
}

fn key_at(path: &[&str]) -> Option<&'static Key> {
    match path {
        [CHECK, _, key] | ["default", key] => catalog::find(key),
        _ => None,
    }
}

fn lower_case_names(file: &Table) -> HashSet<String> {
    let names = file.get(CHECK).and_then(Value::as_table).into_iter().flat_map(Table::keys);
    names.map(|name| name.to_ascii_lowercase()).collect()
}

#[cfg(test)]
#[cfg(unix)]
mod tests;

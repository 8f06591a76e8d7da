//! Joins the operator's file (the settings that are written by hand) and the dashboard's table (the
//! settings that were changed in the dashboard) into one TOML text, and parses it with the format's
//! own parser. Also finds the dashboard's entries that conflict with the operator's file.

use std::path::PathBuf;
use std::sync::Arc;

use resources_model::limit;
use serde_json::Value;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

use super::editable::{Editable, ParseError};
use super::messages::{Changed, EditError, EditErrorKind};
use super::secrets;
use super::tree::{self, Depth};
use crate::reload::{Format, Source};
use crate::{Failure, nesting};

/// The operator's file: the settings file that is written by hand. Its text is valid even without
/// the dashboard's table.
#[derive(Clone)]
pub(super) struct OperatorFile {
    pub(super) path: String,
    pub(super) text: String,
    /// `false` while files that the text refers to are missing.
    pub(super) is_whole: bool,
}

impl OperatorFile {
    /// Reads and validates the file. Without a `source` the text is empty. It is still parsed,
    /// because parsing also validates the service's flags.
    pub(super) fn read<F: Editable>(format: &F, source: Option<&Source>) -> Result<Self, Failure> {
        let Some(source) = source else { return Self::checked(format, F::FILE, "") };
        Self::checked(format, &source.path.display().to_string(), &source.text::<F>()?)
    }

    fn checked<F: Format>(format: &F, path: &str, text: &str) -> Result<Self, Failure> {
        format.parse(path, text)?;
        Ok(Self { path: path.to_owned(), text: text.to_owned(), is_whole: true })
    }

    /// The file as a TOML table, which is what the methods of `Editable` take. Unlike a JSON value,
    /// this table keeps dates apart from strings.
    fn toml(&self) -> toml::Table {
        self.text.parse().unwrap_or_default()
    }

    /// The operator's table, in which the service's flags have replaced the values that they
    /// override.
    pub(super) fn table<F: Editable>(&self, format: &F) -> Value {
        let mut table = self.toml();
        format.add_flags(&mut table);
        tree::from_toml(table.into())
    }

    /// `dashboard` without the entries that conflict with this file.
    pub(super) fn without_conflicts<F: Editable>(&self, dashboard: &Value) -> Option<Value> {
        remove_conflicts::<F>(&self.toml(), dashboard).ok()
    }

    /// The values and list entries of `dashboard` that conflict with this file, with their paths.
    pub(super) fn conflicts<F: Editable>(&self, dashboard: &Value) -> Vec<(Vec<String>, Value)> {
        let Some(rest) = self.without_conflicts::<F>(dashboard) else { return Vec::new() };
        let mut conflicts = Vec::new();
        for Changed { path, before, after } in tree::diff(dashboard, &rest, Depth::RemovedTables) {
            let is_kept = |entry: &Value| after.as_array().is_some_and(|kept| kept.contains(entry));
            match before {
                Value::Array(entries) => {
                    let removed = entries.into_iter().filter(|entry| !is_kept(entry));
                    conflicts.extend(removed.map(|entry| (path.clone(), entry)));
                }
                value => conflicts.push((path, value)),
            }
        }
        conflicts
    }

    /// The settings of this file joined with `dashboard`. Entries that lack a secret are left out.
    pub(super) fn join<F: Editable>(
        &self,
        format: &F,
        dashboard: &Value,
    ) -> Result<F::Settings, EditError> {
        secrets::reject_external_references::<F>(dashboard)?;
        let dashboard = &without::<F>(dashboard, &secrets::missing::<F>(dashboard))?;
        let text = if *dashboard == tree::empty() {
            self.text.clone()
        } else {
            let both = format.join(self.toml(), tree::to_toml(dashboard)?)?;
            toml::to_string(&both).map_err(|error| EditError::of(EditErrorKind::Invalid, error))?
        };
        format.parse_located(&self.path, &text).or_else(|error| {
            let part = if self.is_whole { None } else { format.parse_part(&self.path, &text) };
            part.map(|(settings, _)| settings).ok_or_else(|| locate_error(&error, &text))
        })
    }
}

/// `dashboard` without the entries that contain `paths`, such as `reaction.phone`, and without the
/// entries that depend on them.
pub(super) fn without<F: Editable>(
    dashboard: &Value,
    paths: &[Vec<String>],
) -> Result<Value, EditError> {
    let (mut rest, mut removed) = (dashboard.clone(), tree::empty());
    for entry in paths.iter().map(|path| &path[..path.len().min(2)]) {
        if tree::set(&mut rest, entry, Value::Null).is_some() {
            tree::set(&mut removed, entry, tree::empty());
        }
    }
    if removed == tree::empty() {
        return Ok(rest);
    }
    // `remove_conflicts` drops the entries whose names the operator's file defines too, and the
    // entries that refer to those. So to remove the dependent entries, call it with a pretended
    // operator's table that defines the removed names.
    remove_conflicts::<F>(&tree::to_toml(&removed)?, &rest)
}

/// `text` without the settings that are over a limit of length or depth, and without those that are
/// invalid once these are gone. `None` if its first error is of another kind.
pub fn text_within_limits<F: Editable>(format: &F, path: &str, text: &str) -> Option<String> {
    nesting::check(text).ok()?;
    let (mut table, mut has_excess) = (text.parse::<toml::Table>().ok()?, false);
    loop {
        // This text has one key on each line, so the line of an error identifies the key.
        let text = toml::to_string(&table).ok()?;
        let Err(error) = format.parse_located(path, &text) else {
            return has_excess.then_some(text);
        };
        let EditError { field, reason, .. } = locate_error(&error, &text);
        has_excess |= limit::is_exceeded(&reason);
        (has_excess && may_leave_out::<F>(&field))
            .then(|| remove_setting(&mut table, &field))??;
        tracing::warn!("{path}: {:.200} is left out: {reason}", field.join("."));
    }
}

pub(super) fn may_leave_out<F: Editable>(path: &[String]) -> bool {
    F::may_leave_out(&path.iter().map(String::as_str).collect::<Vec<_>>())
}

/// Removes the key at `path`. The entry of a list is removed whole, as a group or a route would
/// apply to more without the key that selects.
fn remove_setting(table: &mut toml::Table, path: &[String]) -> Option<()> {
    let (key, rest) = path.split_first()?;
    match (table.get_mut(key)?, rest) {
        (toml::Value::Table(below), [_, ..]) => remove_setting(below, rest),
        (toml::Value::Array(list), [index, ..]) => {
            let index = index.parse().ok().filter(|index| *index < list.len())?;
            list.remove(index);
            Some(())
        }
        _ => table.remove(key).map(drop),
    }
}

/// Calls [`Editable::remove_conflicts`] on a copy of `dashboard`.
fn remove_conflicts<F: Editable>(
    operator: &toml::Table,
    dashboard: &Value,
) -> Result<Value, EditError> {
    let mut rest = tree::to_toml(dashboard)?;
    F::remove_conflicts(operator, &mut rest);
    Ok(tree::from_toml(rest.into()))
}

/// Converts an error in the joined `text` into an edit error. No user has seen that text, so the
/// line number is translated to the path of a key.
fn locate_error(error: &ParseError, text: &str) -> EditError {
    let (ParseError::InText(error), Ok(table)) = (error, DeTable::parse(text)) else {
        return EditError::of(EditErrorKind::Invalid, error);
    };
    let mut lengths = text.split_inclusive('\n').map(str::len);
    let start: usize = lengths.by_ref().take(error.line() - 1).sum();
    let line = start..start + lengths.next().unwrap_or(0);
    let is_on_line = |byte| line.contains(&byte);
    let field = path_in(table.get_ref(), &is_on_line).unwrap_or_default();
    EditError { detail: error.detail().map(str::to_owned), ..EditError::at(&field, error.reason()) }
}

/// The path of the innermost key whose byte offset satisfies `is_meant`.
fn path_in(table: &DeTable<'_>, is_meant: &impl Fn(usize) -> bool) -> Option<Vec<String>> {
    table.iter().find_map(|(key, value)| {
        let below =
            path_below(value, is_meant).or_else(|| is_meant(key.span().start).then(Vec::new))?;
        Some([vec![key.get_ref().to_string()], below].concat())
    })
}

fn path_below(
    value: &Spanned<DeValue<'_>>,
    is_meant: &impl Fn(usize) -> bool,
) -> Option<Vec<String>> {
    match value.get_ref() {
        DeValue::Table(table) => path_in(table, is_meant),
        DeValue::Array(list) => list.iter().enumerate().find_map(|(index, item)| {
            let is_header = || item.get_ref().is_table() && is_meant(item.span().start);
            let below = path_below(item, is_meant).or_else(|| is_header().then(Vec::new))?;
            Some([vec![index.to_string()], below].concat())
        }),
        _ => None,
    }
}

/// A format that validates the operator's file as `F` does, but yields its text instead of
/// settings.
pub(super) struct OperatorFormat<F>(pub(super) Arc<F>);

impl<F: Editable> Format for OperatorFormat<F> {
    type Settings = OperatorFile;
    const ID: &'static str = F::ID;
    const NAME: &'static str = F::NAME;
    const FILE: &'static str = F::FILE;
    const PATHS_BEGIN_AT_FILE: bool = F::PATHS_BEGIN_AT_FILE;

    fn parse(&self, path: &str, text: &str) -> Result<OperatorFile, Failure> {
        OperatorFile::checked(&*self.0, path, text)
    }

    fn named_files(&self, text: &str) -> Vec<PathBuf> {
        self.0.named_files(text)
    }

    fn check_layout(path: &str, text: &str) -> Result<(), Failure> {
        F::check_layout(path, text)
    }

    fn parse_part(&self, path: &str, text: &str) -> Option<(OperatorFile, &'static str)> {
        let (_, effect) = self.0.parse_part(path, text)?;
        Some((
            OperatorFile { path: path.to_owned(), text: text.to_owned(), is_whole: false },
            effect,
        ))
    }

    fn parse_within_limits(&self, path: &str, text: &str) -> Option<OperatorFile> {
        OperatorFile::checked(&*self.0, path, &text_within_limits(&*self.0, path, text)?).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::settings_file::{SettingsFileError, SpannedError};

    const TEXT: &str = "[hook.a]\nserver = 1\n";

    #[test]
    fn the_field_of_an_error_does_not_depend_on_its_wording() {
        let error = SpannedError::at(TEXT.find("server").unwrap(), "see x, line 1: y");
        let error = SettingsFileError::new("x, line 1: z", TEXT, Some("hook a"), &error);
        let EditError { field, reason, detail, .. } = locate_error(&error.into(), TEXT);
        assert_eq!(field, ["hook", "a", "server"]);
        assert_eq!(reason, "hook a: see x, line 1: y");
        assert_eq!(detail.as_deref(), Some("see x, line 1: y"));
    }

    #[test]
    fn an_error_outside_the_text_has_no_field() {
        let error = locate_error(&Failure::settings("x, line 2: y").into(), TEXT);
        assert_eq!(error, EditError::of(EditErrorKind::Invalid, "x, line 2: y"));
    }

    #[test]
    fn an_error_without_a_detail_has_the_released_form() {
        let json = r#"{"kind":"wrong","field":["a"],"reason":"b"}"#;
        let error = EditError::at(&["a"], "b");
        assert_eq!(serde_json::to_string(&error).unwrap(), json);
        assert_eq!(serde_json::from_str::<EditError>(json).unwrap(), error);
    }
}

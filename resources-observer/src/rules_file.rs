//! Parses a whole rules file: the alert rules, the notification channels, and the files of secrets
//! that it names. The child modules define what the dashboard may edit.

mod allowed;
#[cfg(test)]
mod dashboard_tests;
mod editable;

use std::path::{Path, PathBuf};

use resources_core::service::Failure;
use resources_core::service::reload::{Format, Source};
use resources_core::service::settings_file::SettingsFileError;
use resources_rules::Rules;
use resources_service::editing::{Part, text_within_limits};
use resources_service::nesting;
use toml::de::DeValue;

use crate::notifications::{ActiveConfig, Channels};

/// The format of the rules file, for reloading and editing it.
pub(crate) struct RulesFile;

impl RulesFile {
    fn parse_config(path: &str, text: &str) -> Result<ActiveConfig, SettingsFileError> {
        let rules = Rules::parse(path, text)?;
        Ok(ActiveConfig { rules, channels: Some(Channels::parse(path, text)?) })
    }
}

impl Format for RulesFile {
    type Settings = ActiveConfig;
    const ID: &'static str = Part::Rules.id_in_errors();
    const NAME: &'static str = "rules";
    const FILE: &'static str = "rules file";

    fn parse(&self, path: &str, text: &str) -> Result<ActiveConfig, Failure> {
        Self::parse_config(path, text).map_err(Failure::settings)
    }

    fn named_files(&self, text: &str) -> Vec<PathBuf> {
        named_files(text)
    }

    /// Parses only the alert rules, without the channels. This is the fallback when the observer
    /// starts while a secret cannot be read. It then uses its saved copy of the last valid rules
    /// file. That copy only refers to the secrets too, so its channels cannot be loaded either.
    fn parse_part(&self, path: &str, text: &str) -> Option<(ActiveConfig, &'static str)> {
        let part = ActiveConfig { rules: Rules::parse(path, text).ok()?, channels: None };
        Some((part, "Alerts are raised by the previous rules, but nobody is notified"))
    }

    fn parse_within_limits(&self, path: &str, text: &str) -> Option<ActiveConfig> {
        self.parse(path, &text_within_limits(self, path, text)?).ok()
    }
}

/// Reads a rules file: the alert rules, and the notification channels with their routes.
///
/// # Errors
/// When the file cannot be read or is invalid. The error names the file and the line, and says what
/// is allowed there.
pub fn read_rules(path: &Path) -> Result<(Rules, Channels), Failure> {
    let ActiveConfig { rules, channels } = Source::new(path).read(&RulesFile)?;
    Ok((rules, channels.unwrap_or_default()))
}

/// The files of secrets that the `text` of a rules file names, as `{ file = "PATH" }`.
#[must_use]
pub fn named_files(text: &str) -> Vec<PathBuf> {
    let Some(whole) = nesting::parse(text) else { return Vec::new() };
    let (mut files, mut tables) = (Vec::new(), vec![whole.get_ref()]);
    while let Some(table) = tables.pop() {
        match table.get("file").map(toml::Spanned::get_ref) {
            Some(DeValue::String(path)) if table.len() == 1 => files.push(PathBuf::from(&**path)),
            _ => tables.extend(table.values().filter_map(|value| value.get_ref().as_table())),
        }
    }
    files.sort();
    files.dedup();
    files
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_file_of_a_secret_is_found_once() {
        let text = "page_url = { file = '/a' }\n[reaction.file]\nurl.file = '/a'\n\
                    headers = { Key = { file = '/b' }, Other = { env = 'C' } }";
        assert_eq!(named_files(text), [Path::new("/a"), Path::new("/b")]);
        assert!(named_files("url = { file = ").is_empty());
    }
}

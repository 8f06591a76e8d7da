//! Parses the checks file into [`Check`]s.
//!
//! The tables are read by hand instead of with serde, because the allowed keys depend on the URL,
//! and because each error gets its own remedy.

mod allowed;
mod catalog;
mod connection_string;
mod dashboard;
mod inherited;
mod proxy;
mod target;
mod trial;

use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use resources_model::contract::List;
use resources_model::serde_error::SerdeErrorKind;
use resources_service::Failure;
use resources_service::editing::Part;
use resources_service::reload::Format;
use resources_service::settings_file::{self, SettingsFileError, SpannedError};
use toml::Spanned;
use toml::de::{DeTable, DeValue};

use self::inherited::{CaFiles, Inherited};
use self::target::Target;
use crate::check::Check;
use crate::keys::{self, Keys, Value, certificates};
use crate::probe::Probe;
use crate::probe::budget::Turn;
use crate::protocol::domain;
use crate::protocol::spec::Definition;

const EVERY: Duration = Duration::from_secs(30);
const TIMEOUT: Duration = Duration::from_secs(10);
const RETRY: Duration = Duration::from_secs(3);
const MAX_NAME_CHARS: usize = 64;

const EXAMPLE: &str = "write [check.NAME], and below it url = \"https://example.com\"";

/// The format of the checks file.
#[derive(Debug, Clone, Copy)]
pub struct ChecksFile;

/// The content of a checks file. It dereferences to the enabled checks.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Checks {
    /// The enabled checks, sorted by name.
    pub enabled: Vec<Check>,
    /// The names of the paused checks.
    pub(crate) paused: Vec<Box<str>>,
}

impl std::ops::Deref for Checks {
    type Target = [Check];

    fn deref(&self) -> &[Check] {
        &self.enabled
    }
}

impl ChecksFile {
    /// Parses `text`, the content of the checks file `path`.
    ///
    /// # Errors
    /// Names the file, the line and what is allowed there.
    pub fn parse_checks(path: &str, text: &str) -> Result<Checks, SettingsFileError> {
        let dir = Path::new(path).parent().unwrap_or(Path::new(""));
        settings_file::parse(path, text, |text| read(text, dir))
    }
}

impl Format for ChecksFile {
    type Settings = Checks;

    const ID: &'static str = Part::Checks.id_in_errors();
    const NAME: &'static str = "checks";
    const FILE: &'static str = "the checks file";
    const PATHS_BEGIN_AT_FILE: bool = true;

    fn parse(&self, path: &str, text: &str) -> Result<Checks, Failure> {
        Self::parse_checks(path, text).map_err(Failure::settings)
    }

    fn named_files(&self, text: &str) -> Vec<PathBuf> {
        let Some(whole) = resources_service::nesting::parse(text) else { return Vec::new() };
        let table = |name| whole.get_ref().get(name).and_then(|value| value.get_ref().as_table());
        let checks = table("check").into_iter().flat_map(DeTable::values);
        let tables = checks.filter_map(|check| check.get_ref().as_table()).chain(table("default"));
        let mut files: Vec<_> = tables.flat_map(catalog::named_files).map(PathBuf::from).collect();
        files.sort();
        files.dedup();
        files
    }
}

impl Check {
    /// Creates a check of `url` with all defaults, named after its host.
    ///
    /// # Errors
    /// Says what is wrong with the URL.
    pub fn from_url(url: &str) -> Result<Self, String> {
        let target = Target::parse(url)?;
        let name = target.host.to_string();
        let name = name.replace(|c| !is_in_name(c), "_").chars().take(MAX_NAME_CHARS).collect();
        let no_keys = DeTable::new();
        let keys = Keys::new(&no_keys, 0, Path::new(""));
        build(name, target, &keys, (&keys, &Inherited::default()), &mut CaFiles::default())
            .map_err(|error| error.reason)
    }
}

fn read(text: &str, dir: &Path) -> Result<Checks, SpannedError> {
    let whole = DeTable::parse(text).map_err(with_remedy)?;
    let (mut inherited, mut authorities) = (Inherited::default(), CaFiles::default());
    let (mut tables, no_keys) = (Vec::new(), DeTable::new());
    let mut defaults = Keys::new(&no_keys, 0, dir);
    for (key, value) in keys::in_order(whole.get_ref()) {
        match (&**key.get_ref(), value.get_ref()) {
            ("default", DeValue::Table(table)) => {
                defaults = Keys::new(table, key.span().start, dir);
                defaults.allow_in_default()?;
                inherited = Inherited::default().with(&defaults, &mut authorities)?;
            }
            ("check", DeValue::Table(table)) => tables = keys::in_order(table),
            (name, value) => return Err(SpannedError::of(key, misplaced(name, value))),
        }
    }
    let (mut checks, mut names) = (Vec::with_capacity(tables.len()), HashMap::new());
    let mut paused = Vec::new();
    for (key, value) in tables {
        let name = &**key.get_ref();
        let table = table_of_check(name, value).map_err(|reason| SpannedError::of(key, reason))?;
        if let Some(other) = names.insert(name.to_ascii_lowercase(), name) {
            let reason = format!("the checks {other} and {name} differ only in case; rename one");
            return Err(SpannedError::of(key, reason));
        }
        let keys = Keys::new(table, key.span().start, dir);
        keys.allow_in_check(name)?;
        // Validate these keys even in a paused check, because the dashboard still uses them.
        keys.read("secret_path", Value::switch)?;
        keys.read("display_name", Value::display_name)?;
        keys.read("group", Value::display_name)?;
        // Skip the other keys of a paused check. Its secrets may be gone, which must not stop the
        // other checks.
        if keys.read("enabled", Value::switch)? == Some(false) {
            paused.push(name.into());
            continue;
        }
        let Some(target) = keys.read("url", |url| Target::parse(&url.secret()?))? else {
            let reason = format!("check {name} has no url; add url = \"https://example.com\"");
            return Err(SpannedError::of(key, reason));
        };
        if checks.len() == List::MAX_CHECKS {
            let max = List::MAX_CHECKS;
            let reason = format!("more than {max} checks; move some to another host");
            return Err(SpannedError::of(key, reason));
        }
        checks.push(build(
            name.to_owned(),
            target,
            &keys,
            (&defaults, &inherited),
            &mut authorities,
        )?);
    }
    checks.sort_by(|a, b| a.name.cmp(&b.name));
    Ok(Checks { enabled: checks, paused })
}

fn build(
    name: String,
    target: Target,
    keys: &Keys<'_>,
    (defaults, inherited): (&Keys<'_>, &Inherited),
    authorities: &mut CaFiles,
) -> Result<Check, SpannedError> {
    keys.allow_for(&target)?;
    let settings = inherited.with(keys, authorities)?;
    let every = settings.every.unwrap_or(EVERY);
    let (timeout, slow) = (settings.timeout.unwrap_or(TIMEOUT.min(every)), settings.slow.flatten());
    if keys.has("slow") && slow >= Some(timeout) {
        let timeout = humantime::format_duration(timeout);
        let reason = format!(
            "`slow` must be below the timeout of {timeout}; write a time such as \"500ms\", or raise \
             `timeout`"
        );
        return Err(keys.error("slow", reason));
    }
    let (route, shown) = (inherited::route(&target, keys, &settings)?, target.shown());
    let tls = certificates::read(keys, settings.authority)?;
    let definition = Definition { url: target.url, keys, defaults, tls, every };
    let client = (target.protocol.read)(definition)?;
    let certificate_days = settings.certificate_days.flatten();
    let mut check = Check {
        name: name.into(),
        display_name: keys.read("display_name", Value::display_name)?,
        group: keys.read("group", Value::display_name)?,
        target: shown.into(),
        every,
        timeout,
        slow,
        failures: settings.failures.unwrap_or(1),
        retry: settings.retry.unwrap_or(Some(RETRY.min(every))),
        probe: Arc::new(Probe { route, client, certificate_days, turn: Turn::default() }),
        edited_ms: None,
    };
    if check.domain().is_some() {
        (check.every, check.timeout, check.failures) = (domain::EVERY, domain::TIMEOUT, 1);
    }
    Ok(check)
}

const fn is_in_name(character: char) -> bool {
    character.is_ascii_alphanumeric() || matches!(character, '_' | '-' | '.')
}

fn table_of_check<'a>(
    name: &str,
    value: &'a Spanned<DeValue<'a>>,
) -> Result<&'a DeTable<'a>, String> {
    // Reject a name of only dots, such as `..`. The name is part of the URL of the check's
    // dashboard page, and browsers remove such a part from a path.
    if name.len() > MAX_NAME_CHARS
        || !name.chars().all(is_in_name)
        || name.chars().all(|c| c == '.')
    {
        return Err(format!(
            "this is not a valid check name; write 1 to {MAX_NAME_CHARS} letters, digits, _, - \
             and ., such as [check.shop-api]"
        ));
    }
    match value.get_ref() {
        DeValue::Table(table) => Ok(table),
        DeValue::Array(_) => Err(format!("write [check.{name}] with single brackets")),
        _ => Err(format!("`{name}` is not inside a check; {EXAMPLE}")),
    }
}

/// Explains why `name` is not allowed at the top level of the file.
fn misplaced(name: &str, value: &DeValue<'_>) -> String {
    match (name, value) {
        ("default", _) => "write [default] with single brackets, and its keys below it".to_owned(),
        ("check" | "checks", DeValue::Array(_)) => {
            format!("checks are not a list: each needs a name; {EXAMPLE}")
        }
        (_, DeValue::Table(_) | DeValue::Array(_)) => match nearest(name, ["check", "default"]) {
            Some("default") => format!("unknown table `{name}`; write [default]"),
            _ => format!("unknown table `{name}`; {EXAMPLE}"),
        },
        _ if catalog::find(name).is_some_and(|key| key.is_inherited) => {
            format!("`{name}` is not inside a check; write [default] or [check.NAME] above it")
        }
        _ => format!("`{name}` is not inside a check; {EXAMPLE}"),
    }
}

/// Finds the word in `known` of which `word` seems to be a misspelling.
fn nearest<'a>(word: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let word = word.to_ascii_lowercase();
    // The distance needs a table of both lengths, so skip a word that is too long to be near.
    let known = known.into_iter().filter(|it| word.len() <= 3 * it.len());
    let distances = known.map(|it| (strsim::damerau_levenshtein(&word, it), it));
    distances.filter(|(distance, it)| *distance <= it.len() / 3).min().map(|(_, it)| it)
}

fn with_remedy(error: toml::de::Error) -> SpannedError {
    let mut error = SpannedError::from(error);
    let remedy = match SerdeErrorKind::of(&error.reason) {
        SerdeErrorKind::DuplicateKey => {
            "; give each check its own name, and write each key once: several values go in a list, \
             such as [\"a\", \"b\"]"
        }
        SerdeErrorKind::InvalidEscape => {
            "; write text that has backslashes in single quotes, such as '\\d+'"
        }
        _ => "",
    };
    error.reason += remedy;
    error
}

#[cfg(test)]
mod tests;

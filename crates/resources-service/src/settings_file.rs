//! Reads the files that people write, and parses TOML settings into typed tables. Each error names
//! the file and the line.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use globset::Glob;
use resources_model::serde_error::{self, SerdeErrorKind};
use resources_model::text;
use serde::{Deserialize, Deserializer};
use toml::Spanned;

use crate::nesting;
use crate::secrets::Secrets;

/// Reads a text file, and removes its byte-order mark.
///
/// # Errors
/// If the file cannot be read, or is not UTF-8.
pub fn read_text(path: &Path) -> io::Result<String> {
    let text = text::decode(std::fs::read(path)?)
        .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))?;
    // In a file without any line feed, carriage returns end the lines, as on old Macs.
    Ok(if text.contains('\n') { text } else { text.replace('\r', "\n") })
}

/// Why a settings file cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{path}, line {line}: {}", self.reason())]
pub struct SettingsFileError {
    path: String,
    line: usize,
    /// The entry that has the error, such as `notification channel phone`, if the message names it.
    subject: Option<String>,
    detail: String,
}

impl SettingsFileError {
    /// Locates `error` in `text`, the content of the file `path`. Adds a hint, and hides secrets.
    /// `subject` describes the entry that has the error, and is shown before the reason.
    #[doc(hidden)]
    #[must_use]
    pub fn new(path: &str, text: &str, subject: Option<&str>, error: &SpannedError) -> Self {
        let line = text::line_at(text.as_bytes(), error.at.unwrap_or(0));
        let written = text.lines().nth(line - 1).unwrap_or_default();
        // The reason may quote the line, and any string on that line may be a secret that was
        // written under the wrong key. So hide those that look like secrets.
        let strings = written.split(['"', '\'']).skip(1).step_by(2);
        let quoted = quoted_values(text, &error.reason);
        let quoted = quoted.iter().map(String::as_str);
        let secrets = Secrets::likely(strings.chain(whole_strings(written)).chain(quoted));
        let mut detail = secrets.hide(&error.reason);
        // Suggest another table header only if there is no `subject`. A subject shows that the
        // entry was recognised, so its header is not the cause.
        if let Some(header) = corrected_header(written, &detail).filter(|_| subject.is_none()) {
            detail = format!("{detail}; write {header}");
        } else if let Some(sign) = typographic_sign(written) {
            detail = format!("{detail}; write plain quotes and spaces, not {sign:?}");
        }
        let subject = subject.map(|subject| secrets.hide(subject));
        Self { path: path.to_owned(), line, subject, detail }
    }

    /// The line of the error, counted from 1.
    #[must_use]
    pub const fn line(&self) -> usize {
        self.line
    }

    /// The message without the file and the line.
    #[must_use]
    pub fn reason(&self) -> String {
        match &self.subject {
            Some(subject) => format!("{subject}: {}", self.detail),
            None => self.detail.clone(),
        }
    }

    /// The reason without its subject; `None` if it has no subject.
    pub(crate) fn detail(&self) -> Option<&str> {
        self.subject.is_some().then_some(&*self.detail)
    }
}

/// The strings of the TOML `text` that `reason` quotes. They may span several lines.
fn quoted_values(text: &str, reason: &str) -> Vec<String> {
    let table = nesting::check(text).ok().and_then(|()| text.parse::<toml::Table>().ok());
    let mut values: Vec<toml::Value> = table.into_iter().map(Into::into).collect();
    let mut quoted = Vec::new();
    while let Some(value) = values.pop() {
        match value {
            toml::Value::Table(table) => values.extend(table.into_iter().map(|it| it.1)),
            toml::Value::Array(list) => values.extend(list),
            toml::Value::String(it)
                if reason.contains(&it) || reason.contains(&format!("{it:?}")) =>
            {
                quoted.push(it);
            }
            _ => {}
        }
    }
    quoted
}

/// The strings on a `line` of TOML as they are written, with any quotes within them.
fn whole_strings(mut line: &str) -> Vec<&str> {
    let mut strings = Vec::new();
    while let Some(at) = line.find(['"', '\'']) {
        let (quote, rest) = (line.as_bytes()[at], &line[at + 1..]);
        let mut is_escaped = false;
        let end = rest.bytes().position(|byte| {
            let ends = byte == quote && !is_escaped;
            is_escaped = quote == b'"' && byte == b'\\' && !is_escaped;
            ends
        });
        strings.push(&rest[..end.unwrap_or(rest.len())]);
        line = end.map_or("", |end| &rest[end + 1..]);
    }
    strings
}

/// An error in the text of a settings file, before its position is converted to a line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SpannedError {
    /// The byte offset of the error in the text, if it is known.
    pub at: Option<usize>,
    /// What is wrong, and what to write instead.
    pub reason: String,
}

/// The former name of [`SpannedError`].
pub use SpannedError as Mistake;

impl SpannedError {
    /// An error at the offset `byte`.
    #[must_use]
    pub fn at(byte: usize, reason: impl ToString) -> Self {
        Self { at: Some(byte), reason: reason.to_string() }
    }

    /// An error at the position of `value`.
    #[must_use]
    pub fn of<T>(value: &Spanned<T>, reason: impl ToString) -> Self {
        Self::at(value.span().start, reason)
    }
}

impl From<toml::de::Error> for SpannedError {
    fn from(error: toml::de::Error) -> Self {
        // Our errors are one line, but the parser's message may have several.
        let reason = error.message().lines().collect::<Vec<_>>().join("; ");
        let reason = serde_error::without_types(&reason, TABLE);
        Self { at: error.span().map(|span| span.start), reason }
    }
}

/// How error messages describe a TOML table.
pub const TABLE: &str = "a table such as { NAME = VALUE }";

/// Calls `read` to parse and validate `text`, the content of the file `path`. Adds the line and a
/// hint to its error, and hides secrets in it.
///
/// # Errors
/// Names the file, the line and what `read` found wrong there.
pub fn parse<T>(
    path: &str,
    text: &str,
    read: impl FnOnce(&str) -> Result<T, SpannedError>,
) -> Result<T, SettingsFileError> {
    let depth = nesting::check(text).map_err(|(at, reason)| SpannedError::at(at, reason));
    depth
        .and_then(|()| read(text))
        .map_err(|error| SettingsFileError::new(path, text, None, &error))
}

/// Finds a typographic quote or a no-break space in `line`, as word processors and web pages insert
/// them. Those inside strings and comments are ignored.
fn typographic_sign(line: &str) -> Option<char> {
    let mut open = None;
    line.chars().find(|c| match open {
        None if "\"'#".contains(*c) => {
            open = Some(*c);
            false
        }
        None => "“”„‘’‚«»\u{a0}".contains(*c),
        // A comment runs to the end of the line.
        Some('#') => false,
        Some(quote) => {
            open = Some(quote).filter(|quote| quote != c);
            false
        }
    })
}

/// If `line` is a table header with a common error, suggests the correct header. The parser's own
/// `reason` only describes the consequence.
fn corrected_header(line: &str, reason: &str) -> Option<String> {
    let name = line.trim().strip_prefix('[')?.split(']').next()?;
    if serde_error::expects_list(reason) && !name.starts_with('[') {
        return Some(format!("[[{name}]]"));
    }
    if SerdeErrorKind::of(reason) != SerdeErrorKind::UnknownField {
        return None;
    }
    // The name of an event, a custom metric (`figure`) or a host may contain dots, and then needs
    // quotes in the header. Try `host` last, because the other two tables can be nested in a host's
    // table.
    ["event", "figure", "host"].into_iter().find_map(|thing| {
        let table = if thing == "host" { "host.".to_owned() } else { format!("{thing}s.") };
        let (before, dotted) = name.split_at(name.find(&table)? + table.len());
        (dotted.contains('.') && !dotted.contains(['"', '\'']))
            .then(|| format!("[{before}\"{dotted}\"] if that is the name of the {thing}"))
    })
}

/// Patterns of host names in a settings file: one such as `"db-*"`, or a list.
#[derive(Debug, Clone, Deserialize)]
#[serde(try_from = "OneOrMany")]
pub struct HostPatterns(pub Vec<Glob>);

impl HostPatterns {
    /// The patterns, ready to match names.
    #[must_use]
    pub fn globs(&self) -> Vec<resources_model::glob::Glob> {
        self.0.iter().flat_map(|glob| resources_model::glob::Glob::new(glob.glob())).collect()
    }
}

#[derive(Deserialize)]
#[serde(untagged, expecting = "a pattern of host names such as \"db-*\", or a list of them")]
enum OneOrMany {
    One(String),
    Many(Vec<String>),
}

impl TryFrom<OneOrMany> for HostPatterns {
    type Error = String;

    fn try_from(patterns: OneOrMany) -> Result<Self, String> {
        let patterns = match patterns {
            OneOrMany::One(pattern) => vec![pattern],
            OneOrMany::Many(patterns) => patterns,
        };
        if patterns.is_empty() || patterns.iter().any(String::is_empty) {
            return Err("a pattern of host names is a text such as \"db-*\"".to_owned());
        }
        patterns.iter().map(|pattern| glob(pattern.trim())).collect::<Result<_, _>>().map(Self)
    }
}

/// Parses a pattern of host names. A pattern that can match no host name is an error, because it is
/// usually a list of names or a regular expression.
fn glob(pattern: &str) -> Result<Glob, String> {
    resources_model::glob::check_limits(pattern).map_err(|error| error.to_string())?;
    let mut depth = 0_usize;
    let foreign = pattern.chars().find(|c| match c {
        '{' | '[' => {
            depth += 1;
            false
        }
        '}' | ']' => {
            depth = depth.saturating_sub(1);
            false
        }
        ',' | '!' | '^' => depth == 0,
        other => !(other.is_ascii_alphanumeric() || "-_.*?".contains(*other)),
    });
    match foreign {
        Some(foreign) => Err(format!(
            "pattern {pattern:?} contains {foreign:?}, which no host name has; write names with * for any \
             text, and several as a list: [\"db-*\", \"web-1\"]"
        )),
        None => {
            Glob::new(pattern).map_err(|error| format!("pattern {pattern:?}: {}", error.kind()))
        }
    }
}

/// Whether `text` has the form of a mount point that names a disk, such as `/var` or `C:\`.
#[must_use]
pub fn is_mount_point(text: &str) -> bool {
    let is_absolute = text.starts_with('/') || text.get(1..3) == Some(":\\");
    let has_end = text.len() > 1 && text.ends_with('/');
    is_absolute && !has_end && !text.contains('*')
}

/// A validated mount point.
#[derive(Deserialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(try_from = "String")]
struct MountPoint(Box<str>);

impl TryFrom<String> for MountPoint {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        if is_mount_point(&text) {
            return Ok(Self(text.into()));
        }
        Err(format!(
            "{text:?} is not a mount point; write it as `df` shows it, such as \"/var\"; `disk` \
             is for every disk"
        ))
    }
}

/// Deserializes a table whose keys are mount points.
///
/// # Errors
/// If a key is not a mount point.
pub fn by_mount_point<'de, D, T>(table: D) -> Result<BTreeMap<Box<str>, T>, D::Error>
where
    D: Deserializer<'de>,
    T: Deserialize<'de>,
{
    let disks = BTreeMap::<MountPoint, T>::deserialize(table)?;
    Ok(disks.into_iter().map(|(mount_point, value)| (mount_point.0, value)).collect())
}

#[cfg(test)]
mod tests;

//! Reads the files that people write, and parses TOML settings into typed tables. Each error names
//! the file and the line.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use globset::Glob;
use resources_model::text;
use serde::{Deserialize, Deserializer};
use toml::Spanned;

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
#[error("{path}, line {line}: {reason}")]
pub struct SettingsFileError {
    path: String,
    line: usize,
    reason: String,
}

/// An error in the text of a settings file, before its position is converted to a line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Mistake {
    /// The byte offset of the error in the text, if it is known.
    pub at: Option<usize>,
    /// What is wrong, and what to write instead.
    pub reason: String,
}

impl Mistake {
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

impl From<toml::de::Error> for Mistake {
    fn from(error: toml::de::Error) -> Self {
        // Our errors are one line, but the parser's message may have several.
        let reason = error.message().lines().collect::<Vec<_>>().join("; ");
        let reason = text::without_types(&reason, TABLE);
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
    read: impl FnOnce(&str) -> Result<T, Mistake>,
) -> Result<T, SettingsFileError> {
    read(text).map_err(|Mistake { at, mut reason }| {
        let line = text::line_at(text.as_bytes(), at.unwrap_or(0));
        let written = text.lines().nth(line - 1).unwrap_or_default();
        // Any quoted string on the line may be a secret under the wrong key.
        reason = Secrets::likely(written.split(['"', '\'']).skip(1).step_by(2)).hide(&reason);
        if let Some(header) = corrected_header(written, &reason) {
            reason = format!("{reason}; write {header}");
        } else if let Some(sign) = typographic_sign(written) {
            reason = format!("{reason}; write plain quotes and spaces, not {sign:?}");
        }
        SettingsFileError { path: path.to_owned(), line, reason }
    })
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
    if reason.ends_with("expected a list") && !name.starts_with('[') {
        return Some(format!("[[{name}]]"));
    }
    if !reason.starts_with("unknown field") {
        return None;
    }
    // Names in these tables may contain dots, which need quotes. The innermost table comes first.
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
        let compiled = |glob: &Glob| resources_model::glob::Glob::new(glob.glob());
        self.0.iter().map(|glob| compiled(glob).expect("the pattern was read before")).collect()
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
            "pattern {pattern:?} holds {foreign:?}, which no host name has; write names with * for any \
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
mod tests {
    use super::*;

    #[derive(Debug, Deserialize)]
    #[serde(deny_unknown_fields)]
    struct File {
        hosts: Spanned<HostPatterns>,
    }

    fn read(text: &str) -> Result<usize, Mistake> {
        let file: File = toml::from_str(text)?;
        match file.hosts.get_ref().0.len() {
            3 => Err(Mistake::of(&file.hosts, "three are too many")),
            count => Ok(count),
        }
    }

    #[test]
    fn hosts_are_a_pattern_or_a_list_of_patterns() {
        assert_eq!(parse("s.toml", "hosts = \"db-*\"", read), Ok(1));
        assert_eq!(parse("s.toml", "hosts = [\"db-*\", \"web\"]", read), Ok(2));
        for text in ["db-1 ", "{db,web}-?", "[ad]b[!x]"] {
            assert_eq!(parse("s.toml", &format!("hosts = {text:?}"), read), Ok(1), "{text}");
        }
    }

    #[test]
    fn a_secret_under_the_wrong_key_is_not_shown() {
        let text = "hosts = 'https://chat.example.com/hooks/x9Kq2LmPz'";
        let error = parse("s.toml", text, read).unwrap_err().to_string();
        assert!(error.contains("chat.example.com/***") && !error.contains("x9Kq"), "{error}");
    }

    #[test]
    fn a_disk_is_named_by_its_mount_point() {
        #[derive(Debug, Deserialize)]
        struct Disks {
            #[serde(deserialize_with = "by_mount_point")]
            disks: BTreeMap<Box<str>, u8>,
        }
        let read = |text: &str| Ok(toml::from_str::<Disks>(text)?.disks.len());
        assert_eq!(parse("s.toml", "[disks]\n\"/\" = 1\n\"/var/lib\" = 2", read), Ok(2));
        for name in ["/var/", "/mnt/*", "disk:/var", "var", ""] {
            let error = parse("s.toml", &format!("[disks]\n\n{name:?} = 1"), read).unwrap_err();
            let error = error.to_string();
            assert!(error.starts_with("s.toml, line 3: ") && error.contains("`df`"), "{error}");
        }
    }

    #[test]
    fn an_error_in_a_table_header_suggests_the_correct_header() {
        let unknown = "unknown field `example`, expected one of `cpu`";
        for (line, reason, expected) in [
            ("[host.web.example.com]", unknown, Some("[host.\"web.example.com\"]")),
            ("[host.\"web.example.com\"]", unknown, None),
            ("[host.web]", unknown, None),
            ("[group]", "invalid type: map, expected a list", Some("[[group]]")),
            ("[[group]]", "unknown field `a`", None),
            ("a = 1", "invalid type: integer, expected a list", None),
        ] {
            let header = corrected_header(line, reason).unwrap_or_default();
            assert!(header.starts_with(expected.unwrap_or_default()), "{line}: {header}");
            assert_eq!(header.is_empty(), expected.is_none(), "{line}: {header}");
        }
    }

    #[test]
    fn typographic_quotes_and_spaces_are_reported() {
        for (text, line) in [("\nhosts = “db-*”", 2), ("hosts\u{a0}= \"db\"", 1)] {
            let error = parse("s.toml", text, read).unwrap_err().to_string();
            assert!(error.starts_with(&format!("s.toml, line {line}: ")), "{error}");
            assert!(error.contains("write plain quotes and spaces, not "), "{error}");
        }
        for line in ["a = \"“b”\"", "a = 1 # “b” # “c”", "a = 'b'", ""] {
            assert_eq!(typographic_sign(line), None, "{line}");
        }
        assert_eq!(typographic_sign("a = 'b' “"), Some('“'));
    }

    #[test]
    fn the_text_of_a_file_has_no_byte_order_mark_and_has_line_feeds() {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, "\u{feff}a = 1\r\n").unwrap();
        assert_eq!(read_text(file.path()).unwrap(), "a = 1\r\n");
        std::fs::write(&file, "a = 1\rb = 2\r").unwrap();
        assert_eq!(read_text(file.path()).unwrap(), "a = 1\nb = 2\n");
        std::fs::write(&file, b"# B\xfcro").unwrap();
        assert!(read_text(file.path()).unwrap_err().to_string().contains("line 1"));
    }

    #[test]
    fn an_error_names_file_line_and_what_is_allowed_in_one_line() {
        for (text, line, wanted) in [
            ("\nhost = \"a\"", 2, "unknown field `host`, expected `hosts`"),
            ("\n\nhosts = 5", 3, "\"db-*\""),
            ("hosts = []", 1, "\"db-*\""),
            ("hosts = \"\"", 1, "\"db-*\""),
            ("\nhosts = \"a[\"", 2, "pattern \"a[\""),
            ("hosts = \"db-1, db-2\"", 1, "holds ','"),
            ("hosts = \"^db-.*\"", 1, "holds '^'"),
            ("hosts = \"db-1|db-2\"", 1, "[\"db-*\", \"web-1\"]"),
            ("\nhosts = [\"a\", \"b\", \"c\"]", 2, "three are too many"),
            ("\n\nhosts = \"a", 3, ""),
        ] {
            let error = parse("s.toml", text, read).expect_err(text).to_string();
            assert!(error.starts_with(&format!("s.toml, line {line}: ")), "{text}: {error}");
            assert!(error.contains(wanted), "{text}: {error}");
            assert_eq!(error.lines().count(), 1, "{error}");
        }
    }
}

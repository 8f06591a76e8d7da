//! Reads the keys of one table in the checks file, and rejects keys that do not belong there.

use std::fmt::Display;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::str::FromStr;
use std::time::Duration;

use resources_model::contract::DisplayName;
use resources_model::text::{self, Word};
use resources_service::settings_file::SpannedError;
use resources_service::{Hidden, parse_duration};
use serde::Deserialize as _;
use serde_json::json;
use toml::Spanned;
use toml::de::{DeString, DeTable, DeValue};

use super::catalog::{self, Holds};
use super::nearest;
use super::target::Scheme;

/// The names that other tools use for our keys, for suggestions.
const SYNONYMS: [(&[&str], &str); 17] = [
    (&["name", "title", "friendly_name"], "display_name"),
    (&["interval", "period", "frequency"], "every"),
    (&["target", "host", "hostname", "uri", "endpoint", "port"], "url"),
    (&["keyword", "text", "expect"], "contains"),
    (&["regex", "regexp", "pattern"], "matches"),
    (&["insecure", "insecure_skip_verify", "ignore_tls"], "verify"),
    (&["ca", "ca_file", "cacert"], "authority"),
    (&["username", "login"], "user"),
    (&["status_code", "status_codes", "valid_status_codes", "code"], "status"),
    (&["follow_redirects", "max_redirects"], "redirects"),
    (&["disabled", "active"], "enabled"),
    (&["ip", "resolve"], "address"),
    (&["retries", "max_retries", "maxretries", "failure_threshold"], "failures"),
    (&["proxy_url", "http_proxy", "https_proxy"], "proxy"),
    (&["source_ip", "source_address", "source_ip_address", "bind"], "source"),
    (&["cert", "cert_file", "client_cert"], "client_certificate"),
    (&["key", "key_file"], "client_key"),
];

type Entry<'a> = (&'a Spanned<DeString<'a>>, &'a Spanned<DeValue<'a>>);

/// The entries in the order of the file, so that the first error is reported first.
pub(super) fn in_order<'a>(table: &'a DeTable<'a>) -> Vec<Entry<'a>> {
    let mut entries: Vec<_> = table.iter().collect();
    entries.sort_by_key(|(key, _)| key.span().start);
    entries
}

/// The paths of the certificate and secret files that a table names.
pub(super) fn named_files<'a>(table: &'a DeTable<'a>) -> Vec<&'a str> {
    let secret_files = |secret| items(secret).iter().filter_map(|part| part.get_ref().get("file"));
    let mut paths = Vec::new();
    for (key, value) in table {
        match (catalog::find(key.get_ref()).map(|key| key.holds), value.get_ref().as_table()) {
            (Some(Holds::File), _) => paths.push(value),
            (Some(Holds::Secret), _) => paths.extend(secret_files(value)),
            (Some(Holds::Secrets), Some(all)) => paths.extend(all.values().flat_map(secret_files)),
            _ => {}
        }
    }
    paths.into_iter().filter_map(|path| path.get_ref().as_str()).collect()
}

/// The items of `value` if it is a list, or else `value` itself.
fn items<'a>(value: &'a Spanned<DeValue<'a>>) -> &'a [Spanned<DeValue<'a>>] {
    value.get_ref().as_array().map_or(std::slice::from_ref(value), |it| &**it)
}

fn schemes_of(name: &str) -> Option<&'static [Scheme]> {
    catalog::all().find(|(key, _)| key.name == name).map(|(_, schemes)| schemes)
}

fn unknown(key: &str) -> String {
    let all = || catalog::all().map(|(key, _)| key.name);
    let spelled = key.to_ascii_lowercase().replace('-', "_");
    let synonym = SYNONYMS.iter().find(|(words, _)| words.contains(&&*spelled));
    match synonym.map(|(_, ours)| *ours).or_else(|| nearest(&spelled, all())) {
        Some(ours) => format!("unknown key `{key}`; did you mean `{ours}`?"),
        None => {
            format!("unknown key `{key}`; a check has {}", all().collect::<Vec<_>>().join(", "))
        }
    }
}

/// Detects a check name whose unquoted dots TOML has read as nested tables. Returns the rest of the
/// name: `.b.c` for `[check.a.b.c]`.
fn dotted_name(table: &DeTable<'_>) -> Option<String> {
    let has_url = table.contains_key("url");
    table.iter().find_map(|(key, value)| {
        let key = key.get_ref();
        let inner = value.get_ref().as_table().filter(|_| !has_url || schemes_of(key).is_none())?;
        let rest = if inner.contains_key("url") { String::new() } else { dotted_name(inner)? };
        Some(format!(".{key}{rest}"))
    })
}

/// The table of one check, or `[default]`.
pub(super) struct Keys<'a> {
    table: &'a DeTable<'a>,
    /// The byte offset of the table's header, where an error about a missing key is reported.
    header_at: usize,
    /// The directory of the checks file, from which relative paths are resolved.
    dir: &'a Path,
}

impl<'a> Keys<'a> {
    pub(super) const fn new(table: &'a DeTable<'a>, header_at: usize, dir: &'a Path) -> Self {
        Self { table, header_at, dir }
    }

    fn reject(&self, reason: impl Fn(&str) -> Option<String>) -> Result<(), SpannedError> {
        let error = |(key, _): Entry<'_>| Some(SpannedError::of(key, reason(key.get_ref())?));
        in_order(self.table).into_iter().find_map(error).map_or(Ok(()), Err)
    }

    pub(super) fn allow_in_default(&self) -> Result<(), SpannedError> {
        self.reject(|name| match catalog::find(name) {
            Some(key) if key.is_inherited => None,
            Some(_) => {
                let inherited = catalog::all().filter(|(key, _)| key.is_inherited);
                let inherited: Vec<_> = inherited.map(|(key, _)| key.name).collect();
                let inherited = inherited.join(", ");
                Some(format!("`{name}` belongs below a [check.NAME]; [default] has {inherited}"))
            }
            None => Some(unknown(name)),
        })
    }

    pub(super) fn allow_in_check(&self, name: &str) -> Result<(), SpannedError> {
        if let Some(rest) = dotted_name(self.table) {
            let first = rest.split('.').nth(1).unwrap_or_default();
            let reason = format!("a name with dots needs quotes; write [check.\"{name}{rest}\"]");
            return Err(self.error(first, reason));
        }
        self.reject(|key| schemes_of(key).is_none().then(|| unknown(key)))
    }

    pub(super) fn allow_for(&self, scheme: Scheme) -> Result<(), SpannedError> {
        self.reject(|key| {
            let fitting = schemes_of(key).filter(|schemes| !schemes.contains(&scheme))?;
            let fitting: Vec<_> = fitting.iter().map(|it| format!("{}://", it.name())).collect();
            Some(format!(
                "`{key}` does not apply to {}:// URLs; remove it, or use {}",
                scheme.name(),
                fitting.join(" or ")
            ))
        })
    }

    pub(super) fn has(&self, key: &str) -> bool {
        self.table.contains_key(key)
    }

    /// An error at the line of `key`, or at the table's header if the key is absent.
    pub(super) fn error(&self, key: &str, reason: impl ToString) -> SpannedError {
        SpannedError::at(self.table.get(key).map_or(self.header_at, |it| it.span().start), reason)
    }

    /// Parses the value of `key` with `read`; `None` if the key is absent.
    pub(super) fn read<T>(
        &self,
        key: &str,
        read: impl FnOnce(Value<'a>) -> Result<T, String>,
    ) -> Result<Option<T>, SpannedError> {
        let value = self.table.get(key).map(|value| Value { value, dir: self.dir });
        value.map(|value| read(value).map_err(|reason| value.error(key, &reason))).transpose()
    }

    /// Parses the values of `key`, which may be a single value or a list.
    pub(super) fn read_all<T>(
        &self,
        key: &str,
        read: impl Fn(Value<'a>) -> Result<T, String>,
    ) -> Result<Option<Box<[T]>>, SpannedError> {
        let Some(value) = self.table.get(key) else { return Ok(None) };
        let values = Value { value, dir: self.dir }.items();
        let read = |value: Value<'a>| read(value).map_err(|reason| value.error(key, &reason));
        values.map(read).collect::<Result<_, _>>().map(Some)
    }
}

/// One value in the file. Its methods return errors that say what to write instead, and the caller
/// adds the name of the key.
#[derive(Clone, Copy)]
pub(super) struct Value<'a> {
    value: &'a Spanned<DeValue<'a>>,
    dir: &'a Path,
}

impl<'a> Value<'a> {
    pub(super) fn error(self, key: &str, reason: &str) -> SpannedError {
        SpannedError::of(self.value, format_args!("`{key}`: {reason}"))
    }

    pub(super) fn toml(self) -> &'a DeValue<'a> {
        self.value.get_ref()
    }

    pub(super) fn entries(self) -> Option<Vec<(&'a str, Self)>> {
        let entries = in_order(self.toml().as_table()?).into_iter();
        Some(entries.map(|(key, value)| (&**key.get_ref(), Self { value, ..self })).collect())
    }

    /// The items of this value if it is a list, or else the value itself.
    pub(super) fn items(self) -> impl Iterator<Item = Self> {
        items(self.value).iter().map(move |value| Self { value, ..self })
    }

    /// Parses the value with `read`, or returns `None` for `off`.
    pub(super) fn or_off<T>(
        self,
        read: impl FnOnce(Self) -> Result<T, String>,
    ) -> Result<Option<T>, String> {
        if Word::of(&self.word()) == Some(Word::Off) {
            return Ok(None);
        }
        read(self).map(Some).map_err(|reason| format!("{reason}, or \"off\""))
    }

    pub(super) fn text(self) -> Result<&'a str, String> {
        match self.toml().as_str() {
            Some("") => Err("the value is empty; enter one, or remove it".to_owned()),
            Some(text) => Ok(text),
            None => Err("write text in quotes".to_owned()),
        }
    }

    pub(super) fn display_name(self) -> Result<DisplayName, String> {
        DisplayName::new(self.text()?).map_err(|error| error.to_string())
    }

    /// A string, number or boolean as text, so that quotes are optional. Empty for a list or a
    /// table.
    pub(super) fn word(self) -> String {
        match self.toml() {
            DeValue::String(text) => text.trim().to_owned(),
            DeValue::Integer(number) => i64::from_str_radix(number.as_str(), number.radix())
                .map_or_else(|_| number.as_str().to_owned(), |number| number.to_string()),
            DeValue::Float(number) => number.as_str().to_owned(),
            DeValue::Boolean(switch) => switch.to_string(),
            _ => String::new(),
        }
    }

    pub(super) fn switch(self) -> Result<bool, String> {
        text::parse_switch(&self.word())
    }

    pub(super) fn number<T: FromStr + PartialOrd + Display>(
        self,
        range: RangeInclusive<T>,
    ) -> Result<T, String> {
        let number = self.word().parse().ok().filter(|number| range.contains(number));
        number.ok_or_else(|| format!("write a number from {} to {}", range.start(), range.end()))
    }

    /// A duration from `min` to `max`.
    pub(super) fn duration(self, min: &str, max: &str) -> Result<Duration, String> {
        let word = self.word();
        let duration = parse_duration(&word)?;
        if (parse_duration(min)?..=parse_duration(max)?).contains(&duration) {
            return Ok(duration);
        }
        let unit = if word.parse::<f64>().is_ok() { " seconds" } else { "" };
        Err(format!("{word}{unit} is out of range; write \"{min}\" to \"{max}\""))
    }

    pub(super) fn path(self) -> Result<PathBuf, String> {
        Ok(self.dir.join(self.text()?))
    }

    /// A secret, or a list of strings and secrets that are concatenated.
    pub(super) fn secret(self) -> Result<String, String> {
        if !self.toml().is_array() {
            return Ok(self.one_secret()?.reveal().to_owned());
        }
        // Reject a list of only plain strings. Its author probably meant several values, and not
        // one concatenated text.
        if self.items().all(|part| part.toml().is_str()) {
            return Err("write a single string; a list joins text and secrets, as in \
                        [\"Bearer \", { env = \"TOKEN\" }]"
                .to_owned());
        }
        let part = |part: Self| match part.toml().as_str() {
            Some(text) => Ok(text.to_owned()),
            None => Ok(part.one_secret()?.reveal().to_owned()),
        };
        self.items().map(part).collect()
    }

    fn one_secret(self) -> Result<Hidden, String> {
        let hidden = |origin: serde_json::Value| {
            Hidden::deserialize(origin).map_err(|error| error.to_string())
        };
        match (self.toml(), self.entries().as_deref()) {
            (DeValue::String(text), _) => hidden(json!(text)),
            (_, Some([("env", name)])) => hidden(json!({ "env": name.text()? })),
            (_, Some([("file", written)])) => {
                let resolved = written.path()?;
                let path = resolved.display().to_string();
                // The error must not quote a relative path, which may be the secret itself, written
                // there by mistake. `Hidden` omits relative paths from its errors for the same
                // reason, but here it sees only the resolved, absolute path.
                let was_made_absolute =
                    resolved.is_absolute() && Path::new(written.text()?).is_relative();
                let shown = if was_made_absolute { "at this relative path" } else { &path };
                hidden(json!({ "file": path })).map_err(|error| error.replace(&path, shown))
            }
            _ => Err("write text in quotes, { env = \"NAME\" } or { file = \"PATH\" }".to_owned()),
        }
    }

    /// A secret that is sent byte for byte. A string in the checks file keeps its line endings.
    pub(super) fn payload(self) -> Result<Box<[u8]>, String> {
        match self.toml() {
            DeValue::String(text) => Ok(text.as_bytes().into()),
            _ => Ok(self.secret()?.into_bytes().into()),
        }
    }
}

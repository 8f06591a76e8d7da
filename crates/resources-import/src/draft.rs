//! Defines the [`Draft`] of one check or job during its conversion, with the steps that all
//! converters share. "The source" is the configuration of the other tool that is being imported.

use std::collections::BTreeSet;
use std::net::Ipv6Addr;
use std::ops::RangeInclusive;
use std::sync::LazyLock;
use std::time::Duration;

use regex_lite::{Regex, RegexBuilder};
use resources_model::contract::DisplayName;
use resources_model::text::plain_line;
use ring::rand::{SystemRandom, generate};

use crate::entry::{Entry, Kind};
use crate::fields::Fields;
use crate::value::{self, Purpose, Value};

/// All HTTP status codes.
pub(crate) const STATUS: RangeInclusive<u64> = 100..=599;

/// The checker's default timeout, which need not be written.
const TIMEOUT: Duration = Duration::from_secs(10);

/// The other tools' default number of redirects. If the source has this number, `redirects` is not
/// written, so the checker's own default applies.
const REDIRECTS: u64 = 10;

/// The longest period that a job can have.
pub(crate) const MAX_JOB_PERIOD: Duration = Duration::from_secs(366 * 86_400);

/// The ranges and limits that the checker accepts.
pub(crate) const EVERY_RANGE: RangeInclusive<Duration> =
    Duration::from_secs(1)..=Duration::from_secs(86_400);
pub(crate) const TIMEOUT_RANGE: RangeInclusive<Duration> =
    Duration::from_millis(10)..=Duration::from_secs(300);
const MAX_BODY: &str = "64MiB";
const MAX_REDIRECTS: u64 = 30;
const MAX_FAILURES: u64 = 100;
const MAX_CERTIFICATE_DAYS: u64 = 3_650;
const MAX_PATH_BYTES: usize = 200;
const MAX_PATTERN_BYTES: usize = 16 << 10;
const MAX_COMPILED_BYTES: usize = 1 << 20;

#[derive(Debug, Default)]
pub(crate) struct Draft {
    pub(crate) kind: Kind,
    /// The entry's name in the source, from which `name` is derived.
    pub(crate) title: String,
    pub(crate) name: String,
    /// The ID by which status pages of the source refer to the entry.
    pub(crate) source_id: Option<String>,
    /// Notes on what was lost in the conversion. They contain no secrets.
    pub(crate) notes: Vec<String>,
    /// The settings that were kept with a different meaning, as `SUBJECT: TEXT`. Entries with the
    /// same difference share one note.
    pub(crate) differences: BTreeSet<&'static str>,
    /// The environment variables that the entry uses in the source.
    pub(crate) variables: Vec<String>,
    /// The environment variables that the converted keys still need.
    pub(crate) needed_variables: Vec<String>,
    /// Comments that go only into the output file, as they may contain secrets.
    pub(crate) comments: Vec<String>,
    /// Whether the entry is paused in the source, or was disabled by the import.
    pub(crate) is_disabled: bool,
    /// The registered domain whose expiry the entry watches, and how many days before it warns.
    pub(crate) domain: Option<(String, u64)>,
    /// Whether that is all that the entry does, so that the domain's check replaces it.
    pub(crate) is_only_domain: bool,
    keys: Vec<(&'static str, Value)>,
    /// The JSON conditions, each as a path, an operator and a value.
    fields: Vec<(String, &'static str, Value)>,
}

impl Draft {
    pub(crate) fn titled(title: &str) -> Self {
        Self { title: title.into(), ..Self::default() }
    }

    /// Gives the draft its final `name`. If the source's title would be lost, it is kept in a
    /// comment. A display name that only repeats `name` is removed.
    pub(crate) fn take_name(&mut self, name: String, tool: &str) {
        if name != self.title && !self.has("display_name", &self.title) {
            self.comments.insert(0, format!("In {tool}: {}", self.title));
        }
        self.keys.retain(|(key, value)| *key != "display_name" || *value != name.as_str().into());
        self.name = name;
    }

    pub(crate) fn set(&mut self, key: &'static str, value: impl Into<Value>) {
        match self.get(key) {
            Some(known) => *known = value.into(),
            None => self.keys.push((key, value.into())),
        }
    }

    /// Keeps the source's `name` as the display name, and its `group`. Both are truncated to fit.
    pub(crate) fn display_as(&mut self, name: &str, group: Option<&str>) {
        for (key, text) in [("display_name", Some(name)), ("group", group)] {
            let line = plain_line(text.unwrap_or_default());
            let line: String = line.trim().chars().take(DisplayName::MAX_CHARACTERS).collect();
            if let Ok(text) = DisplayName::new(&line) {
                self.set(key, text.as_str());
            }
        }
    }

    fn get(&mut self, key: &str) -> Option<&mut Value> {
        self.keys.iter_mut().find(|(known, _)| *known == key).map(|(_, value)| value)
    }

    /// The URL, unless it has environment variables.
    pub(crate) fn url(&mut self) -> Option<&str> {
        if let Value::Text(url) = self.get("url")? { Some(url) } else { None }
    }

    /// Replaces a bare TCP check of MySQL's port, for which the server would block the checker.
    pub(crate) fn spare_mysql(&mut self) {
        let server = self.url().and_then(|url| url.strip_prefix("tcp://")?.strip_suffix(":3306"));
        if let Some(url) = server.map(|host| format!("mysql://{host}"))
            && ["send", "contains", "lacks", "matches"].iter().all(|key| self.get(key).is_none())
        {
            self.set("url", url);
            self.differs(
                "port 3306: checked with mysql://, as MySQL and MariaDB block an address after 100 \
                 bare connections",
            );
        }
    }

    pub(crate) fn has(&self, key: &str, text: &str) -> bool {
        self.keys.iter().any(|(known, value)| *known == key && *value == text.into())
    }

    /// Adds an item to the list `key`.
    pub(crate) fn push(&mut self, key: &'static str, item: impl Into<Value>) {
        match self.get(key) {
            Some(Value::List(items)) => items.push(item.into()),
            _ => self.set(key, Value::List(vec![item.into()])),
        }
    }

    pub(crate) fn note(&mut self, note: impl Into<String>) {
        let note = note.into();
        if !self.notes.contains(&note) {
            self.notes.push(note);
        }
    }

    /// Records a setting that was kept with a different meaning; see the field `differences`.
    pub(crate) fn differs(&mut self, difference: &'static str) {
        self.differences.insert(difference);
    }

    /// Disables a check that would fail or behave differently without a feature. `lacking` names
    /// that feature, which the checker does not have.
    pub(crate) fn disable(&mut self, lacking: &str) {
        self.is_disabled = true;
        self.note(format!("written with enabled = false, as the checker has no {lacking}"));
    }

    /// Adds a note that lists the source's keys that were not converted.
    pub(crate) fn note_rest(&mut self, keys: &[String]) {
        if !keys.is_empty() {
            self.note(format!(
                "not imported, as the checker has no such setting or value: {}",
                keys.join(", ")
            ));
        }
    }

    /// Disables the check if `fields` has any of `keys`, each given with the feature that it needs.
    pub(crate) fn disable_for(&mut self, fields: &mut Fields, keys: &[(&str, &str)]) {
        for (key, lacking) in keys {
            if fields.remove(key) {
                self.disable(&format!("{lacking} ({key})"));
            }
        }
    }

    pub(crate) fn schedule(&mut self, every: Duration, timeout: Duration) {
        let every = self.limited("interval", every, &EVERY_RANGE);
        self.set("every", every);
        let timeout = self.limited("timeout", timeout, &TIMEOUT_RANGE);
        if timeout != TIMEOUT.min(every) {
            self.set("timeout", timeout);
        }
    }

    fn limited(
        &mut self,
        name: &str,
        time: Duration,
        range: &RangeInclusive<Duration>,
    ) -> Duration {
        let limited = time.clamp(*range.start(), *range.end());
        if limited != time {
            let [time, limited] = [time, limited].map(value::duration);
            self.note(format!("its {name} is {limited}, the checker's limit, in place of {time}"));
        }
        limited
    }

    pub(crate) fn method(&mut self, method: Option<String>) {
        if let Some(method) = method.filter(|method| !method.eq_ignore_ascii_case("GET")) {
            self.set("method", method.to_uppercase());
        }
    }

    /// Adds a header. Returns `false` if there already is one with this name, which is then kept.
    pub(crate) fn header(&mut self, name: &str, value: impl Into<Value>) -> bool {
        let value = value.into();
        if value == "".into() {
            self.note(format!("the header {name} is not sent, as it is empty"));
            return true;
        }
        if ["Content-Length", "Transfer-Encoding"]
            .iter()
            .any(|derived| derived.eq_ignore_ascii_case(name))
        {
            self.note(format!("the header {name} is not imported, as it follows from the body"));
            return true;
        }
        match self.get("headers") {
            Some(Value::Table(all)) if all.iter().any(|it| it.0.eq_ignore_ascii_case(name)) => {
                return false;
            }
            Some(Value::Table(all)) => all.push((name.into(), value)),
            _ => self.set("headers", Value::table([(name, value)])),
        }
        true
    }

    /// Sets a key whose value is the path of a file.
    pub(crate) fn file(&mut self, key: &'static str, path: String) {
        self.note_file(&path);
        self.set(key, Value::External { written: Box::new(path.into()), stand_in: None });
    }

    pub(crate) fn note_file(&mut self, path: &str) {
        let advice = if path.starts_with('/') { "" } else { "; write its whole path" };
        self.note(format!("the checker must be able to read {path}{advice}"));
    }

    /// Sets the number of consecutive failures that raise the alert.
    pub(crate) fn failures(&mut self, count: u64) {
        if count > MAX_FAILURES {
            self.note(format!(
                "it alerts after {MAX_FAILURES} failures, not {count}; the rule `hold` can wait longer"
            ));
        }
        if count > 1 {
            self.set("failures", count.min(MAX_FAILURES));
        }
    }

    /// Raises `max_body` if the body is searched, because the other tools search a response of any
    /// length.
    pub(crate) fn read_whole_body(&mut self) {
        let is_http = self.url().is_some_and(|url| url.starts_with("http"));
        let is_examined =
            ["contains", "lacks", "matches", "json"].iter().any(|key| self.get(key).is_some());
        if is_http && is_examined {
            self.set("max_body", MAX_BODY);
        }
    }

    pub(crate) fn certificate_days(&mut self, days: u64) {
        if days > 0 {
            self.set("certificate_days", days.min(MAX_CERTIFICATE_DAYS));
        }
    }

    /// Makes the check request a WebSocket upgrade, and expect the server to accept it.
    pub(crate) fn websocket(&mut self) {
        self.header("Connection", "Upgrade");
        self.header("Upgrade", "websocket");
        self.header("Sec-WebSocket-Version", "13");
        // Any 16 bytes will do.
        self.header("Sec-WebSocket-Key", "UmVzb3VyY2VzIGNoZWNrcw==");
        self.set("status", 101);
    }

    pub(crate) fn redirects(&mut self, count: u64) {
        if count > MAX_REDIRECTS {
            self.note(format!("it follows at most {MAX_REDIRECTS} redirects, not {count}"));
        }
        if count != REDIRECTS {
            self.set("redirects", count.min(MAX_REDIRECTS));
        }
    }

    /// Sets the accepted status codes.
    ///
    /// # Errors
    /// When no response could pass.
    pub(crate) fn status(&mut self, accepted: &BTreeSet<u64>) -> Result<(), String> {
        let mut ranges: Vec<(u64, u64)> = Vec::new();
        for &code in accepted.range(STATUS) {
            match ranges.last_mut() {
                Some((_, last)) if *last + 1 == code => *last = code,
                _ => ranges.push((code, code)),
            }
        }
        // By default, a check that expects only redirect codes does not follow redirects. The other
        // tools do, so set `redirects` explicitly.
        if ranges.iter().all(|(first, last)| *first >= 300 && *last < 400)
            && self.get("redirects").is_none()
        {
            self.set("redirects", REDIRECTS);
        }
        match ranges[..] {
            [] => return Err("it accepts no status from 100 to 599".into()),
            [(200, 299)] => {}
            _ => ranges.into_iter().for_each(|(first, last)| match first == last {
                true => self.push("status", first),
                false => self.push("status", format!("{first}-{last}")),
            }),
        }
        Ok(())
    }

    /// Adds a regular expression that the response must match.
    ///
    /// # Errors
    /// When the checker's regular expressions do not support `pattern`.
    pub(crate) fn matches(&mut self, pattern: String) -> Result<(), &'static str> {
        compile(&pattern).ok_or("the checker cannot read its regular expression")?;
        self.push("matches", pattern);
        Ok(())
    }

    /// Adds the condition `operator` on the JSON field at `path`, such as `data.items[0].state`.
    ///
    /// # Errors
    /// When the path has more than names, indexes and selectors.
    pub(crate) fn json(
        &mut self,
        path: &str,
        operator: &'static str,
        value: Value,
    ) -> Result<(), &'static str> {
        if !is_plain_path(path) {
            return Err("the checker finds a field of JSON only by names and positions");
        }
        self.fields.push((path.into(), operator, value));
        let paths: BTreeSet<_> = self.fields.iter().map(|field| &field.0).collect();
        let is_short =
            paths.len() == self.fields.len() && self.fields.iter().all(|it| it.1 == "equals");
        let fields = self.fields.iter().cloned();
        let json = if is_short {
            Value::Table(fields.map(|(path, _, value)| (path, value)).collect())
        } else {
            let table = |(path, key, value): (String, _, _)| {
                Value::table([("path", path.into()), (key, value)])
            };
            Value::List(fields.map(table).collect())
        };
        self.set("json", json);
        Ok(())
    }

    /// Turns the draft into a job. The job keeps `token` if the hub would accept that token, and
    /// otherwise gets a new one.
    pub(crate) fn job(&mut self, token: Option<Value>) -> Result<(), String> {
        self.kind = Kind::Job;
        let is_valid = |token: &Value| match token {
            Value::Text(text) => {
                (10..=64).contains(&text.len())
                    && text
                        .bytes()
                        .all(|byte| byte.is_ascii_alphanumeric() || b"_-".contains(&byte))
            }
            _ => true,
        };
        if let Some(token) = token.filter(is_valid) {
            self.set("token", token);
            return Ok(());
        }
        let random =
            generate(&SystemRandom::new()).map_err(|_| "the system has no random numbers")?;
        self.set("token", format!("{:032x}", u128::from_le_bytes(random.expose())));
        self.note(
            "it has a new token, because the source has none of 10 to 64 letters, digits, _ and -; \
             give its client the new URL",
        );
        Ok(())
    }

    pub(crate) fn toml(&self, purpose: Purpose) -> String {
        let mut text = format!("[{}.{}]\n", self.kind.key(), value::key(&self.name));
        let (url, others): (Vec<_>, Vec<_>) = self.keys.iter().partition(|(key, _)| *key == "url");
        for (key, value) in url.into_iter().chain(others) {
            if purpose == Purpose::Output
                || !matches!(value, Value::External { stand_in: None, .. })
            {
                text += &format!("{key} = {}\n", value.toml(purpose));
            }
        }
        // A trial, which is the test parse of the converted entry, omits `enabled = false`. The
        // parser skips the keys of a disabled check, but they must be validated too, because
        // somebody may enable the check later.
        if self.is_disabled && purpose == Purpose::Output {
            text += "enabled = false\n";
        }
        text
    }

    pub(crate) fn entry(&self) -> Entry {
        let keys = self.keys.iter().map(|(key, value)| Some((*key, value.json()?)));
        Entry {
            kind: self.kind,
            name: self.name.clone(),
            title: plain_line(&self.title),
            table: keys.chain(self.is_disabled.then(|| Some(("enabled", false.into())))).collect(),
            is_disabled: self.is_disabled,
            notes: self.notes.iter().map(|note| plain_line(note)).collect(),
        }
    }
}

/// Returns `None` if `pattern` is invalid, or too large for the checker.
pub(crate) fn compile(pattern: &str) -> Option<Regex> {
    let compile = || RegexBuilder::new(pattern).size_limit(MAX_COMPILED_BYTES).build().ok();
    (pattern.len() <= MAX_PATTERN_BYTES).then(compile)?
}

/// A step of a JSON path that picks an element by a field, such as `[name="db"]`.
pub(crate) const SELECTOR: &str =
    r#"\[ *\w+(?:\.\w+)* *= *(?:"[^"\\]*"|'[^'\\]*'|0|-?[1-9]\d{0,17}|true|false) *\]"#;

fn is_plain_path(path: &str) -> bool {
    static PATH: LazyLock<Result<Regex, regex_lite::Error>> = LazyLock::new(|| {
        let (name, position) =
            (r"[^.\[\]*?$]+", format!(r#"(?:\[(?:\d{{1,9}}|"[^"]+"|'[^']+')\]|{SELECTOR})"#));
        Regex::new(&format!(r"^(?:\$|(?:{name}|{position})(?:\.{name}|{position})*)$"))
    });
    path.len() <= MAX_PATH_BYTES
        && !path.contains(char::is_control)
        && PATH.as_ref().is_ok_and(|pattern| pattern.is_match(path))
}

/// Formats `host` for a URL, where an IPv6 address needs brackets.
pub(crate) fn in_url(host: &str) -> String {
    if host.parse::<Ipv6Addr>().is_ok() { format!("[{host}]") } else { host.to_owned() }
}

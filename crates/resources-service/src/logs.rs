//! Sets up logging to standard error, as text or as JSON, and parses the log filter.

mod aliases;

use std::io::{self, IsTerminal as _, Write};
use std::str::FromStr as _;

use clap::{Args, ValueEnum};
use resources_model::text::{Word, escape_direction_marks, list};
use tracing::{Level, Metadata};
use tracing_subscriber::filter::{LevelFilter, Targets};
use tracing_subscriber::fmt::time::FormatTime;
use tracing_subscriber::layer::SubscriberExt as _;
use tracing_subscriber::util::SubscriberInitExt as _;
use tracing_subscriber::{Layer as _, fmt};

use super::Failure;
use crate::journal::{is_journal, with_priority};

/// What to log and how.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Logging")]
pub struct LogArgs {
    /// The log level: `error`, `warn`, `info`, `debug` or `trace`. It can be set per module, as in
    /// `info,resources_core=debug`.
    #[arg(long, value_name = "FILTER", env = "RESOURCES_LOG", default_value = "info")]
    pub log: String,

    /// The log format.
    #[arg(long, value_name = "FORMAT", env = "RESOURCES_LOG_FORMAT", default_value = "text")]
    pub log_format: LogFormat,
}

/// How log lines look.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum LogFormat {
    /// Human-readable text.
    Text,
    /// One JSON object per line.
    Json,
}

impl LogArgs {
    /// Starts logging to standard error, for the whole process.
    ///
    /// # Errors
    /// If the filter is invalid, or logging has already been started.
    pub fn init(&self) -> Result<(), Failure> {
        let filter = parse_filter(&self.log)?;
        // Silence these libraries unless the filter names them. Our code logs their errors, once.
        let quiet = ["lapin", "amq_protocol", "async_rs", "async_nats", "rustls"]
            .into_iter()
            .filter(|target| !self.log.contains(target))
            .fold(filter, |filter, target| filter.with_target(target, LevelFilter::OFF));
        let is_plain = std::env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty());
        let colours = io::stderr().is_terminal() && !is_plain;
        let clock = Clock { is_shown: !is_journal() || self.log_format == LogFormat::Json };
        let lines = fmt::layer().with_ansi(colours).with_timer(clock).with_writer(StandardError);
        let lines = match self.log_format {
            LogFormat::Text => lines.boxed(),
            LogFormat::Json => lines.json().flatten_event(true).boxed(),
        };
        let registry = tracing_subscriber::registry().with(lines.with_filter(quiet));
        registry.try_init().map_err(Failure::failed)
    }
}

/// Writes the timestamp of a line, unless the journal adds its own.
struct Clock {
    is_shown: bool,
}

impl FormatTime for Clock {
    fn format_time(&self, line: &mut fmt::format::Writer<'_>) -> std::fmt::Result {
        if self.is_shown { fmt::time::SystemTime.format_time(line) } else { Ok(()) }
    }
}

/// Creates the writer for each log line.
struct StandardError;

impl fmt::MakeWriter<'_> for StandardError {
    type Writer = Escaping<io::Stderr>;

    fn make_writer(&self) -> Self::Writer {
        Escaping(io::stderr(), None)
    }

    fn make_writer_for(&self, event: &Metadata<'_>) -> Self::Writer {
        Escaping(io::stderr(), is_journal().then_some(*event.level()))
    }
}

/// A writer that escapes text direction marks. If it has a level, it also adds the journal's
/// priority prefix. Each write must be a whole line.
struct Escaping<W>(W, Option<Level>);

impl<W: Write> Write for Escaping<W> {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        let text = String::from_utf8_lossy(line);
        let text = escape_direction_marks(&text);
        match self.1 {
            Some(level) => self.0.write_all(with_priority(level, &text).as_bytes())?,
            None => self.0.write_all(text.as_bytes())?,
        }
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}

/// Parses a log filter. `Targets` alone would take any unknown word for a module name, so a
/// misspelt level would turn all logs off.
fn parse_filter(text: &str) -> Result<Targets, Failure> {
    let unusable = |reason: &dyn std::fmt::Display| {
        Failure::settings(format!(
            "--log {text:?}: {reason}; write `info` or `info,resources_core=debug`"
        ))
    };
    let parts = list(text);
    if parts.is_empty() {
        return Err(unusable(&"it has no level"));
    }
    let mut directives = Vec::new();
    for part in parts {
        let (target, level) = match part.split_once('=') {
            Some(("", _)) => return Err(unusable(&"a module name must precede the `=`")),
            Some((target, level)) => (format!("{}=", target.trim()), level.trim()),
            None => (String::new(), part),
        };
        let level = match Word::of(level) {
            Some(Word::Off) => "off",
            _ if level.eq_ignore_ascii_case("warning") => "warn",
            _ => level,
        };
        if LevelFilter::from_str(level).is_err() || level.is_empty() {
            let levels = "off, error, warn, info, debug and trace";
            return Err(unusable(&format_args!(
                "{level:?} is not a log level (use one of {levels})"
            )));
        }
        directives.push(target + level);
    }
    Targets::from_str(&directives.join(",")).map(aliases::expand).map_err(|error| unusable(&error))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_filter_is_a_level_or_a_level_for_each_target() {
        for text in [
            "info",
            "OFF",
            "none",
            "WARNING",
            "a = warning",
            "warn,resources_core=debug",
            "resources_core::bus=trace",
        ] {
            assert!(parse_filter(text).is_ok(), "{text:?}");
        }
        let with_blank = parse_filter("warn, resources_core=debug,").unwrap();
        assert!(with_blank.would_enable("resources_core", &Level::DEBUG));
        for text in ["", ",", "=", "=debug", "verbose", "resources_core", "a=", "info,=warn"] {
            let error = parse_filter(text).unwrap_err().to_string();
            assert!(error.contains(&format!("--log {text:?}")), "{error}");
        }
    }

    #[test]
    fn a_line_of_the_log_cannot_change_its_direction() {
        let mut log = Escaping(Vec::new(), None);
        log.write_all("disk /a\u{202e}b\u{61c}\n".as_bytes()).unwrap();
        assert_eq!(log.0, b"disk /a\\u202eb\\u061c\n");
    }

    #[test]
    fn a_target_covers_its_internal_crates() {
        let filter = "warn,resources_core=debug,resources_web::history::writer=debug,resources_service::unit=off";
        let is_logged = |target| parse_filter(filter).unwrap().would_enable(target, &Level::DEBUG);
        assert!(is_logged("resources_service::reload") && is_logged("resources_history::writer"));
        assert!(!is_logged("resources_service::unit") && !is_logged("resources_history::packer"));
    }

    #[test]
    fn a_filter_may_name_a_module_by_its_former_path() {
        let is_logged =
            |filter, target| parse_filter(filter).unwrap().would_enable(target, &Level::DEBUG);
        let former = "warn,resources_observer::reactions=debug";
        assert!(is_logged(former, "resources_observer::notifications::delivery"));
        assert!(is_logged(former, "resources_observer::notifications::heartbeat_url"));
        assert!(!is_logged(former, "resources_observer::alerts"));

        let one_off = "resources_observer=debug,resources_observer::notifications=off";
        assert!(!is_logged(one_off, "resources_observer::notifications::heartbeat_url"));
    }
}

//! What every service needs around its work: settings, logs, health, the stop signal, exit codes.

mod exit;
mod file_lock;
mod health;
mod logs;
mod parts;
mod rejections;
mod run;
mod secrets;
pub mod settings_file;
mod stop;
mod variables;

use std::path::PathBuf;

use clap::builder::{PathBufValueParser, TypedValueParser};

use crate::text::Word;

pub use crate::clock::now_ms;
pub use exit::{Failure, parse, report};
pub use file_lock::FileLock;
pub use health::{HealthArgs, check_health};
pub use logs::{LogArgs, LogFormat};
pub use parts::{PartHealth, problems};
pub use rejections::RejectionLog;
pub use run::{EXIT_CODES, ServiceArgs};
pub(crate) use secrets::Secrets;
pub use settings_file::read_text;
pub use stop::{stop_on_signal, within};
pub use variables::with_clean_variables;

/// How long a service may take to finish its work once it is asked to stop: less than the 10 s
/// after which container engines kill it.
pub const GRACE: std::time::Duration = std::time::Duration::from_secs(8);

/// Reads a duration such as `500ms`, `2s`, `1m 30s`, `1h` or `30d`; a bare number counts seconds.
///
/// # Errors
/// Says how to write one.
pub fn parse_duration(text: &str) -> Result<std::time::Duration, String> {
    let seconds = text.parse::<f64>().ok().filter(|seconds| seconds.is_finite() && *seconds >= 0.0);
    if let Some(seconds) = seconds {
        return std::time::Duration::try_from_secs_f64(seconds)
            .map_err(|_| format!("{text:?} is too long"));
    }
    // The library takes `M` for months, and who writes 5M means minutes.
    let mut units = text.split(|c: char| !c.is_alphabetic());
    if units.any(|unit| unit == "M") {
        return Err(format!("{text:?} has the unknown unit M; a minute is 1m, a month 30d"));
    }
    humantime::parse_duration(text)
        .map_err(|_| format!("{text:?} is no duration; write 500ms, 2s, 1m 30s, 1h or 30d"))
}

/// The parser of a setting that names a file to write. It refuses words such as `off` and `none`,
/// which would become the name of a file.
#[must_use]
pub fn file_parser() -> impl TypedValueParser<Value = PathBuf> {
    PathBufValueParser::new().try_map(|path: PathBuf| match path.to_str().and_then(Word::of) {
        None => Ok(path),
        Some(_) => {
            let name = path.display();
            Err(format!(
                "this names a file: leave it out, or write ./{name} for a file of that name"
            ))
        }
    })
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn durations_have_units_or_count_seconds() {
        assert_eq!(parse_duration("500ms"), Ok(Duration::from_millis(500)));
        assert_eq!(parse_duration("1m 30s"), Ok(Duration::from_secs(90)));
        assert_eq!(parse_duration("2"), Ok(Duration::from_secs(2)));
        assert_eq!(parse_duration("0.5"), Ok(Duration::from_millis(500)));
        assert_eq!(parse_duration("5 min"), Ok(Duration::from_secs(300)));
        for text in ["", "-1", "x", "5 parsecs", "nan", "inf", "1e300", "1,5s", "5S"] {
            assert!(parse_duration(text).is_err(), "{text:?}");
        }
    }

    #[test]
    fn a_capital_m_is_no_month() {
        for text in ["5M", "1h 5M", "5 M"] {
            let error = parse_duration(text).unwrap_err();
            assert!(error.contains("a minute is 1m"), "{error}");
        }
    }

    #[test]
    fn a_word_is_no_file() {
        let argument = clap::Arg::new("file").value_parser(file_parser());
        let command = clap::Command::new("tool").arg(argument);
        let parsed = |text: &str| command.clone().try_get_matches_from(["tool", text]);
        for text in ["off", "None", "memory"] {
            let error = parsed(text).unwrap_err().to_string();
            assert!(error.contains(&format!("write ./{text}")), "{error}");
        }
        assert!(parsed("./off").is_ok() && parsed("state.sqlite").is_ok());
    }
}

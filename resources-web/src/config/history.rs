//! Defines the settings of history: where it is stored, its retention and its maximum size.

use std::convert::Infallible;
use std::ffi::OsString;
use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

use clap::Args;
use resources_core::service::{Failure, parse_duration};
use resources_history::defaults::MIN_RETENTION;
use resources_history::{Location, Retention, Tier};
use resources_model::text::{Word, parse_size};

use crate::defaults::{MAX_RETENTION, MIN_HISTORY_BYTES};

/// The name of the database in the default directory.
const FILE_NAME: &str = "history.sqlite";

/// Settings of history as given on the command line or in the environment.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "History")]
pub struct HistoryArgs {
    /// Where to store history: a file, `memory` (lost on exit) or `off`.
    ///
    /// By default `history.sqlite` in systemd's STATE_DIRECTORY, or otherwise
    /// `resources/history.sqlite` in XDG_STATE_HOME or ~/.local/state. The file is created if it
    /// does not exist.
    #[arg(long, value_name = "off|memory|PATH", env = "RESOURCES_HISTORY")]
    pub history: Option<HistoryStorage>,

    /// The retention of raw samples, at least 1h. By default 3d.
    #[arg(
        long,
        value_name = "DURATION",
        env = "RESOURCES_HISTORY_KEEP_RAW",
        value_parser = parse_duration
    )]
    pub history_keep_raw: Option<Duration>,

    /// The retention at 10-second resolution, at least 1h. By default 24h.
    #[arg(
        long,
        value_name = "DURATION",
        env = "RESOURCES_HISTORY_KEEP_10S",
        value_parser = parse_duration
    )]
    pub history_keep_10s: Option<Duration>,

    /// The retention at 1-minute resolution, at least 1h. By default 14d.
    #[arg(
        long,
        value_name = "DURATION",
        env = "RESOURCES_HISTORY_KEEP_1M",
        value_parser = parse_duration
    )]
    pub history_keep_1m: Option<Duration>,

    /// The retention at 1-hour resolution, at least 1h. By default 730d.
    #[arg(
        long,
        value_name = "DURATION",
        env = "RESOURCES_HISTORY_KEEP_1H",
        value_parser = parse_duration
    )]
    pub history_keep_1h: Option<Duration>,

    /// The maximum size of history, such as `20GB`; at least 10MB. Above it the oldest values are
    /// deleted, starting with the finest resolution. By default there is no limit.
    #[arg(long, value_name = "SIZE", env = "RESOURCES_HISTORY_MAX_SIZE", value_parser = parse_max_size)]
    pub history_max_size: Option<u64>,
}

/// The value of `--history`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum HistoryStorage {
    /// `off`: no history.
    Off,
    /// `memory`: history is kept until the program exits.
    Memory,
    /// Any other value is the path of a file; write `./off` for a file named `off`. An empty path
    /// means the default file, as do words such as `on`.
    File(PathBuf),
}

impl FromStr for HistoryStorage {
    type Err = Infallible;

    fn from_str(text: &str) -> Result<Self, Infallible> {
        Ok(match Word::of(text) {
            Some(Word::Off) => Self::Off,
            Some(Word::Memory) => Self::Memory,
            Some(Word::On) => Self::File(PathBuf::new()),
            None => Self::File(text.into()),
        })
    }
}

impl HistoryArgs {
    /// Where to store history; `None` when it is off.
    pub(super) fn location(&self) -> Result<Option<Location>, Failure> {
        Ok(match &self.history {
            Some(HistoryStorage::Off) => None,
            Some(HistoryStorage::Memory) => Some(Location::Memory),
            // An empty environment variable counts as not set.
            Some(HistoryStorage::File(path)) if !path.as_os_str().is_empty() => {
                Some(Location::File(path.clone()))
            }
            _ => Some(Location::File(in_state_dir(FILE_NAME)?)),
        })
    }

    /// The history file; `None` if history is off or in memory.
    ///
    /// # Errors
    /// If no file is named, and there is no state directory for the default one.
    pub fn file(&self) -> Result<Option<PathBuf>, Failure> {
        Ok(match self.location()? {
            Some(Location::File(path)) => Some(path),
            _ => None,
        })
    }

    /// Returns the retention of each tier. A finer tier may be kept longer than a coarser one,
    /// because a chart reads whichever tier still covers its time.
    pub(super) fn retention(&self) -> Result<Retention, Failure> {
        let given = [
            self.history_keep_raw,
            self.history_keep_10s,
            self.history_keep_1m,
            self.history_keep_1h,
        ];
        let mut retention = Retention::DEFAULT;
        for ((tier, given), kept) in Tier::ALL.into_iter().zip(given).zip(&mut retention.0) {
            *kept = given.unwrap_or(*kept);
            if !(MIN_RETENTION..=MAX_RETENTION).contains(kept) {
                let [kept, min, max] =
                    [*kept, MIN_RETENTION, MAX_RETENTION].map(humantime::format_duration);
                return Err(Failure::settings(format!(
                    "--history-keep-{} {kept} cannot be used; write {min} to {max}",
                    tier.name()
                )));
            }
        }
        Ok(retention)
    }
}

fn parse_max_size(text: &str) -> Result<u64, String> {
    let bytes = Some(parse_size(text)?).filter(|bytes| *bytes >= MIN_HISTORY_BYTES);
    bytes.ok_or_else(|| "history needs at least 10MB; write a size such as 20GB".to_owned())
}

/// Returns the path of `file` in the default state directory.
///
/// # Errors
/// If there is no state directory.
pub(super) fn in_state_dir(file: &str) -> Result<PathBuf, Failure> {
    let dir = state_dir(|name| std::env::var_os(name));
    dir.map(|dir| dir.join(file)).ok_or_else(|| {
        Failure::settings(
            "there is no directory to store history in: name a file with --history \
             (RESOURCES_HISTORY), or give --history off",
        )
    })
}

/// Returns the state directory of the service, or else of the user. `variable` looks up an
/// environment variable.
pub(super) fn state_dir(variable: impl Fn(&str) -> Option<OsString>) -> Option<PathBuf> {
    let dir = |name| variable(name).map(PathBuf::from).filter(|path| path.is_absolute());
    let user_dir = || {
        dir("XDG_STATE_HOME")
            .or_else(|| dir("HOME").map(|home| home.join(".local/state")))
            .map(|state| state.join("resources"))
    };
    service_dir(&variable).or_else(user_dir)
}

/// Returns the state directory that systemd gives a service.
pub(super) fn service_dir(variable: impl Fn(&str) -> Option<OsString>) -> Option<PathBuf> {
    // The variable may list several directories, separated by colons.
    let dirs = variable("STATE_DIRECTORY")?;
    std::env::split_paths(&dirs).find(|path| path.is_absolute())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn dir_with(variables: &[(&str, &str)]) -> Option<PathBuf> {
        state_dir(|name| {
            let found = variables.iter().find(|(given, _)| *given == name);
            found.map(|(_, value)| (*value).into())
        })
    }

    #[test]
    fn state_is_in_the_directory_of_the_service_or_the_user() {
        let systemd = ("STATE_DIRECTORY", "/var/lib/resources:/var/lib/other");
        let state = ("XDG_STATE_HOME", "/state");
        let home = ("HOME", "/home/me");
        for (variables, dir) in [
            (&[systemd, state, home][..], "/var/lib/resources"),
            (&[state, home], "/state/resources"),
            (&[home], "/home/me/.local/state/resources"),
            (&[("XDG_STATE_HOME", "not/absolute"), home], "/home/me/.local/state/resources"),
        ] {
            assert_eq!(dir_with(variables), Some(PathBuf::from(dir)), "{variables:?}");
        }
        assert_eq!(dir_with(&[]), None);
    }

    #[test]
    fn history_is_off_in_memory_or_in_a_file() {
        for (text, storage) in [
            ("off", HistoryStorage::Off),
            ("None", HistoryStorage::Off),
            ("Memory", HistoryStorage::Memory),
            ("on", HistoryStorage::File(PathBuf::new())),
            ("memory", HistoryStorage::Memory),
            ("./off", HistoryStorage::File("./off".into())),
            ("/a/b.sqlite", HistoryStorage::File("/a/b.sqlite".into())),
        ] {
            assert_eq!(text.parse(), Ok(storage));
        }
    }

    #[test]
    fn the_retention_of_each_tier_is_set_alone() {
        let days = |given: [Option<u64>; 4]| {
            let [history_keep_raw, history_keep_10s, history_keep_1m, history_keep_1h] =
                given.map(|days| days.map(|days| Duration::from_secs(days * 86_400)));
            let args = HistoryArgs {
                history: None,
                history_keep_raw,
                history_keep_10s,
                history_keep_1m,
                history_keep_1h,
                history_max_size: None,
            };
            let kept = args.retention().map_err(|error| error.to_string())?;
            Ok::<_, String>(kept.0.map(|time| time.as_secs() / 86_400))
        };
        assert_eq!(days([None; 4]), Ok([3, 1, 14, 730]));
        assert_eq!(days([None, Some(30), None, None]), Ok([3, 30, 14, 730]));
        assert_eq!(days([Some(20), None, None, Some(7)]), Ok([20, 1, 14, 7]));
        let error = days([Some(0), None, None, None]).unwrap_err();
        assert!(error.starts_with("--history-keep-raw 0s cannot be used"), "{error}");
    }

    #[test]
    fn a_maximum_size_below_10_mb_is_rejected() {
        assert_eq!(parse_max_size("20GB"), Ok(20_000_000_000));
        assert!(parse_max_size("1MB").unwrap_err().contains("at least 10MB"));
    }
}

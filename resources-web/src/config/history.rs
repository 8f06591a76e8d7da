//! Settings of history: where it is stored, and for how long.

use std::convert::Infallible;
use std::ffi::OsString;
use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

use clap::Args;
use resources_core::service::{Failure, parse_duration};
use resources_core::text::Word;

use crate::defaults::{HISTORY_DAYS, LEAST_KEPT, MOST_KEPT};
use crate::history::{Location, Retention};

/// The flag of each tier, finest first.
const TIERS: [&str; 3] = ["--history-keep-10s", "--history-keep-1m", "--history-keep-1h"];

/// Name of the database in the default folder.
const FILE_NAME: &str = "history.sqlite";

/// Settings of history as given on the command line or in the environment.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "History")]
pub struct HistoryArgs {
    /// Where to store history: `off`, `memory` (lost when the program ends), or a file, which is
    /// created if it does not exist.
    ///
    /// By default `history.sqlite` in the folder systemd gives (STATE_DIRECTORY), or else
    /// `resources/history.sqlite` in XDG_STATE_HOME or ~/.local/state.
    #[arg(long, value_name = "off|memory|PATH", env = "RESOURCES_HISTORY")]
    pub history: Option<HistoryStorage>,

    /// How long to keep buckets of 10 seconds, at least 1h. By default 24h, or as the others need.
    #[arg(
        long,
        value_name = "DURATION",
        env = "RESOURCES_HISTORY_KEEP_10S",
        value_parser = parse_duration
    )]
    pub history_keep_10s: Option<Duration>,

    /// How long to keep buckets of a minute; at least as long as those of 10 seconds. By default
    /// 14d, or as the others need.
    #[arg(
        long,
        value_name = "DURATION",
        env = "RESOURCES_HISTORY_KEEP_1M",
        value_parser = parse_duration
    )]
    pub history_keep_1m: Option<Duration>,

    /// How long to keep buckets of an hour; at least as long as those of a minute. By default
    /// 730d, or as the others need.
    #[arg(
        long,
        value_name = "DURATION",
        env = "RESOURCES_HISTORY_KEEP_1H",
        value_parser = parse_duration
    )]
    pub history_keep_1h: Option<Duration>,
}

/// The value of `--history`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum HistoryStorage {
    /// `off`: no history.
    Off,
    /// `memory`: for as long as the program runs.
    Memory,
    /// Anything else: a file; `./off` is one named `off`. An empty path means the default file, as do
    /// words such as `on`.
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
            // A variable without a value counts as not set.
            Some(HistoryStorage::File(path)) if !path.as_os_str().is_empty() => {
                Some(Location::File(path.clone()))
            }
            _ => Some(Location::File(in_state_folder(FILE_NAME)?)),
        })
    }

    pub(super) fn retention(&self) -> Result<Retention, Failure> {
        let show = humantime::format_duration;
        let given = [self.history_keep_10s, self.history_keep_1m, self.history_keep_1h];
        let mut finer: Option<(&str, Duration)> = None;
        for (name, kept) in TIERS.into_iter().zip(given) {
            let Some(kept) = kept else { continue };
            let refuse = |reason| Err(Failure::settings(format!("{name} {} {reason}", show(kept))));
            if !(LEAST_KEPT..=MOST_KEPT).contains(&kept) {
                return refuse(format!(
                    "cannot be used; write {} to {}",
                    show(LEAST_KEPT),
                    show(MOST_KEPT)
                ));
            }
            if let Some((finer, longer)) = finer.filter(|(_, finer)| *finer > kept) {
                let longer = show(longer);
                return refuse(format!(
                    "is shorter than {finer} {longer}; keep coarser buckets at least as long"
                ));
            }
            finer = Some((name, kept));
        }
        // A default gives way to what is set: coarser buckets are kept at least as long.
        let [ten_seconds, minute, hour] = std::array::from_fn(|tier| {
            let default = Duration::from_secs(HISTORY_DAYS[tier] * 24 * 3_600);
            let long_enough = given[..=tier].iter().flatten().copied().fold(default, Duration::max);
            given[tier..].iter().flatten().copied().fold(long_enough, Duration::min)
        });
        Ok(Retention { ten_seconds, minute, hour })
    }
}

/// The file of this name when no setting gives another one.
///
/// # Errors
/// When there is no folder for it.
pub(super) fn in_state_folder(file: &str) -> Result<PathBuf, Failure> {
    let folder = state_folder(|name| std::env::var_os(name));
    folder.map(|folder| folder.join(file)).ok_or_else(|| {
        Failure::settings(
            "there is no folder to store history in: name a file with --history \
             (RESOURCES_HISTORY), or give --history off",
        )
    })
}

/// Where a service or a user keeps state, by the `variable`s of the environment.
pub(super) fn state_folder(variable: impl Fn(&str) -> Option<OsString>) -> Option<PathBuf> {
    let folder = |name| variable(name).map(PathBuf::from).filter(|path| path.is_absolute());
    let of_user = || {
        folder("XDG_STATE_HOME")
            .or_else(|| folder("HOME").map(|home| home.join(".local/state")))
            .map(|state| state.join("resources"))
    };
    service_folder(&variable).or_else(of_user)
}

/// The folder that systemd gives a service for its state.
pub(super) fn service_folder(variable: impl Fn(&str) -> Option<OsString>) -> Option<PathBuf> {
    // Several are separated with colons.
    let folders = variable("STATE_DIRECTORY")?;
    std::env::split_paths(&folders).find(|path| path.is_absolute())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn folder_with(variables: &[(&str, &str)]) -> Option<PathBuf> {
        state_folder(|name| {
            let found = variables.iter().find(|(given, _)| *given == name);
            found.map(|(_, value)| (*value).into())
        })
    }

    #[test]
    fn state_is_in_the_folder_of_the_service_or_the_user() {
        let systemd = ("STATE_DIRECTORY", "/var/lib/resources:/var/lib/other");
        let state = ("XDG_STATE_HOME", "/state");
        let home = ("HOME", "/home/me");
        for (variables, folder) in [
            (&[systemd, state, home][..], "/var/lib/resources"),
            (&[state, home], "/state/resources"),
            (&[home], "/home/me/.local/state/resources"),
            (&[("XDG_STATE_HOME", "not/absolute"), home], "/home/me/.local/state/resources"),
        ] {
            assert_eq!(folder_with(variables), Some(PathBuf::from(folder)), "{variables:?}");
        }
        assert_eq!(folder_with(&[]), None);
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
    fn defaults_of_retention_give_way_to_what_is_set() {
        let days = |given: [Option<u64>; 3]| {
            let [history_keep_10s, history_keep_1m, history_keep_1h] =
                given.map(|days| days.map(|days| Duration::from_secs(days * 86_400)));
            let args =
                HistoryArgs { history: None, history_keep_10s, history_keep_1m, history_keep_1h };
            let kept = args.retention().map_err(|error| error.to_string())?;
            Ok::<_, String>(
                [kept.ten_seconds, kept.minute, kept.hour].map(|it| it.as_secs() / 86_400),
            )
        };
        assert_eq!(days([None; 3]), Ok([1, 14, 730]));
        assert_eq!(days([Some(30), None, None]), Ok([30, 30, 730]));
        assert_eq!(days([None, None, Some(7)]), Ok([1, 7, 7]));
        let error = days([Some(20), None, Some(7)]).unwrap_err();
        assert!(
            error.starts_with("--history-keep-1h 7days is shorter than --history-keep-10s"),
            "{error}"
        );
    }
}

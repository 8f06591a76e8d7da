//! Provides what every program of Resources needs around its own work: settings, logs, health, the
//! stop signal and exit codes.
//!
//! Internal to Resources: this interface may change in any release.

pub mod atomic_file;
mod config_errors;
pub mod editing;
mod exit;
mod failure_key;
mod file_lock;
mod file_watch;
mod hidden;
pub mod hub_layout;
mod journal;
mod logs;
pub mod lookup;
pub mod nesting;
#[cfg(feature = "net")]
pub mod origin;
mod part_health;
pub mod private;
pub mod reload;
pub mod secrets;
pub mod settings_file;
mod short_help;
mod stop;
#[cfg(any(test, feature = "test-support"))]
pub mod test_support;
#[cfg(feature = "net")]
pub mod trust;
mod unit;
mod variables;

use std::path::PathBuf;
use std::sync::{Mutex, MutexGuard, PoisonError};

use clap::builder::{PathBufValueParser, TypedValueParser};
use resources_model::text::Word;

pub(crate) use config_errors::ListedError;
pub use config_errors::config_errors;
#[cfg(unix)]
pub use exit::wait_for_correction;
pub use exit::{EXIT_CODES, Failure, parse, report};
pub use failure_key::failure_key;
pub use file_lock::FileLock;
pub use file_watch::{FileChanges, FileWatch};
pub use hidden::Hidden;
pub use journal::is_journal;
pub use logs::{LogArgs, LogFormat};
pub use part_health::{PartHealth, problems};
pub use resources_model::clock::now_ms;
pub use resources_model::text::parse_duration;
pub use settings_file::read_text;
pub use short_help::ShortHelp;
pub use stop::{stop_on_signal, survive_hangup_signal, within};
pub use unit::Unit;
#[cfg(any(test, fuzzing))]
pub use unit::fuzz_unit_syntax;
pub use variables::with_clean_variables;

/// How long a service may take to finish its work once it is asked to stop: less than the 10 s
/// after which container engines kill it.
pub const GRACE: std::time::Duration = std::time::Duration::from_secs(8);

/// The clap parser for a setting that names a file to write. It rejects keywords such as `off` and
/// `none`, which would otherwise become file names.
#[must_use]
pub fn file_parser() -> impl TypedValueParser<Value = PathBuf> {
    PathBufValueParser::new().try_map(|path: PathBuf| match path.to_str().and_then(Word::of) {
        None => Ok(path),
        Some(_) => {
            let name = path.display();
            Err(format!(
                "this option takes a file name: omit it, or write ./{name} for a file of that name"
            ))
        }
    })
}

/// Locks a mutex and ignores poisoning. Code that holds the lock must therefore not leave the data
/// inconsistent if it panics.
pub fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_keyword_is_not_a_file_name() {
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

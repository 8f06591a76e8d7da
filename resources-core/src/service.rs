//! Provides what every service needs around its own work: settings, logs, health, the stop signal
//! and exit codes.

mod health;
mod rejections;
mod run;

pub use health::{HealthArgs, check_health, read_config_errors};
pub use rejections::RejectionLog;
#[cfg(fuzzing)]
pub use resources_service::fuzz_unit_syntax;
pub use resources_service::{
    EXIT_CODES, Failure, FileChanges, FileLock, FileWatch, GRACE, Hidden, LogArgs, LogFormat,
    PartHealth, Unit, config_errors, file_parser, now_ms, parse, parse_duration, problems,
    read_text, reload, report, settings_file, stop_on_signal, survive_hangup_signal,
    with_clean_variables, within,
};
pub use run::ServiceArgs;

// The former names, which programs of earlier versions use.
pub use self::{config_errors as mistakes, read_config_errors as read_mistakes};

//! Parses a program's command line, and reports how the program ends: with one line on standard
//! error and an exit code.

use std::error::Error;
use std::io::{self, Write as _};
use std::process::ExitCode;

use clap::Parser;
use clap::error::{ContextKind, ErrorKind};
use resources_model::text::escape_direction_marks;

use super::with_clean_variables;
#[cfg(unix)]
use crate::hub_layout::HubLayout;
use crate::journal::{is_journal, with_priority};
use crate::secrets::{Secrets, check_options, given_values, without_values_in_help};

/// Why a program ended without being asked to.
#[derive(Debug, thiserror::Error)]
pub enum Failure {
    /// A setting cannot be used; the program did not start. Exit code 2.
    #[error("{0}")]
    Settings(String),
    /// Something went wrong while the program ran. Exit code 1.
    #[error("{0}")]
    Failed(String),
}

impl Failure {
    /// A setting that cannot be used.
    pub fn settings(reason: impl ToString) -> Self {
        Self::Settings(reason.to_string())
    }

    /// A failure while running.
    pub fn failed(reason: impl ToString) -> Self {
        Self::Failed(reason.to_string())
    }

    /// The failure for a configured file that cannot be used because of `error`. Normally that is
    /// an invalid setting (exit code 2), after which systemd does not restart the service. A
    /// transient error, such as a full disk, counts as a runtime failure instead (exit code 1), so
    /// that the service is restarted.
    pub fn caused_by(error: &(dyn Error + 'static), reason: impl ToString) -> Self {
        let mut causes = std::iter::successors(Some(error), |error| (*error).source());
        if causes.any(|cause| cause.downcast_ref().is_some_and(is_transient)) {
            Self::failed(reason)
        } else {
            Self::settings(reason)
        }
    }
}

/// Whether the same operation may succeed later. An error about the path needs a person to fix it.
fn is_transient(error: &io::Error) -> bool {
    use io::ErrorKind as Kind;

    let is_about_the_path = matches!(
        error.kind(),
        Kind::NotFound
            | Kind::PermissionDenied
            | Kind::AlreadyExists
            | Kind::IsADirectory
            | Kind::NotADirectory
            | Kind::InvalidFilename
            | Kind::InvalidInput
    );
    error.raw_os_error().is_some() && !is_about_the_path
}

/// Parses the command line and the environment. For `--help` and `--version`, prints the text and
/// exits with 0. For an error, prints one line and exits with 2.
#[must_use]
pub fn parse<T: Parser>() -> T {
    let whole = || without_values_in_help(T::command());
    let (command, line) = with_clean_variables(whole(), std::env::args_os().collect());
    let parsed = command.try_get_matches_from(line).and_then(|mut matches| {
        let checked = check_options(&T::command(), &matches);
        T::from_arg_matches_mut(&mut matches).map(|parsed| checked.map(|()| parsed))
    });
    let message = match parsed {
        Ok(Ok(parsed)) => return parsed,
        Ok(Err(message)) => message,
        Err(error) => {
            // Running the program without arguments shows its help too.
            let is_help = error.kind() == ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand;
            if is_help || !error.use_stderr() {
                // Build the help from a fresh command. `with_clean_variables` has removed from
                // `command` the environment variables that were empty or needed cleaning, so its
                // help would not list them.
                let help = whole().try_get_matches().err();
                help.filter(|help| help.kind() == error.kind()).unwrap_or(error).exit();
            }
            // Hide secrets before joining the lines, because a secret may span several.
            let values = given_values();
            let quoted = error.get(ContextKind::InvalidArg).map(ToString::to_string);
            let values = values.iter().chain(&quoted).map(String::as_str);
            one_line(&Secrets::likely(values).hide(&error.to_string()))
        }
    };
    let _code = report(T::command().get_name(), Err(Failure::Settings(message)));
    std::process::exit(2);
}

/// The prefixes of the lines to drop from a clap error. The last one is clap's tip on how to pass a
/// misspelt flag as a value, which is never what the user wanted.
const LEFT_OUT: [&str; 3] = ["Usage:", "For more information", "tip: to pass '--"];

/// Condenses a clap error into one line: its message and its tips, without the usage.
fn one_line(text: &str) -> String {
    let is_wanted =
        |line: &&str| !line.is_empty() && !LEFT_OUT.iter().any(|begin| line.starts_with(begin));
    let parts: Vec<&str> = text.lines().map(str::trim).filter(is_wanted).collect();
    let message = parts.join(" ").replace(" tip: ", "; ");
    format!("{} (see --help)", in_plain_words(message.trim_start_matches("error: ")))
}

/// Rust's errors for parsing an integer, and their replacements for users.
const NUMBER_ERRORS: [(&str, &str); 4] = [
    ("invalid digit found in string", "write a whole number, in digits only"),
    ("cannot parse integer from empty string", "write a whole number"),
    ("number too large to fit in target type", "the number is too large"),
    ("number too small to fit in target type", "the number is too small"),
];

/// Rewords Rust's messages about integers and their ranges.
fn in_plain_words(message: &str) -> String {
    let range = message.rsplit_once(" is not in ").and_then(|(start, range)| {
        let (min, max) = range.split_once("..")?;
        Some(match max.strip_prefix('=') {
            Some(max) => format!("{start} is not from {min} to {max}"),
            None => format!("{start} is not {min} or more"),
        })
    });
    let plain = |message: String, (rust, plain): (&str, &str)| message.replace(rust, plain);
    range.unwrap_or_else(|| NUMBER_ERRORS.into_iter().fold(message.to_owned(), plain))
}

/// Converts a program's outcome into its exit code: 0 if it was asked to end, 2 for an invalid
/// setting, and 1 for any other failure. A failure is also printed as one line on standard error.
///
/// A service of a hub in Docker Compose does not exit for an invalid setting, but waits until it is
/// stopped.
pub fn report(program: &str, outcome: Result<(), Failure>) -> ExitCode {
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            let values = given_values();
            let values = values.iter().map(String::as_str);
            let (secrets, code) = match failure {
                Failure::Settings(_) => (Secrets::likely(values), 2),
                Failure::Failed(_) => (Secrets::certain(values), 1),
            };
            let reason = secrets.hide(&failure.to_string());
            let line = format!("{program}: {}", escape_direction_marks(&reason));
            let line =
                if is_journal() { with_priority(tracing::Level::ERROR, &line) } else { line };
            // `eprintln!` would panic when standard error is a file on a full disk.
            let _written = writeln!(io::stderr(), "{line}");
            // Compose starts the services without arguments, unlike a person's commands. The
            // program `resources` is no service.
            #[cfg(unix)]
            if code == 2
                && program != "resources"
                && std::env::args_os().len() == 1
                && HubLayout::detect() == Some(HubLayout::Compose)
            {
                wait_for_correction();
            }
            ExitCode::from(code)
        }
    }
}

/// Replaces this process with one that only waits for a stop signal. Docker, unlike systemd,
/// restarts a container whatever its exit code, and would repeat an error without end. Returns only
/// if that fails.
#[cfg(unix)]
pub fn wait_for_correction() -> io::Error {
    use std::os::unix::process::CommandExt as _;

    const WAIT: &str = "trap 'kill $!; exit 2' INT TERM; sleep infinity & \
        echo 'Correct that, then run: docker compose stop && docker compose up -d' >&2; wait";
    std::process::Command::new("sh").args(["-c", WAIT]).exec()
}

/// The exit codes of a service, for its `--help`.
pub const EXIT_CODES: &str =
    "Exit codes: 0 stopped on request, 1 runtime error, 2 invalid configuration.";

#[cfg(test)]
mod tests;

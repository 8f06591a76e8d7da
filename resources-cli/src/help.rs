//! The end of each command's help: what its flags do not explain, and the exit codes.

use clap::Command;

pub(crate) const EXIT_CODES: &str = "\
Exit codes:
  0  done, or asked to stop
  1  failed while running: broker not reachable, no receiver for a message, fewer messages than asked
     for, a program of `listen --exec` that failed, an audit that is not exact, a check of `doctor`
     that found something wrong
  2  a flag, setting or input cannot be used";

/// Ends `-h` with the exit codes, and `--help` with the details of `command` before them.
pub(crate) fn with_ending(command: Command) -> Command {
    let command = command.after_help(EXIT_CODES);
    let details = match command.get_name() {
        "up" => include_str!("help/up.txt"),
        "send" => include_str!("help/send.txt"),
        "listen" => include_str!("help/listen.txt"),
        "simulate" => include_str!("help/simulate.txt"),
        "audit" => include_str!("help/audit.txt"),
        "doctor" => include_str!("help/doctor.txt"),
        "rejected" => include_str!("help/rejected.txt"),
        _ => return command,
    };
    command.after_long_help(format!("{details}\n{EXIT_CODES}"))
}

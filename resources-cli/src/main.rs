//! The program `resources`, which runs all services in one process, sets up and maintains a hub,
//! and has tools for the broker and the web server.
//!
//! This file parses the command line and calls one module of [`commands`].

// This comes first, so that all other modules can use its macros.
#[macro_use]
mod failure;

mod broker;
mod commands;
mod help;
mod http;
#[cfg(unix)]
mod hub;
mod ledger;
mod output;
#[cfg(test)]
#[cfg(unix)]
mod reference;

use std::process::ExitCode;

use clap::{CommandFactory as _, Parser, Subcommand};
use resources_core::service::{self, Failure, LogArgs};

use crate::commands::{audit, check, doctor, listen, observer, rejected, send, simulate, up, user};
#[cfg(unix)]
use crate::commands::{backup, certificate, host, restore, setup};
use crate::help::WithHelp as _;

/// mimalloc is used because `up` runs all services, and `simulate` creates thousands of samples per
/// second. The system allocator would take a quarter of the simulator's time.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const NAME: &str = "resources";

/// Resources monitors your hosts, containers and websites, and alerts you when something is wrong.
#[derive(Debug, Parser)]
#[command(
    name = NAME,
    version,
    subcommand_required = true,
    with_help(help::GROUPS),
    // Log only warnings by default, because a log line for each step would bury the results that
    // commands print.
    mut_arg("log", |log| log.default_value("warn").global(true).hide_short_help(true)),
    mut_arg("log_format", |format| format.global(true).hide_short_help(true))
)]
struct Arguments {
    #[command(flatten)]
    log: LogArgs,

    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    Up(Box<up::UpArgs>),
    Check(check::CheckArgs),
    Send(send::SendArgs),
    Listen(listen::ListenArgs),
    Simulate(simulate::SimulateArgs),
    Audit(audit::AuditArgs),
    Doctor(doctor::DoctorArgs),
    Rejected(rejected::RejectedArgs),
    Repair(commands::repair::RepairArgs),
    Observer(observer::ObserverArgs),
    User(user::UserArgs),
    Completions(commands::completions::CompletionsArgs),
    #[cfg(unix)]
    Setup(setup::SetupArgs),
    #[cfg(unix)]
    Host(host::HostArgs),
    #[cfg(unix)]
    Certificate(certificate::CertificateArgs),
    #[cfg(unix)]
    Backup(backup::BackupArgs),
    #[cfg(unix)]
    Restore(restore::RestoreArgs),
    #[cfg(unix)]
    Hub(commands::hub::HubArgs),
}

fn main() -> ExitCode {
    let arguments: Arguments = service::parse();
    service::report(NAME, run(arguments))
}

fn run(Arguments { log, command }: Arguments) -> Result<(), Failure> {
    log.init()?;
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(Failure::failed)?;
    let outcome = runtime.block_on(async {
        let stop = service::stop_on_signal().map_err(Failure::failed)?;
        match command {
            Command::Up(args) => up::run(*args, stop).await,
            Command::Check(args) => check::run(args, stop).await,
            Command::Send(args) => send::run(args, stop).await,
            Command::Listen(args) => listen::run(args, stop).await,
            Command::Simulate(args) => simulate::run(args, stop).await,
            Command::Audit(args) => audit::run(args, stop).await,
            Command::Doctor(args) => doctor::run(args, stop).await,
            Command::Rejected(args) => rejected::run(args, stop).await,
            Command::Repair(args) => commands::repair::run(&args),
            Command::Observer(args) => observer::run(args, stop).await,
            Command::User(args) => user::run(args, stop).await,
            Command::Completions(args) => commands::completions::run(&args, Arguments::command()),
            #[cfg(unix)]
            Command::Host(args) => host::run(args, stop).await,
            #[cfg(unix)]
            Command::Certificate(args) => certificate::run(&args).await,
            #[cfg(unix)]
            Command::Setup(args) => setup::run(args, stop).await,
            #[cfg(unix)]
            Command::Backup(args) => backup::run(args, stop).await,
            #[cfg(unix)]
            Command::Restore(args) => restore::run(args, stop).await,
            #[cfg(unix)]
            Command::Hub(args) => commands::hub::run(args, stop).await,
        }
    });
    // Do not wait for blocking tasks: a read from a terminal or a write to a full pipe may never
    // return.
    runtime.shutdown_background();
    outcome
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_line_is_consistent() {
        Arguments::command().debug_assert();
    }

    #[test]
    fn only_warnings_are_logged_by_default() {
        let log = |arguments: &[&str]| Arguments::try_parse_from(arguments).unwrap().log.log;
        assert_eq!(log(&["resources", "send", "a"]), "warn");
        assert_eq!(log(&["resources", "send", "a", "--log", "info"]), "info");
        assert_eq!(log(&["resources", "rejected", "list", "--log", "info"]), "info");
    }
}

//! Implements `resources completions`, which prints a shell's completion script.

use clap::{Args, Command};
use clap_complete::Shell;
use resources_core::service::Failure;

use crate::output::print;

/// Print the tab completion script for a shell.
///
/// The package `resources` already installs completions for bash, zsh and fish.
#[derive(Debug, Args)]
pub(crate) struct CompletionsArgs {
    /// The shell to generate the script for.
    shell: Shell,
}

pub(crate) fn run(args: &CompletionsArgs, mut program: Command) -> Result<(), Failure> {
    // Generate into a buffer, because the generator panics when it writes to a closed pipe.
    let mut script = Vec::new();
    clap_complete::generate(args.shell, &mut program, crate::NAME, &mut script);
    print(&String::from_utf8_lossy(&script))
}

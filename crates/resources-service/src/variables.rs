//! Cleans up environment variables before clap reads them. An empty variable counts as not set, and
//! the white space, quotes and byte-order mark that env files leave around a value are ignored.

use std::ffi::{OsStr, OsString};

use clap::{Arg, Command};
use resources_model::text::{clean, list, parse_switch};

/// Cleans up the environment variables of `command`. `line` is the command line, beginning with the
/// program's name. Returns the adjusted command and command line, ready for parsing.
///
/// clap reads environment variables itself, unchanged. So a variable that is empty or needs
/// cleaning is removed from `command`, and its clean value is added to `line` as a flag.
#[must_use]
pub fn with_clean_variables(command: Command, line: Vec<OsString>) -> (Command, Vec<OsString>) {
    corrected(in_any_case(command), line, &|name| std::env::var_os(name))
}

/// Makes each flag with a fixed set of values, such as `--role admin`, ignore case.
fn in_any_case(command: Command) -> Command {
    let command = command.mut_args(|argument| {
        let takes_value = argument.get_action().takes_values();
        let is_choice = takes_value && !argument.get_possible_values().is_empty();
        argument.ignore_case(is_choice)
    });
    command.mut_subcommands(in_any_case)
}

fn corrected(
    command: Command,
    mut line: Vec<OsString>,
    variable: &dyn Fn(&OsStr) -> Option<OsString>,
) -> (Command, Vec<OsString>) {
    let mut flags = Vec::new();
    let command = command.mut_args(|argument| {
        let value = argument.get_env().and_then(variable);
        let Some(text) = value.as_deref().and_then(OsStr::to_str) else { return argument };
        let cleaned = match argument.get_value_delimiter() {
            Some(',') => list(text).join(","),
            _ => clean(text).to_owned(),
        };
        if cleaned == text && !text.is_empty() {
            return argument;
        }
        if !cleaned.is_empty() && !is_given(&argument, &line) {
            flags.extend(flag(&argument, &cleaned));
        }
        argument.env(None::<&str>)
    });
    // A subcommand's flags must follow its name, so split the line there and recurse.
    let is_command = |word: &OsString| command.find_subcommand(word).is_some();
    let before = line.iter().skip(1).take_while(|word| **word != "help").position(is_command);
    let mut inner_line = before.map(|before| line.split_off(before + 1));
    let inner_name = inner_line.as_ref().and_then(|line| command.find_subcommand(&line[0]));
    let inner_name = inner_name.map(|inner| inner.get_name().to_owned());
    let mut end = Vec::new();
    let command = command.mut_subcommands(|inner| {
        let is_used = inner_name.as_deref() == Some(inner.get_name());
        let Some(line) = inner_line.take_if(|_| is_used) else { return inner };
        let (inner, line) = corrected(inner, line, variable);
        end = line;
        inner
    });
    let (program, words) = line.split_at(line.len().min(1));
    let line = [program, &flags[..], words, &end[..]].concat();
    (command, line)
}

/// Whether the command line sets `argument`, which takes precedence over the environment variable.
fn is_given(argument: &Arg, line: &[OsString]) -> bool {
    let names = argument.get_long_and_visible_aliases().unwrap_or_default();
    let words = line.iter().filter_map(|word| word.to_str()).take_while(|word| *word != "--");
    let mut flags = words.filter_map(|word| word.strip_prefix("--")?.split('=').next());
    flags.any(|flag| names.contains(&flag))
}

/// The command-line word that sets `argument` to `value`; `None` for a switch that is off.
fn flag(argument: &Arg, value: &str) -> Option<OsString> {
    let name = argument.get_long()?;
    if !argument.get_action().takes_values() {
        match parse_switch(value) {
            Ok(true) => return Some(format!("--{name}").into()),
            Ok(false) => return None,
            // Pass the invalid value on, so that clap's error names the flag.
            Err(_) => {}
        }
    }
    Some(format!("--{name}={value}").into())
}

#[cfg(test)]
mod tests;

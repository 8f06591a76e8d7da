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
mod tests {
    use clap::error::ErrorKind;
    use clap::{ArgAction, ArgMatches};

    use super::*;

    /// Parses `line` where the environment has these `variables`.
    fn parsed(variables: &[(&str, &str)], line: &[&str]) -> Result<ArgMatches, clap::Error> {
        let option =
            |name: &'static str, variable: &'static str| Arg::new(name).long(name).env(variable);
        let send = Command::new("send").args([option("url", "NO_URL"), Arg::new("body")]);
        let command = Command::new("tool")
            .arg(option("log", "NO_LOG").global(true).default_value("warn"))
            .arg(option("remote", "NO_REMOTE").action(ArgAction::SetTrue))
            .arg(option("names", "NO_NAMES").action(ArgAction::Append).value_delimiter(','))
            .subcommands([Command::new("up"), send]);
        let variable = |name: &OsStr| {
            let found = variables.iter().find(|(given, _)| *name == **given);
            found.map(|(_, value)| OsString::from(value))
        };
        let line = line.iter().map(OsString::from).collect();
        let (command, line) = corrected(command, line, &variable);
        command.try_get_matches_from(line)
    }

    fn text<'a>(matches: &'a ArgMatches, name: &str) -> Option<&'a str> {
        matches.get_one::<String>(name).map(String::as_str)
    }

    #[test]
    fn an_empty_variable_is_not_set() {
        for value in ["", " ", "\"\"", "\r"] {
            let variables = [("NO_LOG", value), ("NO_REMOTE", value), ("NO_URL", value)];
            let matches = parsed(&variables, &["tool", "send", "x"]).unwrap();
            let (_, send) = matches.subcommand().unwrap();
            assert_eq!((text(&matches, "log"), text(send, "url")), (Some("warn"), None));
            assert!(!matches.get_flag("remote"), "{value:?}");
        }
    }

    #[test]
    fn quotes_and_line_ends_around_a_value_do_no_harm() {
        let variables =
            [("NO_LOG", "\"info\""), ("NO_REMOTE", "'true'"), ("NO_URL", "amqp://a b\r")];
        let matches = parsed(&variables, &["tool", "send", "up"]).unwrap();
        assert!(matches.get_flag("remote"));
        let (name, send) = matches.subcommand().unwrap();
        assert_eq!(
            (name, text(send, "url"), text(send, "body")),
            ("send", Some("amqp://a b"), Some("up"))
        );
        assert_eq!(text(send, "log"), Some("info"));
        let matches = parsed(&[("NO_REMOTE", "\"off\"")], &["tool", "up"]).unwrap();
        assert!(!matches.get_flag("remote"));
        let error = parsed(&[("NO_REMOTE", "\"maybe\"")], &["tool", "up"]).unwrap_err();
        assert!(error.to_string().contains("--remote"), "{error}");
        let help = parsed(&[("NO_URL", "'a'")], &["tool", "help", "send"]).unwrap_err();
        assert_eq!(help.kind(), ErrorKind::DisplayHelp, "{help}");
    }

    #[test]
    fn blanks_quotes_and_a_last_comma_in_a_list_do_no_harm() {
        for list in ["a, b", "a,b,", "\"a\",'b'\r"] {
            let matches = parsed(&[("NO_NAMES", list)], &["tool", "up"]).unwrap();
            let names: Vec<&String> = matches.get_many("names").unwrap().collect();
            assert_eq!(names, ["a", "b"], "{list:?}");
        }
    }

    #[test]
    fn the_command_line_overrides_an_environment_variable() {
        for line in [&["tool", "--log", "debug", "up"][..], &["tool", "up", "--log=debug"]] {
            let matches = parsed(&[("NO_LOG", "'info'")], line).unwrap();
            assert_eq!(text(&matches, "log"), Some("debug"), "{line:?}");
        }
    }

    #[test]
    fn a_choice_is_taken_in_any_case() {
        let format = Arg::new("format").long("format");
        let format = format.value_parser(clap::value_parser!(crate::LogFormat));
        let command = Command::new("tool").subcommand(Command::new("send").arg(format));
        let line = ["tool", "send", "--format", "JSON"].map(OsString::from).into();
        let (command, line) = with_clean_variables(command, line);
        let matches = command.try_get_matches_from(line).unwrap();
        let format = matches.subcommand().unwrap().1.get_one("format");
        assert_eq!(format, Some(&crate::LogFormat::Json));
    }
}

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
    let variables = [("NO_LOG", "\"info\""), ("NO_REMOTE", "'true'"), ("NO_URL", "amqp://a b\r")];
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

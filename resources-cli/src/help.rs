//! Adds command groups, examples, details and exit codes to the help that clap generates.

use clap::Command;
use resources_service::ShortHelp as _;

pub(crate) const EXIT_CODES: &str = "\
Exit codes:
  0  success, or stopped on request
  1  runtime error, such as an unreachable broker, or a problem that the command found
  2  invalid flag, configuration or input";

/// A heading, and the commands under it.
type Group = (&'static str, &'static [&'static str]);

pub(crate) const GROUPS: &[Group] = &[
    ("Getting started", &["up", "setup", "completions"]),
    ("Hosts and users", &["host", "user"]),
    ("Checks and alerts", &["check", "observer"]),
    ("Maintenance", &["doctor", "backup", "restore", "repair", "certificate", "hub"]),
    ("Events and messages", &["send", "listen", "rejected"]),
    ("Load testing", &["simulate", "audit"]),
];

/// Each example is a comment line and a command line. A command's help shows the examples that run
/// that command.
const EXAMPLES: &str = include_str!("help/examples.txt");

/// How many examples the top-level help shows.
const FIRST_EXAMPLES: usize = 4;

/// An extension of [`Command`], so that `#[command(…)]` can call it.
pub(crate) trait WithHelp {
    /// Lists the commands under the headings of `groups`, and completes each command's help.
    fn with_help(self, groups: &[Group]) -> Self;
}

impl WithHelp for Command {
    fn with_help(self, groups: &[Group]) -> Self {
        // clap can only list commands under one heading.
        let groups: String = groups.iter().map(|group| list(&self, group)).collect();
        let template = format!(
            "{{about}}\n\n{{usage-heading}} {{usage}}\n\n{groups}Options:\n{{options}}{{after-help}}"
        );
        let name = self.get_name().to_owned();
        let more = format!("Run `{name} COMMAND --help` for the options of a command.");
        let short = paragraphs(&[&examples(&name, FIRST_EXAMPLES), &more]);
        self.help_template(template)
            .after_long_help(paragraphs(&[&short, EXIT_CODES]))
            .after_help(short)
            .mut_subcommands(|command| completed(&name, command))
    }
}

fn list(program: &Command, (heading, names): &Group) -> String {
    // Some commands exist only on Unix.
    let commands = names.iter().filter_map(|name| program.find_subcommand(name));
    let lines = commands.map(|command| {
        let about = command.get_about().cloned().unwrap_or_default();
        format!("  {:<13}{about}\n", command.get_name())
    });
    format!("{heading}:\n{}\n", lines.collect::<String>())
}

/// Appends the examples to `-h`, and the examples, details and exit codes to `--help`.
fn completed(parent: &str, command: Command) -> Command {
    let path = format!("{parent} {}", command.get_name());
    let examples = examples(&path, usize::MAX);
    let mut command = command
        .after_long_help(paragraphs(&[&examples, details(&path), EXIT_CODES]))
        .mut_subcommands(|inner| completed(&path, inner));
    if !examples.is_empty() {
        command = command.after_help(examples);
    }
    match common_flags(&path) {
        Some(flags) => command.common_flags(&flags.split(' ').collect::<Vec<_>>()),
        None => command,
    }
}

/// The flags that `-h` shows, for the commands that have many.
fn common_flags(path: &str) -> Option<&'static str> {
    Some(match path {
        "resources up" => {
            "listen allow-remote history host label checks rules base-path simulate-hosts broker-url"
        }
        "resources host add" => "address via checker no-inspector replace print kubernetes",
        "resources doctor" => "web token-file json broker-url",
        "resources host" | "resources rejected" => "broker-url",
        "resources send" => "unchecked timeout broker-url",
        "resources listen" => "where since format exec count for broker-url",
        "resources simulate" => "hosts interval for with-lists all-lists ledger broker-url",
        _ => return None,
    })
}

fn details(path: &str) -> &'static str {
    match path {
        "resources up" => include_str!("help/up.txt"),
        "resources send" => include_str!("help/send.txt"),
        "resources listen" => include_str!("help/listen.txt"),
        "resources simulate" => include_str!("help/simulate.txt"),
        "resources audit" => include_str!("help/audit.txt"),
        "resources doctor" => include_str!("help/doctor.txt"),
        "resources rejected" => include_str!("help/rejected.txt"),
        _ => "",
    }
}

fn all_examples() -> impl Iterator<Item = (&'static str, &'static str)> {
    EXAMPLES.trim_end().split("\n\n").filter_map(|example| example.split_once('\n'))
}

fn examples(path: &str, max: usize) -> String {
    let runs_it = |line: &str| format!("{line} ").contains(&format!("{path} "));
    let examples = all_examples().filter(|(_, line)| runs_it(line)).take(max);
    let examples: Vec<_> = examples.map(|(what, line)| format!("  {what}\n  {line}")).collect();
    if examples.is_empty() {
        return String::new();
    }
    format!("Examples:\n{}", examples.join("\n\n"))
}

fn paragraphs(texts: &[&str]) -> String {
    let texts = texts.iter().map(|text| text.trim_end()).filter(|text| !text.is_empty());
    texts.collect::<Vec<_>>().join("\n\n")
}

#[cfg(test)]
#[cfg(unix)]
mod tests;

//! Generates `commands.md` from the help of every program and command. A flag that several commands
//! have is described once.

use clap::builder::StyledStr;
use clap::{Arg, Command};
use resources_service::test_support::generated::{Page, code, codes, escaped, link};

const SHARED: &str = "Shared flags";

/// A flag that at least this many commands have is described under [`SHARED`]. Any other flag is
/// described under the first command that has it.
const SHARED_FROM: usize = 4;

/// A command with its full name, such as `resources host add`.
pub(super) type Named = (String, Command);

/// One flag or argument, in Markdown.
#[derive(Clone, PartialEq)]
pub(super) struct Flag {
    /// Such as `--interval`.
    pub(super) name: String,
    /// Such as `--interval DURATION`.
    usage: String,
    pub(super) variable: String,
    pub(super) default: String,
    /// Paragraphs, separated by blank lines.
    pub(super) help: String,
}

impl Flag {
    pub(super) fn new(argument: &Arg) -> Self {
        let values = argument.get_value_names().unwrap_or_default().join(" ");
        let takes_values = argument.get_action().takes_values();
        let (name, usage) = match argument.get_long() {
            Some(long) if takes_values => (format!("--{long}"), format!("--{long} {values}")),
            Some(long) => (format!("--{long}"), format!("--{long}")),
            None => (values.clone(), values),
        };
        let short = argument.get_short().map(|short| format!("-{short}, ")).unwrap_or_default();
        let mut help = text(argument.get_long_help().or(argument.get_help()));
        // A default that clap does not know is written in the help text, in clap's own notation.
        let mut default = String::new();
        if let Some((before, rest)) = help.split_once(" [default: ")
            && let Some((written, after)) = rest.split_once(']')
        {
            (default, help) = (written.to_owned(), format!("{before}{after}"));
        } else if takes_values {
            default = codes(argument.get_default_values().iter().map(|one| one.to_string_lossy()));
        }
        let mut paragraphs: Vec<String> = help.split("\n\n").map(sentence).collect();
        if takes_values && !argument.is_hide_possible_values_set() {
            paragraphs.extend(choices(argument));
        }
        Self {
            name,
            usage: code(short + &usage),
            variable: argument.get_env().unwrap_or_default().to_string_lossy().into_owned(),
            default,
            help: paragraphs.join("\n\n"),
        }
    }

    fn row(&self) -> [String; 4] {
        [self.usage.clone(), code(&self.variable), self.default.clone(), self.help.clone()]
    }
}

fn choices(argument: &Arg) -> Option<String> {
    let values = argument.get_possible_values();
    let shown = values.iter().filter(|value| !value.is_hide_set()).map(|value| {
        let help = text(value.get_help());
        let help = help.trim_end_matches('.');
        code(value.get_name()) + &if help.is_empty() { String::new() } else { format!(" ({help})") }
    });
    let shown: Vec<String> = shown.collect();
    (!shown.is_empty()).then(|| format!("One of {}.", shown.join(", ")))
}

fn text(help: Option<&StyledStr>) -> String {
    escaped(&help.map(ToString::to_string).unwrap_or_default())
}

/// Restores the full stop that clap removes from a short help text.
fn sentence(text: &str) -> String {
    if text.is_empty() || text.ends_with(['.', ':']) { text.to_owned() } else { format!("{text}.") }
}

/// The programs, each followed by its commands.
pub(super) fn with_subcommands(programs: impl IntoIterator<Item = Command>) -> Vec<Named> {
    fn add(name: &str, command: &Command, all: &mut Vec<Named>) {
        all.push((name.to_owned(), command.clone()));
        for inner in command.get_subcommands() {
            add(&format!("{name} {}", inner.get_name()), inner, all);
        }
    }
    let mut all = Vec::new();
    programs.into_iter().for_each(|program| add(program.get_name(), &program, &mut all));
    all
}

pub(super) fn page(commands: &[Named]) -> Page {
    let flags: Vec<(&str, Flag)> = commands
        .iter()
        .flat_map(|(name, command)| flags_of(command).map(|flag| (&**name, flag)))
        .collect();
    let shared = shared(&flags);
    let home = |flag: &Flag| match flags.iter().find(|(_, other)| other == flag) {
        Some((first, _)) if !shared.contains(&flag) => code(first),
        _ => SHARED.to_owned(),
    };
    let mut page = Page::new("Commands");
    page.text(
        "Every program and command, as `--help` describes it. A flag takes precedence over its \
         environment variable. See also [how values are \
         written](variables.md#how-values-are-written).",
    );
    page.text(
        "SIGINT and SIGTERM stop a program gracefully; a second signal ends it immediately, with \
         exit code 130. Passwords are never printed. Characters that change the direction of text \
         are printed as escapes, such as `\\u202e`, except in the output of a program that \
         `listen --exec` runs.",
    );
    let purpose = |command: &Command| {
        let about = text(command.get_about());
        sentence(about.split(". ").next().unwrap_or_default())
    };
    let overview = commands.iter().map(|(name, command)| [link(&code(name)), purpose(command)]);
    page.table(["command", "purpose"], overview);
    page.text(&format!("## {SHARED}"));
    page.text("Each command below lists the shared flags that it accepts.");
    table(&mut page, shared.iter().copied());
    for (name, command) in commands {
        let heading = code(name);
        page.text(&format!("## {heading}"));
        page.text(&sentence(&text(command.get_long_about().or(command.get_about()))));
        let usage = command.clone().bin_name(name).render_usage().to_string();
        page.code("text", &usage);
        let flags: Vec<Flag> = flags_of(command).collect();
        table(&mut page, flags.iter().filter(|flag| home(flag) == heading));
        let mut homes: Vec<String> = flags.iter().map(home).filter(|one| *one != heading).collect();
        homes.sort();
        homes.dedup();
        for other in homes {
            let names = flags.iter().filter(|flag| home(flag) == other).map(|flag| &flag.name);
            page.text(&format!("See {} for {}.", link(&other), codes(names)));
        }
        if let Some(notes) = notes(name, command) {
            page.code("text", &notes);
        }
    }
    page
}

fn flags_of(command: &Command) -> impl Iterator<Item = Flag> {
    command.get_arguments().filter(|argument| !argument.is_hide_set()).map(Flag::new)
}

/// The flags that many commands have. Of two different flags with the same name, only the first is
/// included.
fn shared<'a>(flags: &'a [(&str, Flag)]) -> Vec<&'a Flag> {
    let mut shared: Vec<&Flag> = Vec::new();
    for (_, flag) in flags.iter().filter(|(_, flag)| flag.name.starts_with('-')) {
        let commands = flags.iter().filter(|(_, other)| other == flag).count();
        if commands >= SHARED_FROM && shared.iter().all(|other| other.name != flag.name) {
            shared.push(flag);
        }
    }
    shared
}

fn table<'a>(page: &mut Page, flags: impl Iterator<Item = &'a Flag>) {
    page.table(["flag", "environment variable", "default", "meaning"], flags.map(Flag::row));
}

/// The help text that follows the flags. The exit codes of `resources` are not repeated for each of
/// its commands.
fn notes(name: &str, command: &Command) -> Option<String> {
    let notes = command.get_after_long_help().or(command.get_after_help())?.to_string();
    let notes = if name.contains(' ') { notes.replace(crate::help::EXIT_CODES, "") } else { notes };
    Some(notes.trim_matches('\n').to_owned()).filter(|notes| !notes.is_empty())
}

//! Collects the checks, jobs and notes of one import, and renders the output files.

use std::collections::{BTreeMap, BTreeSet};

use resources_model::contract::List;
use resources_model::jobs;
use resources_model::text::plain_line;
use resources_service::settings_file::SettingsFileError;

use crate::domains::Domains;
use crate::draft::Draft;
use crate::entry::{Entry, Kind};
use crate::page::Page;
use crate::value::Purpose;

/// The start of the error for a converted file that the parser rejects as a whole, although it
/// accepted each entry alone.
pub(crate) const REJECTED: &str = "the converted file is refused";

/// A source with more entries is rejected.
pub(crate) const MAX_ENTRIES: usize = 5_000;

/// The checker's limits on the number of checks and on the length of a name.
const MAX_CHECKS: usize = List::MAX_CHECKS;
const MAX_NAME: usize = 64;

/// The file name for a trial, which is a test parse of converted entries.
const TRIAL: &str = "trial";

/// Parses a text as the checker (for checks) or the observer (for jobs) does. The arguments are the
/// kind of its entries, its path and the text. Its errors contain no secrets.
pub type Parser<'a> = &'a dyn Fn(Kind, &str, &str) -> Result<(), SettingsFileError>;

/// The result of an import. Its notes contain no secrets.
#[derive(Debug)]
pub struct Converted {
    /// The name of the source tool.
    pub tool: &'static str,
    /// The checks file, with the notes as comments. It may contain secrets.
    pub toml: String,
    /// The jobs, as a fragment of the rules file. It contains their tokens.
    pub jobs_toml: String,
    /// The checks and jobs of both files.
    pub entries: Vec<Entry>,
    /// The status pages, which refer to `entries` by name.
    pub pages: Vec<Page>,
    /// The notes on entries that were left out, and those that apply to several entries, each as
    /// `SUBJECT: TEXT`.
    pub general_notes: Vec<String>,
    /// The general notes, followed by the notes on environment variables and on each entry.
    pub notes: Vec<String>,
    /// The environment variables that the entries use in the source.
    pub variables: BTreeSet<String>,
    /// The number of the source's entries that were not converted.
    pub left_out: usize,
}

#[derive(Debug, Default)]
pub(crate) struct Report {
    tool: &'static str,
    drafts: Vec<Draft>,
    domains: Domains,
    pub(crate) pages: Vec<Page>,
    left_out: Vec<String>,
    /// The notes that belong to no single entry.
    notes: Vec<String>,
    /// The same notes, to find repetitions.
    noted: BTreeSet<String>,
}

impl Report {
    pub(crate) fn new(tool: &'static str) -> Self {
        Self { tool, ..Self::default() }
    }

    pub(crate) fn note(&mut self, subject: &str, text: &str) {
        let note = plain_line(&format!("{subject}: {text}"));
        if self.noted.insert(note.clone()) {
            self.notes.push(note);
        }
    }

    pub(crate) fn leave_out(&mut self, title: &str, reason: &str) {
        self.left_out.push(plain_line(&format!("{title}: left out: {reason}")));
    }

    /// Converts the source's entry `title` with `fill`, or records why it is left out.
    pub(crate) fn add(&mut self, title: &str, fill: impl FnOnce(&mut Draft) -> Result<(), String>) {
        // Stop early, as `finish` rejects such a source anyway.
        if self.is_overfull() {
            return;
        }
        let mut draft = Draft::titled(title);
        match fill(&mut draft) {
            Ok(()) => {
                self.domains.add(&draft);
                self.drafts.extend((!draft.is_only_domain).then_some(draft));
            }
            Err(reason) => self.leave_out(title, &reason),
        }
    }

    const fn is_overfull(&self) -> bool {
        self.drafts.len() + self.left_out.len() > MAX_ENTRIES
    }

    /// Names and returns the drafts that `parser` accepts. The others are left out.
    fn accepted(&mut self, parser: Parser<'_>) -> Vec<Draft> {
        let (mut drafts, mut names, mut enabled) = (Vec::new(), Names::default(), 0);
        for mut draft in std::mem::take(&mut self.drafts) {
            draft.read_whole_body();
            draft.spare_mysql();
            draft.name = TRIAL.into();
            if let Err(reason) = validate(parser, draft.kind, &draft.toml(Purpose::Trial)) {
                self.leave_out(&draft.title, &reason);
                continue;
            }
            draft.take_name(names.next(&draft), self.tool);
            enabled += usize::from(draft.kind == Kind::Check && !draft.is_disabled);
            if draft.kind == Kind::Check && !draft.is_disabled && enabled > MAX_CHECKS {
                draft.disable(&format!("support for more than {MAX_CHECKS} checks"));
            }
            drafts.push(draft);
        }
        drafts
    }

    /// Adds one note for each difference, with the entries to which it applies.
    fn note_differences(&mut self, drafts: &[Draft]) {
        let mut names = BTreeMap::<_, Vec<&str>>::new();
        for draft in drafts {
            for difference in &draft.differences {
                names.entry(difference).or_default().push(&draft.name);
            }
        }
        for (difference, names) in names {
            self.notes.push(format!("{difference}. Applies to {}", names.join(", ")));
        }
        if drafts.iter().any(|draft| draft.kind == Kind::Check) {
            self.note(
                "all checks",
                "the checker sends its own User-Agent, speaks HTTP/1.1 and TLS 1.2 or newer, and \
                 raises an alert before a certificate expires",
            );
        }
    }

    /// Validates the drafts with `parser`, and renders the files.
    ///
    /// # Errors
    /// When the source is too large, or `parser` rejects the result.
    pub(crate) fn finish(mut self, parser: Parser<'_>) -> Result<Converted, String> {
        self.drafts.extend(std::mem::take(&mut self.domains).into_drafts());
        if self.is_overfull() {
            return Err(format!("it has more than {MAX_ENTRIES} entries; divide it"));
        }
        let drafts = self.accepted(parser);
        self.note_differences(&drafts);
        let Self { tool, left_out, notes, mut pages, .. } = self;
        let general_notes = [&*left_out, &notes].concat();
        let mut notes = general_notes.clone();
        let variables = drafts.iter().flat_map(|draft| draft.variables.clone()).collect();
        let needed: BTreeSet<_> =
            drafts.iter().flat_map(|it| it.needed_variables.clone()).collect();
        if !needed.is_empty() {
            let names = Vec::from_iter(needed).join(", ");
            notes.push(plain_line(&format!("environment variables: set {names}, as for {tool}")));
        }
        let file = |kind: Kind| {
            let drafts = || drafts.iter().filter(|draft| draft.kind == kind);
            let enabled = drafts().filter(|draft| !draft.is_disabled);
            let trial: String = enabled.map(|draft| draft.toml(Purpose::Trial)).collect();
            validate(parser, kind, &trial).map_err(|reason| format!("{REJECTED}: {reason}"))?;
            let comment = |line: &String| format!("# {}\n", plain_line(line));
            let mut toml = format!("# Imported from {tool}.\n");
            toml.extend(notes.iter().map(comment));
            for draft in drafts() {
                toml.push('\n');
                toml.extend(draft.comments.iter().chain(&draft.notes).map(comment));
                toml += &draft.toml(Purpose::Output);
            }
            Ok::<_, String>(toml)
        };
        let (toml, jobs_toml) = (file(Kind::Check)?, file(Kind::Job)?);
        let entries: Vec<_> = drafts.iter().map(Draft::entry).collect();
        for Entry { name, notes: entry_notes, .. } in &entries {
            notes.extend(entry_notes.iter().map(|note| format!("{name}: {note}")));
        }
        let names = drafts
            .iter()
            .filter_map(|draft| {
                let prefix = if draft.kind == Kind::Job { jobs::PREFIX } else { "" };
                Some((draft.source_id.as_deref()?, [prefix, &draft.name].concat()))
            })
            .collect();
        pages.iter_mut().for_each(|page| page.resolve(&names));
        notes.extend(pages.iter().flat_map(Page::named_notes));
        let left_out = left_out.len();
        Ok(Converted {
            tool,
            toml,
            jobs_toml,
            entries,
            pages,
            general_notes,
            notes,
            variables,
            left_out,
        })
    }
}

/// Assigns unique names. Checks and jobs share one namespace, so that a note refers to only one
/// entry.
#[derive(Default)]
struct Names {
    taken: BTreeSet<String>,
    /// The last number that was appended to each stem.
    numbers: BTreeMap<String, usize>,
}

impl Names {
    fn next(&mut self, draft: &Draft) -> String {
        // Remove symbols first, as transliteration would spell out an emoji.
        let letters = draft.title.replace(|it: char| !it.is_ascii() && !it.is_alphanumeric(), " ");
        let title = deunicode::deunicode_with_tofu(&letters, " ").to_ascii_lowercase();
        let words = title.split(|it: char| !it.is_ascii_alphanumeric() && !"_.".contains(it));
        let words: Vec<_> =
            words.map(|it| it.trim_matches('.')).filter(|it| !it.is_empty()).collect();
        let mut stem = if words.is_empty() { draft.kind.key().into() } else { words.join("-") };
        stem.truncate(MAX_NAME);
        let number = self.numbers.entry(stem.clone()).or_default();
        loop {
            *number += 1;
            let end = if *number == 1 { String::new() } else { format!("-{number}") };
            let name = format!("{}{end}", &stem[..stem.len().min(MAX_NAME - end.len())]);
            if self.taken.insert(name.clone()) {
                return name;
            }
        }
    }
}

fn validate(parser: Parser<'_>, kind: Kind, text: &str) -> Result<(), String> {
    // Leave out the file name and the line, which refer to a text that nobody sees.
    parser(kind, TRIAL, text).map_err(|error| error.reason())
}

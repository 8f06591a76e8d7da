//! Collects the results as Markdown tables, prints them, and writes them into
//! `docs/internals/benchmarks.md`.

use std::io::Write as _;
use std::path::PathBuf;

use anyhow::Context as _;

/// The template of the document. It has a placeholder `{machine}`, and one for each benchmark, such
/// as `{tracker}`.
const TEMPLATE: &str = include_str!("benchmarks.md");

/// Marks the end of each table in the document. A comment with the benchmark's name marks its
/// start.
const END: &str = "<!-- end -->";

#[derive(Debug, Default)]
pub(crate) struct Report {
    parts: Vec<Part>,
}

/// The table of one benchmark.
#[derive(Debug)]
struct Part {
    name: String,
    rows: Vec<Row>,
}

/// One result in a table.
#[derive(Debug, Default)]
pub(crate) struct Row {
    /// What was measured.
    pub(crate) label: String,
    /// The result of our program.
    pub(crate) ours: String,
    /// The result of the baseline; empty without one.
    pub(crate) bare: String,
    /// The ratio of our result to the baseline's.
    pub(crate) ratio: Option<f64>,
    /// The target, and whether it is met.
    pub(crate) target: Option<(&'static str, bool)>,
}

impl Report {
    /// Starts the table of the benchmark `name`. The following rows are added to it.
    pub(crate) fn begin(&mut self, name: &str) {
        self.parts.push(Part { name: name.to_owned(), rows: Vec::new() });
    }

    pub(crate) fn add(&mut self, row: Row) {
        say(&format!("  {}", row.line()));
        if let Some(part) = self.parts.last_mut() {
            part.rows.push(row);
        }
    }

    pub(crate) fn print(&self) -> anyhow::Result<()> {
        for part in &self.parts {
            writeln!(std::io::stdout(), "{}", part.table()).context("cannot print the table")?;
        }
        Ok(())
    }

    /// Writes docs/internals/benchmarks.md. The tables of benchmarks that did not run stay as they
    /// are.
    pub(crate) fn write(&self, names: &[String], hardware: &str) -> anyhow::Result<()> {
        let package = std::env::var("CARGO_MANIFEST_DIR")
            .unwrap_or_else(|_| env!("CARGO_MANIFEST_DIR").to_owned());
        let path = PathBuf::from(package).join("../../docs/internals/benchmarks.md");
        let before = std::fs::read_to_string(&path).unwrap_or_default();
        let mut text = TEMPLATE.replace("{machine}", hardware);
        for name in names {
            let begin = format!("<!-- {name} -->");
            let measured =
                self.parts.iter().find(|part| part.name == *name && !part.rows.is_empty());
            let table = match measured {
                Some(part) => part.table_without_targets(),
                None => between(&before, &begin, END).unwrap_or("Not measured yet.").to_owned(),
            };
            text = text
                .replace(&format!("{{{name}}}"), &format!("{begin}\n\n{}\n{END}", table.trim()));
        }
        std::fs::write(&path, text).with_context(|| format!("cannot write {}", path.display()))
    }
}

impl Part {
    fn table(&self) -> String {
        let mut table =
            "| figure | measured | baseline | ratio | target | |\n|---|---|---|---|---|---|\n"
                .to_owned();
        for row in &self.rows {
            table.push_str(&row.line());
            table.push('\n');
        }
        table
    }

    fn table_without_targets(&self) -> String {
        let rows: String = self.rows.iter().map(|row| row.cells() + "\n").collect();
        format!("| figure | measured | baseline | ratio |\n|---|---|---|---|\n{rows}")
    }
}

/// The part of `text` between `begin` and the next `end`.
fn between<'a>(text: &'a str, begin: &str, end: &str) -> Option<&'a str> {
    let (_, rest) = text.split_once(begin)?;
    Some(rest.split_once(end)?.0)
}

impl Row {
    fn cells(&self) -> String {
        let Self { label, ours, bare, ratio, .. } = self;
        let ratio = ratio.map(|ratio| format!("{ratio:.2}")).unwrap_or_default();
        format!("| {label} | {ours} | {bare} | {ratio} |")
    }

    fn line(&self) -> String {
        let (target, verdict) = match self.target {
            Some((target, true)) => (target, "met"),
            Some((target, false)) => (target, "**missed**"),
            None => ("", ""),
        };
        format!("{} {target} | {verdict} |", self.cells())
    }
}

/// Reports progress on standard error.
#[expect(clippy::print_stderr, reason = "the progress of a benchmark")]
pub(crate) fn say(line: &str) {
    eprintln!("{line}");
}

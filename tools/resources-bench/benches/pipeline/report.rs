//! Collects the results as Markdown tables, prints them, and writes them into
//! `docs/internals/benchmarks.md`.

use std::collections::BTreeMap;
use std::io::Write as _;
use std::path::PathBuf;

use anyhow::Context as _;

/// The template of the document. A line such as `{tracker}` stands for the table of that name, and
/// `{machine}` for the description of the run.
const TEMPLATE: &str = include_str!("benchmarks.md");

/// Marks the end of each placeholder's text in the document. A comment with the placeholder's name
/// marks its start.
const END: &str = "<!-- end -->";

/// Whether the target that the text describes is met.
type Target = (&'static str, bool);

#[derive(Debug, Default)]
pub(crate) struct Report {
    /// The benchmark that runs, whose name is also that of its table.
    benchmark: String,
    /// The lines of each table, by its name.
    tables: BTreeMap<String, Vec<String>>,
    missed_targets: Vec<String>,
}

/// One figure, perhaps beside that of a baseline.
#[derive(Debug, Default)]
pub(crate) struct Row {
    label: String,
    ours: String,
    baseline: String,
    ratio: String,
    target: Option<Target>,
}

impl Row {
    pub(crate) fn of(label: impl Into<String>, ours: impl Into<String>) -> Self {
        Self { label: label.into(), ours: ours.into(), ..Self::default() }
    }

    /// Shows both values with as many `decimals`, and their ratio.
    pub(crate) fn compare(
        label: impl Into<String>,
        [ours, baseline]: [f64; 2],
        decimals: usize,
        unit: &str,
    ) -> Self {
        let show = |value: f64| format!("{value:.decimals$} {unit}");
        Self { baseline: show(baseline), ..Self::of(label, show(ours)) }.with_ratio(ours / baseline)
    }

    pub(crate) fn with_ratio(self, ratio: f64) -> Self {
        Self { ratio: format!("{ratio:.2}"), ..self }
    }

    pub(crate) fn with_target(self, target: &'static str, is_met: bool) -> Self {
        Self { target: Some((target, is_met)), ..self }
    }
}

impl Report {
    /// Starts the benchmark `name`, to whose table the following rows are added.
    pub(crate) fn begin(&mut self, name: &str) {
        name.clone_into(&mut self.benchmark);
    }

    pub(crate) fn add(&mut self, row: Row) {
        let Row { label, ours, baseline, ratio, target } = row;
        self.check(&label, target);
        let columns = ["Figure", "Measured", "Baseline", "Ratio"];
        self.add_cells(&self.benchmark.clone(), columns, [label, ours, baseline, ratio]);
    }

    /// Adds `row`, whose baseline is `peer`, to the table at the top of the document.
    pub(crate) fn add_headline(&mut self, peer: &str, row: Row) {
        let Row { label, ours, baseline, ratio, .. } = row;
        let columns = ["Figure", "Resources", "Peer", "Its figure", "Ratio"];
        self.add_cells("headline", columns, [label, ours, peer.to_owned(), baseline, ratio]);
    }

    /// Adds a row to any table. Its first cell identifies the row.
    pub(crate) fn add_cells<const N: usize>(
        &mut self,
        table: &str,
        columns: [&str; N],
        cells: [String; N],
    ) {
        let head = || vec![format!("| {} |", columns.join(" | ")), "|---".repeat(N) + "|"];
        let line = format!("| {} |", cells.join(" | "));
        say(&format!("  {line}"));
        self.tables.entry(table.to_owned()).or_insert_with(head).push(line);
    }

    /// Records the target of the figure `label` if it is missed.
    pub(crate) fn check(&mut self, label: &str, target: Option<Target>) {
        if let Some((target, false)) = target {
            self.missed_targets.push(format!("- {}: {label}: {target}", self.benchmark));
        }
    }

    pub(crate) fn print(&self) -> std::io::Result<()> {
        let mut output = std::io::stdout();
        for (name, lines) in &self.tables {
            writeln!(output, "## {name}\n\n{}\n", lines.join("\n"))?;
        }
        if !self.missed_targets.is_empty() {
            writeln!(output, "## Missed targets\n\n{}", self.missed_targets.join("\n"))?;
        }
        Ok(())
    }

    /// Writes docs/internals/benchmarks.md. It keeps the rows that were not measured again only if
    /// they are from the same `machine`, which includes the commit.
    pub(crate) fn write(&self, machine: &str) -> anyhow::Result<()> {
        let package = std::env::var("CARGO_MANIFEST_DIR")
            .unwrap_or_else(|_| env!("CARGO_MANIFEST_DIR").to_owned());
        let path = PathBuf::from(package).join("../../docs/internals/benchmarks.md");
        let mut before = std::fs::read_to_string(&path).unwrap_or_default();
        if filled_in(&before, "machine").trim() != machine {
            before.clear();
        }
        let fill = |line: &str| {
            let Some(name) = line.strip_prefix('{').and_then(|rest| rest.strip_suffix('}')) else {
                return format!("{line}\n");
            };
            let text = match name {
                "machine" => machine.to_owned(),
                _ => self.table(name, filled_in(&before, name)),
            };
            format!("<!-- {name} -->\n\n{text}\n{END}\n")
        };
        std::fs::write(&path, TEMPLATE.lines().map(fill).collect::<String>())
            .with_context(|| format!("cannot write {}", path.display()))
    }

    /// The table `name`: the rows of `before`, replaced or followed by those of this run.
    fn table(&self, name: &str, before: &str) -> String {
        let mut lines: Vec<_> = before.lines().filter(|line| line.starts_with('|')).collect();
        for line in self.tables.get(name).into_iter().flatten() {
            let first_cell = line.split('|').nth(1);
            match lines.iter_mut().find(|old| old.split('|').nth(1) == first_cell) {
                Some(old) => *old = line,
                None => lines.push(line),
            }
        }
        if lines.is_empty() { "Not measured.".to_owned() } else { lines.join("\n") }
    }
}

/// The text that `document` has for the placeholder `name`.
fn filled_in<'a>(document: &'a str, name: &str) -> &'a str {
    let rest = document.split_once(&format!("<!-- {name} -->")).map(|(_, rest)| rest);
    rest.and_then(|rest| rest.split(END).next()).unwrap_or_default()
}

/// Reports progress on standard error.
#[expect(clippy::print_stderr, reason = "the progress of a benchmark")]
pub(crate) fn say(line: &str) {
    eprintln!("{line}");
}

//! Converts the settings of Uptime Kuma, Gatus, healthchecks and blackbox_exporter into checks and
//! jobs.
//!
//! Each converter takes the keys that it understands out of the source, and every remaining key
//! gets a note. So a key from a newer version is never dropped silently. Notes name keys, but never
//! a value that may be a secret.
//!
//! This is a separate crate so that the checker needs neither YAML nor SQLite. The web server links
//! this crate but not the checker or the observer, so this crate does not depend on them. A caller
//! that does link them can pass their parsers as a [`Parser`], to validate the result.

mod blackbox;
mod domains;
mod draft;
mod entry;
mod fields;
mod gatus;
mod healthchecks;
mod kuma;
mod page;
mod report;
mod upload;
mod value;
mod yaml;

use std::fs::File;
use std::io::Read as _;
use std::path::{Path, PathBuf};

use resources_service::{Failure, read_text};

pub use self::entry::{Entry, Kind};
pub use self::page::{Page, pages_toml};
use self::report::Report;
pub use self::report::{Converted, Parser};
pub use self::upload::Upload;

/// The targets for a blackbox_exporter, whose own configuration has none.
#[derive(Debug, Clone, Default)]
pub struct Targets {
    /// The module for targets that do not name one. Targets of other modules are left out.
    pub module: Option<String>,
    /// A file with a plain list, `file_sd_configs` groups, or a Prometheus configuration.
    pub file: Option<PathBuf>,
    /// The targets that were named on the command line.
    pub named: Vec<String>,
}

/// Detects the format of `path`, and converts it. A directory is read as a Gatus configuration.
///
/// # Errors
/// When a file cannot be read or has no known format, or when `targets` do not apply to it.
pub fn convert(path: &Path, targets: &Targets, parser: Parser<'_>) -> Result<Converted, Failure> {
    let converted = read(path, Some(targets)).and_then(|report| report.finish(parser));
    converted.map_err(|reason| Failure::settings(format_args!("{}: {reason}", path.display())))
}

/// Converts the file at `path`. `targets` is `None` for an upload, which cannot have any.
fn read(path: &Path, targets: Option<&Targets>) -> Result<Report, String> {
    let report = if is_database(path) {
        kuma::convert(path)?
    } else if path.is_dir() {
        gatus::convert(gatus::read_directory(path)?)
    } else {
        return convert_text(&read_text(path).map_err(|error| error.to_string())?, targets);
    };
    without_targets(report, targets)
}

fn convert_text(text: &str, targets: Option<&Targets>) -> Result<Report, String> {
    if let Some(report) = healthchecks::convert(text) {
        return without_targets(report, targets);
    }
    let mut source = gatus::Source::default();
    let documents = source.add(text)?;
    let has = |key: &str| documents.iter().any(|document| document.get(key).is_some());
    if let Some(file) = source.finish() {
        without_targets(gatus::convert(file), targets)
    } else if has("modules") {
        let targets = targets.ok_or(
            "the file of blackbox_exporter has no targets; use `resources check import` with \
             --targets",
        )?;
        blackbox::convert(&yaml::parse(text)?, targets)
    } else if has("scrape_configs") {
        Err("this is a configuration of Prometheus; give `resources check import` the file of \
             blackbox_exporter, and this one with --targets"
            .into())
    } else if has("monitorList") {
        Err("this is an export of Uptime Kuma; use its database, kuma.db".into())
    } else {
        Err("this is not a configuration of Gatus (with `endpoints`) or blackbox_exporter (with \
             `modules`), a list from healthchecks (with `checks`), or a database of Uptime Kuma \
             (kuma.db)"
            .into())
    }
}

fn without_targets(report: Report, targets: Option<&Targets>) -> Result<Report, String> {
    if targets.is_some_and(|it| it.module.is_some() || it.file.is_some() || !it.named.is_empty()) {
        return Err("--module, --targets and TARGET are only for blackbox_exporter".into());
    }
    Ok(report)
}

/// Creates a private directory for copies of other tools' files, which contain secrets.
fn private_directory() -> std::io::Result<tempfile::TempDir> {
    let mut builder = tempfile::Builder::new();
    #[cfg(unix)]
    builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o700));
    builder.prefix("resources-import-").tempdir()
}

fn is_database(file: &Path) -> bool {
    let mut head = [0; 16];
    // Do not peek into a pipe, which can be read only once.
    file.is_file()
        && File::open(file).and_then(|mut file| file.read_exact(&mut head)).is_ok()
        && head == *b"SQLite format 3\0"
}

/// Parses arbitrary text in each of the supported formats. For fuzzing only; may change at any
/// time.
#[doc(hidden)]
pub fn fuzz(text: &str, parser: Parser<'_>) {
    let conditions = serde_json::json!(text.lines().collect::<Vec<_>>());
    let endpoint = format!("endpoints: [{{url: 'http://localhost', conditions: {conditions}}}]");
    let named = Targets { named: vec!["localhost:1".into()], ..Targets::default() };
    let job =
        serde_json::json!({"checks": [{"name": text, "schedule": text, "grace": 1}]}).to_string();
    for (text, targets) in [(text, None), (text, Some(&named)), (&endpoint, None), (&job, None)] {
        if let Err(error) = convert_text(text, targets).and_then(|report| report.finish(parser)) {
            assert!(!error.starts_with(report::REJECTED), "{error}");
        }
    }
    blackbox::fuzz_targets(text);
}

#[cfg(test)]
mod tests;

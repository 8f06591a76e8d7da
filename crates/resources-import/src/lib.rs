//! Converts the settings of Gatus, blackbox_exporter and Uptime Kuma into a file of checks.
//!
//! A converter takes the keys that it understands out of the source, and each key that is left gets a
//! note. So a key of a newer version is never dropped silently. Notes name keys, and no value that may be
//! a secret.
//!
//! A crate of its own, so that the checker needs neither YAML nor SQLite.

mod blackbox;
mod draft;
mod fields;
mod gatus;
mod kuma;
mod report;
mod value;
mod yaml;

use std::fs::File;
use std::io::Read as _;
use std::path::{Path, PathBuf};

use resources_service::{Failure, read_text};

pub use self::report::Converted;

/// The targets of a blackbox_exporter, whose own file has none.
#[derive(Debug, Clone, Default)]
pub struct Targets {
    /// The module of targets that name none. Targets of other modules are left out.
    pub module: Option<String>,
    /// A plain list, a file of `file_sd_configs`, or the configuration of Prometheus.
    pub file: Option<PathBuf>,
    /// Targets of the command line.
    pub named: Vec<String>,
}

/// Recognises the format of `file`, and converts it.
///
/// # Errors
/// When a file cannot be read or has no known format, or when `targets` do not fit it.
pub fn convert(file: &Path, targets: &Targets) -> Result<Converted, Failure> {
    let in_file = |reason: String| Failure::settings(format_args!("{}: {reason}", file.display()));
    if is_database(file) {
        targets.refuse("Uptime Kuma").and_then(|()| kuma::convert(file)?.finish()).map_err(in_file)
    } else {
        let text = read_text(file).map_err(|error| in_file(error.to_string()))?;
        convert_text(&text, targets).map_err(in_file)
    }
}

fn convert_text(text: &str, targets: &Targets) -> Result<Converted, String> {
    // Only Gatus has variables, and they need not be valid YAML.
    let marked = yaml::parse(&gatus::mark_variables(text))?;
    let has = |key: &str| marked.get(key).is_some();
    if has("modules") {
        blackbox::convert(&yaml::parse(text)?, targets)?.finish()
    } else if ["endpoints", "external-endpoints", "services", "suites"].into_iter().any(has) {
        targets.refuse("Gatus")?;
        gatus::convert(marked).finish()
    } else if has("scrape_configs") {
        Err("this is a configuration of Prometheus; name it with --targets, and the file of \
             blackbox_exporter here"
            .into())
    } else if has("monitorList") {
        Err("this is an export of Uptime Kuma; name its database, kuma.db".into())
    } else {
        Err("this is no configuration of Gatus (with `endpoints`) or blackbox_exporter (with \
             `modules`), and no database of Uptime Kuma (kuma.db)"
            .into())
    }
}

impl Targets {
    fn refuse(&self, tool: &str) -> Result<(), String> {
        if self.module.is_some() || self.file.is_some() || !self.named.is_empty() {
            return Err(format!(
                "a file of {tool} has its own targets; --module, --targets and TARGET are only for \
                 blackbox_exporter"
            ));
        }
        Ok(())
    }
}

fn is_database(file: &Path) -> bool {
    let mut head = [0; 16];
    // A pipe can be read only once.
    file.is_file()
        && File::open(file).and_then(|mut file| file.read_exact(&mut head)).is_ok()
        && head == *b"SQLite format 3\0"
}

/// Reads `text` as each kind of text of the other tools. For fuzzing only; may change at any time.
#[doc(hidden)]
pub fn fuzz(text: &str) {
    let conditions = serde_json::json!(text.lines().collect::<Vec<_>>());
    let endpoint = format!("endpoints: [{{url: 'http://localhost', conditions: {conditions}}}]");
    let named = Targets { named: vec!["localhost:1".into()], ..Targets::default() };
    let none = Targets::default();
    for (text, targets) in [(text, &none), (text, &named), (&endpoint, &none)] {
        if let Err(error) = convert_text(text, targets) {
            assert!(!error.starts_with(report::REFUSED), "{error}");
        }
    }
    blackbox::fuzz_targets(text);
}

#[cfg(test)]
mod tests;

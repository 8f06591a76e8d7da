//! Implements `resources check import`, which converts another monitor's settings into checks and
//! jobs.

use std::fs::File;
use std::io::{self, ErrorKind, Write as _};
use std::path::{Path, PathBuf};

use clap::Args;
use resources_checker::ChecksFile;
use resources_core::service::Failure;
use resources_core::service::settings_file::SettingsFileError;
use resources_import::{Converted, Kind, Page, Targets, pages_toml};
use resources_observer::alerts::Rules;
use resources_web::StatusPages;

use crate::output::{print, printable};

/// Import checks and jobs from Uptime Kuma, Gatus, healthchecks or blackbox_exporter.
///
/// Writes a checks file, and with --jobs the jobs for the rules file. Everything that is omitted or
/// changes its meaning is listed, as comments and on standard error. No target is contacted. The
/// results contain the secrets of FILE. The exit code is 1 if nothing was written.
#[derive(Debug, Args)]
pub(super) struct ImportArgs {
    /// The kuma.db of Uptime Kuma, which may be running; the configuration of Gatus, also as a
    /// directory; the JSON list of healthchecks; or the configuration of blackbox_exporter.
    #[arg(value_name = "FILE")]
    file: PathBuf,

    /// For blackbox_exporter: a target, as Prometheus would pass it.
    #[arg(value_name = "TARGET")]
    target: Vec<String>,

    /// For blackbox_exporter: the module. Targets that use another module are skipped.
    #[arg(long, value_name = "NAME")]
    module: Option<String>,

    /// For blackbox_exporter: a file with one target per line, a `file_sd_configs` file, or the
    /// Prometheus configuration.
    #[arg(long, value_name = "FILE")]
    targets: Option<PathBuf>,

    /// Write the checks to a new file that only you can read, instead of standard output.
    #[arg(long, value_name = "FILE")]
    output: Option<PathBuf>,

    /// Write push monitors and other jobs to a new file that only you can read. Append it to the
    /// rules file.
    #[arg(long, value_name = "FILE")]
    jobs: Option<PathBuf>,

    /// Write the status pages of Uptime Kuma to a new file. They become public when you use it as
    /// the hub's status page file.
    #[arg(long, value_name = "FILE")]
    status_pages: Option<PathBuf>,
}

pub(super) fn run(args: &ImportArgs) -> Result<(), Failure> {
    let targets = Targets {
        module: args.module.clone(),
        file: args.targets.clone(),
        named: args.target.clone(),
    };
    let Converted { tool, toml, jobs_toml, entries, pages, mut notes, left_out, .. } =
        resources_import::convert(&args.file, &targets, &parse)?;
    let jobs = entries.iter().filter(|entry| entry.kind == Kind::Job).count();
    let checks = entries.len() - jobs;
    let jobs_file = args.jobs.as_ref().filter(|_| jobs > 0);
    let pages_file = args.status_pages.as_ref().filter(|_| !pages.is_empty());
    let page_count = pages.len();
    let pages_toml =
        pages_file.map(|_| valid_pages(pages, &mut notes)).transpose()?.unwrap_or_default();
    let mut written = Vec::new();
    let mut write = || {
        for (path, text) in [(jobs_file, &jobs_toml), (pages_file, &pages_toml)] {
            path.map_or(Ok(()), |path| write_new(path, text))?;
            written.extend(path);
        }
        match &args.output {
            _ if checks == 0 => Ok(()),
            Some(path) => write_new(path, &toml),
            None => print(&toml),
        }
    };
    // If one file cannot be written, delete the others too. Existing files are never replaced, so
    // they would make the next attempt fail.
    write().inspect_err(|_| written.iter().for_each(|path| drop(std::fs::remove_file(path))))?;
    let mut lines: String = notes.iter().map(|note| printable(note) + "\n").collect();
    let disabled = entries.iter().filter(|entry| entry.is_disabled).count();
    lines += &format!(
        "{tool}: {} converted, {disabled} of them disabled; {left_out} skipped\n",
        entries.len()
    );
    if jobs > 0 && jobs_file.is_none() {
        lines += &format!(
            "Jobs not written: {jobs}. They belong in the rules file; add --jobs jobs.toml to get them.\n"
        );
    }
    if page_count > 0 && pages_file.is_none() {
        lines += &format!(
            "Status pages not written: {page_count}. Add --status-pages status.toml to get them.\n"
        );
    }
    // A failure here loses nothing, as the files contain the same notes.
    io::stderr().write_all(lines.as_bytes()).ok();
    if checks == 0 && written.is_empty() {
        return Err(failure!(
            "{} has no check that can be converted, so nothing was written",
            args.file.display()
        ));
    }
    Ok(())
}

/// The settings file of `pages`. One that the web server would reject is only in its comments, and is
/// named in `notes`.
fn valid_pages(pages: Vec<Page>, notes: &mut Vec<String>) -> Result<String, Failure> {
    let text_of = |pages: &[Page]| pages_toml(pages).map_err(Failure::failed);
    let (mut valid, mut comments) = (Vec::new(), String::new());
    for page in pages {
        valid.push(page);
        let Err(error) = StatusPages::parse("", &text_of(&valid)?) else { continue };
        let rejected = valid.split_off(valid.len() - 1);
        let note = format!("status page {}: left out: {}", rejected[0].name, error.reason());
        let lines = format!("{}\n{}", printable(&note), text_of(&rejected)?);
        comments.extend(lines.lines().map(|line| format!("# {line}\n")));
        notes.push(note);
    }
    Ok(comments + &text_of(&valid)?)
}

fn parse(kind: Kind, path: &str, text: &str) -> Result<(), SettingsFileError> {
    match kind {
        Kind::Check => ChecksFile::parse_checks(path, text).map(drop),
        Kind::Job => Rules::parse(path, text).map(drop),
    }
}

fn write_new(path: &Path, text: &str) -> Result<(), Failure> {
    let mut options = File::options();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    let name = path.display();
    let cannot = |error: io::Error| match error.kind() {
        ErrorKind::AlreadyExists => {
            failure!("{name} exists and is not replaced; name a new file")
        }
        _ => failure!("cannot write {name}: {error}"),
    };
    let mut file = options.write(true).create_new(true).open(path).map_err(cannot)?;
    file.write_all(text.as_bytes()).and_then(|()| file.sync_all()).map_err(|error| {
        // Delete the partial file, which might parse as a valid one.
        std::fs::remove_file(path).ok();
        cannot(error)
    })
}

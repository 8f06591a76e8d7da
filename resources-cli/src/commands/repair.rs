//! Implements `resources repair`, which finds damaged databases and rebuilds each from the rows
//! that are still readable.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::SystemTime;

use clap::Args;
use resources_core::service::{Failure, Unit};
use resources_model::quantity::counted;
use resources_model::text::Word;
use resources_store::OpenError;
use resources_store::repair::{DatabaseKind, Repaired};

use crate::output::print;

const WEB: &str = "resources-web";
const OBSERVER: &str = "resources-observer";

/// Repair damaged databases.
///
/// This covers history, users and the observer's state. Each file is read completely. A damaged
/// file is replaced by a new one with the rows that can still be read, and is kept as
/// `FILE.damaged-TIME`. The output says what was lost.
///
/// As root on a hub, it finds the files itself and stops each service only while its file is
/// repaired. Elsewhere, stop the program first.
#[derive(Debug, Args)]
pub(crate) struct RepairArgs {
    /// The files to examine; by default those of this host's services.
    #[arg(value_name = "FILE")]
    files: Vec<PathBuf>,

    /// Only examine the files. The exit code is 1 if one is damaged.
    #[arg(long)]
    check: bool,
}

/// A database file, and the local service that uses it.
#[derive(Debug, Clone)]
struct Database {
    path: PathBuf,
    kind: &'static DatabaseKind,
    service: Option<&'static str>,
}

pub(crate) fn run(args: &RepairArgs) -> Result<(), Failure> {
    let databases = if args.files.is_empty() {
        service_databases()?
    } else {
        // Ignore errors here. Finding the services' databases needs root, but repairing one's own
        // files does not.
        let known = service_databases().unwrap_or_default();
        args.files.iter().map(|file| named(file, &known)).collect::<Result<_, _>>()?
    };
    if databases.is_empty() {
        return Err(settings_failure!(
            "no service of this host has a database; name the file, as in `resources repair \
             history.sqlite`",
        ));
    }
    let mut left = 0;
    for database in &databases {
        let name = format!("{} ({})", database.path.display(), database.kind.name);
        match examine_and_repair(database, &name, args.check) {
            Ok(is_sound) => left += usize::from(!is_sound),
            Err(error) => {
                left += 1;
                print(&format!("failed    {name}: {error}\n"))?;
            }
        }
    }
    match left {
        0 => Ok(()),
        _ => Err(failure!("found problems in {left} of {}", counted(databases.len(), "file"))),
    }
}

/// Examines one database, and repairs it unless `only_check` is set. Returns whether it is intact
/// afterwards.
fn examine_and_repair(database: &Database, name: &str, only_check: bool) -> Result<bool, Failure> {
    let path = resolve(&database.path)?;
    let Some(damage) = database.kind.examine(&path).map_err(Failure::failed)? else {
        return print(&format!("ok        {name}\n")).map(|()| true);
    };
    print(&format!("damaged   {name}: {}\n", resources_model::text::plain_line(&damage)))?;
    if only_check {
        return Ok(false);
    }
    let time =
        humantime::format_rfc3339_seconds(SystemTime::now()).to_string().replace(['-', ':'], "");
    let systemctl = |action| database.service.map_or(Ok(()), |service| systemctl(action, service));
    systemctl("stop")?;
    let repaired = database.kind.repair(&path, &time);
    let started = systemctl("start");
    let Repaired { kept, report } = repaired.map_err(|error| match error {
        OpenError::InUse { program, .. } => {
            failure!("the {program} uses it; stop that, and run this again")
        }
        error => Failure::failed(error),
    })?;
    let kept = format!(
        "kept the damaged file as {}; delete it when you no longer need it",
        kept.display()
    );
    let lines: String =
        report.iter().chain([&kept]).map(|line| format!("          {line}\n")).collect();
    print(&format!("repaired  {name}\n{lines}"))?;
    started.map(|()| true)
}

/// Resolves all symbolic links. A link to another user's file is rejected, so that a service cannot
/// trick root into replacing that file.
fn resolve(path: &Path) -> Result<PathBuf, Failure> {
    let file = path.canonicalize().map_err(Failure::failed)?;
    #[cfg(unix)]
    {
        use std::os::unix::fs::MetadataExt as _;
        let owner = |file: std::io::Result<std::fs::Metadata>| {
            file.map(|file| file.uid()).map_err(Failure::failed)
        };
        let link = owner(path.symlink_metadata())?;
        if link != 0 && link != owner(file.metadata())? {
            return Err(failure!(
                "it is a link to {}, which belongs to another user; name that file",
                file.display()
            ));
        }
    }
    Ok(file)
}

fn systemctl(action: &str, service: &str) -> Result<(), Failure> {
    match Command::new("systemctl").args([action, service]).status() {
        Ok(status) if status.success() => Ok(()),
        _ => Err(failure!("`systemctl {action} {service}` failed; run this as root")),
    }
}

/// Finds the databases that this host's web server and observer use.
fn service_databases() -> Result<Vec<Database>, Failure> {
    let [alerts, notifications] = resources_observer::DATABASES;
    let mut all = Vec::new();
    for (service, variable, default, ending, kind) in [
        (WEB, "RESOURCES_HISTORY", "history.sqlite", "", &resources_history::REPAIR),
        (WEB, "RESOURCES_USERS", resources_accounts::FILE_NAME, "", &resources_accounts::REPAIR),
        (OBSERVER, "RESOURCES_OBSERVER_STATE", "alerts.sqlite", "", alerts),
        (OBSERVER, "RESOURCES_OBSERVER_STATE", "alerts.sqlite", ".reactions", notifications),
    ] {
        // The Compose service `hub` has no systemd units, but mounts the volumes at the same paths.
        let unit = Unit::read(service)?;
        let is_file = |value: &&str| !value.is_empty() && Word::of(value) != Some(Word::On);
        let file = unit
            .as_ref()
            .and_then(|unit| unit.variable(variable))
            .filter(is_file)
            .unwrap_or(default);
        let path = Path::new("/var/lib").join(service).join(format!("{file}{ending}"));
        let denied = |error| settings_failure!("{}: {error}; run this as root", path.display());
        if path.try_exists().map_err(denied)? {
            all.push(Database { path, kind, service: unit.map(|_| service) });
        }
    }
    Ok(all)
}

/// Identifies the database in `file`. It is one of `known`, or else its kind is inferred from its
/// header or from neighbouring files.
fn named(file: &Path, known: &[Database]) -> Result<Database, Failure> {
    let real = file.canonicalize().map_err(|error| {
        let remedy = if error.kind() == std::io::ErrorKind::PermissionDenied {
            "; run this as root"
        } else {
            ""
        };
        settings_failure!("{}: {error}{remedy}", file.display())
    })?;
    if let Some(known) =
        known.iter().find(|one| one.path.canonicalize().is_ok_and(|path| path == real))
    {
        return Ok(known.clone());
    }
    let [alerts, notifications] = resources_observer::DATABASES;
    let kinds = [&resources_history::REPAIR, &resources_accounts::REPAIR, alerts, notifications];
    // If the header is damaged, the files that a service keeps next to its database reveal the
    // kind.
    let has = |ending: &str| real.with_added_extension(ending).exists();
    let by_neighbours = || match () {
        () if has("login-required") || has("login-off") => Some(&resources_accounts::REPAIR),
        () if !has("lock") => None,
        () if real.extension().is_some_and(|ending| ending == "reactions") => Some(notifications),
        () if has("reactions") => Some(alerts),
        () => Some(&resources_history::REPAIR),
    };
    let kind = kinds.into_iter().find(|kind| kind.is_kind_of(&real)).or_else(by_neighbours);
    let kind = kind.ok_or_else(|| {
        settings_failure!(
            "{}: this is not a Resources database; name the history file, the users file or the \
             observer's state file",
            file.display()
        )
    })?;
    Ok(Database { path: file.to_owned(), kind, service: None })
}

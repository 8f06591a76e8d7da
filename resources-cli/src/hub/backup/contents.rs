//! Finds the files that make up a hub, and copies them while the hub is running.
//!
//! A backup contains everything in the hub's own directories (see [`Root`]), and the files
//! elsewhere that its settings refer to. The manifest lists them all.
//!
//! A *shared directory* is one in which the web server and another service exchange the settings
//! that are made in the dashboard. The backup runs as root, and those unprivileged services can
//! write there at any time. So it copies only regular files with known names from such a directory,
//! and follows no symbolic links there.

use std::ffi::OsString;
use std::fs::{self, Metadata};
use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use resources_checker::{ChecksFile, DEFAULT_FILE};
use resources_core::service::reload::Format as _;
use resources_core::service::{Failure, Unit, read_text};
use resources_service::editing::{LOG_FILE, Part, read_shared};
use resources_service::hub_layout::FORMER_CA_KEY_FILE;
use resources_web::protocol::HostRequest;

use super::{Entry, Kind, Manifest, Owner};
use crate::hub::files::{cannot_read, list, name};
use crate::hub::paths::{CHECKER_SERVICE, COMPOSE_DIR, SERVICES};
use crate::hub::system::IdTable;

/// The directory of systemd drop-ins, which a restore in a container skips.
pub(crate) const DROP_IN_DIR: &str = "/etc/systemd";

/// The subdirectory of `/etc/resources` that holds the settings made in the dashboard.
const DASHBOARD_SETTINGS: &str = "settings";

/// The id of the checker's group in Compose. For a file with this group, the backup records the
/// owner and the group, so that the checker can still read the file after a restore.
const CHECKER_GROUP: u32 = 10003;

/// The environment variables that name settings files, which may be anywhere.
const SETTING_FILES: [&str; 11] = [
    "RESOURCES_CHECKS",
    "RESOURCES_HOSTS_FILE",
    "RESOURCES_STATUS_PAGE",
    "RESOURCES_RULES",
    "RESOURCES_DEFAULT_RULES",
    "RESOURCES_THRESHOLDS",
    "RESOURCES_TLS_CERTIFICATE",
    "RESOURCES_TLS_KEY",
    "RESOURCES_BROKER_CA_FILE",
    "RESOURCES_BROKER_CERT_FILE",
    "RESOURCES_BROKER_KEY_FILE",
];

/// The environment variables that name databases. A neighbouring file whose name starts with a
/// database's name belongs to that database.
const DATABASES: [&str; 3] = ["RESOURCES_OBSERVER_STATE", "RESOURCES_USERS", "RESOURCES_HISTORY"];

/// The suffixes of SQLite's log files. They are not backed up, because the snapshot that is taken
/// of a database already includes their content.
pub(super) const SQLITE_LOG_SUFFIXES: [&str; 3] = ["-wal", "-shm", "-journal"];

/// The suffixes that a restore uses for the new files that it has prepared (staged), and for the
/// old files that it has replaced. Inside a [`Root`], such files go into a subdirectory with the
/// suffix as its name. Elsewhere the suffix is appended to the file's name.
pub(super) const STAGED_SUFFIX: &str = ".restoring";
pub(crate) const REPLACED_SUFFIX: &str = ".replaced";

/// The suffixes of temporary files, which are not backed up.
const TRANSIENT: [&str; 5] = [".lock", ".new", ".reserve", STAGED_SUFFIX, REPLACED_SUFFIX];

/// A directory that contains only the hub's files, and is backed up and replaced as a whole.
#[derive(Debug, Clone)]
pub(crate) struct Root {
    pub(crate) path: PathBuf,
    /// Whether it is a service's state directory, whose files all belong to the directory's owner.
    pub(crate) is_state: bool,
}

/// The files that the services' systemd units and settings refer to, wherever they are.
pub(crate) fn files_named_by_units() -> Result<Vec<PathBuf>, Failure> {
    let mut files = Vec::new();
    for service in SERVICES {
        let Some(unit) = Unit::read(service)? else { continue };
        // Take the unit's drop-ins and environment files in `/etc`. Skip the `.service` file
        // itself, which the package installs on the new host.
        let is_unit = |file: &Path| file.extension().is_some_and(|end| end == "service");
        let is_operator_file = |file: &&PathBuf| file.starts_with("/etc") && !is_unit(file);
        files.extend(unit.files().iter().filter(is_operator_file).cloned());
        files.extend(SETTING_FILES.iter().filter_map(|variable| unit.path(variable)));
        let rules = unit.path("RESOURCES_RULES").or_else(|| unit.path("RESOURCES_DEFAULT_RULES"));
        let rules = rules.and_then(|rules| read_text(&rules).ok()).unwrap_or_default();
        let mut secrets = resources_observer::named_files(&rules);
        files.extend(unit.path("RESOURCES_STATUS_PAGE").iter().flat_map(|it| logo_paths(it)));
        if service == CHECKER_SERVICE {
            let checks = unit.path("RESOURCES_CHECKS");
            let checks = checks.unwrap_or_else(|| DEFAULT_FILE.into());
            let named = ChecksFile.named_files(&read_text(&checks).unwrap_or_default());
            secrets.extend(named.iter().filter_map(|file| Some(checks.parent()?.join(file))));
        }
        // Skip secrets in `/run`. They are systemd credentials, which systemd copies there from
        // their source files at each start.
        files.extend(secrets.into_iter().filter(|file| !file.starts_with("/run")));
        for database in DATABASES.iter().filter_map(|variable| unit.path(variable)) {
            let Some(dir) = database.parent().filter(|_| database.is_file()) else { continue };
            let belongs = |file: &PathBuf| name(file).starts_with(&*name(&database));
            files.extend(list(dir)?.into_iter().filter(belongs));
        }
    }
    Ok(files)
}

fn logo_paths(status_file: &Path) -> Vec<PathBuf> {
    let logos = resources_web::logo_files(&read_text(status_file).unwrap_or_default());
    logos.iter().filter_map(|logo| Some(status_file.parent()?.join(logo))).collect()
}

/// The settings files and certificates in the directory of `docker-compose.yml`. A configured file
/// outside of that directory is not backed up, and a warning says so.
pub(crate) fn files_of_project(
    project: &Path,
    environment: impl Fn(&str) -> Option<OsString>,
) -> Result<Vec<PathBuf>, Failure> {
    let in_project = |path: PathBuf, what: &str| {
        let file = path.canonicalize().ok().filter(|path| path.starts_with(project));
        if file.is_none() {
            tracing::warn!(
                "{what} is outside of the directory of docker-compose.yml; copy it, too"
            );
        }
        file
    };
    let named = |variable: &str| {
        in_project(project.join(environment(variable)?), &format!("the file in {variable}"))
    };
    let status = named("RESOURCES_STATUS_FILE");
    let logos = status.as_deref().map(logo_paths).unwrap_or_default();
    let logos = logos.into_iter().filter_map(|logo| in_project(logo, "a status page's logo"));
    let settings = ["RESOURCES_RULES_FILE", "RESOURCES_CHECKS_FILE", "RESOURCES_HOSTS_FILE"];
    let settings = settings.into_iter().filter_map(named).chain(status).chain(logos);
    let files = [".env", "docker-compose.override.yml"].map(|name| project.join(name));
    Ok(files.into_iter().chain(settings).chain(list(&project.join("tls"))?).collect())
}

/// Lists all files in `roots`, and the `named` files that lie outside of them.
pub(crate) fn entries(roots: &[Root], named: &[PathBuf]) -> Result<Vec<Entry>, Failure> {
    let mut finder =
        Finder { users: IdTable::users(), groups: IdTable::groups(), found: Vec::new() };
    for root in roots {
        finder.add_children(&root.path, root.is_state)?;
    }
    // Resolve the roots before comparing paths with them, because the services' state directories
    // are symbolic links.
    let real_roots: Vec<_> =
        roots.iter().filter_map(|root| root.path.canonicalize().ok()).collect();
    for path in named.iter().filter(|path| path.is_absolute() && is_wanted(path)) {
        let Ok(real) = path.canonicalize() else { continue };
        // Decide under which path the file is backed up. A symbolic link inside a root is already
        // listed as a link, so its target needs an entry of its own. A symbolic link elsewhere is
        // backed up as a regular file with the target's content.
        let is_link_in_root = roots.iter().any(|root| path.starts_with(&root.path));
        let is_as_written = !is_link_in_root && !path.iter().any(|part| part == "..");
        let path = if is_as_written { path } else { &real };
        let is_known = real_roots.iter().any(|root| real.starts_with(root))
            || finder.found.iter().any(|entry| entry.path == *path);
        let metadata = real.metadata().map_err(|error| cannot_read(path, &error))?;
        if metadata.is_file() && !is_known {
            // With Compose, record no owner for the operator's own files, because the operator may
            // have another user id on the new host. A restore gives such a file to the owner of its
            // directory.
            let dir = path.parent().and_then(|dir| dir.metadata().ok());
            let inherits_owner = path.starts_with(COMPOSE_DIR)
                && dir.is_some_and(|dir| dir.uid() == metadata.uid())
                && metadata.gid() != CHECKER_GROUP
                && !path.starts_with(Path::new(COMPOSE_DIR).join("tls"));
            finder.add(path, Kind::File, &metadata, inherits_owner);
        }
    }
    Ok(finder.found)
}

/// Whether a file belongs in a backup. Locks, SQLite's logs, temporary files, the marker of a hub
/// that is closed for a move, and a key that the hub's next start deletes do not.
fn is_wanted(path: &Path) -> bool {
    let name = name(path);
    // `resources repair` keeps damaged databases under such names.
    !name.contains(".damaged-")
        && !["lock", "closed", FORMER_CA_KEY_FILE].contains(&&*name)
        && !SQLITE_LOG_SUFFIXES.iter().chain(&TRANSIENT).any(|end| name.ends_with(end))
}

/// Collects the entries of a manifest while it walks the hub's directories.
struct Finder {
    users: IdTable,
    groups: IdTable,
    found: Vec<Entry>,
}

impl Finder {
    fn add_children(&mut self, dir: &Path, is_state: bool) -> Result<(), Failure> {
        for path in list(dir)?.iter().filter(|path| is_wanted(path)) {
            // Filter by name before reading the metadata, because a shared directory also holds the
            // web server's short-lived requests, which may be gone by now.
            if is_in_shared_dir(path) && !is_persistent(path) {
                continue;
            }
            let unreadable = |error| cannot_read(path, &error);
            let metadata = path.symlink_metadata().map_err(unreadable)?;
            if is_in_shared_dir(path) {
                self.add_shared(path, &metadata, dir)?;
            } else if metadata.is_dir() {
                self.add(path, Kind::Directory, &metadata, is_state);
                self.add_children(path, is_state)?;
            } else if metadata.is_file() {
                self.add(path, Kind::File, &metadata, is_state);
            } else if metadata.is_symlink() {
                self.add(
                    path,
                    Kind::Link(path.read_link().map_err(unreadable)?),
                    &metadata,
                    is_state,
                );
            }
        }
        Ok(())
    }

    /// Adds a file from a shared directory. The backup records the owner of its directory `dir`
    /// instead of the file's own, because the service that wrote the file will have another user id
    /// on the host where the backup is restored.
    fn add_shared(&mut self, path: &Path, found: &Metadata, dir: &Path) -> Result<(), Failure> {
        if found.is_file() {
            let dir = dir.metadata().map_err(|error| cannot_read(dir, &error))?;
            let (path, owner) = (path.to_owned(), Some(self.owner(&dir)));
            self.found.push(Entry { path, source: None, kind: Kind::File, mode: 0o660, owner });
        }
        Ok(())
    }

    fn owner(&self, metadata: &Metadata) -> Owner {
        let name =
            |names: &IdTable, id: u32| names.name(id).map_or_else(|| id.to_string(), Into::into);
        Owner { user: name(&self.users, metadata.uid()), group: name(&self.groups, metadata.gid()) }
    }

    fn add(&mut self, path: &Path, kind: Kind, metadata: &Metadata, inherits_owner: bool) {
        // Drop the setuid and setgid bits of files, so that a service's file cannot become a
        // program that runs as another user.
        let mode = metadata.mode() & if kind == Kind::Directory { 0o7777 } else { 0o777 };
        let owner = (!inherits_owner).then(|| self.owner(metadata));
        self.found.push(Entry { path: path.to_owned(), source: None, kind, mode, owner });
    }
}

/// The present total size of the manifest's files.
pub(crate) fn bytes(manifest: &Manifest) -> u64 {
    manifest.files().filter_map(|(it, _)| it.source().metadata().ok()).map(|it| it.len()).sum()
}

/// Copies the manifest's files into `dir`. Each database is copied as a consistent snapshot.
pub(crate) fn copy(manifest: &Manifest, dir: &Path) -> Result<(), Failure> {
    for (entry, copy) in manifest.files() {
        let (path, copy) = (entry.source(), dir.join(copy));
        let is_shared = is_in_shared_dir(path);
        let copied = match !is_shared && resources_store::is_database(path) {
            true => resources_store::copy_database(path, &copy).map_err(|error| error.to_string()),
            false if is_shared => copy_shared(path, &copy).map_err(|error| error.to_string()),
            false if is_named_as_database(path) => Err("its first page is damaged".to_owned()),
            false => fs::copy(path, &copy).map(drop).map_err(|error| error.to_string()),
        };
        copied.map_err(|reason| {
            failure!(
                "cannot copy {} into {}: {reason}; `resources doctor` finds a damaged file or a full disk",
                path.display(),
                dir.display()
            )
        })?;
    }
    Ok(())
}

/// Whether `path` should be a database. An empty file is a valid one that was never written.
fn is_named_as_database(path: &Path) -> bool {
    name(path).ends_with(".sqlite") && path.metadata().is_ok_and(|file| file.len() > 0)
}

/// Whether `path` is in a directory that the web server shares with a service. Services can write
/// there, so root copies only regular files with known names from it.
fn is_in_shared_dir(path: &Path) -> bool {
    let mut names = Part::ALL.map(Part::name).into_iter().chain([HostRequest::DIR]);
    let dir = path.parent().unwrap_or(path);
    names.any(|name| dir.ends_with(Path::new(DASHBOARD_SETTINGS).join(name)))
}

/// Whether `path`, in a shared directory, holds settings or their change log. The other files
/// there, such as requests, locks and status files, matter only to the running services.
fn is_persistent(path: &Path) -> bool {
    let belongs_to = |part: &Part| {
        path.parent().is_some_and(|dir| dir.ends_with(part.name()))
            && [&*part.file_name(), LOG_FILE].contains(&&*name(path))
    };
    Part::ALL.iter().any(belongs_to)
}

/// Copies a file from a shared directory without following a symbolic link. A service may have
/// replaced the file by one since the file was listed.
fn copy_shared(path: &Path, copy: &Path) -> io::Result<()> {
    fs::write(copy, read_shared(path)?.ok_or(io::ErrorKind::NotFound)?)
}

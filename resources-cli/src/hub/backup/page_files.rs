//! The settings that are made on the page. Services write their folders, so root takes only plain
//! files of known names from there.

use std::path::Path;
use std::{fs, io};

use resources_core::editing::{LOG_FILE, Part, read_shared};
use resources_web::protocol::MachineRequest;

use crate::hub::files::name;

/// The subdirectory of `/etc/resources` that holds the settings made in the dashboard.
pub(super) const FOLDER: &str = "settings";

/// Whether `path` is in a directory that the web server shares with a service. Services can write
/// there, so root copies only regular files with known names from it.
pub(super) fn is_shared(path: &Path) -> bool {
    let mut names = Part::ALL.map(Part::name).into_iter().chain([MachineRequest::FOLDER]);
    let folder = path.parent().unwrap_or(path);
    names.any(|name| folder.ends_with(Path::new(FOLDER).join(name)))
}

/// Whether `path`, in a shared directory, holds settings or their change log. Requests, locks and
/// the published state matter only to the running services.
pub(super) fn is_lasting(path: &Path) -> bool {
    let is_of = |part: &Part| {
        path.parent().is_some_and(|folder| folder.ends_with(part.name()))
            && [&*part.file_name(), LOG_FILE].contains(&&*name(path))
    };
    Part::ALL.iter().any(is_of)
}

/// Copies a file from a shared directory without following a link, which a service may have put in
/// its place since it was listed.
pub(super) fn copy(path: &Path, copy: &Path) -> io::Result<()> {
    fs::write(copy, read_shared(path)?.ok_or(io::ErrorKind::NotFound)?)
}

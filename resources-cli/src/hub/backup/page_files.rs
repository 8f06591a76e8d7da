//! The settings that are made on the page. Services write their folders, so root takes only plain files
//! of known names from there.

use std::path::Path;
use std::{fs, io};

use resources_core::editing::{LOG_FILE, Part, read_shared};
use resources_web::protocol::MachineRequest;

use crate::hub::files::name;

/// The name of the folder of all parts, in the folder of the settings.
pub(super) const FOLDER: &str = "settings";

/// Whether `path` is in a folder that the web server shares with a service.
pub(super) fn is_shared(path: &Path) -> bool {
    let mut names = Part::ALL.map(Part::name).into_iter().chain([MachineRequest::FOLDER]);
    let folder = path.parent().unwrap_or(path);
    names.any(|name| folder.ends_with(Path::new(FOLDER).join(name)))
}

/// Whether `path` in such a folder has settings or their log. Requests, locks and the published state
/// belong to the running services.
pub(super) fn is_lasting(path: &Path) -> bool {
    let is_of = |part: &Part| {
        path.parent().is_some_and(|folder| folder.ends_with(part.name()))
            && [&*part.file_name(), LOG_FILE].contains(&&*name(path))
    };
    Part::ALL.iter().any(is_of)
}

/// Copies such a file, which a service may have replaced by a link since it was found.
pub(super) fn copy(path: &Path, copy: &Path) -> io::Result<()> {
    fs::write(copy, read_shared(path)?.ok_or(io::ErrorKind::NotFound)?)
}

//! Reads and packs the programs that are embedded in an installer.

use std::io::Write as _;
use std::path::Path;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flate2::Compression;
use flate2::write::GzEncoder;
use resources_core::service::Failure;

use crate::hub::files::cannot_read;
use crate::hub::image;

/// The programs for an installer. Each field is compressed and Base64-encoded, or empty if the
/// installer does not include it.
#[derive(Default)]
pub(crate) struct Programs {
    pub(super) tracker: String,
    pub(super) inspector: String,
    pub(super) checker: String,
    /// The shared libraries that the programs need in a container.
    pub(super) libraries: String,
}

impl Programs {
    /// Reads `tracker` and the inspector next to it. The checker and the libraries are included
    /// only on request.
    pub(crate) async fn read(
        tracker: &Path,
        with_checker: bool,
        with_libraries: bool,
    ) -> Result<Self, Failure> {
        let tracker = tracker.canonicalize().map_err(|error| cannot_read(tracker, &error))?;
        let beside = |name| Some(tracker.with_file_name(name)).filter(|path| path.is_file());
        let inspector = beside("resources-inspector");
        let checker = beside("resources-checker").filter(|_| with_checker);
        let optional = |path: Option<&Path>| path.map_or(Ok(String::new()), packed);
        let paths = [&tracker].into_iter().chain(&inspector).chain(&checker);
        let libraries = if with_libraries { image::libraries(paths).await? } else { Vec::new() };
        Ok(Self {
            tracker: packed(&tracker)?,
            inspector: optional(inspector.as_deref())?,
            checker: optional(checker.as_deref())?,
            libraries: STANDARD.encode(libraries),
        })
    }

    /// Checks that `tracker` is a file and, if a checker is needed, that one lies next to it.
    pub(crate) fn check(tracker: &Path, needs_checker: bool) -> Result<(), String> {
        let path = tracker.canonicalize().ok().filter(|path| path.is_file()).ok_or_else(|| {
            format!(
                "{} is not a file; name the tracker for other hosts with --tracker",
                tracker.display()
            )
        })?;
        let checker = path.with_file_name("resources-checker");
        if needs_checker && !checker.is_file() {
            return Err(format!(
                "the checker needs {}, which is missing; add the host without a checker, or unpack \
                 the tracker's whole archive there",
                checker.display()
            ));
        }
        Ok(())
    }
}

pub(super) fn packed(path: &Path) -> Result<String, Failure> {
    let program = std::fs::read(path).map_err(|error| cannot_read(path, &error))?;
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    let compressed = encoder.write_all(&program).and_then(|()| encoder.finish());
    Ok(STANDARD.encode(compressed.map_err(Failure::failed)?))
}

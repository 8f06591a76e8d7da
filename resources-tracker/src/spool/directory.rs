//! Locks the spool directory, and recovers the segment files that an earlier run left in it.

use std::fs::{self, File, TryLockError};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use resources_core::service::{Failure, FileLock};
use resources_service::private;

use super::segment::{self, MAGIC, MAX_RECORD_BYTES, StoredSample};

const SUFFIX: &str = ".segment";

/// The largest possible segment. Anything beyond this size is not read.
const MAX_SEGMENT_BYTES: u64 = super::SEGMENT_BYTES + MAX_RECORD_BYTES as u64;

/// Why a directory cannot be used as a spool.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum SpoolError {
    /// The path does not exist, is not a directory, or is not writable.
    #[error("--spool-dir {}: {source}; give an existing, writable directory", dir.display())]
    Unusable {
        /// The spool directory.
        dir: PathBuf,
        /// The operating system's error.
        source: io::Error,
    },
    /// Another process uses the directory.
    #[error("--spool-dir {}: another tracker uses it; give each its own", dir.display())]
    InUse {
        /// The spool directory.
        dir: PathBuf,
    },
}

impl From<SpoolError> for Failure {
    fn from(error: SpoolError) -> Self {
        match error {
            // The other tracker may exit, so a restart can help.
            SpoolError::InUse { .. } => Self::failed(error),
            SpoolError::Unusable { .. } => Self::caused_by(&error, &error),
        }
    }
}

/// Locks `dir` until the returned lock is dropped. Returns `None` if the disk is full or read-only.
/// Such a host needs monitoring most, so the tracker starts anyway and takes the lock later.
pub(super) fn lock(dir: &Path) -> Result<Option<FileLock>, SpoolError> {
    let unusable = |source| SpoolError::Unusable { dir: dir.to_owned(), source };
    let lock = match take_lock(dir) {
        Ok(lock) => lock,
        Err(TryLockError::WouldBlock) => {
            return Err(SpoolError::InUse { dir: dir.to_owned() });
        }
        Err(TryLockError::Error(error)) if accepts_nothing(&error) => return Ok(None),
        Err(TryLockError::Error(error)) => return Err(unusable(error)),
    };
    // Also test that a file can be created, because an existing lock file may be writable even if
    // the directory is not.
    let probe = dir.join("probe");
    match fs::write(&probe, b"").and_then(|()| fs::remove_file(&probe)) {
        Err(error) if !accepts_nothing(&error) => Err(unusable(error)),
        _ => Ok(Some(lock)),
    }
}

pub(super) fn take_lock(dir: &Path) -> Result<FileLock, TryLockError> {
    FileLock::take(&dir.join("lock"))
}

/// Whether `error` means that the disk is full, or read-only as it is after a disk error.
fn accepts_nothing(error: &io::Error) -> bool {
    use io::ErrorKind::{QuotaExceeded, ReadOnlyFilesystem, StorageFull};

    matches!(error.kind(), StorageFull | QuotaExceeded | ReadOnlyFilesystem)
}

pub(super) fn segment_path(dir: &Path, number: u64) -> PathBuf {
    dir.join(format!("{number:020}{SUFFIX}"))
}

/// The number of a segment, from its file name; `None` for other files.
fn segment_number(name: &str) -> Option<u64> {
    let digits = name.strip_suffix(SUFFIX)?;
    let ours = digits.len() == 20 && digits.bytes().all(|byte| byte.is_ascii_digit());
    ours.then(|| digits.parse().ok()).flatten()
}

/// A segment with intact samples, or one without any that cannot be deleted.
#[derive(Debug)]
pub(super) struct FoundSegment {
    pub(super) number: u64,
    pub(super) bytes: u64,
    pub(super) samples: Vec<StoredSample>,
}

/// Counts the damage that was found during recovery.
#[derive(Debug, Default)]
struct Damage {
    torn_segments: u64,
    torn_bytes: u64,
    damaged_records: u64,
}

/// Reads every segment in `dir`, oldest first, and truncates torn writes. Also returns the number
/// for the next segment.
pub(super) fn read(dir: &Path) -> Result<(Vec<FoundSegment>, u64), SpoolError> {
    let unusable = |source| SpoolError::Unusable { dir: dir.to_owned(), source };
    let mut numbers = Vec::new();
    for entry in fs::read_dir(dir).map_err(unusable)? {
        let name = entry.map_err(unusable)?.file_name();
        numbers.extend(name.to_str().and_then(segment_number));
    }
    numbers.sort_unstable();
    let next_number = numbers.last().map_or(0, |last| last.saturating_add(1));
    let mut damage = Damage::default();
    let mut segments = Vec::new();
    for number in numbers {
        let path = segment_path(dir, number);
        private::restrict(&path);
        match read_segment(number, &path, &mut damage) {
            Ok(segment) => segments.extend(segment),
            Err(error) => {
                tracing::warn!(%error, "cannot read {}, skipping it: {error}", path.display());
            }
        }
    }
    log_found(dir, &segments, &damage);
    Ok((segments, next_number))
}

/// Reads the segment at `path`. A segment without any intact sample is deleted.
fn read_segment(number: u64, path: &Path, damage: &mut Damage) -> io::Result<Option<FoundSegment>> {
    let mut file = File::options().read(true).write(true).open(path)?;
    let length = file.metadata()?.len();
    let mut bytes = Vec::new();
    file.by_ref().take(MAX_SEGMENT_BYTES).read_to_end(&mut bytes)?;
    if has_other_version(&bytes) {
        return Err(io::Error::other("it was written by another version"));
    }
    let contents = segment::read(number, &bytes);
    damage.damaged_records += contents.damaged;
    let end = contents.end as u64;
    if end < length {
        damage.torn_segments += 1;
        damage.torn_bytes += length - end;
    }
    if contents.samples.is_empty() {
        drop(file);
        let left = FoundSegment { number, bytes: length, samples: Vec::new() };
        return Ok(fs::remove_file(path).is_err().then_some(left));
    }
    if end < length {
        file.set_len(end)?;
    }
    Ok(Some(FoundSegment { number, bytes: end, samples: contents.samples }))
}

/// Whether a segment has another version of the format.
fn has_other_version(bytes: &[u8]) -> bool {
    let name = &MAGIC[..MAGIC.len() - 1];
    bytes.len() >= MAGIC.len() && bytes.starts_with(name) && !bytes.starts_with(MAGIC)
}

fn log_found(dir: &Path, segments: &[FoundSegment], damage: &Damage) {
    let samples: usize = segments.iter().map(|segment| segment.samples.len()).sum();
    let Damage { torn_segments, torn_bytes, damaged_records } = *damage;
    let dir = dir.display();
    if torn_segments + damaged_records > 0 {
        tracing::warn!(
            samples,
            torn_segments,
            torn_bytes,
            damaged_records,
            "{samples} samples of an earlier run are in {dir}; cut off incomplete writes at \
             the end of {torn_segments} files ({torn_bytes} bytes) and skipped {damaged_records} \
             damaged samples"
        );
    } else if samples > 0 {
        tracing::info!(samples, "{samples} samples of an earlier run are in {dir}");
    }
}

/// Syncs the directory, so that the names of new files are on disk.
pub(super) fn sync(dir: &Path) -> io::Result<()> {
    // Other systems cannot open a directory, and their filesystems do this by themselves.
    if cfg!(unix) { File::open(dir)?.sync_all() } else { Ok(()) }
}

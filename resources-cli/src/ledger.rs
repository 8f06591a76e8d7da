//! Writes and reads ledgers. A ledger lists every sample that `resources simulate` takes, one line
//! of JSON each, so that `resources audit` can compare it with history.
//!
//! A sample is written to the ledger before it is published.

mod sequences;

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Read as _, Seek as _, SeekFrom, Write as _};
use std::path::{Path, PathBuf};

use resources_model::contract::Measure;
use resources_model::text::{EncodingError, is_utf16, without_mark};
use serde::{Deserialize, Serialize};

pub(crate) use self::sequences::Sequences;
use crate::output::json_line;

/// One line of a ledger, which identifies one sample.
#[derive(Debug, Serialize, Deserialize)]
struct Entry<'a> {
    host: &'a str,
    /// The random id of one start of the simulation. Sequence numbers begin again in each run.
    run: &'a str,
    sequence: u64,
}

/// Appends to a ledger. Lines are not buffered, so none is lost if the program is killed.
#[derive(Debug)]
pub(crate) struct LedgerWriter(File);

impl LedgerWriter {
    /// Opens the ledger at `path`, or creates it. A file that is not a ledger is an error, and is
    /// left unchanged.
    pub(crate) fn append(path: &Path) -> io::Result<Self> {
        let file = File::options().read(true).append(true).create(true).open(path)?;
        finish_last_line(&file)?;
        Ok(Self(file))
    }

    pub(crate) fn write(&mut self, measure: &Measure) -> io::Result<()> {
        let (Some(run), Some(sequence)) = (measure.run.as_deref(), measure.sequence) else {
            return Ok(());
        };
        let entry = Entry { host: measure.host.as_str(), run, sequence };
        self.0.write_all(json_line(&entry).as_bytes())
    }
}

/// An upper bound for the length of a line.
const MAX_LINE_BYTES: u64 = 1_024;

/// The beginning of every line of a ledger.
const LINE_BEGIN: &[u8] = br#"{"host":""#;

/// Parses a line. Returns `None` for a blank line, which manual editing may leave.
fn entry(line: &[u8]) -> Result<Option<Entry<'_>>, serde_json::Error> {
    let line = without_mark(line).trim_ascii();
    if line.is_empty() { Ok(None) } else { serde_json::from_slice(line).map(Some) }
}

/// Whether all complete lines of `text` are ledger entries.
fn is_ledger(text: &[u8]) -> bool {
    let lines = text.split_inclusive(|byte| *byte == b'\n').filter(|line| line.ends_with(b"\n"));
    lines.map(entry).all(|entry| entry.is_ok())
}

/// Checks by its first and last lines that `file` is empty or a ledger, and prepares it for
/// appending.
///
/// A power cut or a full disk can leave an incomplete last line. It is removed, because its sample
/// was never published.
fn finish_last_line(mut file: &File) -> io::Result<()> {
    let metadata = file.metadata()?;
    if !metadata.is_file() {
        return Ok(());
    }
    let bytes = metadata.len();
    let (mut head, mut tail) = (Vec::new(), Vec::new());
    file.take(MAX_LINE_BYTES).read_to_end(&mut head)?;
    file.seek(SeekFrom::Start(bytes.saturating_sub(MAX_LINE_BYTES)))?;
    file.read_to_end(&mut tail)?;
    let is_newline = |byte: &u8| *byte == b'\n';
    // In a longer file, the tail starts in the middle of a line.
    let begin = if bytes > MAX_LINE_BYTES { tail.iter().position(is_newline) } else { Some(0) };
    let end = tail.iter().rposition(is_newline).map_or(0, |newline| newline + 1);
    let (whole, last) = tail.split_at(end);
    if begin.is_some_and(|begin| is_ledger(&head) && is_ledger(&whole[begin..])) {
        let is_begun = !whole.is_empty() || last.len() > LINE_BEGIN.len();
        match entry(last) {
            Ok(None) => return Ok(()),
            // An editor has removed the final newline.
            Ok(Some(_)) => return file.write_all(b"\n"),
            Err(error)
                if error.is_eof()
                    && is_begun
                    && last.iter().zip(LINE_BEGIN).all(|(byte, begin)| byte == begin) =>
            {
                return file.set_len(bytes - last.len() as u64);
            }
            Err(_) => {}
        }
    }
    Err(io::Error::new(
        io::ErrorKind::InvalidData,
        "it is not a ledger; name one, or a file that does not exist yet",
    ))
}

/// The samples of one or more ledger files.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Ledger {
    /// The sequence numbers, by host and by run.
    pub(crate) hosts: BTreeMap<String, BTreeMap<String, Sequences>>,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum LedgerError {
    #[error("cannot read the ledger {}: {source}", path.display())]
    File { path: PathBuf, source: io::Error },
    #[error(
        "{}, line {number}: not a line of a ledger ({source}); give files written by \
         `resources simulate --ledger`",
        path.display()
    )]
    Line { path: PathBuf, number: usize, source: serde_json::Error },
}

impl Ledger {
    /// Adds the samples from the file at `path`. An incomplete last line is skipped, because its
    /// sample was never published.
    pub(crate) fn read(&mut self, path: &Path) -> Result<(), LedgerError> {
        let unreadable = |source| LedgerError::File { path: path.to_owned(), source };
        let mut input = BufReader::new(File::open(path).map_err(unreadable)?);
        let mut line = Vec::new();
        for number in 1.. {
            line.clear();
            if input.read_until(b'\n', &mut line).map_err(unreadable)? == 0 {
                break;
            }
            match entry(&line) {
                Ok(None) => {}
                Ok(Some(Entry { host, run, sequence })) => {
                    let runs = self.hosts.entry(host.to_owned()).or_default();
                    runs.entry(run.to_owned()).or_default().insert(sequence);
                }
                Err(_) if number == 1 && is_utf16(&line) => {
                    return Err(unreadable(io::Error::other(EncodingError::Utf16)));
                }
                // The last line is incomplete. A power cut may also leave zero bytes in it.
                Err(source) if !line.ends_with(b"\n") && (source.is_eof() || line.contains(&0)) => {
                    break;
                }
                Err(source) => {
                    return Err(LedgerError::Line { path: path.to_owned(), number, source });
                }
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;

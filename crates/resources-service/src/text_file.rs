//! Reads text files that people write, in whichever editor.

use std::io;
use std::path::Path;

use resources_model::text;

/// Reads a text file, and removes its byte-order mark.
///
/// # Errors
/// If the file cannot be read, or is not UTF-8.
pub fn read_text(path: &Path) -> io::Result<String> {
    let text = text::decode(std::fs::read(path)?)
        .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))?;
    // In a file without any line feed, carriage returns end the lines, as on old Macs.
    Ok(if text.contains('\n') { text } else { text.replace('\r', "\n") })
}

//! The text of a file that people write.

use std::io;
use std::path::Path;

use resources_model::text;

/// Reads the text of a file that people write, without a byte-order mark.
///
/// # Errors
/// When it cannot be read, or is in another encoding than UTF-8.
pub fn read_text(path: &Path) -> io::Result<String> {
    let text = text::decode(std::fs::read(path)?)
        .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))?;
    // Without any line feed, carriage returns are the line ends, as on old Macs.
    Ok(if text.contains('\n') { text } else { text.replace('\r', "\n") })
}

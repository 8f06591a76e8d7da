//! Reads the Windows service's settings from the program's directory below `Program Files`. Only
//! administrators can create directories there, whereas any user could plant settings below
//! `ProgramData`.

use std::ffi::OsString;
use std::io::ErrorKind;
use std::path::Path;

use resources_core::service::read_text;

/// The only directory that the service can write to.
pub(super) const DATA: &str = "data";

/// The environment variables for the tracker. If a name occurs twice, the later value wins.
pub(super) fn variables(directory: &Path) -> Result<Vec<(String, OsString)>, String> {
    let mut variables = vec![
        ("RESOURCES_BROKER_URL_FILE".to_owned(), directory.join("tracker-broker-url").into()),
        ("RESOURCES_SPOOL_DIR".to_owned(), directory.join(DATA).into()),
        ("RESOURCES_TEXTFILE_DIR".to_owned(), directory.join("textfile").into()),
        ("RESOURCES_SEND_EVERY".to_owned(), "auto".into()),
    ];
    for path in ["tracker.env", "hub.env", "proxy.env"].map(|name| directory.join(name)) {
        let text = match read_text(&path) {
            Err(error) if error.kind() == ErrorKind::NotFound => continue,
            text => text.map_err(|error| format!("cannot read {}: {error}", path.display()))?,
        };
        for (line, number) in text.lines().map(str::trim).zip(1..) {
            if line.is_empty() || line.starts_with(['#', ';']) {
                continue;
            }
            // The error does not quote the line, as it may contain a password.
            let (name, value) = assignment(line).ok_or_else(|| {
                format!("line {number} of {} is not NAME=VALUE; correct it", path.display())
            })?;
            variables.push((name.to_owned(), value.into()));
        }
    }
    Ok(variables)
}

/// Parses `NAME=VALUE`. Quotes around the value are optional, and a backslash is an ordinary
/// character.
fn assignment(line: &str) -> Option<(&str, &str)> {
    let (name, value) = line.split_once('=').map(|(name, value)| (name.trim(), value.trim()))?;
    let unquoted = |quote| value.strip_prefix(quote)?.strip_suffix(quote);
    let is_name = !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_');
    is_name.then(|| (name, unquoted('"').or_else(|| unquoted('\'')).unwrap_or(value)))
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;
    use std::fs;

    use super::*;

    #[test]
    fn settings_files_override_the_defaults_and_a_bad_line_is_named() {
        let directory = tempfile::tempdir().unwrap();
        let write = |name, text| fs::write(directory.path().join(name), text).unwrap();
        write("tracker.env", "\u{feff}# a\r\nRESOURCES_SPOOL_DIR = 'D:\\a b'\r\nRESOURCES_HOST=a");
        write("hub.env", "RESOURCES_HOST=pc\n");
        let found: HashMap<_, _> = variables(directory.path()).unwrap().into_iter().collect();
        assert_eq!(found["RESOURCES_SPOOL_DIR"], r"D:\a b");
        assert_eq!(found["RESOURCES_HOST"], "pc");
        write("proxy.env", "\nset HTTPS_PROXY=secret");
        let error = variables(directory.path()).unwrap_err();
        assert!(error.starts_with("line 2 of") && !error.contains("secret"), "{error}");
    }
}

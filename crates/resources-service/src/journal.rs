//! Adapts output to systemd's journal, which timestamps each line itself and takes the line's
//! priority from a prefix.

use std::sync::LazyLock;

use tracing::Level;

/// Whether standard error is connected to the journal.
pub fn is_journal() -> bool {
    static IS_JOURNAL: LazyLock<bool> = LazyLock::new(|| {
        // Compare the variable with the actual standard error, because a child process inherits the
        // variable even if its standard error is a pipe.
        std::env::var("JOURNAL_STREAM").is_ok_and(|stream| Some(stream) == standard_error())
    });
    *IS_JOURNAL
}

/// The device and inode of standard error, in the format of `JOURNAL_STREAM`.
#[cfg(unix)]
fn standard_error() -> Option<String> {
    use std::os::fd::AsFd as _;
    use std::os::unix::fs::MetadataExt as _;

    let file = std::fs::File::from(std::io::stderr().as_fd().try_clone_to_owned().ok()?);
    file.metadata().ok().map(|file| format!("{}:{}", file.dev(), file.ino()))
}

#[cfg(not(unix))]
const fn standard_error() -> Option<String> {
    None
}

/// Prefixes each line of `text` with the priority of `level`, because the journal stores lines
/// separately.
pub(crate) fn with_priority(level: Level, text: &str) -> String {
    let prefix = match level {
        Level::ERROR => "<3>",
        Level::WARN => "<4>",
        Level::INFO => "<6>",
        _ => "<7>",
    };
    text.trim_start().split_inclusive('\n').flat_map(|line| [prefix, line]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_line_of_a_message_has_its_priority() {
        assert_eq!(with_priority(Level::WARN, "  WARN a\n<0>b\n"), "<4>WARN a\n<4><0>b\n");
        assert_eq!(with_priority(Level::ERROR, "a"), "<3>a");
    }
}

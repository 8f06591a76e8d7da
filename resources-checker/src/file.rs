//! The file of checks.

use resources_core::service::Failure;
use resources_core::service::reload::Format;

use crate::check::Check;

/// The format of the file of checks.
#[derive(Debug, Clone, Copy)]
pub struct ChecksFile;

impl Format for ChecksFile {
    /// The checks that are enabled, sorted by name.
    type Settings = Vec<Check>;

    const NAME: &'static str = "checks";
    const FILE: &'static str = "the file of checks";

    fn parse(&self, _path: &str, _text: &str) -> Result<Vec<Check>, Failure> {
        Err(Failure::settings("FRAME"))
    }
}

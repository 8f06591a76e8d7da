//! Finds the third-party programs that tests run.

use std::path::PathBuf;

use super::skip;

/// The path of `program`. If it is missing, the test is reported as skipped, because some systems
/// have no package for it. On Debian and in CI the test fails instead.
pub fn installed(program: &str) -> Option<PathBuf> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let mut dirs = std::env::split_paths(&path).chain(["/usr/sbin".into()]);
    let found = dirs.find_map(|f| Some(f.join(program)).filter(|file| file.is_file()));
    if found.is_none() {
        let missing = format!("no {program} on this machine: run `make setup`, or install it");
        let system = std::fs::read_to_string("/etc/os-release").unwrap_or_default();
        let has_package = system.lines().any(|line| line == "ID=debian");
        assert!(!has_package && std::env::var_os("CI").is_none(), "{missing}");
        skip(&missing);
    }
    found
}

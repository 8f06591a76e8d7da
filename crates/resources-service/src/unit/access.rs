//! Checks whether another process can read a file.

use std::path::Path;

/// Whether `process` is certainly unable to read `file`, which the current process can see.
#[cfg(target_os = "linux")]
pub(super) fn is_closed_to(process: u32, file: &Path) -> bool {
    use std::os::unix::fs::MetadataExt as _;

    let status = std::fs::read_to_string(format!("/proc/{process}/status")).unwrap_or_default();
    let ids = |key: &str| -> Vec<u32> {
        let line = status.lines().find_map(|line| line.strip_prefix(key)).unwrap_or_default();
        line.split_whitespace().filter_map(|id| id.parse().ok()).collect()
    };
    let (users, groups) = (ids("Uid:"), [ids("Gid:"), ids("Groups:")].concat());
    // This is the file system as the process's sandbox shows it.
    let root = format!("/proc/{process}/root");
    let (Ok(file), Ok(_)) = (file.canonicalize(), std::fs::metadata(&root)) else { return false };
    file.ancestors().any(|part| {
        let seen = format!("{root}{}", part.display());
        let Ok(found) = std::fs::metadata(&seen) else { return true };
        let rights = match found.mode() {
            mode if users.contains(&found.uid()) => mode >> 6,
            mode if groups.contains(&found.gid()) => mode >> 3,
            mode => mode,
        };
        let needed = if found.is_dir() { 0o1 } else { 0o4 };
        // An access control list may grant further permissions, as it does for credentials.
        let list = rustix::fs::getxattr(&*seen, "system.posix_acl_access", &mut [0_u8; 0][..]);
        rights & needed == 0 && list.is_err() && !users.contains(&0)
    })
}

#[cfg(not(target_os = "linux"))]
pub(super) fn is_closed_to(_process: u32, _file: &Path) -> bool {
    false
}

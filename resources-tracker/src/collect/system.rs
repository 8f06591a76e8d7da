//! Builds the description of the host: its operating system, kernel and CPU model. It is read once.

use std::ffi::OsString;
use std::path::{Component, Path, PathBuf};

use resources_model::contract;

use super::backend::SystemNames;

/// The maximum length of each name, in characters, so that a damaged file cannot fill the message.
const MAX_NAME_CHARS: usize = 200;

/// The maximum number of symbolic links that are followed in one path.
const MAX_LINKS: usize = 40;

/// Builds the description without the number of cores, which each reading updates. With
/// `host_root`, the name of the operating system is read below that directory.
pub(super) fn read(names: SystemNames, host_root: Option<&Path>) -> contract::System {
    let text = |text: String| {
        let text: String = text.trim().chars().take(MAX_NAME_CHARS).collect();
        (!text.is_empty()).then(|| text.into())
    };
    contract::System {
        os: host_root.map_or(names.os, os_below).and_then(text),
        kernel: names.kernel.and_then(text),
        cpu_model: names.cpu_model.and_then(text),
        cores: None,
        tracker_version: Some(env!("CARGO_PKG_VERSION").into()),
    }
}

fn os_below(root: &Path) -> Option<String> {
    let text = ["etc/os-release", "usr/lib/os-release"]
        .iter()
        .find_map(|path| std::fs::read_to_string(below(root, Path::new(path))?).ok())?;
    release_value(&text, "PRETTY_NAME").map(str::to_owned)
}

/// Resolves `path` as if `root` were `/`, so that absolute symbolic links stay below `root`.
/// Returns `None` if the links form a loop.
fn below(root: &Path, path: &Path) -> Option<PathBuf> {
    let names = |path: &Path| -> Vec<OsString> {
        let is_name =
            |part: &Component<'_>| matches!(part, Component::Normal(_) | Component::ParentDir);
        path.components().filter(is_name).map(|part| part.as_os_str().to_owned()).rev().collect()
    };
    let (mut found, mut links) = (PathBuf::new(), 0);
    let mut rest = names(path);
    while let Some(name) = rest.pop() {
        if name == ".." {
            found.pop();
            continue;
        }
        found.push(name);
        if let Ok(target) = std::fs::read_link(root.join(&found)) {
            links += 1;
            if links > MAX_LINKS {
                return None;
            }
            found.pop();
            if target.is_absolute() {
                found.clear();
            }
            rest.extend(names(&target));
        }
    }
    Some(root.join(found))
}

/// The value of `key` in the text of an `os-release` file.
pub(super) fn release_value<'a>(text: &'a str, key: &str) -> Option<&'a str> {
    let value = text.lines().find_map(|line| line.strip_prefix(key)?.strip_prefix('='))?;
    Some(value.trim().trim_matches(['"', '\'']))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_the_pretty_name_from_an_os_release_file() {
        let pretty_name = |text| release_value(text, "PRETTY_NAME");
        let text = "NAME=\"Debian GNU/Linux\"\nPRETTY_NAME=\"Debian GNU/Linux 12 (bookworm)\"\n";
        assert_eq!(pretty_name(text).unwrap(), "Debian GNU/Linux 12 (bookworm)");
        assert_eq!(pretty_name("PRETTY_NAME=Alpine\n").unwrap(), "Alpine");
        assert_eq!(pretty_name("NAME=x\n"), None);
    }

    #[test]
    fn with_a_host_root_the_system_is_the_hosts() {
        let root = tempfile::tempdir().unwrap();
        std::fs::create_dir(root.path().join("etc")).unwrap();
        std::fs::write(root.path().join("etc/os-release"), "PRETTY_NAME=\"Host OS 7\"\n").unwrap();
        assert_eq!(
            read(SystemNames::default(), Some(root.path())).os.as_deref(),
            Some("Host OS 7")
        );
    }

    #[cfg(unix)]
    #[test]
    fn links_below_a_host_root_lead_below_it() {
        use std::os::unix::fs::symlink;

        let root = tempfile::tempdir().unwrap();
        let at = |path: &str| root.path().join(path);
        std::fs::create_dir_all(at("store/etc")).unwrap();
        std::fs::create_dir(at("etc")).unwrap();
        std::fs::write(at("store/release"), "PRETTY_NAME=\"Linked OS 25\"\n").unwrap();
        symlink("/etc/static/os-release", at("etc/os-release")).unwrap();
        symlink("/store/etc", at("etc/static")).unwrap();
        symlink("../../../store/release", at("store/etc/os-release")).unwrap();
        assert_eq!(
            read(SystemNames::default(), Some(root.path())).os.as_deref(),
            Some("Linked OS 25")
        );
        // A link to itself does not cause an endless loop.
        std::fs::remove_file(at("etc/os-release")).unwrap();
        symlink("/etc/os-release", at("etc/os-release")).unwrap();
        assert_eq!(read(SystemNames::default(), Some(root.path())).os, None);
    }

    #[test]
    fn blank_names_are_left_out_and_the_version_is_added() {
        let (os, kernel) = (Some(" ".to_owned()), Some("6.1\n".to_owned()));
        let system = read(SystemNames { os, kernel, cpu_model: None }, None);
        assert_eq!((system.os, system.kernel), (None, Some("6.1".into())));
        assert_eq!(system.tracker_version.as_deref(), Some(env!("CARGO_PKG_VERSION")));
    }
}

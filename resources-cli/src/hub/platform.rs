//! Identifies a host's operating system and processor, and finds the matching tracker on the hub.

use std::env::consts::ARCH;
use std::fmt;
use std::path::{Path, PathBuf};

use super::HubLayout;

/// Where packages and images install the programs for hosts. A release archive has them next to
/// this program instead.
pub(super) const TRACKERS: &str = "/usr/lib/resources/trackers";

/// The platforms for which releases include a tracker.
pub(crate) const RELEASED: [&str; 5] =
    ["linux-amd64", "linux-arm64", "linux-armv6", "macos-arm64", "windows-amd64"];

/// An operating system and a processor, written as in the name of a release archive, such as
/// `linux-arm64`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Platform(String);

impl Platform {
    pub(crate) fn local() -> Self {
        Self::new("linux", ARCH)
    }

    /// `processor` is the output of `uname -m`, followed by `-32` for a 32-bit system on a 64-bit
    /// kernel. Such a system, which is common on a Raspberry Pi, gets the 32-bit tracker, because a
    /// 32-bit systemd would kill a 64-bit service.
    pub(crate) fn new(system: &str, processor: &str) -> Self {
        let processor = processor.to_ascii_lowercase();
        let (name, bits) = processor.split_once('-').unwrap_or((&processor, ""));
        let name = match name {
            "x86_64" | "amd64" => "amd64",
            // Windows on ARM emulates amd64.
            "arm64" if system == "windows" => "amd64",
            "aarch64" | "arm64" if bits != "32" => "arm64",
            "aarch64" | "arm64" | "arm" | "armv6l" | "armv7l" | "armv8l" => "armv6",
            other => other,
        };
        Self(format!("{system}-{name}"))
    }

    /// `name` must be one of [`RELEASED`].
    pub(crate) fn released(name: &str) -> Self {
        Self(name.to_owned())
    }

    pub(crate) fn system(&self) -> &str {
        self.0.split_once('-').map_or(&self.0, |(system, _)| system)
    }

    /// The path of this platform's tracker. The inspector and the checker lie next to it.
    pub(crate) fn tracker(&self) -> Result<PathBuf, String> {
        let executable = std::env::current_exe().map_err(|error| error.to_string())?;
        self.find_tracker(&executable, Path::new(TRACKERS)).ok_or_else(|| self.advice(&executable))
    }

    /// Searches for the tracker. It prefers those of a release, which are statically linked and so
    /// run on any host. The tracker next to this program may not be, so it is tried last.
    fn find_tracker(&self, executable: &Path, trackers: &Path) -> Option<PathBuf> {
        let file = match self.system() {
            "windows" => "resources-tracker.exe",
            _ => "resources-tracker",
        };
        let dirs = [executable.with_file_name("trackers"), trackers.to_owned()];
        let released = dirs.map(|dir| dir.join(self.archive()).join(file));
        let beside = (*self == Self::local()).then(|| executable.with_file_name(file));
        released.into_iter().chain(beside).find(|path| path.is_file())
    }

    fn archive(&self) -> String {
        format!("resources-tracker-{}-{self}", env!("CARGO_PKG_VERSION"))
    }

    fn advice(&self, executable: &Path) -> String {
        if *self == Self::local() {
            let path = executable.with_file_name("resources-tracker");
            return format!(
                "{}, the tracker for other hosts, is missing; name it with --tracker",
                path.display()
            );
        }
        if !RELEASED.contains(&self.0.as_str()) {
            return format!(
                "the hub has no tracker for {self}; build one, and name it with --tracker on the hub"
            );
        }
        let layout = HubLayout::detect();
        if self.system() == "linux" {
            let advice = self.static_tracker_advice(layout);
            return format!("the hub has no tracker for {self}; {advice}");
        }
        let (directory, then) = match layout {
            None | Some(HubLayout::Package) => (TRACKERS, ""),
            Some(HubLayout::Compose) => ("deploy/trackers", ""),
            Some(HubLayout::Container) => ("deploy/trackers", ", and build the image again"),
        };
        format!(
            "the hub has no tracker for {self}; build one on such a host, or take it from a release, \
             put it into {directory}/{} on the hub{then}; see docs/systems.md",
            self.archive()
        )
    }

    /// Explains how a hub that was built from source gets the static tracker for this Linux platform.
    pub(crate) fn static_tracker_advice(&self, layout: Option<HubLayout>) -> String {
        let processor = self.0.trim_start_matches("linux-");
        let in_docker =
            format!("RESOURCES_BUILD_ARCH={processor} docker compose run --rm --build trackers");
        let (command, then) = match layout {
            Some(HubLayout::Package) => {
                return "install the hub's package again, which has one".to_owned();
            }
            Some(HubLayout::Compose) => (in_docker, "and try again"),
            Some(HubLayout::Container) => {
                (in_docker, "then build the image and replace the container")
            }
            None => (format!("make trackers ARCH={processor}"), "and try again"),
        };
        format!("in the hub's clone, run `{command}`, {then}")
    }
}

/// The operating systems besides Linux for which the hub has no tracker.
pub(crate) fn missing_systems() -> Vec<String> {
    systems_without(|platform| platform.tracker().is_ok())
}

fn systems_without(has_tracker: impl Fn(&Platform) -> bool) -> Vec<String> {
    let others = RELEASED.map(Platform::released).into_iter().filter(|it| it.system() != "linux");
    others.filter(|it| !has_tracker(it)).map(|it| it.system().to_owned()).collect()
}

impl fmt::Display for Platform {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn a_processor_has_the_name_of_its_archive() {
        for (processor, expected) in [
            ("x86_64", "amd64"),
            ("x86_64-32", "amd64"),
            ("aarch64-64", "arm64"),
            ("aarch64-", "arm64"),
            ("aarch64-32", "armv6"),
            ("armv6l-32", "armv6"),
            ("armv7l", "armv6"),
            ("armv5tel-32", "armv5tel"),
        ] {
            assert_eq!(Platform::new("linux", processor).0, format!("linux-{expected}"));
        }
        assert_eq!(Platform::new("windows", "ARM64").0, "windows-amd64");
    }

    #[test]
    fn a_missing_tracker_for_linux_is_built_by_a_documented_command() {
        let guide = include_str!("../../../docs/systems.md");
        for layout in [None, Some(HubLayout::Compose), Some(HubLayout::Container)] {
            let advice = Platform::new("linux", "aarch64").static_tracker_advice(layout);
            let command = advice.split('`').nth(1).unwrap();
            assert!(command.contains("=arm64") && guide.contains(command), "{command}");
        }
        let pi = Platform::released("linux-armv6");
        let advice = pi.advice(Path::new("resources"));
        assert!(advice.ends_with(&pi.static_tracker_advice(HubLayout::detect())), "{advice}");
    }

    #[test]
    fn a_system_besides_linux_is_missing_if_the_hub_has_no_tracker_for_it() {
        assert_eq!(systems_without(|_| false), ["macos", "windows"]);
        assert_eq!(systems_without(|platform| platform.system() == "macos"), ["windows"]);
    }

    #[test]
    fn only_the_hubs_own_platform_falls_back_to_the_tracker_beside_it() {
        let dir = tempfile::tempdir().unwrap();
        let (executable, trackers) = (dir.path().join("resources"), dir.path().join("lib"));
        let beside = executable.with_file_name("resources-tracker");
        fs::write(&beside, "").unwrap();
        let mac = Platform::released("macos-arm64");
        assert_eq!(Platform::local().find_tracker(&executable, &trackers), Some(beside));
        assert_eq!(mac.find_tracker(&executable, &trackers), None);
        assert!(mac.advice(&executable).contains(&mac.archive()));
        for platform in [Platform::local(), mac] {
            let path = trackers.join(platform.archive()).join("resources-tracker");
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(&path, "").unwrap();
            assert_eq!(platform.find_tracker(&executable, &trackers), Some(path));
        }
    }
}

//! Describes the gaps in a sample: which sources the tracker cannot read, and whether the load
//! average is that of the host around a container.

use serde::{Deserialize, Serialize};

use super::decode::{is_false, or_false};

/// The field `coverage` of a measure and its analysis. A sample without it has no known gaps.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct Coverage {
    /// The sources that the tracker cannot read now.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unreadable: Vec<Unreadable>,
    /// Whether the tracker runs in a container and may see the load average of the outer host. The
    /// load then says nothing about the container's cores.
    #[serde(deserialize_with = "or_false", skip_serializing_if = "is_false")]
    pub shared_load: bool,
}

impl Coverage {
    /// The maximum number of unreadable sources in a sample. Further ones are dropped.
    pub const MAX_UNREADABLE: usize = 16;
    /// The former name of [`MAX_UNREADABLE`](Self::MAX_UNREADABLE).
    pub const MOST_UNREADABLE: usize = Self::MAX_UNREADABLE;

    /// A coverage with the first [`MAX_UNREADABLE`](Self::MAX_UNREADABLE) sources of
    /// `unreadable`.
    #[must_use]
    pub fn new(unreadable: impl IntoIterator<Item = Unreadable>, shared_load: bool) -> Self {
        let unreadable = unreadable.into_iter().take(Self::MAX_UNREADABLE).collect();
        Self { unreadable, shared_load }
    }

    /// Reads the coverage from the body of a measure or an analysis. A malformed coverage counts as
    /// absent, because older versions ignore the field and accept such a sample.
    #[must_use]
    pub fn of_body(body: &[u8]) -> Self {
        #[derive(Deserialize)]
        struct Body {
            coverage: Coverage,
        }
        // Search for the field's name first, to avoid parsing the many samples that lack it.
        let text = std::str::from_utf8(body).ok().filter(|text| text.contains("\"coverage\""));
        let Some(Ok(Body { coverage })) = text.map(serde_json::from_str) else {
            return Self::default();
        };
        coverage.truncated()
    }

    pub(super) fn truncated(self) -> Self {
        let shortened = |source: Unreadable| Unreadable {
            count: source.count,
            ..Unreadable::new(source.code, source.name.as_deref())
        };
        Self::new(self.unreadable.into_iter().map(shortened), self.shared_load)
    }

    /// Whether the sample has no gaps.
    #[must_use]
    pub const fn is_complete(&self) -> bool {
        self.unreadable.is_empty() && !self.shared_load
    }
}

/// A source that a tracker cannot read. The message has only a code, and the hub supplies the text
/// of the remedy. If hosts supplied that text, a compromised host could show the operator advice
/// that seems to come from the hub.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Unreadable {
    /// The source and the cause.
    pub code: UnreadableCode,
    /// The mount point of a disk, the directory or label of a sensor, or a field of the sample.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<Box<str>>,
    /// For [`UnreadableCode::Omitted`], how many entries are left out.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub count: Option<usize>,
}

/// Which source cannot be read, and why.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum UnreadableCode {
    /// systemd runs, but D-Bus does not.
    DbusAbsent,
    /// D-Bus denies access to the tracker's user.
    DbusRefused,
    /// D-Bus or systemd does not respond.
    DbusFailed,
    /// The tracker has no permission to enter a directory above a mount point.
    DiskDenied,
    /// A file system reports an error.
    DiskFailed,
    /// A file system does not respond.
    DiskHangs,
    /// No disk is mounted below `--host-root`.
    HostRootEmpty,
    /// A sensor does not respond.
    SensorHangs,
    /// `/proc/stat` has no counters.
    CpuMissing,
    /// `/proc/meminfo` has no sizes.
    MemoryMissing,
    /// `/proc` hides the processes of other users.
    ProcessesHidden,
    /// The host uses lxcfs, but the tracker cannot see its files.
    LxcfsHidden,
    /// A sensor that has worked reports an error.
    #[doc(hidden)]
    SensorFailed,
    /// The named field of the sample, such as `disks`, has no room for all its entries.
    #[doc(hidden)]
    Omitted,
    /// A code that only a newer version knows.
    #[serde(other)]
    Unknown,
}

impl From<UnreadableCode> for Unreadable {
    fn from(code: UnreadableCode) -> Self {
        Self::new(code, None)
    }
}

impl Unreadable {
    /// The maximum length of [`name`](Self::name), in characters. A longer name is truncated.
    pub const MAX_NAME: usize = 100;

    /// The source `name`, which cannot be read for the cause `code`.
    #[must_use]
    pub fn new(code: UnreadableCode, name: Option<&str>) -> Self {
        let cut = |name: &str| name.chars().take(Self::MAX_NAME).collect::<String>().into();
        Self { code, name: name.map(cut), count: None }
    }

    /// Describes what the samples lack, and why.
    #[must_use]
    pub fn problem(&self) -> String {
        let (subject, rest, _) = self.code.texts();
        let rest = self.count.map_or_else(|| rest.to_owned(), |count| format!("{rest} by {count}"));
        match &self.name {
            // Quote and escape the name, because the host chose it.
            Some(name) => format!("{subject} {name:?} {rest}"),
            None => format!("{subject} {rest}"),
        }
    }

    /// Describes how to fix the problem on that host.
    #[must_use]
    pub const fn remedy(&self) -> &'static str {
        self.code.texts().2
    }
}

impl UnreadableCode {
    /// The subject of the sentence about the problem, the rest of that sentence, and the remedy.
    const fn texts(self) -> (&'static str, &'static str, &'static str) {
        match self {
            Self::DbusAbsent => (
                "failed services",
                "are not reported: D-Bus is not running",
                "install the package dbus and run `systemctl start dbus`",
            ),
            Self::DbusRefused => (
                "failed services",
                "are not reported: D-Bus refuses the user of the tracker",
                "give the tracker a system user: install the current package resources-tracker, \
                 or add the host again. Give a container of your own --user 2:10001 and \
                 --security-opt apparmor=unconfined",
            ),
            Self::DbusFailed => (
                "failed services",
                "are not reported: systemd does not respond on D-Bus",
                "see `systemctl status dbus` and the log of the tracker",
            ),
            Self::DiskDenied => (
                "the disk",
                "is not measured: the tracker has no permission for its directory",
                "bind-mount it below /run/resources-disks, too, or leave it out with \
                 --disks-exclude",
            ),
            Self::DiskFailed => (
                "the disk",
                "is not measured: reading its size fails",
                "see the error in the log of the tracker, or leave it out with --disks-exclude",
            ),
            Self::DiskHangs => (
                "the disk",
                "is not measured: it does not respond",
                "check its server, or leave it out with --disks-exclude",
            ),
            Self::HostRootEmpty => (
                "disks",
                "are not measured: none is mounted below --host-root",
                "mount the host's / there",
            ),
            Self::SensorHangs => (
                "the sensor",
                "is not measured: it does not respond",
                "look for errors of its driver in the log of the kernel",
            ),
            Self::SensorFailed => (
                "the sensor",
                "is not measured: it no longer gives a value",
                "look for errors of its driver in the log of the kernel",
            ),
            Self::Omitted => (
                "the list of",
                "is too long for a sample, and was shortened",
                "if these are disks or interfaces, leave out those that you do not need, with \
                 --disks-exclude or --networks-exclude",
            ),
            Self::CpuMissing => (
                "the CPU",
                "is not measured: /proc/stat has no counters",
                "let the tracker read that file; in an LXC container check lxcfs",
            ),
            Self::MemoryMissing => (
                "memory",
                "is not measured: /proc/meminfo has no sizes",
                "let the tracker read that file; in an LXC container check lxcfs",
            ),
            Self::ProcessesHidden => (
                "processes",
                "of other users are not listed: /proc hides them",
                "add the tracker's user to the group in the mount option gid= of /proc; in a \
                 container use --pid host",
            ),
            Self::LxcfsHidden => (
                "CPU and memory",
                "are those of the outer host: the tracker does not see lxcfs",
                "install lxcfs on the outer host, and use the current unit resources-tracker.service, \
                 which has neither ProtectKernelTunables= nor ProtectControlGroups=; in Docker, set \
                 --host-root",
            ),
            Self::Unknown => (
                "a source",
                "cannot be read, for a cause that only a newer version knows",
                "see the log of the tracker, and upgrade the hub",
            ),
        }
    }
}

#[cfg(test)]
mod tests;

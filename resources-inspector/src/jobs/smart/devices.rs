//! Finds the devices to query, without opening any. They come from `smartctl --scan`, from the
//! kernel, and from `--smart-device`.
//!
//! Each source adds something. Only `smartctl --scan` finds the disks behind MegaRAID. Only the
//! kernel lists the disks behind an unknown USB bridge, and it is the only automatic source while
//! `smartctl` is not installed.

use std::str::FromStr;

use crate::host::Host;

/// Substrings of the vendor or model that identify the disks of a hypervisor or a storage server.
const VIRTUAL: &[&str] = &[
    "alibaba cloud",
    "amazon elastic",
    "bhyve",
    "blockvolume",
    "do volume",
    "google",
    "iscsi",
    "lio-org",
    "msft",
    "nutanix",
    "nvme_card",
    "qemu",
    "scw ",
    "vbox",
    "virtual",
    "vmware",
    "xen",
];

/// The arguments of `smartctl` for one device: its path, and its `-d` type if it needs one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct SmartDevice {
    pub(super) path: String,
    pub(super) kind: Option<String>,
}

impl SmartDevice {
    /// Whether the operator has excluded the device. `smartd` uses the same type name for that.
    pub(super) fn is_ignored(&self) -> bool {
        self.kind.as_deref() == Some("ignore")
    }
}

impl FromStr for SmartDevice {
    type Err = String;

    /// Parses `PATH:TYPE`. The path may contain colons, as in `/dev/disk/by-path`.
    fn from_str(text: &str) -> Result<Self, String> {
        let is_type = |kind: &str| kind.starts_with(|first: char| first.is_ascii_alphanumeric());
        match text.rsplit_once(':') {
            Some((path, kind)) if path.starts_with("/dev/") && is_type(kind) => {
                Ok(Self { path: path.to_owned(), kind: Some(kind.to_owned()) })
            }
            _ => Err("write a path in /dev and a type for `smartctl -d`, as in /dev/sg0:cciss,1"
                .to_owned()),
        }
    }
}

/// One value of `--smart-device`: devices separated by whitespace.
#[derive(Debug, Clone)]
pub(crate) struct SmartDevices(pub(crate) Vec<SmartDevice>);

impl FromStr for SmartDevices {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        text.split_whitespace().map(str::parse).collect::<Result<_, _>>().map(Self)
    }
}

/// A device to query, with what sysfs says about it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Device {
    pub(super) path: String,
    /// The type for `smartctl -d`; `None` if `smartctl` detects it.
    pub(super) kind: Option<String>,
    /// Identifies the disk while it cannot be queried. It is the kernel's identifier (the WWID or
    /// serial number), which survives a reboot, or else the result of `label`.
    pub(super) key: String,
    /// Whether the device is virtual or a memory card, which is not expected to support SMART.
    pub(super) is_optional: bool,
    /// Whether unplugging the device is routine, as with USB.
    pub(super) is_removable: bool,
    /// The device's directory in `/sys/block`.
    block: Option<String>,
}

impl Device {
    /// A device without any information from sysfs.
    pub(super) fn at(path: &str, kind: Option<&str>) -> Self {
        let is_removable = kind.is_some_and(|it| it.starts_with("usb") || it.starts_with("snt"));
        let (path, kind) = (path.to_owned(), kind.map(str::to_owned));
        let device =
            Self { path, kind, key: String::new(), is_optional: false, is_removable, block: None };
        Self { key: device.label(), ..device }
    }

    fn new(host: &Host, path: &str, kind: Option<&str>) -> Self {
        let mut device = Self::at(path, kind);
        let name = path.trim_start_matches("/dev/");
        if device.is_behind_controller() {
            return device;
        }
        let (dir, identifier) = if name.starts_with("nvme") {
            (format!("/sys/class/nvme/{name}"), "serial")
        } else {
            device.block = Some(format!("/sys/block/{name}"));
            (format!("/sys/block/{name}/device"), "wwid")
        };
        let text = |file: &str| host.text(&format!("{dir}/{file}")).unwrap_or_default();
        let model = format!("{} {}", text("vendor"), text("model")).to_lowercase();
        device.is_optional = VIRTUAL.iter().any(|part| model.contains(part))
            || device.text(host, "removable").as_deref() == Some("1");
        device.is_removable |= device.is_optional || is_external(host, &dir);
        let identifier = text(identifier);
        if !identifier.is_empty() {
            device.key = identifier;
        }
        device
    }

    /// The device's path. The disks behind a RAID controller share one path, so for them the type
    /// and number are appended, as in `/dev/sg0 cciss,1`.
    pub(super) fn label(&self) -> String {
        match &self.kind {
            Some(kind) if self.is_behind_controller() => format!("{} {kind}", self.path),
            _ => self.path.clone(),
        }
    }

    pub(super) fn is_behind_controller(&self) -> bool {
        let parts = self.kind.iter().flat_map(|kind| kind.split('+'));
        // In these types, such as `sat,12`, the comma introduces options and not a disk number.
        parts
            .filter_map(|part| part.split_once(','))
            .any(|(name, _)| !["sat", "nvme", "usbcypress", "sntjmicron"].contains(&name))
    }

    /// Whether the device may be a SATA disk that `smartctl` does not recognise behind its bridge.
    pub(super) fn may_need_sat(&self) -> bool {
        self.kind.is_none() && self.block.is_some() && !self.is_optional
    }

    /// Whether the kernel has suspended the device. Opening it would wake it, regardless of
    /// `smartctl -n`.
    pub(super) fn is_suspended(&self, host: &Host) -> bool {
        self.text(host, "device/power/runtime_status").as_deref() == Some("suspended")
    }

    /// For a hard disk, a string that changes whenever it is read or written.
    pub(super) fn activity(&self, host: &Host) -> Option<String> {
        self.text(host, "queue/rotational").filter(|turns| turns == "1")?;
        let counters = self.text(host, "stat")?;
        let mut counters = counters.split_whitespace();
        // Use the counts of sectors read and written. The counts of requests would not do, because
        // some kernels count a `smartctl` command as a request.
        Some(format!("{} {}", counters.nth(2)?, counters.nth(3)?))
    }

    fn text(&self, host: &Host, file: &str) -> Option<String> {
        host.text(&format!("{}/{file}", self.block.as_ref()?))
    }
}

/// Whether the device with the sysfs directory `dir` is attached by USB or Thunderbolt.
fn is_external(host: &Host, dir: &str) -> bool {
    let path = host.path(dir).canonicalize().unwrap_or_default();
    path.ancestors().take_while(|it| !it.ends_with("sys")).any(|bus| {
        bus.file_name().is_some_and(|name| name.as_encoded_bytes().starts_with(b"usb"))
            || std::fs::read(bus.join("removable")).is_ok_and(|it| it.starts_with(b"removable"))
    })
}

/// Lists each device once. The operator's `named` devices take precedence.
pub(super) fn all(host: &Host, scanned: &[SmartDevice], named: &[SmartDevice]) -> Vec<Device> {
    let named: Vec<SmartDevice> = named.iter().map(|it| without_link(host, it)).collect();
    let is_ignored = |path: &str| named.iter().any(|it| it.is_ignored() && it.path == path);
    let device = |it: &SmartDevice| Device::new(host, &it.path, it.kind.as_deref());
    let from_operator = named.iter().map(|it| Device { is_optional: false, ..device(it) });
    let mut devices: Vec<Device> = Vec::new();
    for found in from_operator.chain(scanned.iter().map(device)).chain(kernel_devices(host)) {
        let is_same = |other: &Device| other.label() == found.label();
        if !is_ignored(&found.path) && !devices.iter().any(is_same) {
            devices.push(found);
        }
    }
    // Keys must be unique, but cheap enclosures can share an identifier, as do two paths to one
    // disk. Such devices get their labels as keys instead.
    let keys: Vec<String> = devices.iter().map(|device| device.key.clone()).collect();
    for device in &mut devices {
        if keys.iter().filter(|key| **key == device.key).count() > 1 {
            device.key = device.label();
        }
    }
    devices
}

/// Resolves the path of `device` if it is a symbolic link, as in `/dev/disk/by-id`.
pub(super) fn without_link(host: &Host, device: &SmartDevice) -> SmartDevice {
    let target = host.path(&device.path).read_link().ok();
    let path = target.and_then(|it| Some(format!("/dev/{}", it.file_name()?.to_str()?)));
    SmartDevice { path: path.unwrap_or_else(|| device.path.clone()), kind: device.kind.clone() }
}

/// The physical disks that the kernel lists.
fn kernel_devices(host: &Host) -> impl Iterator<Item = Device> {
    let scsi = host.names("/sys/block").into_iter().filter(|name| name.starts_with("sd"));
    let paths = scsi.chain(host.names("/sys/class/nvme")).map(|name| format!("/dev/{name}"));
    // Require the device file, because a system container sees the outer host's disks in `/sys`,
    // but not in `/dev`.
    let paths = paths.filter(|path| host.path(path).exists());
    paths.map(|path| Device::new(host, &path, None)).filter(|device| !device.is_optional)
}

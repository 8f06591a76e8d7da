//! The path and type of a device, as arguments of `smartctl`.

use std::str::FromStr;

/// A path, with the type for `smartctl -d` where that is needed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct SmartDevice {
    pub(super) path: String,
    pub(super) kind: Option<String>,
}

impl SmartDevice {
    /// Whether the operator wants it left alone. `smartd` has the same word.
    pub(super) fn is_ignored(&self) -> bool {
        self.kind.as_deref() == Some("ignore")
    }
}

/// One value of `--smart-device`: devices with any blanks between them.
#[derive(Debug, Clone)]
pub(crate) struct SmartDevices(pub(crate) Vec<SmartDevice>);

impl FromStr for SmartDevices {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        text.split_whitespace().map(str::parse).collect::<Result<_, _>>().map(Self)
    }
}

impl FromStr for SmartDevice {
    type Err = String;

    /// Reads `PATH:TYPE`. The path may have colons, as those in `/dev/disk/by-path` do.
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

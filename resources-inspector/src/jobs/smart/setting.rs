use std::str::FromStr;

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

/// One value of `--smart-device`: devices separated by whitespace.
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

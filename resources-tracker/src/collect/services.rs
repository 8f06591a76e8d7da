//! Watches systemd for failed units and for the state of the wanted units, which are the units that
//! must be active according to `RESOURCES_SERVICES_WANTED`.
//!
//! A thread waits on the system D-Bus until systemd signals a change, and then queries the units.
//! Taking a sample never talks to systemd. It only copies the thread's latest result into the
//! sample's field `failed_services` and into its list of services.

#[cfg(target_os = "linux")]
mod dbus;
#[cfg(target_os = "linux")]
mod recovery;
mod state;
#[cfg(target_os = "linux")]
mod watch;

use std::path::Path;

pub(crate) use self::state::{Services, UnconfirmedRecovery, Unit};

/// The name of the collector that reports services. If that collector is turned off, the tracker
/// does not connect to D-Bus.
pub(crate) const KIND: &str = "service";

/// The maximum number of wanted units. Each needs a D-Bus match rule, of which the bus allows 512.
pub(crate) const MAX_WANTED: usize = 128;

/// Starts watching the units of the host whose `/` is mounted at `root`. No thread is started if
/// systemd is not running.
pub(super) fn start_watching(root: &Path, wanted: &[String]) -> Services {
    // This directory exists only if systemd is running. systemd's own `sd_booted` tests the same.
    #[cfg(target_os = "linux")]
    if root.join("run/systemd/system").is_dir() {
        return watch::start(root.join("run/dbus/system_bus_socket"), wanted.to_vec());
    }
    let services = Services::default();
    if !wanted.is_empty() {
        services.lock().error = Some(format!(
            "systemd does not run at {}; remove RESOURCES_SERVICES_WANTED, or in a container set \
             RESOURCES_HOST_ROOT",
            root.display()
        ));
    }
    services
}

/// Validates the name of a unit, and adds the default suffix if it has none. As in `systemctl`,
/// `nginx` means `nginx.service`.
pub(crate) fn unit_name(name: &str) -> Result<String, String> {
    const TYPES: &str = "automount device mount path scope service slice socket swap target timer";
    let has_type =
        name.rsplit_once('.').is_some_and(|(_, end)| TYPES.split(' ').any(|it| it == end));
    let whole = if has_type { name.to_owned() } else { format!("{name}.service") };
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || br":-_.\@".contains(&byte);
    let is_template = whole.rsplit_once('.').is_some_and(|(start, _)| start.ends_with('@'));
    if whole.bytes().all(is_allowed)
        && whole.len() < 256
        && !is_template
        && !whole.starts_with(['.', '@'])
    {
        return Ok(whole);
    }
    Err(format!(
        "{name:?} is not a unit name; write full names, comma-separated, such as \
         nginx,getty@tty1.service"
    ))
}

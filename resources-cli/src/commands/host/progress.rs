//! Defines the progress events of adding or upgrading hosts, which a terminal or the dashboard
//! displays.

use resources_core::service::Failure;
use resources_model::contract::HostName;
use resources_web::protocol::InstallCommandLines;

use crate::hub::install_command::Purpose;

/// The callback that receives each event. If it fails, the command ends.
pub(super) type Report<'a> = &'a dyn Fn(Progress<'_>) -> Result<(), Failure>;

/// A progress event. It does not implement `Debug`, because install commands are secrets.
pub(super) enum Progress<'a> {
    /// The requested name is in use. The command's error follows.
    NameRefused,
    /// The install or upgrade commands are now valid.
    Commands {
        purpose: Purpose,
        /// The present name of the host that should run the command, if it is known.
        current_name: Option<&'a HostName>,
        /// The hub's address in the commands, or `None` if the user must fill it in.
        address: Option<&'a str>,
        /// The ports of the installer and of the broker, or `None` if hosts connect through the
        /// dashboard's port (the relay).
        ports: Option<[u16; 2]>,
        commands: InstallCommandLines,
    },
    /// A host was denied an installer for this reason. The commands remain valid.
    Refused(&'a str),
    /// A host has downloaded its installer.
    Fetched(&'a HostName),
    /// Only the host's first sample is still missing.
    Waiting(&'a HostName),
    Live(&'a HostName),
    /// A host's new tracker has sent a sample.
    Upgraded {
        host: &'a HostName,
        version: &'a str,
    },
    /// The commands have expired.
    Expired,
}

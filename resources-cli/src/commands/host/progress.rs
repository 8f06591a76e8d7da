//! The steps of adding or upgrading machines, as a terminal or the page shows them.

use resources_core::contract::HostName;
use resources_core::service::Failure;
use resources_web::protocol::OfferLines;

use crate::hub::offer::Purpose;

/// Receives each step. A failure ends the command.
pub(super) type Report<'a> = &'a dyn Fn(Progress<'_>) -> Result<(), Failure>;

/// No `Debug`, as the lines are secrets.
pub(super) enum Progress<'a> {
    /// The failure that follows is about the wanted name.
    NameRefused,
    /// The lines work now.
    Lines {
        purpose: Purpose,
        /// The present name of the machine that is to run one, if it is known.
        machine: Option<&'a HostName>,
        /// The hub's address in the lines; `None` where a person must fill it in.
        address: Option<&'a str>,
        /// The ports of the installer and the broker; `None` through the relay.
        ports: Option<[u16; 2]>,
        lines: OfferLines,
    },
    /// A machine got no installer, for this reason. The lines still work.
    Refused(&'a str),
    /// A machine got its installer.
    Fetched(&'a HostName),
    /// Only the first sample of the machine is missing.
    Waiting(&'a HostName),
    Live(&'a HostName),
    /// The new tracker of a host sends.
    Upgraded {
        host: &'a HostName,
        version: &'a str,
    },
    /// The hour is over.
    Expired,
}

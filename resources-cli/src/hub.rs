//! Sets up and manages a hub: the host that runs the broker and the services, and from which other
//! hosts are added. The commands in `crate::commands` are built from these modules.
//!
//! - `layout` has the operations that differ between the package, Docker Compose and the all-in-one
//!   image, and `paths` names what they have in common. `all_in_one` runs that image's processes.
//! - `prepare` configures the broker at each start, and `watchdog` restarts it after a full disk.
//!   In a container, `supervisor` keeps it running.
//! - `record` is the hub's list of hosts, and `credentials` keeps the broker's users in step with
//!   it.
//! - `certificate_authority` issues certificates, and `renewal` keeps them valid for the hub's
//!   `address`.
//! - `install_command` creates an install command and serves its script, which `installer`
//!   assembles with the programs that `platform` finds.
//! - `backup` defines, writes and reads a backup, and `closure` stops the flow of samples before
//!   the hub moves to another server.

pub(crate) mod address;
pub(crate) mod all_in_one;
pub(crate) mod backup;
pub(crate) mod certificate_authority;
pub(crate) mod closure;
pub(crate) mod credentials;
pub(crate) mod files;
mod image;
pub(crate) mod install_command;
pub(crate) mod installer;
pub(crate) mod layout;
pub(crate) mod package;
pub(crate) mod paths;
pub(crate) mod platform;
pub(crate) mod prepare;
pub(crate) mod record;
pub(crate) mod renewal;
mod stored_credential;
mod supervisor;
pub(crate) mod system;
pub(crate) mod variables;
pub(crate) mod watchdog;

pub(crate) use resources_service::hub_layout::HubLayout;

//! The hub: the machine with the broker, from where others are added.
//!
//! - `prepare` makes a broker that of a hub, at each start. `record` is the hub's own file.
//! - `authority` signs certificates and `renewal` keeps them valid; `logins` manages the trackers'
//!   users.
//! - `address` finds out how others reach this machine, `installer` makes the script that installs
//!   or upgrades a tracker, `platform` finds the programs for it, and `offer` hands it out.
//! - `all_in_one` runs a whole hub in one container.
//! - `backup` saves and restores a hub; `closure` ends its flow of samples before a move.

pub(crate) mod address;
pub(crate) mod all_in_one;
pub(crate) mod authority;
pub(crate) mod backup;
pub(crate) mod closure;
pub(crate) mod files;
mod image;
pub(crate) mod installer;
pub(crate) mod logins;
pub(crate) mod offer;
pub(crate) mod place;
pub(crate) mod platform;
pub(crate) mod prepare;
pub(crate) mod record;
pub(crate) mod renewal;
mod stored_login;
pub(crate) mod system;
pub(crate) mod variables;

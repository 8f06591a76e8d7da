//! The hub: the machine with the broker, from where others are added.
//!
//! `authority` signs certificates, `logins` manages the trackers' users at the broker, `address`
//! finds out how others reach this machine, `installer` makes the script that installs a tracker, and
//! `offer` hands it to one machine.

pub(crate) mod address;
pub(crate) mod authority;
mod files;
mod image;
pub(crate) mod installer;
pub(crate) mod logins;
pub(crate) mod offer;
pub(crate) mod record;

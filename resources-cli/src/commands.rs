//! Implements the subcommands of `resources`. Each module has the command's flags and a `run`
//! function.

pub(crate) mod audit;
#[cfg(unix)]
pub(crate) mod backup;
#[cfg(unix)]
pub(crate) mod certificate;
pub(crate) mod check;
pub(crate) mod completions;
pub(crate) mod doctor;
#[cfg(unix)]
pub(crate) mod host;
#[cfg(unix)]
pub(crate) mod hub;
pub(crate) mod listen;
pub(crate) mod observer;
pub(crate) mod rejected;
pub(crate) mod repair;
#[cfg(unix)]
pub(crate) mod restore;
pub(crate) mod send;
#[cfg(unix)]
pub(crate) mod setup;
pub(crate) mod simulate;
pub(crate) mod up;
pub(crate) mod user;

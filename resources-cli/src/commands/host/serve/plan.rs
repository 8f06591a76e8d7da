//! Validates a request from the dashboard, and turns it into the arguments of `host add`.
//!
//! The web server may be compromised. A request can therefore set only names, switches and an
//! address, and never a file, a port on the hub or a header.

use resources_core::bus::Via;
use resources_web::protocol::{HostRequestError, NewInstallCommand};

use crate::commands::host::add::AddRequest;
use crate::commands::host::install_args::InstallArgs;
use crate::hub::address;

const MAX_BY_CHARACTERS: usize = 200;
const MAX_VIA_BYTES: usize = 512;

/// The arguments with which `host add` is run.
#[derive(Debug)]
pub(super) struct Plan {
    pub(super) request: AddRequest,
    /// Whether `host upgrade` is run instead.
    pub(super) is_upgrade: bool,
    pub(super) args: InstallArgs,
    /// A name for the hub that the dashboard supplied. It is added to the broker's certificate.
    pub(super) name_from_dashboard: Option<String>,
}

/// The candidates for the hub's address when a request gives none, best first.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Addresses<'a> {
    /// Whether the hub knows its own address, in which case the other candidates are not used.
    pub(super) is_known_to_hub: bool,
    /// The hostname by which the admin's browser has reached the dashboard.
    pub(super) from_browser: Option<&'a str>,
    /// The address by which the most recently added host has reached the hub.
    pub(super) from_last_host: Option<&'a str>,
}

impl Plan {
    /// `via` is the dashboard's URL, if the host should connect through it (the relay).
    /// `operator_args` holds the flags with which `hub serve` was started. Among those, `--via` and
    /// the switches apply to every request.
    pub(super) fn new(
        options: &NewInstallCommand,
        via: Option<&str>,
        addresses: Addresses<'_>,
        operator_args: &InstallArgs,
    ) -> Result<Self, HostRequestError> {
        let is_on = |switch: Option<bool>| switch == Some(true);
        let request = AddRequest {
            host: options.host.clone(),
            previous_name: options.former_host.clone(),
            is_live: is_on(options.merge),
            replaces: is_on(options.replace),
            is_from_dashboard: true,
        };
        check_names(&request)?;
        let is_upgrade = is_on(options.upgrade);
        let others =
            NewInstallCommand { upgrade: None, address: None, relay: None, ..options.clone() };
        if is_upgrade && others != NewInstallCommand::default() {
            let message =
                "the upgrade command is the same for all hosts; give only address and relay";
            return Err(invalid("upgrade", message));
        }
        let mut args = operator_args.clone();
        args.checker |= is_on(options.checker);
        args.no_inspector |= is_on(options.no_inspector);
        args.failure_logs |= is_on(options.failure_logs);
        if args.no_inspector && is_on(options.failure_logs) {
            return Err(invalid(
                "failure_logs",
                "log lines need the inspector; allow it, or turn them off",
            ));
        }
        let typed = options.address.as_deref().map(strict_address).transpose()?;
        let name_from_dashboard = match via {
            // If the operator has given `--via`, the dashboard may not choose another address. The
            // secret headers from `--via-headers` would be sent to that address.
            _ if operator_args.via.is_some() && typed.is_some() => {
                let message = "this hub has a fixed address for hosts (--via); leave this empty";
                return Err(invalid("address", message));
            }
            _ if operator_args.via.is_some() => None,
            Some(via) => {
                let via = strict_via(via)?;
                let name = via.host().to_owned();
                (args.via, args.is_via_from_dashboard) = (Some(via), true);
                Some(name)
            }
            None => {
                let guesses = [addresses.from_browser, addresses.from_last_host];
                let guess = guesses.into_iter().flatten().find_map(|it| strict_address(it).ok());
                let name = typed.or(guess.filter(|_| !addresses.is_known_to_hub));
                args.address = name.clone().or(args.address);
                name
            }
        };
        Ok(Self { request, is_upgrade, args, name_from_dashboard })
    }
}

fn check_names(request: &AddRequest) -> Result<(), HostRequestError> {
    let AddRequest { host, previous_name, is_live, replaces, .. } = request;
    match (host, previous_name) {
        (None, Some(_)) => Err(invalid("host", "the new name is missing; give one")),
        (None, None) if *replaces => Err(invalid("host", "give the name of the host to replace")),
        (Some(_), Some(_)) if host == previous_name => {
            Err(invalid("host", "the new name is the same as the old one; choose another"))
        }
        (_, Some(_)) if *replaces => {
            Err(invalid("replace", "a rename replaces no host; remove that host first"))
        }
        (_, None) if *is_live => Err(invalid("merge", "only a rename can merge; give former_host")),
        _ => Ok(()),
    }
}

fn strict_address(text: &str) -> Result<String, HostRequestError> {
    address::strict(text).ok_or_else(|| {
        let message = "write the hub's name or address without a port, such as hub.example.com \
                        or 192.0.2.1";
        invalid("address", message)
    })
}

fn strict_via(text: &str) -> Result<Via, HostRequestError> {
    if text.len() > MAX_VIA_BYTES {
        return Err(invalid("address", "the dashboard's URL is too long; use a shorter one"));
    }
    let via = Via::parse(text).map_err(|message| invalid("address", &message))?;
    strict_address(via.host()).map(|_| via)
}

/// Validates the requesting user's name, because it is written to logs.
pub(super) fn check_by(by: &str) -> Result<(), HostRequestError> {
    if (1..=MAX_BY_CHARACTERS).contains(&by.chars().count()) && !by.contains(char::is_control) {
        return Ok(());
    }
    Err(invalid("by", "the name of the user is empty, too long, or has a control character"))
}

pub(super) fn invalid(field: &str, message: &str) -> HostRequestError {
    HostRequestError::Invalid { field: field.to_owned(), sentence: message.to_owned() }
}

#[cfg(test)]
mod tests;

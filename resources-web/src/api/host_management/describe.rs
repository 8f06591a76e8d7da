//! Describes the routes under `/api/v1/machines` for the reference.

use super::PARAMETERS;
use crate::operation::{Operation, Parameter};
use crate::protocol::{
    EnrolledHosts, EnrollmentChanges, InstallCommand, NewInstallCommand, NewRemoval, RemovedHost,
};

const LOCKED: &str = "Editing is locked with `--editing off`.";
const NOT_SERVED: &str = "`resources hub serve` does not take this server's requests.";
const LATE: &str = "`resources hub serve` took the request, and did not respond in time.";

fn creates_command(operation: Operation) -> Operation {
    operation
        .json::<InstallCommand>(
            201,
            "The offer. It has no install commands yet if preparing takes over 10 s.",
        )
        .status(403, "The sender is no admin, or others could read the connection.")
        .status(423, LOCKED)
        .status(503, NOT_SERVED)
        .status(504, LATE)
}

pub(in crate::api) fn list() -> Operation {
    let after = "Waits up to 10 s while `revision` is this one. Follow an offer with it.";
    Operation::new("The hosts that have credentials, and the newest offer.")
        .details("The install commands of the offer are left out where others could read the connection.")
        .query(PARAMETERS, [Parameter::count("after", after, (1 << 53) - 1, 1)])
        .json::<EnrolledHosts>(200, "Also without `resources hub serve`; `is_served` is false then.")
        .status(503, "The hub's record cannot be read, or too many requests wait.")
        .status(504, LATE)
}

pub(in crate::api) fn create_command() -> Operation {
    let details = "Run one of the install commands on the host within an hour. They are secrets, so this needs \
                   HTTPS or `localhost`. Only one offer is valid at a time; the same request of the same \
                   sender gets the open one again. After a rename, the dashboard's thresholds, levels, labels, \
                   note, routes and status entries follow the new name.";
    creates_command(Operation::new(
        "Creates the command that adds or renames a host, or upgrades trackers.",
    ))
    .details(details)
    .body::<NewInstallCommand>()
    .status(400, "A field is wrong; `field` names it.")
    .status(409, "Another offer is open.")
}

pub(in crate::api) fn cancel() -> Operation {
    Operation::new("Cancels an offer, so that its install commands stop working.")
        .path("id", "The id of the offer.", "1790000000000")
        .json::<InstallCommand>(200, "The offer. One that had ended stays as it was.")
        .status(404, "This is not the newest offer.")
        .status(503, NOT_SERVED)
        .status(504, LATE)
}

pub(in crate::api) fn remove() -> Operation {
    let details = "This cannot be undone, and may take a minute. It also drops what the dashboard has set \
                   for the host. Without `resources hub serve` the host keeps its credentials.";
    Operation::new("Removes a host, with its credentials, history and alerts.")
        .details(details)
        .body::<NewRemoval>()
        .json::<RemovedHost>(200, "Also for a name that the hub does not know.")
        .status(423, LOCKED)
        .status(503, "The broker did not revoke the credentials, or did not confirm the removal.")
        .status(504, LATE)
}

pub(in crate::api) fn changes() -> Operation {
    Operation::new("The last 500 hosts that were added, renamed or removed by these routes, or renamed or removed in a terminal.")
        .json::<EnrollmentChanges>(200, "Empty without `resources hub serve`.")
        .status(503, "The log cannot be read.")
        .status(504, LATE)
}

pub(in crate::api) fn undo() -> Operation {
    creates_command(Operation::new(
        "Creates the install command that gives a renamed host its former name.",
    ))
    .path("id", "The id of the change.", "1")
    .status(404, "The log has no such change.")
    .status(409, "The change cannot be undone, or another offer is open.")
}

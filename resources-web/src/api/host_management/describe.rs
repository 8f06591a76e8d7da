//! Describes the routes under `/api/v1/machines` for the reference.

use super::PARAMETERS;
use crate::operation::{Operation, Parameter};
use crate::protocol::{
    EnrolledHosts, EnrollmentChanges, InstallCommand, NewInstallCommand, NewRemoval, RemovedHost,
};

const LOCKED: &str = "Editing is locked with `--editing off`.";
const NOT_SERVED: &str =
    "`resources hub serve` is not running, or does not accept this server's requests.";
const LATE: &str = "`resources hub serve` accepted the request, but did not respond in time.";

fn creates_command(operation: Operation) -> Operation {
    operation
        .json::<InstallCommand>(
            201,
            "The offer. If preparing it takes more than 10 s, it does not contain the \
             install commands yet.",
        )
        .status(
            403,
            "The caller is not an admin, or the request used plain HTTP from another host.",
        )
        .status(423, LOCKED)
        .status(503, NOT_SERVED)
        .status(504, LATE)
}

pub(in crate::api) fn list() -> Operation {
    let after = "For long polling: delays the response for up to 10 s while `revision` equals \
                 this value. Use it to follow the progress of an installation.";
    Operation::new("The hosts that have credentials, and the newest offer (install command).")
        .details(
            "The install commands contain a secret, so they are omitted over plain HTTP \
             from another host.",
        )
        .query(PARAMETERS, [Parameter::count("after", after, (1 << 53) - 1, 1)])
        .json::<EnrolledHosts>(
            200,
            "The hosts. If `resources hub serve` is not running, `is_served` is false.",
        )
        .status(503, "The hub's list of hosts cannot be read, or too many requests are waiting.")
        .status(504, LATE)
}

pub(in crate::api) fn create_command() -> Operation {
    let details = "Run one of the install commands on the host within an hour. They contain a \
                   secret, so this request needs HTTPS or `localhost`. Only one offer is valid at \
                   a time. If the same caller repeats the same request, the response is the \
                   existing offer. After a rename, the dashboard's thresholds, levels, labels, \
                   note, routes and status entries follow the new name.";
    creates_command(Operation::new(
        "Creates the command that adds or renames a host, or upgrades trackers.",
    ))
    .details(details)
    .body::<NewInstallCommand>()
    .status(400, "A field is wrong; `field` names it.")
    .status(409, "Another offer is still in progress.")
}

pub(in crate::api) fn cancel() -> Operation {
    Operation::new("Cancels an offer, so that its install commands stop working.")
        .path("id", "The id of the offer.", "1790000000000")
        .json::<InstallCommand>(200, "The offer. If it had already ended, it is unchanged.")
        .status(404, "This is not the newest offer.")
        .status(503, NOT_SERVED)
        .status(504, LATE)
}

pub(in crate::api) fn remove() -> Operation {
    let details = "This cannot be undone, and may take a minute. It also removes the dashboard's \
                   settings for the host. Without `resources hub serve` the host keeps its \
                   credentials.";
    Operation::new("Removes a host, with its credentials, history and alerts.")
        .details(details)
        .body::<NewRemoval>()
        .json::<RemovedHost>(
            200,
            "The host is removed. The request also succeeds for an unknown name.",
        )
        .status(423, LOCKED)
        .status(503, "The broker did not revoke the credentials, or did not confirm the removal.")
        .status(504, LATE)
}

pub(in crate::api) fn changes() -> Operation {
    Operation::new(
        "The last 500 additions, renames and removals of hosts. Additions on the \
         command line are not included.",
    )
    .json::<EnrollmentChanges>(200, "The changes; empty if `resources hub serve` is not running.")
    .status(503, "The log cannot be read.")
    .status(504, LATE)
}

pub(in crate::api) fn undo() -> Operation {
    creates_command(Operation::new(
        "Creates the install command that gives a renamed host its former name.",
    ))
    .path("id", "The id of the change.", "1")
    .status(404, "The log has no such change.")
    .status(409, "The change cannot be undone, or another offer is still in progress.")
}

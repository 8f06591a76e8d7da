//! Describes the routes under `/api/v1/settings` for the reference.

use resources_core::editing::Change;

use crate::operation::Operation;
use crate::protocol::{
    NewChange, NewTrial, PartSettings, SettingsChanges, SettingsOverview, TrialResult,
};

fn for_part(summary: &'static str) -> Operation {
    Operation::new(summary)
        .path("part", "`rules`, `checks`, `levels`, `hosts` or `status`.", "rules")
        .status(404, "There is no such part.")
}

pub(in crate::api) fn calls_service(summary: &'static str) -> Operation {
    for_part(summary)
        .status(400, "The service refuses a value. `field` has the path of its key.")
        .status(423, "Editing is locked.")
        .status(503, "The service is not there, or cannot write. Nothing was changed.")
        .status(504, "The service took the request, and did not respond in time.")
}

pub(in crate::api) fn overview() -> Operation {
    Operation::new("Whether settings can be changed")
        .json::<SettingsOverview>(200, "The lock, and the parts whose service is there.")
}

pub(in crate::api) fn show() -> Operation {
    for_part("The settings of a part")
        .details("Only admins get notifications, their routes and checks.")
        .json::<PartSettings>(200, "The tables of the operator's file and of the dashboard's.")
}

pub(in crate::api) fn text() -> Operation {
    for_part("The dashboard's settings of a part, as TOML")
        .status(200, "The dashboard's file, without its secrets.")
        .content::<String>(200, "text/plain")
}

pub(in crate::api) fn changes() -> Operation {
    for_part("The log of a part").json::<SettingsChanges>(200, "Who changed what, and when.")
}

pub(in crate::api) fn change() -> Operation {
    calls_service("Change settings")
        .details(
            "Sets a threshold, a level, labels or a note, pauses a host, adds a notification or a \
             check, or chooses what the status page shows. Notifications, checks and the entries of \
             the status page need an admin. While the service is elsewhere, the error has the `text` \
             to copy into its file.",
        )
        .body::<NewChange>()
        .json::<Change>(200, "The change is stored and active.")
        .status(409, "Somebody changed the same key after the revision `seen`.")
}

pub(in crate::api) fn undo() -> Operation {
    calls_service("Undo a change")
        .path("id", "The id of the change.", "1")
        .json::<Change>(200, "The change that takes it back.")
        .status(404, "There is no such part or change.")
        .status(409, "The same key was changed again.")
}

pub(in crate::api) fn trial() -> Operation {
    calls_service("Test a notification")
        .details("Sends a test through a notification of the part `rules`, and stores nothing.")
        .body::<NewTrial>()
        .json::<TrialResult>(200, "Whether it was delivered.")
}

//! Describes the routes under `/api/v1/settings` for the reference.

use resources_service::editing::Change;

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
        .status(400, "The service rejected a value. `field` is the path of the value's key.")
        .status(423, "Editing is locked.")
        .status(
            503,
            "The service that applies this part is unavailable, or cannot write its file. \
             Nothing was changed.",
        )
        .status(504, "The service accepted the request, but did not respond in time.")
}

pub(in crate::api) fn overview() -> Operation {
    Operation::new("Whether settings can be changed").json::<SettingsOverview>(
        200,
        "Whether editing is allowed, and which parts can be changed now.",
    )
}

pub(in crate::api) fn show() -> Operation {
    for_part("One part of the settings")
        .details("Notification channels, routes and checks are shown only to admins.")
        .json::<PartSettings>(
            200,
            "The settings in the operator's file and in the dashboard's file.",
        )
}

pub(in crate::api) fn text() -> Operation {
    for_part("The dashboard's settings of a part, as TOML")
        .status(200, "The dashboard's file, without its secrets.")
        .content::<String>(200, "text/plain")
}

pub(in crate::api) fn changes() -> Operation {
    for_part("The change log of one part of the settings")
        .json::<SettingsChanges>(200, "Who changed what, and when.")
}

pub(in crate::api) fn change() -> Operation {
    calls_service("Change settings")
        .details(
            "Sets a threshold, a level, labels or a note, pauses a host, adds a \
             notification channel or a check, or chooses what the status page shows. Only \
             admins can change notification channels, checks and the entries of the status \
             page. If the service is unavailable, for example because it runs on another \
             host, the error's field `text` contains the change as TOML, to copy into the \
             service's file.",
        )
        .body::<NewChange>()
        .json::<Change>(200, "The change is stored and active.")
        .status(409, "Somebody changed the same key after the revision `seen`.")
}

pub(in crate::api) fn undo() -> Operation {
    calls_service("Undo a change")
        .path("id", "The id of the change.", "1")
        .json::<Change>(200, "The new change, which reverts the old one.")
        .status(404, "There is no such part or change.")
        .status(409, "The same key was changed again.")
}

pub(in crate::api) fn trial() -> Operation {
    calls_service("Test a notification channel or a check")
        .details(
            "Sends a test notification through a channel of the part `rules`, or calls its \
             heartbeat URL. In the part `checks`, runs a check once on the hub, for at most 10 s. \
             Nothing is saved.",
        )
        .body::<NewTrial>()
        .json::<TrialResult>(
            200,
            "Whether the test notification was delivered, or the check passed.",
        )
}

//! What the page has set for a machine follows it to its new name, and ends with it. The operator's
//! files stay as they are.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use resources_core::contract::HostName;
use resources_core::editing::{Edit, Part, Request};
use serde_json::Value;

use super::hub::ask;
use crate::api::settings;
use crate::error::ApiError;
use crate::protocol::{MachineChanges, MachineRequest, Machines, Offer, OfferStage};
use crate::state::AppState;

/// The parts that have tables `[host.NAME]`.
const PARTS: [Part; 3] = [Part::Rules, Part::Levels, Part::Hosts];

/// The id of the offer that a task follows. Ids are times, and there is one offer at a time.
static FOLLOWED: AtomicU64 = AtomicU64::new(0);

/// Moves the settings when the machine of `offer` is live under its new name, also if no page is open then.
pub(super) fn follow(state: &Arc<AppState>, offer: &Offer) {
    let (Some(from), Some(to)) = (offer.asked.former_host.clone(), offer.asked.host.clone()) else {
        return;
    };
    let (state, id, by) = (Arc::clone(state), offer.id, offer.by.clone());
    if FOLLOWED.swap(id, Ordering::Relaxed) == id {
        return;
    }
    tokio::spawn(async move {
        let problem = match is_renamed(&state, id, &from, &to).await {
            Ok(true) => move_settings(&state, &by, &from, Some(&to)).await,
            Ok(false) => None,
            Err(error) => {
                // The next look at the offer begins again.
                FOLLOWED.store(0, Ordering::Relaxed);
                Some(error.sentence().to_owned())
            }
        };
        if let Some(problem) = problem {
            tracing::warn!("the page's settings of {from} were not moved to {to}: {problem}");
        }
    });
}

/// Waits for the end of the offer `id`.
async fn is_renamed(
    state: &AppState,
    id: u64,
    from: &HostName,
    to: &HostName,
) -> Result<bool, ApiError> {
    let mut after = None;
    loop {
        let machines: Machines = ask(state, &MachineRequest::Look { after }).await?;
        match machines.offer.filter(|offer| offer.id == id) {
            Some(offer) if offer.stage.is_open() => after = Some(machines.revision),
            Some(offer) => return Ok(offer.stage == OfferStage::Live),
            None => break,
        }
    }
    // The next offer has taken its place already.
    let log: MachineChanges = ask(state, &MachineRequest::Changes).await?;
    let mut standing = log.changes.iter().filter(|change| change.can_undo);
    Ok(standing.any(|change| change.host == *to && change.former_host.as_ref() == Some(from)))
}

/// Moves the page's settings of `from` to `to`, or drops them. Returns why some are left.
pub(super) async fn move_settings(
    state: &AppState,
    by: &str,
    from: &HostName,
    to: Option<&HostName>,
) -> Option<String> {
    let mut problem = None;
    for part in PARTS {
        if let Err(error) = move_in(state, part, by, from, to).await {
            problem = Some(format!("{}: {}", part.file_name(), error.sentence()));
        }
    }
    problem
}

async fn move_in(
    state: &AppState,
    part: Part,
    by: &str,
    from: &HostName,
    to: Option<&HostName>,
) -> Result<(), ApiError> {
    let found = settings::published(state, part).await?;
    let edits = edits(&found.page, from, to);
    if edits.is_empty() {
        return Ok(());
    }
    let request = Request::Change { by: by.to_owned(), seen: Some(found.revision()), edits };
    let answer = settings::ask(state, part, &request, settings::CHANGE_LIMIT).await?;
    settings::changed(answer).map(drop)
}

/// Keys that only the new name has stay.
fn edits(page: &Value, from: &HostName, to: Option<&HostName>) -> Vec<Edit> {
    let of = |host: &HostName| page["host"][host.as_str()].as_object().cloned();
    let edit =
        |host: &HostName, value| Edit { path: vec!["host".to_owned(), host.to_string()], value };
    let Some(moved) = of(from) else { return Vec::new() };
    let mut edits = vec![edit(from, Value::Null)];
    if let Some(to) = to {
        let mut joined = of(to).unwrap_or_default();
        joined.extend(moved);
        edits.push(edit(to, Value::Object(joined)));
    }
    edits
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn settings_move_over_those_of_the_new_name_or_end() {
        let [a, b, c] = ["a", "b", "c"].map(|name| HostName::new(name).unwrap());
        let page = json!({"host": {"a": {"note": "new"}, "b": {"note": "old", "paused": true}}});
        let ended = json!({"path": ["host", "a"], "value": null});
        let moved = json!({"path": ["host", "b"], "value": {"note": "new", "paused": true}});
        assert_eq!(json!(edits(&page, &a, Some(&b))), json!([ended, moved]));
        assert_eq!(json!(edits(&page, &a, None)), json!([ended]));
        assert!(edits(&page, &c, Some(&b)).is_empty() && edits(&Value::Null, &a, None).is_empty());
    }
}

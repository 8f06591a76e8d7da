//! Merges the tasks of a Docker swarm service into one item. A *task* is one container of a
//! service. A swarm does not restart a task, but replaces it with a new one, which the inspector
//! lists under the same name.

use resources_model::contract::{Item, ItemState};

use super::history::{History, LOOPING};
use super::restarts::{LOOP_RESTARTS, Restarts, is_in_window};

/// The items of one engine.
pub(super) struct Listing {
    pub(super) items: Vec<Item>,
    /// Whether any of the containers is in a restart loop.
    pub(super) has_loop: bool,
}

/// Lists `containers`, with one item for all tasks that have the same name.
pub(super) fn join(mut containers: Vec<(&History, Item)>, now_ms: u64) -> Listing {
    let mut tasks: Vec<_> = containers.extract_if(.., |(history, _)| history.is_task()).collect();
    tasks.sort_by_cached_key(|(it, item)| {
        // Of the tasks that may be running, as during an update, the worst is listed.
        let may_run = it.is_running() || item.state == Some(ItemState::Unknown);
        (item.name.clone(), may_run.then_some(item.state), it.started_ms())
    });
    let slots = tasks.chunk_by(|a, b| a.1.name == b.1.name).filter_map(|it| slot(it, now_ms));
    let plain = containers.into_iter().map(|(history, item)| (item, history.is_looping(now_ms)));
    let (items, loops): (Vec<Item>, Vec<bool>) = plain.chain(slots).unzip();
    Listing { items, has_loop: loops.contains(&true) }
}

/// Builds the item for the `tasks` of one name, of which the last is the current one. Also returns
/// whether they are in a restart loop.
fn slot(tasks: &[(&History, Item)], now_ms: u64) -> Option<(Item, bool)> {
    let (current, mut item) = tasks.last()?.clone();
    let crashes = tasks.iter().filter_map(|(history, item)| Some((history.crashed_ms()?, item)));
    let crashes: Vec<_> = crashes.filter(|(ms, _)| is_in_window(*ms, now_ms)).collect();
    let mut restarts = Restarts::default();
    crashes.iter().for_each(|(ms, _)| restarts.add(*ms));
    // A swarm keeps only the last five tasks. With this many crashes, earlier ones may already have
    // been removed, so treat the start of the loop as unknown.
    if crashes.len() > LOOP_RESTARTS {
        restarts.continue_loop();
    }
    let mut is_looping = current.is_looping(now_ms);
    if let Some((_, last)) = crashes.last()
        && item.state.is_some()
        && restarts.is_looping(current.is_steady(now_ms), now_ms)
    {
        let text = format!(
            "in a restart loop: its last task {}",
            last.text.as_deref().unwrap_or_default()
        );
        item = item.with_state(ItemState::Failed).with_text(&text).with_problem(LOOPING, 1);
        (item.since_ms, item.log_lines) = (None, last.log_lines.clone());
        is_looping = true;
    } else if crashes.is_empty() && current.crashed_ms().is_some() {
        // The crash is old, and no new task has started here. The swarm may have moved the service
        // to another node, so it does not count as failed.
        item.state = None;
    }
    item.severity = item.severity.min(1);
    Some((item, is_looping))
}

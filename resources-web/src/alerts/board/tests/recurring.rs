//! Tests alerts that stay open between episodes, and alerts that get worse.

use resources_history::History;
use resources_history::alerts::{AlertStore, absences, read_begun, read_entry, read_episodes};
use serde_json::{Value, json};

use super::*;

fn offline(progress: Value, is_update: bool) -> Event {
    let mut alert = AlertMessage::from(Alert {
        kind: AlertKind::Silent,
        resource: None,
        ..raised("a", "web", 0)
    });
    (alert.progress, alert.is_update) = (serde_json::from_value(progress).unwrap(), is_update);
    Event::Alert(alert)
}

#[tokio::test]
async fn uptime_and_history_get_every_episode_however_they_are_batched_or_repeated() {
    for batch in [1, 2, 3, 7, 21] {
        let (mut board, (mut store, reader)) =
            (Board::default(), AlertStore::open(&History::off()).unwrap());
        for revision in 0..21_u64 {
            let (latest_ms, has_ended) = (revision / 2 * 100, revision % 2 == 1);
            let ended_ms = has_ended.then_some(latest_ms + 10);
            let recurrence =
                json!({"episodes": 3, "first_ms": 0, "latest_ms": latest_ms, "ended_ms": ended_ms});
            for _ in 0..2 {
                board.apply(
                    offline(json!({"revision": revision, "recurrence": recurrence}), revision > 0),
                    1,
                );
            }
            assert_eq!(board.is_offline(&host("web")), !has_ended);
            if revision % batch == 0 || revision == 20 {
                store.write(board.pending(), None).unwrap();
                board.mark_written();
            }
        }
        let read = reader.read(|file| {
            let episodes = read_episodes(file, &read_entry(file, "a")?.unwrap(), 100)?.len();
            let begun = [250, 295, 995]
                .map(|from_ms| read_begun(file, from_ms, from_ms + 9, 9).unwrap().len());
            Ok((absences(file, "web", 0)?, episodes, begun))
        });
        let (absences, episodes, begun) = read.await.unwrap();
        let expected =
            [(1_000, None)].into_iter().chain((0..10).map(|at| (at * 100, Some(at * 100 + 10))));
        assert!(absences.iter().map(|it| (it.from_ms, it.until_ms)).eq(expected), "{absences:?}");
        assert_eq!((episodes, begun), (10, [0, 1, 1]));
    }
}

#[tokio::test]
async fn a_routine_update_is_stored_without_a_sync_and_undoes_no_later_change() {
    let (mut board, (mut store, _)) =
        (Board::default(), AlertStore::open(&History::off()).unwrap());
    let mut write = |events: Vec<Event>| {
        events.into_iter().for_each(|event| board.apply(event, 1));
        let is_synced = board.pending().has_events();
        store.write(board.pending(), None).unwrap();
        board.mark_written();
        let stored = store.restore(1).unwrap().active.remove(0);
        (is_synced, stored.progress.unwrap().revision, stored.acknowledged.is_some())
    };
    let update = |revision: u64| offline(json!({"revision": revision}), true);
    assert_eq!(write(vec![offline(Value::Null, false), update(1)]), (true, 1, false));
    assert_eq!(write(vec![update(2)]), (false, 2, false));
    let events = vec![update(3), acknowledged("a", "web", "operator", 1), update(4)];
    assert_eq!(write(events), (true, 4, true));
}

#[test]
fn an_update_raises_nothing_and_only_a_worse_problem_ends_an_acknowledgement() {
    let mut board = Board::default();
    board.apply(offline(json!({"revision": 1}), true), 1);
    assert!(ids(&board).is_empty());
    board.apply(offline(Value::Null, false), 1);
    board.apply(acknowledged("a", "web", "operator", 1), 1);
    board.apply(offline(json!({"revision": 1}), true), 1);
    assert_eq!(board.snapshot(0).count, 0);
    board.apply(offline(json!({"revision": 2, "worse_revision": 2}), false), 1);
    assert_eq!(board.snapshot(0).count, 1);
}

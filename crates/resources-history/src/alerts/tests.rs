use resources_model::contract::{AlertKind, HostName, Removal};

use super::*;
use crate::{Limits, Recorder};

fn ended(id: &str, cleared_ms: u64) -> AlertEntry {
    AlertEntry {
        id: id.into(),
        host: HostName::new("web").unwrap(),
        resource: None,
        kind: AlertKind::Silent,
        level: None,
        percentage: None,
        since_ms: cleared_ms - 1,
        timestamp_ms: cleared_ms,
        cleared_ms: Some(cleared_ms),
        details: None,
        note: None,
        reason: None,
        repeat: None,
        acknowledged: None,
        silenced_until_ms: None,
        item: None,
        progress: None,
        log_lines: resources_model::contract::LogLines::default(),
        text: None,
    }
    .worded()
}

fn write(store: &mut AlertStore, entry: AlertEntry) {
    let mut pending = PendingWrites::default();
    pending.entries.insert(entry.id.clone(), entry);
    store.write(&pending, None).unwrap();
}

#[test]
fn year_old_alerts_are_deleted_unless_the_clock_is_wrong() {
    let (mut store, _reader) = AlertStore::open(&History::off()).unwrap();
    let now_ms = resources_core::service::now_ms();
    let ids = |store: &AlertStore| -> Vec<Box<str>> {
        let page = Page { filter: Filter::default(), after: None, limit: 10 };
        let found = read_cleared(&store.connection, &page).unwrap();
        found.into_iter().map(|entry| entry.id).collect()
    };
    store.delete_old(now_ms).unwrap();
    write(&mut store, ended("old", now_ms));
    let later_ms = now_ms + 2 * CLEARED_RETENTION_MS;
    store.delete_old(later_ms).unwrap();
    assert_eq!(ids(&store), ["old".into()], "the clock jumped by two years");
    write(&mut store, ended("new", later_ms));
    store.delete_old(later_ms).unwrap();
    assert_eq!(ids(&store).len(), 2, "an alert by the same clock proves nothing");
    store.clock = SteadyClock::at(later_ms);
    store.delete_old(later_ms).unwrap();
    assert_eq!(ids(&store), ["new".into()]);
}

#[test]
fn cleared_alerts_are_renamed_and_deleted_with_their_host() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("history.sqlite");
    let limits = Limits { max_hosts: 10, ..Limits::default() };
    let mut recorder = Recorder::open(&Location::File(file.clone()), limits).unwrap();
    let connection = Connection::open(file).unwrap();
    let mut store =
        AlertStore { connection, max_cleared: MAX_CLEARED, clock: SteadyClock::default() };
    let now_ms = resources_core::service::now_ms();
    let removed_ms = now_ms - 10_000;
    let mut remove = |host: &str, successor: Option<&str>, timestamp_ms| {
        let successor = successor.map(|name| HostName::new(name).unwrap());
        let removal = Removal { host: HostName::new(host).unwrap(), successor, timestamp_ms };
        let body = serde_json::to_vec(&removal).unwrap();
        recorder.receive(&format!("{host}.removal"), &body.into(), None, now_ms).unwrap();
        recorder.commit(now_ms).unwrap();
    };
    let host_of = |store: &AlertStore, id| {
        let found = read_entry(&store.connection, id).unwrap();
        found.map(|entry| entry.host.to_string())
    };
    let cleared = |id| AlertEntry { cleared_ms: Some(now_ms), ..ended(id, removed_ms) };

    write(&mut store, cleared("before"));
    write(&mut store, AlertEntry { cleared_ms: None, ..cleared("active") });
    // The alert of another host, which has the old name now.
    write(&mut store, ended("other", removed_ms + 2));
    remove("web", Some("shop"), removed_ms);
    let hosts = |store: &AlertStore| ["before", "active", "other"].map(|id| host_of(store, id));
    let [web, shop] = ["web", "shop"].map(|name| Some(name.to_owned()));
    assert_eq!(hosts(&store), [shop.clone(), web.clone(), web.clone()]);
    write(&mut store, cleared("active"));
    assert_eq!(absences(&store.connection, "shop", 0).unwrap().len(), 1);
    // The same message again.
    remove("web", Some("shop"), removed_ms);
    assert_eq!(hosts(&store), [shop.clone(), shop, web.clone()]);

    remove("shop", None, removed_ms + 1);
    write(&mut store, cleared("late"));
    let absent = |host| absences(&store.connection, host, 0).unwrap().len();
    assert_eq!(["web", "shop"].map(absent), [1, 0]);
    assert_eq!((hosts(&store), host_of(&store, "late")), ([None, None, web], None));

    // A host with an open alert takes the name of the removed one.
    remove("new", Some("shop"), removed_ms + 2);
    write(&mut store, AlertEntry { host: HostName::new("shop").unwrap(), ..cleared("moved") });
    assert_eq!(host_of(&store, "moved").as_deref(), Some("shop"));

    // A removed host's absences get its alias: the one that is ongoing, and one that arrives late.
    let absent = |id| AlertEntry { host: HostName::new("db").unwrap(), ..cleared(id) };
    write(&mut store, AlertEntry { cleared_ms: None, ..absent("ongoing") });
    remove("db", None, removed_ms + 3);
    write(&mut store, absent("arriving"));
    let alias = follow_host(&store.connection, "db", 0).unwrap().unwrap().name;
    let found = absences(&store.connection, &alias, 0).unwrap();
    let ends = Vec::from_iter(found.iter().map(|it| it.until_ms));
    assert_eq!(ends, [Some(removed_ms + 3), Some(now_ms)]);
}

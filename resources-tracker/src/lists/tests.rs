use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use resources_model::contract::{Column, Item, ItemState};

use super::*;

/// A source that the test changes. It hangs while the test holds the lock.
#[derive(Clone, Default)]
struct Fake {
    every_ms: u64,
    lists: Arc<Mutex<Vec<List>>>,
    has_update: Arc<AtomicBool>,
}

impl Fake {
    fn new(every_ms: u64, lists: Vec<List>) -> Self {
        Self { every_ms, lists: Arc::new(Mutex::new(lists)), ..Self::default() }
    }

    fn set(&self, lists: Vec<List>) {
        *self.lists.lock().unwrap() = lists;
    }
}

impl Source for Fake {
    fn outline(&self) -> List {
        List::new("fake", self.every_ms)
    }

    fn read(&mut self) -> Vec<List> {
        self.has_update.store(false, Ordering::Relaxed);
        self.lists.lock().unwrap().clone()
    }

    fn has_update(&self) -> bool {
        self.has_update.load(Ordering::Relaxed)
    }
}

fn list(kind: &str, every_ms: u64, state: ItemState) -> List {
    let mut list = List::new(kind, every_ms);
    list.items.push(Item::new("one").with_state(state));
    list
}

/// Takes samples with a simulated clock.
struct Samples {
    lists: Lists,
    now: Instant,
}

impl Samples {
    fn new(sources: &[&Fake], interval_ms: u64) -> Self {
        let sources = sources.iter().map(|fake| Box::new((*fake).clone()) as Box<dyn Source>);
        Self { lists: Lists::new(sources.collect(), interval_ms), now: Instant::now() }
    }

    fn finish_readings(&mut self) {
        while self.lists.readers.is_busy() {
            self.lists.readers.start();
            std::thread::yield_now();
        }
    }

    fn next(&mut self) -> Vec<List> {
        self.lists.prepare(self.now);
        self.finish_readings();
        self.now += self.lists.interval;
        let lists = self.lists.take(self.now);
        lists.iter().for_each(|list| list.validate().unwrap());
        lists
    }

    /// Takes `count` samples, and returns the indexes of those that have lists.
    fn with_lists(&mut self, count: usize) -> Vec<usize> {
        (0..count).filter(|_| !self.next().is_empty()).collect()
    }
}

#[test]
fn a_list_is_sent_at_its_period_which_is_a_multiple_of_the_interval() {
    let fake = Fake::new(10_000, vec![list("a", 10_000, ItemState::Ok)]);
    for (interval_ms, every_ms, samples) in
        [(1_000, 10_000, 10), (7_000, 14_000, 2), (3_600_000, 3_600_000, 1)]
    {
        let mut tracker = Samples::new(&[&fake], interval_ms);
        assert_eq!(tracker.next()[0].every_ms, every_ms);
        assert_eq!(tracker.with_lists(2 * samples), [samples - 1, 2 * samples - 1]);
    }
}

#[test]
fn a_slow_list_is_sent_when_a_state_changes_and_once_a_minute() {
    let fake = Fake::new(1_000, vec![list("a", 86_400_000, ItemState::Ok)]);
    let mut tracker = Samples::new(&[&fake], 1_000);
    assert_eq!(tracker.with_lists(70), [0, 60]);
    fake.set(vec![list("a", 86_400_000, ItemState::Failed)]);
    assert_eq!(tracker.with_lists(5), [0]);
    tracker.lists.send_again();
    assert_eq!(tracker.with_lists(5), [0]);
}

#[test]
fn an_event_is_in_the_next_sample_and_stretches_no_period() {
    let fake = Fake::new(10_000, vec![list("a", 10_000, ItemState::Ok)]);
    let mut tracker = Samples::new(&[&fake], 1_000);
    assert_eq!(tracker.with_lists(8), [0]);
    fake.set(vec![list("a", 10_000, ItemState::Failed)]);
    fake.has_update.store(true, Ordering::Relaxed);
    assert_eq!(tracker.with_lists(5), [0, 2]);
}

#[test]
fn an_absent_source_sends_nothing_and_one_that_disappears_ends_once() {
    let fake = Fake::new(1_000, Vec::new());
    let mut tracker = Samples::new(&[&fake], 1_000);
    assert_eq!(tracker.next(), []);
    fake.set(vec![List::new("a", 1_000).with_error("broken")]);
    assert!(!tracker.next()[0].ended);
    fake.set(Vec::new());
    let last = tracker.next().remove(0);
    assert!(last.ended && last.is_whole() && &*last.kind == "a");
    assert_eq!(tracker.next(), []);
}

#[test]
fn a_source_that_hangs_gets_an_error_and_delays_neither_samples_nor_other_sources() {
    let hanging = Fake::new(10_000, vec![list("a", 10_000, ItemState::Ok)]);
    let other = Fake::new(10_000, vec![list("b", 10_000, ItemState::Ok)]);
    let mut tracker = Samples::new(&[&hanging, &other], 1_000);
    assert_eq!(tracker.next().len(), 2);

    let held = hanging.lists.lock().unwrap();
    tracker.lists.send_again();
    let mut sent = Vec::new();
    let is_late = |list: &List| &*list.kind == "a" && list.error.is_some();
    while !(sent.iter().any(is_late) && sent.contains(&list("b", 10_000, ItemState::Ok))) {
        tracker.lists.prepare(tracker.now);
        sent.extend(tracker.lists.take(Instant::now() + TIMEOUT));
        std::thread::yield_now();
    }
    sent.sort_by(|a, b| a.kind.cmp(&b.kind));
    assert!(sent[0].error.as_ref().unwrap().contains("more than 5s") && sent[0].items.is_empty());
    assert_eq!(sent.iter().filter(|list| is_late(list)).count(), 1, "once in a period");

    drop(held);
    tracker.now += TIMEOUT;
    assert!(tracker.next().contains(&list("a", 10_000, ItemState::Ok)));
}

#[test]
fn a_source_that_is_late_for_every_sample_is_still_sent() {
    let slow = Fake::new(1_000, vec![list("a", 60_000, ItemState::Failed)]);
    let mut tracker = Samples::new(&[&slow], 60_000);
    let mut sent = Vec::new();
    for minutes in [0, 1] {
        let held = slow.lists.lock().unwrap();
        tracker.lists.prepare(tracker.now + Duration::from_secs(60 * minutes));
        sent.push(tracker.lists.take(tracker.now));
        drop(held);
        tracker.finish_readings();
    }
    assert_eq!(sent, [vec![], vec![list("a", 60_000, ItemState::Failed)]]);
}

#[test]
fn an_invalid_item_loses_only_its_values_and_an_invalid_list_affects_no_other() {
    let mut items = list("items", 1_000, ItemState::Ok);
    items.columns.push(Column::new("size", "B"));
    items.items.extend([
        Item::new("huge").with_state(ItemState::Failed).with_value(1e20),
        Item::new("fine").with_value(2.0),
        Item::new("one").with_state(ItemState::Warning),
        Item::new(""),
    ]);
    let mut columns = list("columns", 1_000, ItemState::Ok);
    columns.columns.push(Column::new("state", ""));
    let mut long = List::new("long", 1_000);
    long.items = (0..300).map(|number| Item::new(&number.to_string())).collect();

    let sent = Samples::new(&[&Fake::new(1_000, vec![items, columns, long])], 1_000).next();
    let [other, huge, fine, one, unnamed] = &sent[0].items[..] else { panic!("{sent:?}") };
    assert_eq!((&*one.name, one.state), ("one", Some(ItemState::Warning)));
    assert_eq!((&*other.name, unnamed.state), ("one (2)", Some(ItemState::Unknown)));
    assert_eq!((huge.state, huge.values.len()), (Some(ItemState::Failed), 0));
    assert!(huge.text.as_ref().unwrap().contains("2^53"));
    assert_eq!(fine.values, [Some(2.0)]);
    assert!(sent[1].error.as_ref().unwrap().contains("columns[0].name"));
    assert_eq!((sent[2].items.len(), sent[2].omitted), (256, 44));
}

#[test]
fn a_kind_that_is_reserved_taken_or_one_too_many_is_named() {
    let ok = |kind: &str| list(kind, 1_000, ItemState::Ok);
    let many = (0..60).map(|number| ok(&format!("k{number}"))).collect();
    for (lists, count, named) in
        [(vec![ok("disk")], 2, "disk"), (vec![ok("a"), ok("b")], 3, "`a`"), (many, 48, "`k46`")]
    {
        let (first, second) = (Fake::new(1_000, vec![ok("a")]), Fake::new(1_000, lists));
        let sent = Samples::new(&[&first, &second], 1_000).next();
        let invalid = sent.last().unwrap();
        assert_eq!((sent.len(), &*invalid.kind), (count, List::INVALID));
        assert!(invalid.error.as_ref().unwrap().contains(named), "{invalid:?}");
    }
}

#[test]
fn a_file_that_may_not_be_read_is_an_error_with_the_remedy() {
    struct Denied;
    impl Collector for Denied {
        fn describe(&self) -> Description {
            let (kind, title, help, period) = ("safe", "Safes", "", TIMEOUT);
            Description {
                kind,
                title,
                item_title: "",
                help,
                period,
                columns: &[],
                states: &[],
                examples: &[],
            }
        }

        fn read(&mut self, _: &mut Host) -> Result<Vec<Item>, ReadError> {
            Err(ReadError::from_io(
                "/sys/safe".as_ref(),
                &std::io::ErrorKind::PermissionDenied.into(),
            ))
        }
    }
    let (_root, host) = Host::with_files(&[]);
    let error = CollectorSource::new(Box::new(Denied), host).read().remove(0).error.unwrap();
    assert!(error.contains("/sys/safe;") && error.ends_with("EXCLUDE=safe"), "{error}");
}

#[test]
fn a_collector_that_found_nothing_pauses() {
    let (_root, host) = Host::with_files(&[]);
    let mut source = CollectorSource::new(crate::collectors::all().remove(0), host);
    assert!(source.is_due());
    assert_eq!(source.read(), []);
    assert!(!source.is_due());
}

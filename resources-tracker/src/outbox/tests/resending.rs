//! Tests how the outbox sends confirmed samples again after a broken link.

use serde_json::json;

use super::together::{messages, sample};
use super::*;

const SECOND: Duration = Duration::from_secs(1);

/// A tracker whose link the test controls. Its samples are numbered by the second.
struct Tracker {
    outbox: Outbox,
    link: watch::Sender<Link>,
    measures: Subscription,
    second: u64,
}

impl Tracker {
    fn new(settings: OutboxSettings) -> Self {
        let bus = in_memory();
        let link = watch::Sender::new(Link::since_now(LinkState::Connecting));
        let outbox = Outbox { link: link.subscribe(), ..Outbox::open(&bus, settings).unwrap() };
        Self { outbox, link, measures: bus.subscribe(Source::Measures, PREFETCH), second: 0 }
    }

    /// Samples for `seconds` in this state, and returns the messages that have several samples.
    async fn run(&mut self, state: LinkState, seconds: u64) -> Vec<Vec<u64>> {
        self.link.send_replace(Link { state, since_ms: self.second });
        for _ in 0..seconds {
            self.outbox.push(sample("a.measure", self.second, false));
            self.second += 1;
            drive_for(&mut self.outbox, SECOND).await;
        }
        messages(&mut self.measures).await.into_iter().filter(|it| it.len() > 1).collect()
    }

    /// The samples that are resent after 200 s of work and an outage of `seconds`.
    async fn resent_after(&mut self, seconds: u64) -> Vec<Vec<u64>> {
        assert!(self.run(LinkState::Up, 200).await.is_empty());
        self.run(down(), seconds).await;
        self.run(LinkState::Up, 30).await
    }
}

fn down() -> LinkState {
    LinkState::Down { reason: "cut".to_owned() }
}

#[tokio::test(start_paused = true)]
async fn the_last_90_seconds_before_a_break_are_resent_however_long_it_lasts() {
    for seconds in [0, 5, 3_000] {
        let mut tracker = Tracker::new(OutboxSettings::new(3_600));
        assert_eq!(tracker.resent_after(seconds).await, [Vec::from_iter(110..200)]);
        let OutboxCounts { confirmed, buffered, dropped } = tracker.outbox.counts();
        assert_eq!((confirmed + buffered, dropped), (tracker.second, 0), "each counts once");
    }
}

#[tokio::test(start_paused = true)]
async fn a_second_power_cut_soon_after_the_first_loses_none_either() {
    let mut tracker = Tracker::new(OutboxSettings::new(3_600));
    tracker.resent_after(5).await;
    assert_eq!(tracker.run(LinkState::Up, 30).await, [Vec::from_iter(139..235)]);
}

#[tokio::test(start_paused = true)]
async fn a_link_that_keeps_breaking_piles_up_nothing() {
    let mut tracker = Tracker::new(OutboxSettings::new(3_600));
    let mut resends = 0;
    for seconds in [3, 12].repeat(40) {
        let resent = tracker.run(LinkState::Up, seconds).await.concat();
        assert!(resent.len() < 120, "{resent:?}");
        resends += usize::from(!resent.is_empty());
    }
    assert!(resends >= 30, "{resends}");
    assert_eq!(tracker.outbox.counts().buffered, 0);
    let mut resent = tracker.run(LinkState::Up, 100).await.concat();
    resent.sort_unstable();
    assert!((90..120).contains(&resent.len()) && resent.is_sorted_by(|a, b| a < b), "{resent:?}");
}

#[tokio::test(start_paused = true)]
async fn after_minutes_of_breaks_the_samples_before_the_first_and_the_last_are_resent() {
    let mut tracker = Tracker::new(OutboxSettings::new(3_600));
    let mut resent = Vec::new();
    for seconds in [&[40][..], &[2; 200], &[30]].concat() {
        resent.extend(tracker.run(LinkState::Up, seconds).await.concat());
    }
    let lost = Vec::from_iter((0..40).chain(350..440).filter(|it| !resent.contains(it)));
    assert!(lost.is_empty(), "{lost:?}");
}

#[tokio::test(start_paused = true)]
async fn a_message_in_flight_at_a_break_is_resent_although_its_samples_have_expired() {
    let mut tracker = Tracker::new(OutboxSettings::new(3_600));
    tracker.run(LinkState::Up, 40).await;
    tracker.run(LinkState::Up, 1).await;
    let (outbox, now) = (&mut tracker.outbox, Instant::now());
    outbox.buffer.recent.skip_delay(now);
    assert!(outbox.publish_next(Priority::Backlog, now));
    let sent = outbox.in_flight.next().await.unwrap();
    assert_eq!(tracker.run(down(), 0).await, [Vec::from_iter(0..40)]);
    let outbox = &mut tracker.outbox;
    outbox.buffer.recent.shrink_to(0);
    outbox.settle(Outcome { result: Err(PublishError::LinkDown), ..sent }).unwrap();
    assert_eq!(tracker.run(LinkState::Up, 30).await, [Vec::from_iter(0..40)]);
}

#[tokio::test(start_paused = true)]
async fn a_blocked_link_causes_no_resending_unless_it_also_breaks() {
    for has_broken in [false, true] {
        let mut tracker = Tracker::new(OutboxSettings::new(3_600));
        tracker.run(LinkState::Up, 20).await;
        tracker.run(down(), has_broken.into()).await;
        tracker.run(LinkState::Blocked { reason: "low on memory".to_owned() }, 5).await;
        assert_eq!(tracker.run(LinkState::Up, 30).await.len(), usize::from(has_broken));
    }
}

#[tokio::test(start_paused = true)]
async fn they_make_room_for_unconfirmed_samples_and_do_not_count_as_dropped() {
    let mut tracker = Tracker::new(OutboxSettings::new(100));
    assert_eq!(tracker.resent_after(79).await, [Vec::from_iter(180..200)]);
    assert_eq!((tracker.outbox.counts().dropped, tracker.outbox.unreported_drops()), (0, 0));
}

#[tokio::test(start_paused = true)]
async fn beyond_their_memory_the_oldest_are_dropped() {
    let settings = OutboxSettings { recent_bytes: 2_000, ..OutboxSettings::new(3_600) };
    let resent = Tracker::new(settings).resent_after(5).await.concat();
    assert!(resent.len() < 30 && resent.ends_with(&[198, 199]), "{resent:?}");
}

#[tokio::test(start_paused = true)]
async fn they_are_not_written_to_the_spool() {
    let dir = TempDir::new().unwrap();
    let spool = Some(SpoolSettings { dir: dir.path().to_owned(), limit_bytes: 1 << 20 });
    let mut tracker = Tracker::new(OutboxSettings { spool, ..OutboxSettings::new(100) });
    tracker.run(LinkState::Up, 20).await;
    tracker.run(down(), 3).await;
    tracker.outbox.finish().await;
    assert_eq!(with_spool(&in_memory(), dir.path(), 100).counts().buffered, 3);
}

#[tokio::test(start_paused = true)]
async fn they_wait_for_a_live_sample_or_a_stop_and_report_no_drop_again() {
    let mut tracker = Tracker::new(OutboxSettings::new(100));
    let mut first = Sample { dropped: 7, ..sample("a.measure", 0, false) };
    first.message.body = json!({"number": 0, "dropped": 7}).to_string().into();
    tracker.outbox.push(first);
    tracker.run(LinkState::Up, 2).await;
    tracker.run(LinkState::Up, 0).await;
    drive_for(&mut tracker.outbox, 60 * SECOND).await;
    assert!(tracker.measures.try_next().is_none());
    tracker.outbox.finish().await;
    let body = tracker.measures.try_next().unwrap().body;
    assert_eq!(body, r#"{"number":1,"earlier":[{"number":0},{"number":0}]}"#);
}

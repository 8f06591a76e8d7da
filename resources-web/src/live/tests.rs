//! Tests the messages that browsers read, from the journal and in snapshots.

mod alerts;
mod earlier;
mod properties;

use std::sync::Arc;

use resources_model::contract::Analysis;
use serde_json::{Value, json};
use tokio::task::JoinHandle;

use super::*;

fn up() -> Link {
    Link { state: LinkState::Up, since_ms: 1 }
}

fn flowing() -> Pipeline {
    Pipeline::new(PipelineState::Flowing, 1)
}

/// A `Live`, and the senders of the states that it watches.
fn live_with_states(
    push_interval: Duration,
) -> (Live, watch::Sender<Link>, watch::Sender<HistoryState>, watch::Sender<Pipeline>) {
    let (link, link_state) = watch::channel(up());
    let (history, history_state) = watch::channel(HistoryState::On);
    let (pipeline, pipeline_state) = watch::channel(flowing());
    let states = States { link: link_state, history: history_state, pipeline: pipeline_state };
    (Live::new(10, push_interval, "", Board::default(), states), link, history, pipeline)
}

pub(crate) fn live(push_interval: Duration) -> Live {
    live_with_states(push_interval).0
}

/// A `Live` that broadcasts, and the senders of the states that it watches.
struct Broadcast {
    live: Arc<Live>,
    link: watch::Sender<Link>,
    history: watch::Sender<HistoryState>,
    pipeline: watch::Sender<Pipeline>,
    end: watch::Receiver<u64>,
    stop: CancellationToken,
    task: JoinHandle<()>,
}

impl Broadcast {
    fn start(push_interval: Duration) -> Self {
        let (live, link, history, pipeline) = live_with_states(push_interval);
        let live = Arc::new(live);
        let (end, stop) = (live.end.subscribe(), CancellationToken::new());
        let task =
            tokio::spawn(Arc::clone(&live).broadcast(Duration::from_secs(3600), stop.clone()));
        Self { live, link, history, pipeline, end, stop, task }
    }

    /// The message at `cursor`, once it is there.
    async fn message(&mut self, cursor: u64) -> Value {
        self.end.wait_for(|end| *end > cursor).await.unwrap();
        message(&self.live, cursor)
    }

    async fn stop(self) {
        self.stop.cancel();
        self.task.await.unwrap();
    }
}

/// A list of containers with these names, states and bytes of memory.
pub(crate) fn containers(items: &[(&str, &str, u64)]) -> Value {
    let item = |(name, state, bytes): &_| json!({"name": name, "state": state, "values": [bytes]});
    json!({
        "kind": "container", "title": "Containers", "every_ms": 3_600_000,
        "columns": [{"name": "memory", "unit": "B"}],
        "items": items.iter().map(item).collect::<Vec<_>>(),
    })
}

impl Live {
    /// Receives an analysis with these further `fields`, and sends the changes.
    pub(crate) fn receive_now(&self, host: &str, timestamp_ms: u64, fields: Value) {
        let mut body = serde_json::to_value(analysis(host, timestamp_ms)).unwrap();
        let Value::Object(fields) = fields else { panic!("no object") };
        body.as_object_mut().unwrap().extend(fields);
        self.receive_body(host, body.to_string(), now_ms());
        self.push_changes(now_ms());
    }

    /// Runs `search`, which must wait while all permits are taken.
    pub(crate) async fn assert_waits_for_permit<T>(&self, search: impl Future<Output = T>) -> T {
        let taken = self.searches.acquire_many(MAX_SEARCHES.try_into().unwrap()).await.unwrap();
        let mut search = std::pin::pin!(search);
        // Paused time stands still while a blocking task runs.
        assert!(tokio::time::timeout(Duration::from_secs(60), &mut search).await.is_err());
        drop(taken);
        search.await
    }

    /// Acts as if the observer reported `host` as offline.
    pub(crate) fn silence(&self, host: &str) {
        self.state().fleet.set_offline(&HostName::new(host).unwrap(), true);
        self.push_changes(now_ms());
    }

    fn receive(&self, analysis: Analysis, received_ms: u64) {
        let body = serde_json::to_vec(&analysis).unwrap();
        self.receive_body(analysis.host.as_str(), body, received_ms);
    }

    pub(super) fn receive_body(&self, host: &str, body: impl Into<Bytes>, received_ms: u64) {
        let key = format!("{host}.analysis");
        let (message, body) =
            AnalysisMessage::decode_received(&key, &body.into(), received_ms).unwrap();
        self.apply(&message, &body, ReceiveTime::at(received_ms));
    }
}

fn analysis(host: &str, timestamp_ms: u64) -> Analysis {
    let body = json!({
        "host": host, "timestamp_ms": timestamp_ms, "cpu_percentage": 1.0,
        "cpu_result": "LOW", "level": "LOW",
    });
    serde_json::from_value(body).unwrap()
}

fn read(text: &str) -> Value {
    serde_json::from_str(text).unwrap()
}

fn message(live: &Live, cursor: u64) -> Value {
    match live.next(cursor, None) {
        Next::Message(message) => read(&message.text_for(Audience::Admin)),
        other => panic!("no message {cursor}: {other:?}"),
    }
}

/// The hosts of a message by name.
fn names(message: &Value) -> Vec<&str> {
    let hosts = message["hosts"].as_array().unwrap();
    hosts.iter().map(|host| host[1]["host"].as_str().unwrap()).collect()
}

#[tokio::test(start_paused = true)]
async fn the_journal_continues_a_snapshot() {
    let live = live(Duration::ZERO);
    live.receive(analysis("a", 1), 1);
    live.push_changes(2);
    live.receive(analysis("b", 3), 3);
    let snapshot = live.snapshot();
    assert_eq!(live.next(snapshot.cursor, None), Next::NotYet);
    live.push_changes(4);
    let changes = message(&live, snapshot.cursor);
    assert_eq!((&changes["type"], &changes["server_time_ms"]), (&json!("changes"), &json!(4)));
    assert_eq!((names(&changes), &changes["number"]), (vec!["b"], &json!(2)));

    let snapshot = read(&snapshot.text);
    assert_eq!(snapshot["type"], "snapshot");
    assert_eq!((&snapshot["protocol"], &snapshot["number"]), (&json!(2), &json!(1)));
    assert_eq!(snapshot["link"], json!({"state": "up", "since_ms": 1}));
    assert_eq!(snapshot["pipeline"], json!({"state": "flowing", "since_ms": 1}));
    assert_eq!(names(&snapshot), ["a"], "the other comes with the changes");
}

#[tokio::test(start_paused = true)]
async fn browsers_that_connect_together_share_one_snapshot() {
    let live = live(Duration::ZERO);
    let first = live.snapshot();
    live.receive(analysis("a", 1), 1);
    live.push_changes(2);
    let second = live.snapshot();
    assert_eq!(second.cursor, first.cursor);
    assert_eq!(names(&message(&live, second.cursor)), ["a"], "the journal has the rest");
    tokio::time::advance(state::MAX_SNAPSHOT_AGE + Duration::from_millis(1)).await;
    assert_eq!(live.snapshot().cursor, first.cursor + 1);
}

#[tokio::test(start_paused = true)]
async fn a_snapshot_that_the_journal_no_longer_continues_is_replaced() {
    let live = live(Duration::ZERO);
    let first = live.snapshot();
    for timestamp_ms in 1..2_000 {
        live.receive(analysis("a", timestamp_ms), timestamp_ms);
        live.push_changes(timestamp_ms);
    }
    assert_eq!(live.next(first.cursor, None), Next::Lost);
    let second = live.snapshot();
    assert_eq!(live.next(second.cursor, None), Next::NotYet);
    assert_eq!(read(&second.text)["rows"][0][2], 1_999);
}

#[tokio::test(start_paused = true)]
async fn a_forgotten_host_is_named_and_needs_no_snapshot() {
    let live = live(Duration::ZERO);
    live.receive(analysis("a", 1), 1);
    live.receive(analysis("b", 9), 9);
    live.push_changes(9);
    let before = live.snapshot();
    live.forget_unseen_since(5);
    live.push_changes(10);
    assert_eq!(message(&live, before.cursor)["gone"], json!([0]));
    live.forget_unseen_since(5);
    live.push_changes(11);
    assert_eq!(
        live.next(before.cursor + 1, None),
        Next::NotYet,
        "nothing to forget, nothing to send"
    );
}

#[tokio::test(start_paused = true)]
async fn a_browser_resumes_as_far_back_as_the_journal_reaches() {
    let live = live(Duration::ZERO);
    live.receive(analysis("a", 1), 1);
    live.push_changes(1);
    let session = read(&live.snapshot().text)["session"].as_str().unwrap().to_owned();
    let at = |number: u64| format!("{session}.{number}").parse::<Resume>().unwrap();
    let begin = live.resume(&at(0)).unwrap();
    assert_eq!(begin.cursor, 0);
    let resumed = read(&begin.text);
    assert_eq!((&resumed["type"], &resumed["number"]), (&json!("resumed"), &json!(0)));
    assert_eq!(resumed["session"], json!(session));
    assert_eq!(live.resume(&at(1)).unwrap().cursor, 1);
    assert!(live.resume(&at(2)).is_none(), "a message that was never sent");
    assert!(live.resume(&"another.1".parse().unwrap()).is_none(), "another run of the server");
    for timestamp_ms in 2..2_000 {
        live.receive(analysis("a", timestamp_ms), timestamp_ms);
        live.push_changes(timestamp_ms);
    }
    assert!(live.resume(&at(1)).is_none(), "the journal does not reach back so far");
    assert_eq!(live.resume(&at(1_990)).unwrap().cursor, 1_990);
}

#[tokio::test(start_paused = true)]
async fn batches_are_a_push_interval_apart_and_the_first_is_sent_at_once() {
    let mut broadcast = Broadcast::start(Duration::from_millis(100));
    let live = Arc::clone(&broadcast.live);
    let (started, now) = (Instant::now(), now_ms());
    live.receive(analysis("a", 1), now);
    broadcast.message(0).await;
    assert_eq!(started.elapsed(), Duration::ZERO);

    for second in 2..=5 {
        live.receive(analysis("a", second * 1_000), now);
        tokio::time::advance(Duration::from_millis(10)).await;
    }
    let batch = broadcast.message(1).await;
    assert_eq!(started.elapsed(), Duration::from_millis(100));
    assert_eq!(batch["points"], json!([[0, 2_000, 10], [0, 3_000, 10], [0, 4_000, 10]]));
    assert_eq!(batch["rows"].as_array().unwrap().len(), 1, "the newest");
    assert_eq!(live.next(2, None), Next::NotYet);
    broadcast.stop().await;
}

#[tokio::test(start_paused = true)]
async fn without_an_interval_every_change_is_sent_at_once() {
    let mut broadcast = Broadcast::start(Duration::ZERO);
    let started = Instant::now();
    for timestamp_ms in 1..=3 {
        broadcast.live.receive(analysis("a", timestamp_ms), now_ms());
        broadcast.message(timestamp_ms - 1).await;
    }
    assert_eq!((started.elapsed(), broadcast.live.next(3, None)), (Duration::ZERO, Next::NotYet));
    assert_eq!(broadcast.message(1).await["rows"], json!([[0, 1, 1]]));
    broadcast.stop().await;
}

#[tokio::test(start_paused = true)]
async fn the_state_of_the_link_is_sent_only_when_it_changes() {
    let mut broadcast = Broadcast::start(Duration::ZERO);
    let live = Arc::clone(&broadcast.live);
    let down = Link { state: LinkState::Down { reason: "gone".into() }, since_ms: 5 };
    broadcast.link.send(down).unwrap();
    let message = broadcast.message(0).await;
    assert_eq!(message["type"], "link");
    assert_eq!(message["link"], json!({"state": "down", "reason": "gone", "since_ms": 5}));
    assert_eq!(read(&live.snapshot().text)["link"]["state"], "down");
    broadcast.stop().await;
    assert_eq!(live.next(1, None), Next::NotYet);
}

#[tokio::test(start_paused = true)]
async fn the_state_of_history_is_sent_when_it_lags_and_when_it_recovers() {
    let mut broadcast = Broadcast::start(Duration::ZERO);
    let live = Arc::clone(&broadcast.live);
    broadcast.history.send(HistoryState::Lagging { reason: "the disk is full".into() }).unwrap();
    let message = broadcast.message(0).await;
    assert_eq!(message["type"], "history");
    let lagging = json!({"state": "lagging", "reason": "the disk is full"});
    assert_eq!(
        (&message["history"], &read(&live.snapshot().text)["history"]),
        (&lagging, &lagging)
    );
    broadcast.history.send(HistoryState::On).unwrap();
    assert_eq!(broadcast.message(1).await["history"], json!({"state": "on"}));
    broadcast.stop().await;
}

#[tokio::test(start_paused = true)]
async fn the_state_of_the_pipeline_is_sent_when_it_changes() {
    let mut broadcast = Broadcast::start(Duration::ZERO);
    let stalled =
        Pipeline { waiting_measures: Some(30), ..Pipeline::new(PipelineState::Stalled, 5) };
    broadcast.pipeline.send(stalled).unwrap();
    let message = broadcast.message(0).await;
    let expected = json!({"state": "stalled", "since_ms": 5, "waiting_measures": 30});
    assert_eq!((&message["type"], &message["pipeline"]), (&json!("pipeline"), &expected));
    assert_eq!(read(&broadcast.live.snapshot().text)["pipeline"], expected);
    broadcast.stop().await;
}

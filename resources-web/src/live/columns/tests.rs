use serde_json::{Value, json};

use super::*;
use crate::live::tests::{containers, live};

async fn next(columns: &mut Columns) -> Value {
    let mut message: Value = serde_json::from_str(&columns.next().await.unwrap()).unwrap();
    json!([message["units"].take(), message["replaces"].take(), message["hosts"].take()])
}

fn columns_of(live: &Arc<Live>, names: &[&str]) -> Columns {
    let mut columns = Columns::default();
    columns.set_names(live, names.iter().map(|name| (*name).into()).collect());
    columns
}

#[tokio::test(start_paused = true)]
async fn a_dashboard_gets_all_values_and_then_those_that_change() {
    let live = Arc::new(live(Duration::ZERO));
    let lists = json!([containers(&[("db", "ok", 5), ("web", "ok", 9), ("a{", "ok", 1)])]);
    live.receive_now("a", 1, json!({"lists": lists, "uptime_seconds": 1}));
    live.receive_now("b", 1, json!({"uptime_seconds": 2}));
    let mut columns = columns_of(&live, &["container:*:memory", "uptime", "container:a{:memory"]);
    let hosts = json!([["a", [9.0, 1.0, 1.0]], ["b", [null, 2.0, null]]]);
    assert_eq!(next(&mut columns).await, json!([["B", "s", "B"], true, hosts]));
    live.receive_now("a", 2, json!({"uptime_seconds": 1}));
    live.receive_now("b", 2, json!({"uptime_seconds": 3}));
    assert_eq!(next(&mut columns).await[2], json!([["b", [null, 3.0, null]]]));
    live.silence("b");
    live.receive_now("a", 3, json!({"uptime_seconds": 1}));
    assert_eq!(next(&mut columns).await[2], json!([["b", [null, null, null]]]));
}

#[tokio::test(start_paused = true)]
async fn values_in_another_unit_are_not_compared() {
    let live = Arc::new(live(Duration::ZERO));
    for (host, unit) in [("a", "s"), ("b", "ms")] {
        live.receive_now(host, 1, json!({"figures": [{"name": "lag", "value": 2, "unit": unit}]}));
    }
    let mut columns = columns_of(&live, &["figure:lag"]);
    assert_eq!(next(&mut columns).await, json!([["s"], true, [["a", [2.0]], ["b", [null]]]]));
    live.remove(&HostName::new("a").unwrap(), None, 9);
    live.push_changes(1);
    assert_eq!(next(&mut columns).await, json!([["ms"], true, [["b", [2.0]]]]));
}

#[tokio::test(start_paused = true)]
async fn the_task_ends_with_its_dashboard() {
    let live = Arc::new(live(Duration::ZERO));
    let mut columns = columns_of(&live, &["cpu"]);
    next(&mut columns).await;
    drop(columns);
    sleep(Duration::from_millis(1)).await;
    assert_eq!(Arc::strong_count(&live), 1);
}

#[tokio::test(start_paused = true)]
async fn a_text_with_many_wildcards_is_only_a_name() {
    let live = Arc::new(live(Duration::ZERO));
    live.receive_now("a", 1, json!({"uptime_seconds": 1}));
    let nested = |depth| format!("{}uptime{}", "{".repeat(depth), "}".repeat(depth));
    let mut columns = columns_of(&live, &["up*", "*u*p*t*i*{m}*{e}*", &nested(8_000)]);
    assert_eq!(next(&mut columns).await[2], json!([["a", [1.0, null, null]]]));
}

#[tokio::test(start_paused = true)]
async fn a_rest_follows_a_cancelled_turn() {
    let live = live(Duration::ZERO);
    // More hosts than are read without a pause.
    live.state().fleet = crate::fleet::Fleet::new(100);
    (0..100).for_each(|host| live.receive_now(&format!("h{host}"), 1, json!({})));
    sleep(SEND_EVERY).await;
    let (dashboard, _messages) = mpsc::channel(1);
    let mut task = Box::pin(send_changes(&live, Table::new(vec!["cpu".into()]), &dashboard));
    assert!(futures_util::FutureExt::now_or_never(&mut task).is_none());
    sleep(MAX_REST).await;
    drop(task);
    assert_eq!(*live.next_columns_turn.lock().await, Instant::now() + MAX_REST);
}

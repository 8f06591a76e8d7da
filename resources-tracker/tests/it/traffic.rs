//! Tests that the month's traffic count survives a restart of the tracker.

use std::num::NonZeroU16;

use clap::Parser;
use resources_core::bus::{Bus, BusConfig, Source};
use resources_core::test_support::in_time;
use resources_model::contract::List;
use resources_tracker::TrackerArgs;
use tokio_util::sync::CancellationToken;

#[derive(Parser)]
struct Line {
    #[command(flatten)]
    tracker: TrackerArgs,
}

#[tokio::test]
async fn a_tracker_that_stops_stores_the_traffic_since_its_last_reading() {
    let root = tempfile::tempdir().unwrap();
    let write = |path: &str, text: &str| {
        let path = root.path().join(path);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, text).unwrap();
    };
    for file in ["device", "ifindex", "statistics/rx_bytes", "statistics/tx_bytes"] {
        write(&format!("sys/class/net/eth0/{file}"), "1");
    }
    write("proc/uptime", "0.00 0.00");
    let dirs = ["host-root", "spool-dir"].map(|it| format!("--{it}={}", root.path().display()));
    let line = ["test", "--host=me", "--interval=100ms", &dirs[0], &dirs[1]];
    let settings = Line::parse_from(line).tracker.settings().unwrap();
    let bus = Bus::open(BusConfig::in_memory("test"));
    let mut measures = bus.subscribe(Source::Measures, NonZeroU16::MAX);
    assert!(in_time("the queue is there", measures.ready()).await);
    let stop = CancellationToken::new();
    let tracker = tokio::spawn(resources_tracker::run(settings, bus.clone(), stop.clone()));
    in_time("the traffic is published", async {
        let is_it = |list: &List| &*list.kind == "traffic" && !list.items.is_empty();
        while !List::all_of_body(&measures.next().await.unwrap().body).iter().any(is_it) {}
    })
    .await;

    write("sys/class/net/eth0/statistics/rx_bytes", "777");
    stop.cancel();
    tracker.await.unwrap().unwrap();
    let stored = std::fs::read_to_string(root.path().join("traffic.json")).unwrap();
    assert!(stored.contains("[777,1]"), "{stored}");
}

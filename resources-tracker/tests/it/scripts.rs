//! Tests that script files and exporters reach the measures of a running tracker.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;
use std::num::NonZeroU16;

use clap::Parser;
use resources_core::bus::{Bus, BusConfig, Source, Subscription};
use resources_core::test_support::in_time;
use resources_model::contract::List;
use resources_tracker::TrackerArgs;
use tokio_util::sync::CancellationToken;

#[derive(Parser)]
struct Line {
    #[command(flatten)]
    tracker: TrackerArgs,
}

/// Waits for a list of `kind` whose first item has this name and value.
async fn arrives(measures: &mut Subscription, kind: &str, name: &str, value: Option<f64>) {
    let is_it = |list: &List| {
        let item =
            list.items.first().map(|item| (&*item.name, item.values.first().copied().flatten()));
        &*list.kind == kind && item == Some((name, value))
    };
    in_time(&format!("{kind}:{name} is {value:?}"), async {
        loop {
            let delivery = measures.next().await.unwrap();
            measures.acknowledge_through(delivery.receipt).await;
            if List::all_of_body(&delivery.body).iter().any(is_it) {
                return;
            }
        }
    })
    .await;
}

#[tokio::test]
async fn a_scraped_series_and_each_new_value_of_a_script_are_published() {
    let exporter = TcpListener::bind("127.0.0.1:0").unwrap();
    let scrape = format!("--scrape=node {} load", exporter.local_addr().unwrap());
    std::thread::spawn(move || {
        for mut stream in exporter.incoming().flatten() {
            BufReader::new(&stream).lines().map_while(Result::ok).find(String::is_empty);
            stream.write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 7\r\n\r\nload 2\n").ok();
        }
    });
    let dir = tempfile::tempdir().unwrap();
    let textfile = format!("--textfile-dir={}", dir.path().display());
    let line =
        ["test", "--host=me", "--interval=100ms", "--scrape-interval=1s", &scrape, &textfile];
    let settings = Line::parse_from(line).tracker.settings().unwrap();
    let bus = Bus::open(BusConfig::in_memory("test"));
    let mut measures = bus.subscribe(Source::Measures, NonZeroU16::MAX);
    assert!(in_time("the queue is there", measures.ready()).await);
    let stop = CancellationToken::new();
    let tracker = tokio::spawn(resources_tracker::run(settings, bus.clone(), stop.clone()));

    arrives(&mut measures, "exporter", "node", None).await;
    arrives(&mut measures, "node", "load", Some(2.0)).await;
    for value in [3.0, 4.0] {
        std::fs::write(dir.path().join("queue.txt"), format!("mail {value}\n")).unwrap();
        arrives(&mut measures, "queue", "mail", Some(value)).await;
    }
    stop.cancel();
    tracker.await.unwrap().unwrap();
}

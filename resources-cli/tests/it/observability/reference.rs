//! Generates `docs/reference/telemetry.md` from what a whole installation serves.

use std::collections::{BTreeMap, BTreeSet};

use prometheus_parse::{Scrape, Value};
use resources_core::bus::Bus;
use resources_core::test_support::{bus_config, eventually};
use resources_service::test_support::generated::{Page, code, codes, escaped};
use tokio::net::TcpListener;

use super::installation::Installation;
use super::names;

/// The values of these labels depend on the settings, or on what has happened.
const OPEN_LABELS: [&str; 3] = ["handler", "link", "reaction"];

/// Each section with the prefixes of its metric names. The first match counts.
const SECTIONS: [(&str, &[&str]); 5] = [
    ("Tracker", &["resources_outbox_"]),
    (
        "Observer",
        &["resources_observer_", "resources_alerts_", "resources_reaction_", "resources_silences_"],
    ),
    ("Web server", &["resources_web_", "resources_history_"]),
    ("Every program", &["resources_"]),
    ("The process, on Linux", &["process_"]),
];

#[tokio::test]
async fn generated_telemetry_is_current() {
    // The in-process bus has no link. A link that waits for a response provides all link metrics.
    let silent = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let url = format!("amqp://{}", silent.local_addr().expect("an address"));
    let waiting = Bus::open(bus_config(&url, "resources"));
    let _publisher = waiting.publisher();
    let installation = Installation::start(bus_config("memory:", "resources")).await;
    let has_link = async || installation.metrics().await.contains("resources_links{");
    eventually("a link is counted", has_link).await;
    let body = installation.all_metrics().await;
    installation.stop().await;
    page(&body).keep_current("telemetry.md");
}

fn page(body: &str) -> Page {
    let scrape = Scrape::parse(body.lines().map(|line| Ok(line.to_owned()))).expect("a scrape");
    let mut page = Page::new("Telemetry");
    page.text(
        "The metrics that the programs export about themselves. Each serves its own with `--metrics-listen`. The web server also serves them at the dashboard's `/metrics`, together with the [metrics of hosts](metrics.md).",
    );
    let mut names = names::of_services(body);
    for (title, beginnings) in SECTIONS {
        let is_own = |name: &String| beginnings.iter().any(|one| name.starts_with(one));
        page.text(&format!("## {title}"));
        let rows = names.extract_if(.., is_own).map(|name| row(&scrape, &name));
        page.table(["name", "type", "labels", "meaning"], rows);
    }
    page
}

fn row(scrape: &Scrape, name: &str) -> [String; 4] {
    let mut labels: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    let mut kind = "";
    for sample in scrape.samples.iter().filter(|sample| sample.metric == name) {
        kind = match sample.value {
            Value::Counter(_) => "counter",
            Value::Histogram(_) => "histogram",
            _ => "gauge",
        };
        for (label, value) in sample.labels.iter() {
            labels.entry(label).or_default().insert(value);
        }
    }
    let labels = labels.into_iter().map(|(label, values)| {
        if OPEN_LABELS.contains(&label) {
            code(label)
        } else {
            format!("`{label}`: {}", codes(values))
        }
    });
    [
        code(name),
        kind.to_owned(),
        labels.collect::<Vec<_>>().join("; "),
        escaped(&scrape.docs[name]),
    ]
}

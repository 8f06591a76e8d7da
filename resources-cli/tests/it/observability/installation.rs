//! Runs the tracker, analyzer, observer and web server in this process, with one real broker.

use clap::Parser;
use resources_core::bus::{Bus, BusConfig, Message};
use resources_core::service::{Failure, now_ms};
use resources_core::test_support::{eventually, in_time};
use resources_model::contract::{Topic, TraceParent};
use resources_web::Server;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

use crate::support::body;

pub(super) const HOST: &str = "traced";

/// Every sample is HIGH, so each host's first sample raises an alert.
const RULES: &str = "[default]\ncpu = { raise = \"HIGH\", hold = \"0s\" }\n\
    [reaction.say]\ntype = \"log\"\n[[route]]\nto = [\"say\"]\ngroup = \"0s\"\n";

#[derive(Parser)]
struct Settings {
    #[command(flatten)]
    tracker: resources_tracker::TrackerArgs,
    #[command(flatten)]
    analyzer: resources_analyzer::AnalyzerArgs,
    #[command(flatten)]
    observer: resources_observer::ObserverArgs,
    #[command(flatten)]
    web: resources_web::WebArgs,
}

pub(super) struct Installation {
    pub(super) bus: Bus,
    address: std::net::SocketAddr,
    stop: CancellationToken,
    parts: JoinSet<Result<(), Failure>>,
    _rules: tempfile::TempDir,
}

impl Installation {
    pub(super) async fn start(config: BusConfig) -> Self {
        let dir = tempfile::tempdir().expect("a folder");
        let rules = dir.path().join("rules.toml");
        std::fs::write(&rules, RULES).expect("a file");
        let rules = rules.display().to_string();
        let arguments = [
            ["test", "--host", HOST, "--interval", "200ms"],
            ["--cpu-medium=0", "--cpu-high=0", "--state=memory", "--rules", &rules],
            [
                "--listen",
                "127.0.0.1:0",
                "--history=memory",
                "--networks-exclude=none",
                "--collectors-exclude=*",
            ],
        ];
        let settings = Settings::parse_from(arguments.concat());
        let bus = Bus::open(config);
        let web = settings.web.settings().expect("settings");
        let server = Server::bind(web, bus.clone()).await.expect("a free port");
        let address = server.address();
        let stop = CancellationToken::new();
        let mut parts = JoinSet::new();
        parts.spawn(server.run(stop.clone()));
        let observer = settings.observer.settings().expect("settings");
        parts.spawn(resources_observer::run(observer, bus.clone(), stop.clone()));
        let analyzer = settings.analyzer.settings().expect("settings");
        parts.spawn(resources_analyzer::run(analyzer, bus.clone(), stop.clone()));
        let tracker = settings.tracker.settings().expect("settings");
        let tracking = resources_tracker::run(tracker, bus.clone(), stop.clone());
        let mut installation = Self { bus, address, stop, parts, _rules: dir };
        installation.until_web_receives().await;
        installation.parts.spawn(tracking);
        installation
    }

    /// Waits for the web server's subscription. Earlier analyses are replayed, and get no span.
    async fn until_web_receives(&self) {
        let probe = Message {
            topic: Topic::new("probe.analysis").expect("a key"),
            body: r#"{"cpu_result": "LOW"}"#.into(),
            timestamp_ms: now_ms(),
            trace: TraceParent::begin(),
        };
        let publisher = self.bus.publisher();
        in_time("a confirm", publisher.publish_until_confirmed(&probe)).await.expect("a stream");
        let is_shown = async || self.metrics().await.contains("host=\"probe\"");
        eventually("web receives analyses", is_shown).await;
    }

    /// The metrics of the server and of hosts.
    pub(super) async fn metrics(&self) -> String {
        body(&self.address.to_string(), "/metrics").await.expect("metrics")
    }

    /// Like `metrics`, once every part has processed a message.
    pub(super) async fn all_metrics(&self) -> String {
        // Include the library's metrics, too.
        let library =
            resources_observer::Observer::over(self.bus.clone()).on("no.event", async |_| {});
        let library = tokio::spawn(library.run_until(std::future::pending()));
        eventually("every part has counted", async || {
            let metrics = self.metrics().await;
            let has_counted = |series: &str| {
                metrics.lines().any(|line| line.strip_prefix(series).is_some_and(|n| n != " 0"))
            };
            metrics.contains("resources_host_cpu_ratio{")
                && has_counted("resources_messages_published_total{kind=\"alert\"}")
                && has_counted("resources_reaction_told_total{reaction=\"say\"}")
                && metrics.contains("resources_history_left_out_samples_total")
                && metrics.contains("resources_observer_dropped_events_total")
        })
        .await;
        library.abort();
        self.metrics().await
    }

    pub(super) async fn stop(mut self) {
        self.stop.cancel();
        in_time("all parts stop", async {
            while let Some(ended) = self.parts.join_next().await {
                ended.expect("no panic").expect("no error");
            }
        })
        .await;
        self.bus.close().await;
    }
}

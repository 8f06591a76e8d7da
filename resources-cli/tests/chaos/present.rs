//! Tests that the dashboard shows every host's newest sample, even while a backlog is sent and soon
//! after a restart.

use std::pin::pin;
use std::time::Duration;

use futures_util::StreamExt as _;
use resources_core::test_support::in_time;
use resources_web::client::View;
use tokio::net::TcpStream;
use tokio::time::Instant;
use tokio_tungstenite::tungstenite::{self, Utf8Bytes};
use tokio_tungstenite::{MaybeTlsStream, WebSocketStream, connect_async};

use super::faults::say;
use super::settings::Settings;
use super::stage::Stage;
use super::{ALONE, pass};

/// The highest allowed age of a host's newest sample in the dashboard.
const MAX_BEHIND_MS: u64 = 2_000;

/// How long the broker is down. Sending the backlog takes about half as long.
const OUTAGE: Duration = Duration::from_secs(25);

/// How long the dashboard is watched once it is up to date. The backlog takes longer than this.
const WATCHED: Duration = Duration::from_secs(5);

/// How much further behind the dashboard may be on a busy test host. If it showed the backlog in
/// order, it would be behind by the whole outage. `make chaos` needs no slack, as it runs alone in
/// a release build.
pub(crate) const SLACK_MS: u64 = if cfg!(debug_assertions) { 8_000 } else { 0 };

/// How long hosts send before the web server is killed. This is the backlog that it could fall
/// behind in.
const BACKLOG: Duration = Duration::from_secs(60);

/// How often to try connecting to the web server until it responds.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// The state that an open dashboard has received.
#[derive(Default)]
struct Dashboard {
    view: View,
}

impl Dashboard {
    /// Applies a message. Returns when it was sent.
    fn read(&mut self, message: &str) -> u64 {
        let update = self.view.read(message).expect("a message of the server");
        update.message.server_time_ms()
    }

    fn len(&self) -> usize {
        self.view.hosts().len()
    }

    /// The host whose newest sample is the oldest, and its age.
    fn furthest_behind(&self, now_ms: u64) -> (u64, &str) {
        let (at_ms, host) = self.oldest();
        (now_ms.saturating_sub(at_ms), host)
    }

    /// The host whose newest sample is the oldest, and when that was taken.
    fn oldest(&self) -> (u64, &str) {
        let hosts = self.view.hosts().values();
        let times = hosts.map(|host| {
            let figures = host.metrics.expect("it has sent");
            (figures.timestamp_ms(), host.info.host.as_str())
        });
        times.min().expect("hosts are known")
    }
}

/// A dashboard and its WebSocket.
pub(crate) struct OpenDashboard {
    socket: WebSocketStream<MaybeTlsStream<TcpStream>>,
    dashboard: Dashboard,
}

impl OpenDashboard {
    /// Opens the dashboard, and waits until it is up to date for all hosts.
    pub(crate) async fn up_to_date(stage: &Stage) -> Self {
        let socket = open(stage).await.expect("the page is served");
        let mut this = Self { socket, dashboard: Dashboard::default() };
        let is_up_to_date = async {
            loop {
                let now_ms = this.dashboard.read(&next_text(&mut this.socket).await);
                // A web server that has only just subscribed knows no host yet.
                if this.dashboard.len() > 0
                    && this.dashboard.furthest_behind(now_ms).0 <= MAX_BEHIND_MS
                {
                    break;
                }
            }
        };
        in_time("the page is up to date", is_up_to_date).await;
        this
    }

    /// Runs `work`. Returns the highest age that any host's newest sample reached meanwhile, and
    /// that host.
    pub(crate) async fn oldest_during(&mut self, work: impl Future<Output = ()>) -> (u64, String) {
        let mut work = pin!(work);
        let mut oldest = (0, String::new());
        let mut is_done = false;
        while !is_done {
            let text = tokio::select! {
                // The next message shows how old the samples were when the work ended.
                () = &mut work => {
                    is_done = true;
                    next_text(&mut self.socket).await
                }
                text = next_text(&mut self.socket) => text,
            };
            let (at_ms, host) = self.dashboard.oldest();
            let host = host.to_owned();
            let now_ms = self.dashboard.read(&text);
            oldest = oldest.max((now_ms.saturating_sub(at_ms), host));
        }
        oldest
    }
}

/// Opens a WebSocket to the web server. Returns `None` while it does not respond.
async fn open(stage: &Stage) -> Option<WebSocketStream<MaybeTlsStream<TcpStream>>> {
    let address = format!("{}ws", stage.dashboard.replacen("http", "ws", 1));
    connect_async(&address).await.ok().map(|(socket, _)| socket)
}

/// The next text message.
async fn next_text(socket: &mut WebSocketStream<MaybeTlsStream<TcpStream>>) -> Utf8Bytes {
    loop {
        let message = in_time("a message", socket.next()).await.expect("the connection is open");
        if let tungstenite::Message::Text(text) = message.expect("the connection is up") {
            return text;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "its limit is that of a release build; `make chaos` runs it"]
async fn the_dashboard_has_a_thousand_hosts_within_3_s_of_a_restart() {
    let _alone = ALONE.lock().await;
    let settings = Settings { hosts: 1_000, interval: "1s".to_owned(), ..Settings::short() };
    let mut stage = Stage::start(&settings).await;
    pass(BACKLOG).await;
    stage.program("web").kill().await;
    let begun = Instant::now();
    stage.program("web").restart();
    // Poll, because no event signals that another process has opened its port.
    let mut socket = loop {
        match open(&stage).await {
            Some(socket) => break socket,
            None => pass(POLL_INTERVAL).await,
        }
    };
    say(&format_args!("the web server answered after {:?}", begun.elapsed()));
    let mut dashboard = Dashboard::default();
    loop {
        let now_ms = dashboard.read(&next_text(&mut socket).await);
        if dashboard.len() == 1_002 && dashboard.furthest_behind(now_ms).0 <= MAX_BEHIND_MS {
            break;
        }
    }
    let took = begun.elapsed();
    say(&format_args!("after a restart the page was up to date with all hosts in {took:?}"));
    assert!(took <= Duration::from_secs(3), "{took:?}");
    stage.finish().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_dashboard_is_up_to_date_while_a_backlog_is_sent() {
    let _alone = ALONE.lock().await;
    let mut stage = Stage::start(&Settings::short()).await;
    // The programs reconnect at different times. If the last one returns after the others' backlog
    // is gone, there is nothing to watch, so try again with a longer outage.
    for outage in [OUTAGE, OUTAGE * 2, OUTAGE * 4] {
        stage.stop_broker_for(outage).await;
        if late_samples_while_up_to_date(&stage).await > 100 {
            stage.finish().await;
            return;
        }
    }
    panic!("each backlog was sent before the page was up to date");
}

/// Watches the dashboard once it is up to date, and panics if it falls behind.
async fn late_samples_while_up_to_date(stage: &Stage) -> u64 {
    let OpenDashboard { mut socket, mut dashboard } = OpenDashboard::up_to_date(stage).await;
    let late_before = late_samples(stage).await;
    let mut worst = 0;
    let end = Instant::now() + WATCHED;
    while Instant::now() < end {
        let now_ms = dashboard.read(&next_text(&mut socket).await);
        let (behind_ms, host) = dashboard.furthest_behind(now_ms);
        assert!(behind_ms <= MAX_BEHIND_MS + SLACK_MS, "{host} is {behind_ms} ms behind");
        worst = worst.max(behind_ms);
    }
    let late = late_samples(stage).await - late_before;
    say(&format_args!(
        "while {late} late samples came, the page was at most {worst} ms behind for any of {} hosts",
        dashboard.len()
    ));
    late
}

/// The server's count of late samples. An open dashboard gets only those that fit into its
/// sparklines.
async fn late_samples(stage: &Stage) -> u64 {
    let mut socket = open(stage).await.expect("the page is served");
    let mut dashboard = Dashboard::default();
    dashboard.read(&next_text(&mut socket).await);
    dashboard.view.hosts().values().filter_map(|host| host.info.late_samples).sum()
}

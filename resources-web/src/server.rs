//! Runs the web server: binds its ports, opens its files, starts its tasks, and stops them.
//!
//! `accept` serves connections, with `tls` for HTTPS and `local` for the Unix socket. Each request
//! passes `middleware` before it reaches a handler in `api`. `storage` watches the disk, and
//! `welcome` prints the last lines of `docker compose up`.

mod accept;
#[cfg(unix)]
mod local;
mod middleware;
mod storage;
mod tls;
mod welcome;

pub use tls::check_certificate;

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::sync::Arc;

use axum::Router;
use axum::middleware::{from_fn_with_state, map_response};
use futures_util::FutureExt as _;
use futures_util::future::BoxFuture;
use resources_accounts::oidc::Provider;
use resources_core::bus::Bus;
use resources_core::service::{Failure, GRACE, now_ms, within};
use resources_history::handover::Handover;
use resources_history::{History, OpenError, Recording};
use resources_service::editing::Part;
use resources_status::{Cache, StatusSettingsReceiver};
use tokio::net::{TcpListener, TcpSocket};
use tokio::sync::Semaphore;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use tower_http::CompressionLevel;
use tower_http::compression::CompressionLayer;
use tower_http::limit::RequestBodyLimitLayer;

use self::storage::{Opened, Unopened, open_history};
use self::tls::Tls;
use crate::access::{Access, Admission, LoginGate, UsersFile};
use crate::alerts_feed::{AlertsFeed, publish_for_board, watch_heartbeats};
use crate::assets::DashboardFiles;
use crate::base_path::BasePath;
use crate::config::{RunsAs, Settings};
use crate::defaults::MAX_BODY_BYTES;
use crate::live::checks::watch_paused;
use crate::live::{Live, States};
use crate::pings::{self, Pings};
use crate::pipeline::PipelineWatch;
use crate::protocol::{Alerting, AlertingState};
use crate::relay::Relay;
use crate::state::{AppState, Moves};
use crate::{api, feed, security, status_page_feed, summary_digest};

/// The number of connections that may wait to be accepted.
const BACKLOG: u32 = 1024;

/// The size of the kernel's send buffer for each connection. Without this bound, each slow browser
/// would take megabytes.
const SEND_BUFFER_BYTES: u32 = 256 * 1024;

/// Builds the router of `--listen`: all routes and the dashboard's files, inside their middleware.
fn router(state: Arc<AppState>) -> Router {
    let rules = Arc::new(api::access_rules());
    let everything = api::router()
        .layer(from_fn_with_state((Arc::clone(&state), rules), middleware::check_access))
        .with_state(Arc::clone(&state));
    let health = api::health_router().with_state(Arc::clone(&state));
    let base_path = &state.settings.args.base_path;
    let served = base_path
        .serve(everything, health)
        .layer(CompressionLayer::new().quality(CompressionLevel::Fastest));
    let limited = |bytes| served.clone().layer(RequestBodyLimitLayer::new(bytes));
    let import = format!("{base_path}{}", &api::check_import::PATH[1..]);
    let prefix: Arc<str> = base_path.to_string().trim_end_matches('/').into();
    let guarded = Router::new()
        .route(&import, axum::routing::any_service(limited(resources_import::Upload::MAX_BYTES)))
        .fallback_service(limited(MAX_BODY_BYTES))
        .layer(from_fn_with_state(prefix, middleware::name_body_limit))
        .layer(from_fn_with_state(Arc::clone(&state), middleware::redirect_to_https))
        .layer(from_fn_with_state(Arc::clone(&state), middleware::check_host));
    // The security headers are the outermost layer, so that errors get them too.
    with_pings(state, guarded).layer(map_response(security::add_headers))
}

/// Adds the ping URLs, which bypass the middleware: a job authenticates only with its token, and
/// scripts do not follow redirects to HTTPS.
fn with_pings(state: Arc<AppState>, others: Router) -> Router {
    api::ping_router(&state.settings.args.base_path)
        .with_state(state)
        .fallback_service(others)
        .layer(axum::middleware::from_fn(middleware::discard_unread_body))
}

/// Builds the router of `--status-listen`. It needs no access checks, because all that it serves is
/// public.
fn status_router(state: Arc<AppState>) -> Router {
    let routes = api::status_router(&state.settings.args.base_path);
    with_pings(Arc::clone(&state), routes.with_state(state))
        .layer(map_response(security::add_headers))
}

/// A web server that has bound its ports, and serves requests once it runs.
#[derive(Debug)]
pub struct Server {
    listener: TcpListener,
    address: SocketAddr,
    state: Arc<AppState>,
    /// The task that writes history; `None` when history is off.
    recording: Option<Recording>,
    /// Why history could not be opened at startup, if that is so.
    unopened: Option<Unopened>,
    alerts_feed: AlertsFeed,
    pipeline: PipelineWatch,
    /// `None` without a certificate.
    tls: Option<Tls>,
    status_file: StatusSettingsReceiver,
    /// `None` without `--status-listen`.
    status_listener: Option<(TcpListener, SocketAddr)>,
}

impl Server {
    /// Binds the address. Requests wait until [`run`](Self::run).
    ///
    /// # Errors
    /// When the address cannot be bound, or a file cannot be used: history, users or the
    /// certificate.
    pub fn bind(settings: Settings, bus: Bus) -> BoxFuture<'static, Result<Self, Failure>> {
        Box::pin(async move {
            let status_file = resources_status::watch_settings(
                settings.args.status.status_page.as_deref(),
                &settings.args.edit.dir,
                settings.args.history.file()?,
            )?;
            Self::bind_with(settings, bus, status_file).await
        })
    }

    async fn bind_with(
        settings: Settings,
        bus: Bus,
        status_file: StatusSettingsReceiver,
    ) -> Result<Self, Failure> {
        let args = &settings.args;
        let (listener, address) = listen_as("--listen", args.listen)?;
        let status_listener = args.status.status_listen;
        let status_listener =
            status_listener.map(|wanted| listen_as("--status-listen", wanted)).transpose()?;
        let tls = settings.tls.as_ref().map(Tls::open).transpose()?;
        let Opened { recording, history, unopened, board, alerts: (alerts_feed, alerts) } =
            open_history(&settings)?;
        let provider = settings.oidc.as_ref().map(Provider::new).transpose()?;
        let access = open_users(&settings).await?;
        let pipeline = PipelineWatch::new(bus.clone());
        let max_hosts = args.max_hosts as usize;
        let states =
            States { link: bus.link(), history: history.state(), pipeline: pipeline.pipeline() };
        let live = Live::new(max_hosts, args.push_interval, &args.add_host_command, board, states);
        let dashboard_files = DashboardFiles::new(args.page_dir.as_deref());
        let url = welcome::published_url(&settings);
        let url = url.unwrap_or_else(|| format!("http://{address}{}", args.base_path));
        tracing::info!(
            listen = %address,
            page = dashboard_files.describe(),
            push_interval_ms = u64::try_from(args.push_interval.as_millis()).unwrap_or(u64::MAX),
            max_connections = args.max_connections,
            max_hosts,
            "serving the dashboard on {url}"
        );
        if let Some((_, address)) = &status_listener {
            tracing::info!("serving only the status page and ping URLs on http://{address}/");
        }
        let status_page = Cache::new(status_file.clone(), now_ms());
        let state = AppState {
            live: Arc::new(live),
            history,
            alerts,
            bus,
            dashboard_files,
            access,
            provider,
            relay: Relay::new(&args.relay),
            pings: Pings::default(),
            status_page,
            verdict_starts: std::sync::Mutex::default(),
            moves: Moves::default(),
            socket_permits: Arc::new(Semaphore::new(args.max_connections as usize)),
            sockets: TaskTracker::new(),
            closing: CancellationToken::new(),
            settings,
        };
        let state = Arc::new(state);
        Ok(Self {
            listener,
            address,
            state,
            recording,
            unopened,
            alerts_feed,
            pipeline,
            tls,
            status_file,
            status_listener,
        })
    }

    /// The address of `--listen`, with the port that the system picked for port 0.
    pub const fn address(&self) -> SocketAddr {
        self.address
    }

    /// The address of `--status-listen`, with the port that the system picked for port 0.
    pub fn status_address(&self) -> Option<SocketAddr> {
        self.status_listener.as_ref().map(|(_, address)| *address)
    }

    /// Whether the main status page is public now.
    pub fn has_status_page(&self) -> bool {
        self.status_file.borrow().find(None, None, &BTreeSet::new()).is_some()
    }

    /// The path under which the dashboard is served.
    pub fn base_path(&self) -> &BasePath {
        &self.state.settings.args.base_path
    }

    /// The stored history.
    pub fn history(&self) -> &History {
        &self.state.history
    }

    /// Reports from the start that alerting is off, for a bus that no observer can join. Otherwise
    /// the server first waits for a heartbeat.
    pub fn expect_no_observer(&self) {
        let off = Alerting { state: AlertingState::Off, ..Alerting::default() };
        self.state.live.change_alerts(|board| board.set_alerting(off));
    }

    /// Serves until `stop`, then closes every connection within
    /// [`GRACE`](resources_core::service::GRACE).
    ///
    /// # Errors
    /// When one of the server's tasks ends by itself.
    pub fn run(self, stop: CancellationToken) -> BoxFuture<'static, Result<(), Failure>> {
        // Boxed, so that the service is compiled here once, and not again in each crate that awaits
        // it.
        Box::pin(self.serve_until(stop))
    }

    /// Serves until `stop`. If history could not be opened and becomes available, restarts on the
    /// same ports.
    async fn serve_until(mut self, stop: CancellationToken) -> Result<(), Failure> {
        loop {
            let (mut settings, bus) = (self.state.settings.clone(), self.state.bus.clone());
            settings.args.listen = self.address;
            settings.args.status.status_listen = self.status_address();
            let status_file = self.status_file.clone();
            self.serve(&stop).await?;
            if stop.is_cancelled() {
                return Ok(());
            }
            // `serve` returned because history can be opened now. The tasks get their handle to
            // history only when they start, so restart them all. Dashboards reconnect by
            // themselves.
            tracing::info!("history can be opened now, so the dashboard starts again");
            self = Self::bind_with(settings, bus, status_file).await?;
        }
    }

    /// Serves until `stop`, until a task ends by itself, or until history becomes available.
    async fn serve(self, stop: &CancellationToken) -> Result<(), Failure> {
        let state = &self.state;
        let history_file = state.settings.args.history.file().ok().flatten();
        let results_file = history_file.map(|file| file.with_extension("results.json"));
        results_file.iter().for_each(|file| state.live.restore_results(file));

        let mut tasks = Tasks::new();
        spawn_alert_tasks(&mut tasks, state, self.alerts_feed);
        spawn_sample_tasks(&mut tasks, state, self.recording, self.pipeline);
        spawn_background_tasks(&mut tasks, state, self.status_file);
        spawn_listeners(&mut tasks, state, self.listener, self.tls, self.status_listener);

        let ended_early = tokio::select! {
            () = stop.cancelled() => None,
            () = storage::watch(state, self.unopened) => None,
            ended = tasks.join_next() => ended,
        };
        state.closing.cancel();
        state.sockets.close();
        within(GRACE, "closing connections", async {
            while tasks.join_next().await.is_some() {}
            state.sockets.wait().await;
        })
        .await;
        results_file.iter().for_each(|file| state.live.store_results(file));
        match ended_early {
            None => Ok(()),
            Some(Ok(Err(failure))) => Err(failure),
            Some(Ok(Ok(()))) => Err(Failure::failed("a part of the dashboard ended by itself")),
            Some(Err(panic)) => Err(Failure::failed(format!("a part of the dashboard: {panic}"))),
        }
    }
}

/// The tasks of a running server. They stop together: at shutdown, or when one of them ends.
type Tasks = JoinSet<Result<(), Failure>>;

/// Starts the tasks that read the stream of alerts and watch the observer's heartbeats.
fn spawn_alert_tasks(tasks: &mut Tasks, state: &AppState, alerts_feed: AlertsFeed) {
    let AppState { live, bus, closing, .. } = state;
    tasks.spawn(alerts_feed.run(bus.clone(), Arc::clone(live), closing.clone()));
    tasks.spawn(publish_for_board(bus.clone(), Arc::clone(live), closing.clone()).map(Ok));
    let (publisher, shared) = (bus.clone(), Arc::clone(live));
    let groups = async move { crate::group_silences::run(publisher, &shared).await };
    tasks.spawn(closing.clone().run_until_cancelled_owned(groups).map(|_| Ok(())));
    tasks.spawn(watch_heartbeats(bus.clone(), Arc::clone(live), closing.clone()));
}

/// Starts the tasks that take samples from the broker to history and to the browsers.
fn spawn_sample_tasks(
    tasks: &mut Tasks,
    state: &Arc<AppState>,
    recording: Option<Recording>,
    pipeline: PipelineWatch,
) {
    let AppState { live, bus, history, closing, .. } = &**state;
    let handover = recording.map(|recording| {
        let handover = Arc::<Handover>::default();
        tasks.spawn(recording.run(bus.clone(), Arc::clone(&handover), closing.clone()));
        handover
    });
    let forget_after = state.settings.args.forget_after;
    tasks.spawn(Arc::clone(live).broadcast(forget_after, closing.clone()).map(Ok));
    let checks = closing.clone().run_until_cancelled_owned(Arc::clone(live).watch_checks());
    tasks.spawn(checks.map(|_| Ok(())));
    let restoring =
        feed::restore::run(history.clone(), Arc::clone(live), forget_after, closing.clone());
    tasks.spawn(restoring.map(Ok));
    let arrivals = pipeline.arrivals();
    tasks.spawn(feed::run(bus.clone(), Arc::clone(live), arrivals, handover, closing.clone()));

    let (shared, flow) = (Arc::clone(state), pipeline.pipeline());
    let welcome = async move { welcome::print(&shared, flow).await };
    // This task ends after printing, so it must not be one of `tasks`: the server stops as soon as
    // one of those ends.
    tokio::spawn(closing.clone().run_until_cancelled_owned(welcome));
    tasks.spawn(pipeline.run(closing.clone()).map(Ok));
}

/// Starts the tasks that render the status page, send heartbeats for jobs, and update the settings
/// of renamed and removed hosts.
fn spawn_background_tasks(
    tasks: &mut Tasks,
    state: &Arc<AppState>,
    status_file: StatusSettingsReceiver,
) {
    let closing = &state.closing;
    tasks.spawn(status_page_feed::run(Arc::clone(state), status_file, closing.clone()).map(Ok));
    let shared = Arc::clone(state);
    let heartbeats = async move {
        pings::send_heartbeats(&shared.pings, &shared.bus, &shared.live, &shared.closing).await;
    };
    tasks.spawn(closing.clone().run_until_cancelled_owned(heartbeats).map(|_| Ok(())));
    let shared = Arc::clone(state);
    let summaries = async move { summary_digest::respond(&shared).await };
    tasks.spawn(closing.clone().run_until_cancelled_owned(summaries).map(|_| Ok(())));
    let shared = Arc::clone(state);
    let forecasts = async move { crate::forecasts::send_to_observer(&shared).await };
    tasks.spawn(closing.clone().run_until_cancelled_owned(forecasts).map(|_| Ok(())));
    if let Some(dir) = state.settings.args.edit.dir.of(Part::Checks.name()) {
        let shared = Arc::clone(state);
        let paused = async move { watch_paused(&shared.live, &dir).await };
        tasks.spawn(closing.clone().run_until_cancelled_owned(paused).map(|_| Ok(())));
    }
    tasks.spawn(api::run_host_moves(Arc::clone(state)).map(Ok));
}

/// Starts accepting connections on `--listen`, `--status-listen` and `--local-socket`.
fn spawn_listeners(
    tasks: &mut Tasks,
    state: &Arc<AppState>,
    listener: TcpListener,
    tls: Option<Tls>,
    status_listener: Option<(TcpListener, SocketAddr)>,
) {
    let closing = &state.closing;
    if let Some((listener, _)) = status_listener {
        // The public status port uses no TLS, because serving the dashboard's certificate there
        // would reveal the hub's internal names, which it contains.
        let router = status_router(Arc::clone(state));
        tasks.spawn(accept::run(listener, router, None, false, closing.clone()).map(Ok));
    }
    let acceptors = tls.as_ref().map(Tls::acceptors);
    if let Some(tls) = tls {
        tasks.spawn(tls.run(closing.clone()).map(Ok));
    }
    let (routes, has_owner) = (router(Arc::clone(state)), state.settings.runs_as == RunsAs::Person);
    let accept = accept::run(listener, routes, acceptors, has_owner, closing.clone());
    tasks.spawn(accept.map(Ok));
    #[cfg(unix)]
    if let Some(path) = state.settings.args.local_socket.clone() {
        let (router, stop) = (router(Arc::clone(state)), closing.clone());
        tasks.spawn(async move { local::run(&path, router, stop).await }.map(Ok));
    }
}

/// Opens the users file, and warns if other hosts cannot sign in for lack of HTTPS.
async fn open_users(settings: &Settings) -> Result<Access, Failure> {
    let gate = LoginGate::new(settings);
    let users = settings.users.as_deref().map(UsersFile::open).transpose();
    let users = users.map_err(|error| error.failure(format_args!("--users {error}")))?;
    if let Some(path) = &settings.users {
        tracing::info!("users are in {}", path.display());
    }
    let access = Access::new(users, gate).await;
    if access.audience_at_start == Admission::Users && settings.is_remote() && !settings.has_tls() {
        tracing::warn!(
            "other hosts can sign in only through a reverse proxy with HTTPS; --tls-certificate \
             serves HTTPS without one"
        );
    }
    Ok(access)
}

fn cannot_open(error: OpenError) -> Failure {
    error.failure(format_args!("--history {error}"))
}

/// Binds the address that `flag` gives. Also returns the actual address, which differs for port 0.
fn listen_as(flag: &str, wanted: SocketAddr) -> Result<(TcpListener, SocketAddr), Failure> {
    let cannot = |error: std::io::Error| {
        let reason = if error.kind() == std::io::ErrorKind::AddrInUse {
            format!("the port is in use; stop what uses it or choose another with {flag}")
        } else {
            error.to_string()
        };
        Failure::failed(format!("cannot listen on {wanted}: {reason}"))
    };
    let listener = listen(wanted).map_err(cannot)?;
    let address = listener.local_addr().map_err(cannot)?;
    Ok((listener, address))
}

fn listen(address: SocketAddr) -> std::io::Result<TcpListener> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4()? } else { TcpSocket::new_v6()? };
    // On Windows this option would let two servers share the port.
    #[cfg(unix)]
    socket.set_reuseaddr(true)?;
    // Accepted connections inherit the buffer size.
    socket.set_send_buffer_size(SEND_BUFFER_BYTES)?;
    socket.bind(address)?;
    socket.listen(BACKLOG)
}

//! Defines the web server's flags and environment variables ([`WebArgs`]), and validates them into
//! [`Settings`] before anything starts.

mod history;
mod login;
mod relay;

use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use axum::http::HeaderName;
use clap::Args;
use resources_core::service::{Failure, file_parser, parse_duration};
use resources_history::defaults::MAX_HOSTS;
use resources_history::{Location, Retention};
use resources_model::text::{parse_listen_address, parse_switch};
use resources_service::editing::SettingsDir;
use resources_service::hub_layout::HubLayout;

use crate::base_path::BasePath;
use crate::defaults::{
    FORGET_AFTER, LISTEN, MAX_PUSH_INTERVAL, MAX_SOCKETS, MIN_FORGET_AFTER, PUSH_INTERVAL,
};
use crate::security::{HostRule, Network, OriginRule, RequestGuard, is_loopback};

pub use history::{HistoryArgs, HistoryStorage};
use login::StatePaths;
pub use login::{LoginArgs, LoginMode, check_users_path, default_users};
pub(crate) use login::{LoginRecords, RunsAs, TlsPaths, UsersPath};
pub(crate) use relay::RelayTarget;
pub use relay::{INSTALLER_PORT, RelayArgs};
pub use resources_accounts::oidc::OidcArgs;
pub(crate) use resources_accounts::oidc::OidcSettings;

/// The server's host name within Docker Compose.
pub(crate) const NAME_IN_COMPOSE: &str = "resources-web";

/// Settings of the dashboard as given on the command line or in the environment.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Dashboard")]
pub struct WebArgs {
    /// The address and port of the dashboard.
    ///
    /// Port 0 picks a free port. An address that other hosts can reach also requires
    /// `--allow-remote`.
    #[arg(
        long,
        value_name = "ADDRESS:PORT",
        env = "RESOURCES_LISTEN",
        default_value = LISTEN,
        value_parser = parse_address
    )]
    pub listen: SocketAddr,

    /// Allow connections from other hosts. They have to sign in, unless `--login` is `optional`.
    #[arg(long, env = "RESOURCES_ALLOW_REMOTE", value_parser = parse_switch)]
    pub allow_remote: bool,

    /// In a container: the address on which the port is published. If it is a loopback address,
    /// visitors count as local, and may look while no user exists.
    #[arg(long, value_name = "ADDRESS", env = "RESOURCES_PUBLISHED_ON")]
    pub published_on: Option<String>,

    /// In a container: the port as it is published. The server then prints the dashboard's URL and
    /// the code for the first admin on standard output, once the hub is ready.
    #[arg(long, value_name = "PORT", env = "RESOURCES_PUBLISHED_PORT", requires = "published_on")]
    pub published_port: Option<String>,

    /// A hostname under which this server may be reached, in addition to the loopback names.
    ///
    /// Repeat the flag or separate names with commas. It is required behind a reverse proxy on the
    /// same host that forwards the `Host` header. Requests for other names are refused, which
    /// prevents DNS rebinding. A server that other hosts can reach accepts any name until one is
    /// set here.
    #[arg(
        long,
        value_name = "NAME",
        env = "RESOURCES_ALLOWED_HOST",
        value_delimiter = ',',
        value_parser = HostRule::parse
    )]
    pub allowed_host: Vec<HostRule>,

    /// An additional origin that may open the WebSocket, such as `https://dashboard.example.com`.
    /// Repeat the flag or separate origins with commas.
    #[arg(
        long,
        value_name = "ORIGIN",
        env = "RESOURCES_ALLOWED_ORIGIN",
        value_delimiter = ',',
        value_parser = OriginRule::parse
    )]
    pub allowed_origin: Vec<OriginRule>,

    /// The header in which a reverse proxy passes the authenticated user, such as
    /// `X-Forwarded-User`.
    ///
    /// That user is signed in with the role of the local user of the same name, or otherwise as a
    /// viewer. Acknowledgements and silences then require and record the name. The header is
    /// accepted only from this host and from `--trusted-proxy` networks. The name is not verified,
    /// so use this only if the proxy always sets or removes the header and the server cannot be
    /// reached without it.
    #[arg(
        long,
        value_name = "NAME",
        env = "RESOURCES_USER_HEADER",
        value_parser = parse_header
    )]
    pub user_header: Option<HeaderName>,

    /// A network whose reverse proxies are trusted, in addition to this host.
    ///
    /// Their `X-Forwarded-For`, `X-Forwarded-Proto` and `--user-header` headers are accepted.
    /// Repeat the flag or separate networks with commas. In a container, `local-subnets` means its
    /// Docker networks, which include its host.
    #[arg(
        long,
        value_name = "NETWORK",
        env = "RESOURCES_TRUSTED_PROXY",
        value_delimiter = ',',
        value_parser = Network::parse
    )]
    pub trusted_proxy: Vec<Network>,

    /// Serve everything under this path, such as `/monitor`, behind a reverse proxy.
    ///
    /// The proxy must forward the path unchanged. Health checks are also served at the root.
    #[arg(
        long,
        value_name = "PATH",
        env = "RESOURCES_BASE_PATH",
        default_value = "/",
        value_parser = BasePath::parse
    )]
    pub base_path: BasePath,

    /// Also serve on a Unix socket at this path, where root can read the API without signing in, as
    /// `resources doctor` does. Only root and the server's own user may connect.
    #[arg(long, value_name = "FILE", env = "RESOURCES_LOCAL_SOCKET", value_parser = file_parser())]
    pub local_socket: Option<PathBuf>,

    /// Serve the dashboard's files from this directory instead of the built-in ones.
    #[arg(long, value_name = "DIR", env = "RESOURCES_PAGE_DIR")]
    pub page_dir: Option<PathBuf>,

    /// The command that adds a host; on a hub, `sudo resources host add`. The dashboard shows it to
    /// admins, followed by the host's name. Without it, the dashboard offers no way to add a host.
    #[arg(
        long,
        value_name = "COMMAND",
        env = "RESOURCES_ADD_HOST_COMMAND",
        default_value = "",
        hide_default_value = true
    )]
    pub add_host_command: String,

    /// The minimum time between updates to browsers, at most 5s; 0 sends every change immediately.
    #[arg(
        long,
        value_name = "DURATION",
        env = "RESOURCES_PUSH_INTERVAL",
        default_value = PUSH_INTERVAL,
        value_parser = parse_duration
    )]
    pub push_interval: Duration,

    /// The maximum number of WebSocket connections, 1–100000; each uses one file descriptor.
    /// Further connections get status 503.
    #[arg(
        long,
        value_name = "COUNT",
        env = "RESOURCES_MAX_CONNECTIONS",
        default_value_t = MAX_SOCKETS,
        value_parser = clap::value_parser!(u32).range(1..=100_000)
    )]
    pub max_connections: u32,

    /// The maximum number of hosts, 1–1000000, at about 20 KB each. Samples of further hosts are
    /// dropped and counted in the log.
    #[arg(
        long,
        value_name = "COUNT",
        env = "RESOURCES_MAX_HOSTS",
        default_value_t = MAX_HOSTS,
        value_parser = clap::value_parser!(u32).range(1..=1_000_000)
    )]
    pub max_hosts: u32,

    /// Forget a host that has sent nothing for this long, at least 10s.
    #[arg(
        long,
        value_name = "DURATION",
        env = "RESOURCES_FORGET_AFTER",
        default_value = FORGET_AFTER,
        value_parser = parse_duration
    )]
    pub forget_after: Duration,

    /// Whether `/metrics` also exports every metric of every host: `true` or `false`.
    #[arg(
        long,
        value_name = "BOOL",
        env = "RESOURCES_HOST_METRICS",
        default_value_t = true,
        action = clap::ArgAction::Set,
        value_parser = parse_switch
    )]
    pub host_metrics: bool,

    /// Settings of signing in and of HTTPS.
    #[command(flatten)]
    pub login: LoginArgs,

    /// Settings of OpenID Connect.
    #[command(flatten)]
    pub oidc: OidcArgs,

    /// Settings of history.
    #[command(flatten)]
    pub history: HistoryArgs,

    /// Settings of the relay.
    #[command(flatten)]
    pub relay: RelayArgs,

    /// Settings of the status page.
    #[command(flatten)]
    pub status: StatusPageArgs,

    /// Settings of editing.
    #[command(flatten)]
    pub edit: EditingArgs,
}

impl WebArgs {
    /// Whether other hosts can reach the server's port directly, without a reverse proxy. In a
    /// container, the published address decides.
    pub(crate) fn is_exposed(&self) -> bool {
        match &self.published_on {
            Some(address) => !is_loopback(address) && address != "::1",
            None => !self.listen.ip().to_canonical().is_loopback(),
        }
    }

    /// The first name in `--allowed-host` that is meant for other hosts.
    pub(crate) fn public_name(&self) -> Option<&HostRule> {
        self.allowed_host.iter().find(|name| {
            let is_for_containers = self.published_on.is_some() && name.allows(NAME_IN_COMPOSE);
            !name.is_loopback() && !is_for_containers
        })
    }

    fn serves_others(&self) -> bool {
        self.is_exposed()
            || self.public_name().is_some()
            || !self.trusted_proxy.is_empty()
            || !self.allowed_origin.is_empty()
            || self.user_header.is_some()
    }

    /// Validates all settings.
    ///
    /// # Errors
    /// If a setting is invalid. The error names it, and says what is allowed.
    pub fn settings(&self) -> Result<Settings, Failure> {
        let listen = self.listen;
        let loopback = listen.ip().to_canonical().is_loopback();
        if !loopback && !self.allow_remote {
            return Err(Failure::settings(format!(
                "--listen {listen} can be reached by other hosts: add --allow-remote \
                 (RESOURCES_ALLOW_REMOTE=true) to serve them, or listen on 127.0.0.1"
            )));
        }
        if self.push_interval > MAX_PUSH_INTERVAL {
            return Err(Failure::settings(format!(
                "--push-interval {:?} is too long; at most {MAX_PUSH_INTERVAL:?}",
                self.push_interval
            )));
        }
        if self.forget_after < MIN_FORGET_AFTER {
            return Err(Failure::settings(format!(
                "--forget-after {:?} is too short; at least {MIN_FORGET_AFTER:?}",
                self.forget_after
            )));
        }
        if let Some(dir) = &self.page_dir
            && !dir.is_dir()
        {
            return Err(Failure::settings(format!(
                "--page-dir {}: there is no such directory",
                dir.display()
            )));
        }
        let history = self.history.location()?;
        let paths = StatePaths::from_environment(history.as_ref());
        let users = self.login.users(&paths)?;
        Ok(Settings {
            args: self.clone(),
            guard: RequestGuard::new(
                loopback,
                self.allowed_host.clone(),
                self.allowed_origin.clone(),
            ),
            retention: self.history.retention()?,
            users_path: paths.classify_users_path(users.as_deref()),
            login_records: paths.records(self.serves_others().then(|| listen.port())),
            oidc: self.oidc.settings(&self.base_path.to_string(), users.is_some())?,
            users,
            tls: self.login.tls(),
            is_personal: false,
            runs_as: match &self.published_on {
                Some(_) => RunsAs::Container,
                None if paths.is_service() => RunsAs::Service,
                None => RunsAs::Person,
            },
            hub_layout: HubLayout::detect(),
            has_temporary_settings: false,
            history,
        })
    }
}

/// Settings of the public status page.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Status page")]
pub struct StatusPageArgs {
    /// A TOML file with the checks and hosts to show on the public status page at `/status/`.
    ///
    /// The status page is off while neither this file nor the dashboard's settings have an entry.
    /// The file is reloaded when it changes, and on SIGHUP.
    #[arg(long, value_name = "FILE", env = "RESOURCES_STATUS_PAGE", value_parser = file_parser())]
    pub(crate) status_page: Option<PathBuf>,

    /// Also serve the status page and ping URLs, and nothing else, on this address: over plain
    /// HTTP, under any hostname, and with its own connection limit.
    ///
    /// It may be reachable from other hosts without `--allow-remote`.
    #[arg(
        long,
        value_name = "ADDRESS:PORT",
        env = "RESOURCES_STATUS_LISTEN",
        value_parser = |text: &str| parse_listen_address(text, 8889)
    )]
    pub(crate) status_listen: Option<SocketAddr>,
}

/// Settings of editing in the dashboard.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Editing in the dashboard")]
pub struct EditingArgs {
    /// The directory of the dashboard's settings.
    #[command(flatten)]
    pub dir: SettingsDir,

    /// `off` makes settings, hosts and users read-only in the dashboard and the API. Existing
    /// settings stay active.
    #[arg(
        long,
        value_name = "on|off",
        env = "RESOURCES_EDITING",
        default_value = "on",
        action = clap::ArgAction::Set,
        value_parser = parse_switch
    )]
    pub editing: bool,
}

/// The validated settings of the web server.
#[derive(Debug, Clone)]
pub struct Settings {
    pub(crate) args: WebArgs,
    pub(crate) guard: RequestGuard,
    /// Where history is stored; `None` when it is off.
    pub(crate) history: Option<Location>,
    pub(crate) retention: Retention,
    /// The users file; `None` if the server cannot have users.
    pub(crate) users: Option<PathBuf>,
    pub(crate) users_path: UsersPath,
    pub(crate) login_records: LoginRecords,
    /// `None` without an OpenID Connect provider.
    pub(crate) oidc: Option<OidcSettings>,
    /// The certificate and its key; `None` for plain HTTP.
    pub(crate) tls: Option<TlsPaths>,
    /// See [`personal`](Self::personal).
    pub(crate) is_personal: bool,
    pub(crate) runs_as: RunsAs,
    /// How this server's hub is installed, which decides the remedies that it suggests.
    pub(crate) hub_layout: Option<HubLayout>,
    /// See [`with_temporary_settings`](Self::with_temporary_settings).
    pub(crate) has_temporary_settings: bool,
}

impl Settings {
    /// Marks a server that a person started for their own use. While it has no users and serves
    /// only this host, that person has the admin role.
    #[must_use]
    pub fn personal(self) -> Self {
        let runs_as = if self.runs_as == RunsAs::Service { RunsAs::Person } else { self.runs_as };
        Self { is_personal: true, runs_as, hub_layout: None, ..self }
    }

    /// Says whether the settings directory is deleted when the program ends, which the dashboard
    /// warns of.
    #[must_use]
    pub fn with_temporary_settings(self, has_temporary_settings: bool) -> Self {
        Self { has_temporary_settings, ..self }
    }

    /// Whether the server listens on an address other than loopback.
    pub(crate) fn is_remote(&self) -> bool {
        !self.args.listen.ip().to_canonical().is_loopback()
    }

    /// Whether the settings are meant for visitors from other hosts, directly or through a proxy.
    pub(crate) fn serves_others(&self) -> bool {
        self.args.serves_others()
    }

    /// Whether the server serves HTTPS.
    pub(crate) const fn has_tls(&self) -> bool {
        self.tls.is_some()
    }
}

fn parse_header(text: &str) -> Result<HeaderName, String> {
    text.parse().map_err(|_| "write the name of a header, such as X-Forwarded-User".to_owned())
}

fn parse_address(text: &str) -> Result<SocketAddr, String> {
    parse_listen_address(text, 8888)
}

//! Settings of the dashboard, checked before anything starts.

mod editing;
mod history;
mod login;
mod relay;
mod status_page;

use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use axum::http::HeaderName;
use clap::Args;
use resources_core::service::{Failure, file_parser, parse_duration};
use resources_core::text::{parse_listen_address, parse_switch};
use resources_history::defaults::MAX_HOSTS;
use resources_history::{Location, Retention};

use crate::base_path::BasePath;
use crate::defaults::{
    FORGET_AFTER, LISTEN, MAX_PUSH_INTERVAL, MAX_SOCKETS, MIN_FORGET_AFTER, PUSH_INTERVAL,
};
use crate::security::{Guard, HostRule, Network, OriginRule, is_loopback};

pub use editing::EditingArgs;
pub use history::{HistoryArgs, HistoryStorage};
use login::Places;
pub use login::{LoginArgs, LoginMode, check_users_path, default_users};
pub(crate) use login::{Records, TlsPaths, UsersPath};
pub(crate) use relay::Target;
pub use relay::{INSTALLER_PORT, RelayArgs};
pub use resources_accounts::oidc::OidcArgs;
pub(crate) use resources_accounts::oidc::OidcSettings;
pub use status_page::StatusPageArgs;

/// What the other containers of Docker Compose call the server.
const NAME_IN_COMPOSE: &str = "resources-web";

/// Settings of the dashboard as given on the command line or in the environment.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Web")]
pub struct WebArgs {
    /// Address and port to serve on; port 0 takes any free one.
    ///
    /// An address that other machines can reach also needs `--allow-remote`.
    #[arg(
        long,
        value_name = "ADDRESS:PORT",
        env = "RESOURCES_LISTEN",
        default_value = LISTEN,
        value_parser = parse_address
    )]
    pub listen: SocketAddr,

    /// Serve other machines too. Until there is a user (`resources user add`), everyone who reaches
    /// the address sees every host; see `--login`.
    #[arg(long, env = "RESOURCES_ALLOW_REMOTE", value_parser = parse_switch)]
    pub allow_remote: bool,

    /// In a container: the address on which the port is published. With a loopback address,
    /// `--listen` does not count as open to other machines.
    #[arg(long, value_name = "ADDRESS", env = "RESOURCES_PUBLISHED_ON")]
    pub published_on: Option<String>,

    /// A name of this server, besides the loopback names; may be given several times, or as a list
    /// with commas.
    ///
    /// Needed behind a proxy on the same machine that passes the `Host` header on. Requests with
    /// another name are not served, so that no foreign page can read this server through a name of
    /// its own. A server that other machines can reach serves any name until one is given here.
    #[arg(
        long,
        value_name = "NAME",
        env = "RESOURCES_ALLOWED_HOST",
        value_delimiter = ',',
        value_parser = HostRule::parse
    )]
    pub allowed_host: Vec<HostRule>,

    /// An origin whose pages may open the WebSocket, besides the server's own, such as
    /// `https://dashboard.example.com`; may be given several times, or as a list with commas.
    #[arg(
        long,
        value_name = "ORIGIN",
        env = "RESOURCES_ALLOWED_ORIGIN",
        value_delimiter = ',',
        value_parser = OriginRule::parse
    )]
    pub allowed_origin: Vec<OriginRule>,

    /// The header in which a proxy names the logged-in user, such as `X-Forwarded-User`.
    /// Acknowledgements and silences then carry that name, and need it.
    ///
    /// Its user is signed in, with the role of the user of that name, or else as an operator. Then
    /// only a proxy on this machine or in a network of `--trusted-proxy` may name one. Use it only if
    /// the proxy always sets or removes the header, and no one can reach the server except through
    /// the proxy: the name is not checked.
    #[arg(
        long,
        value_name = "NAME",
        env = "RESOURCES_USER_HEADER",
        value_parser = parse_header
    )]
    pub user_header: Option<HeaderName>,

    /// A network, besides this machine, whose proxies are believed when they say who sends a request
    /// (`X-Forwarded-For`, `--user-header`) and whether it came over HTTPS (`X-Forwarded-Proto`); may
    /// be given several times, or as a list with commas.
    #[arg(
        long,
        value_name = "NETWORK",
        env = "RESOURCES_TRUSTED_PROXY",
        value_delimiter = ',',
        value_parser = Network::parse
    )]
    pub trusted_proxy: Vec<Network>,

    /// Serve everything under this path, such as `/monitor`, behind a proxy that passes the path on;
    /// health checks are served at the root as well.
    #[arg(
        long,
        value_name = "PATH",
        env = "RESOURCES_BASE_PATH",
        default_value = "/",
        value_parser = BasePath::parse
    )]
    pub base_path: BasePath,

    /// Also serve on a Unix socket at this path, where root reads the API without a login, as
    /// `resources doctor` does. Only root and the server's own user are served there.
    #[arg(long, value_name = "FILE", env = "RESOURCES_LOCAL_SOCKET", value_parser = file_parser())]
    pub local_socket: Option<PathBuf>,

    /// Serve the page from this folder instead of the one built in.
    #[arg(long, value_name = "DIR", env = "RESOURCES_PAGE_DIR")]
    pub page_dir: Option<PathBuf>,

    /// The command that adds a machine: on a hub `sudo resources host add`. The page shows it to
    /// admins, followed by the name of the machine; without a command it offers no way to add one.
    #[arg(
        long,
        value_name = "COMMAND",
        env = "RESOURCES_ADD_HOST_COMMAND",
        default_value = "",
        hide_default_value = true
    )]
    pub add_host_command: String,

    /// Least time between two batches of changes to the browsers, at most 5s; 0 sends every change at
    /// once.
    #[arg(
        long,
        value_name = "DURATION",
        env = "RESOURCES_PUSH_INTERVAL",
        default_value = PUSH_INTERVAL,
        value_parser = parse_duration
    )]
    pub push_interval: Duration,

    /// Most WebSockets at a time, 1–100000; each takes one open file. Further requests for one are
    /// answered with 503.
    #[arg(
        long,
        value_name = "COUNT",
        env = "RESOURCES_MAX_CONNECTIONS",
        default_value_t = MAX_SOCKETS,
        value_parser = clap::value_parser!(u32).range(1..=100_000)
    )]
    pub max_connections: u32,

    /// Most hosts, 1–1000000, at about 20 KB each; analyses of further ones are dropped and counted in
    /// the log.
    #[arg(
        long,
        value_name = "COUNT",
        env = "RESOURCES_MAX_HOSTS",
        default_value_t = MAX_HOSTS,
        value_parser = clap::value_parser!(u32).range(1..=1_000_000)
    )]
    pub max_hosts: u32,

    /// Forget a host that sent nothing for this long, at least 10s.
    #[arg(
        long,
        value_name = "DURATION",
        env = "RESOURCES_FORGET_AFTER",
        default_value = FORGET_AFTER,
        value_parser = parse_duration
    )]
    pub forget_after: Duration,

    /// Whether `/metrics` has every metric of every host too, one line each: `true` or `false`.
    #[arg(
        long,
        value_name = "BOOL",
        env = "RESOURCES_HOST_METRICS",
        default_value_t = true,
        action = clap::ArgAction::Set,
        value_parser = parse_switch
    )]
    pub host_metrics: bool,

    /// Settings of the login.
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

/// Settings of the dashboard, checked.
#[derive(Debug, Clone)]
pub struct Settings {
    pub(crate) args: WebArgs,
    pub(crate) guard: Guard,
    /// Where history is stored; `None` when it is off.
    pub(crate) history: Option<Location>,
    pub(crate) retention: Retention,
    /// The file of users; `None` when nobody can have a login.
    pub(crate) users: Option<PathBuf>,
    pub(crate) users_path: UsersPath,
    pub(crate) login_records: Records,
    /// `None` without an OpenID Connect provider.
    pub(crate) oidc: Option<OidcSettings>,
    /// The certificate and its key; `None` for plain HTTP.
    pub(crate) tls: Option<TlsPaths>,
    /// See [`personal`](Self::personal).
    pub(crate) is_personal: bool,
}

impl Settings {
    /// For a server that a person started for their own use. While it has no user and serves only
    /// this machine, a request that comes directly from this machine is that of an admin.
    #[must_use]
    pub fn personal(self) -> Self {
        Self { is_personal: true, ..self }
    }

    /// Whether other machines can reach the server.
    pub(crate) fn is_remote(&self) -> bool {
        !self.args.listen.ip().to_canonical().is_loopback()
    }

    /// Whether the settings are those of a server for other machines, directly or through a proxy.
    pub(crate) fn serves_others(&self) -> bool {
        self.args.serves_others()
    }

    /// Whether the server speaks HTTPS.
    pub(crate) const fn has_tls(&self) -> bool {
        self.tls.is_some()
    }
}

impl WebArgs {
    /// Whether other machines can reach the port itself.
    pub(crate) fn is_exposed(&self) -> bool {
        match &self.published_on {
            Some(address) => !is_loopback(address) && address != "::1",
            None => !self.listen.ip().to_canonical().is_loopback(),
        }
    }

    fn serves_others(&self) -> bool {
        let is_for_others = |name: &HostRule| {
            let is_for_containers = self.published_on.is_some() && name.allows(NAME_IN_COMPOSE);
            !name.is_loopback() && !is_for_containers
        };
        self.is_exposed()
            || self.allowed_host.iter().any(is_for_others)
            || !self.trusted_proxy.is_empty()
            || !self.allowed_origin.is_empty()
            || self.user_header.is_some()
    }

    /// Checks every setting.
    ///
    /// # Errors
    /// When a setting is not valid; names it and what is allowed.
    pub fn settings(&self) -> Result<Settings, Failure> {
        let listen = self.listen;
        let loopback = listen.ip().to_canonical().is_loopback();
        if !loopback && !self.allow_remote {
            return Err(Failure::settings(format!(
                "--listen {listen} can be reached by other machines: add --allow-remote \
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
        let has_entries =
            self.status.status_page.is_some() || self.edit.folder.settings_dir.is_some();
        if self.status.status_listen.is_some() && !has_entries {
            return Err(Failure::settings(
                "--status-listen has nothing to serve; add --status-page FILE or --settings-dir FOLDER",
            ));
        }
        if let Some(folder) = &self.page_dir
            && !folder.is_dir()
        {
            return Err(Failure::settings(format!(
                "--page-dir {}: there is no such folder",
                folder.display()
            )));
        }
        let history = self.history.location()?;
        let places = Places::of_this_process(history.as_ref());
        let users = self.login.users(&places)?;
        Ok(Settings {
            args: self.clone(),
            guard: Guard::new(loopback, self.allowed_host.clone(), self.allowed_origin.clone()),
            retention: self.history.retention()?,
            users_path: places.judge(users.as_deref()),
            login_records: places.records(self.serves_others().then(|| listen.port())),
            oidc: self.oidc.settings(&self.base_path.to_string(), users.is_some())?,
            users,
            tls: self.login.tls(),
            is_personal: false,
            history,
        })
    }
}

fn parse_header(text: &str) -> Result<HeaderName, String> {
    text.parse().map_err(|_| "write the name of a header, such as X-Forwarded-User".to_owned())
}

fn parse_address(text: &str) -> Result<SocketAddr, String> {
    parse_listen_address(text, 8888)
}

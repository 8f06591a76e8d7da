//! Implements `resources setup`, which makes the hub's dashboard reachable from other hosts, with
//! HTTPS and a first admin.
//!
//! This file handles the package, and `compose` handles Docker Compose.

mod compose;
mod dashboard;
mod hosts;
mod questions;

use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::{Args, ValueEnum};
use resources_accounts::{Edit, Role, Users};
use resources_core::service::{Failure, Unit, file_parser};
use resources_model::text::clean;
use resources_service::hub_layout::DASHBOARD_CA_FILE;
use resources_web::{BasePath, Network};
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;

use self::dashboard::{DashboardAccess, Https};
use self::questions::Questions;
use super::user::password::PasswordArgs;
use super::user::{edit, hash, parse_name, unusable};
use crate::hub::HubLayout;
use crate::hub::address;
use crate::hub::certificate_authority::{
    CertificateAuthority, DASHBOARD_CERTIFICATE, TLS_DIR, TRUST_AGAIN, is_valid_for,
};
use crate::hub::credentials::CredentialStore;
use crate::hub::credentials::rabbitmq::services::RabbitMqInventory;
use crate::hub::files::{create_dir, create_shared_dir, delete, read, read_lossy, update};
use crate::hub::layout::LocalHub;
use crate::hub::paths::{BROKER_URL_FILE, SETTINGS_DIR, WEB_STATE_DIR, read_bus_config};
use crate::hub::prepare::{self, PackageBroker, flash};
use crate::hub::record::{Record, RecordEditor};
use crate::hub::renewal::{
    DASHBOARD_GROUP, certify_dashboard, copy_operator_certificate, operator_certificate_dir,
};
use crate::hub::system::{IdTable, systemctl};
use crate::hub::variables::set_variables;
use crate::output::print;

const WEB: &str = "resources-web";

const OBSERVER: &str = "resources-observer";

/// The observer's environment variable with the URL to which notifications link.
const HUB_URL: &str = "RESOURCES_HUB_URL";

const DROP_IN: &str = "/etc/systemd/system/resources-web.service.d/setup.conf";

/// How long the web server may take to listen. It may migrate its history first.
const START_TIMEOUT: Duration = Duration::from_secs(60);

/// Set up this hub: its address, the first admin and HTTPS.
///
/// This makes the dashboard reachable from other hosts. In a terminal it asks for anything that the
/// flags omit. Running it again keeps the previous answers. Run it as root. With Docker Compose,
/// `./open-hub.sh ADDRESS` runs it, and passes further flags on.
#[derive(Debug, Args)]
pub(crate) struct SetupArgs {
    /// The hostname by which browsers and hosts reach this hub, such as hub.example.com.
    #[arg(long, value_name = "NAME", value_parser = address::parse)]
    address: Option<String>,

    /// Create this admin, unless the user exists.
    #[arg(long, value_name = "NAME", value_parser = parse_name)]
    admin: Option<String>,

    #[command(flatten)]
    password: PasswordArgs,

    /// Where the dashboard's TLS certificate comes from; by default the hub issues it.
    #[arg(long, value_name = "SOURCE", ignore_case = true)]
    certificate: Option<Source>,

    /// Your certificate, as a PEM file. The dashboard uses a copy, which is refreshed daily.
    #[arg(long, value_name = "PATH", requires = "tls_key", value_parser = file_parser())]
    tls_certificate: Option<PathBuf>,

    /// Your certificate's private key.
    #[arg(long, value_name = "PATH", requires = "tls_certificate", value_parser = file_parser())]
    tls_key: Option<PathBuf>,

    /// The dashboard's port; by default 8888.
    #[arg(long, value_name = "PORT", value_parser = clap::value_parser!(u16).range(1..))]
    port: Option<u16>,

    /// The path under which the dashboard is served, such as /monitor; `/` for none.
    #[arg(long, value_name = "PATH", value_parser = parse_base_path)]
    base_path: Option<String>,

    /// The address of a reverse proxy on another host.
    #[arg(long, value_name = "NETWORK", value_parser = parse_network)]
    trusted_proxy: Option<String>,

    /// Let hosts report through the dashboard's port; see `resources host add --via`.
    #[arg(long, overrides_with = "no_relay")]
    relay: bool,

    /// Turn the relay off.
    #[arg(long)]
    no_relay: bool,

    /// Reduce wear on an SD card or eMMC by keeping the broker's messages in memory.
    ///
    /// A power cut then loses about a minute of the hub's own samples. Changing this setting
    /// restarts the broker, and deletes its queued messages.
    #[arg(long, overrides_with = "no_flash_storage")]
    flash_storage: bool,

    /// Keep the broker's messages on disk again.
    #[arg(long)]
    no_flash_storage: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Source {
    /// The hub's certificate authority issues and renews it.
    Hub,
    /// Your own certificate files.
    Files,
    /// A reverse proxy terminates TLS.
    Proxy,
}

impl SetupArgs {
    /// The certificate's source, if a flag states or implies it.
    fn source(&self) -> Result<Option<Source>, Failure> {
        let mut source = self.certificate;
        for (is_given, flag, needed, name) in [
            (self.tls_key.is_some(), "--tls-key", Source::Files, "files"),
            (self.trusted_proxy.is_some(), "--trusted-proxy", Source::Proxy, "proxy"),
        ] {
            if is_given && *source.get_or_insert(needed) != needed {
                return Err(settings_failure!("{flag} needs --certificate {name}"));
            }
        }
        Ok(source)
    }
}

fn warn_of_bare_address(address: &str) {
    if address.parse::<IpAddr>().is_ok() {
        tracing::warn!(
            "with the bare address {address}, a move of the hub needs a command on every host; a \
             name in the DNS avoids that"
        );
    }
}

fn parse_base_path(text: &str) -> Result<String, String> {
    BasePath::parse(text).map(|_| clean(text).to_string())
}

fn parse_network(text: &str) -> Result<String, String> {
    Network::parse(text).map(|_| clean(text).to_ascii_lowercase())
}

pub(crate) async fn run(args: SetupArgs, stop: CancellationToken) -> Result<(), Failure> {
    let unit = match LocalHub::find()?.layout {
        HubLayout::Package => Unit::read(WEB)?,
        HubLayout::Compose => return compose::run(&args),
        HubLayout::Container => {
            return Err(failure!(
                "the container's environment variables configure this hub: see docs/docker.md",
            ));
        }
    };
    let unit = unit.ok_or_else(|| failure!("systemd is not running here; run this once it is"))?;
    prepare::package().await?;
    // Starting the web server creates the directory for the users file.
    systemctl("start", &[WEB]).await?;
    let users = unit
        .path("RESOURCES_USERS")
        .unwrap_or_else(|| Path::new(WEB_STATE_DIR).join("users.sqlite"));
    let mut users = Users::open(&users).map_err(unusable)?;

    let mut questions = Questions::new(&args, &stop);
    let record = Record::read(Path::new(TLS_DIR))?;
    let dashboard = questions.dashboard(&record, &unit).await?;
    check(&dashboard, &args).await?;
    let admin = match questions.admin(&users).await? {
        Some(name) => {
            users.check_free(&name).map_err(Failure::failed)?;
            Some((hash(&args.password.read(&name, &stop).await?)?, name))
        }
        None => None,
    };
    let is_flash = questions.flash_storage(flash::is_on()).await?;
    if is_flash != flash::is_on() {
        flash::check().await?;
        flash::switch(is_flash).await?;
    }

    if let Some((password, name)) = &admin {
        edit(&mut users, name, Edit::AddUser(Role::Admin, password))?;
    }
    let observer = Unit::read(OBSERVER)?.unwrap_or_default();
    let advice = hosts::advice(&record, observer.variable(HUB_URL), &dashboard);
    let trust = apply(&dashboard).await?;
    if observer.variable(HUB_URL) != Some(&dashboard.url()) {
        let file = Path::new(SETTINGS_DIR).join("observer.env");
        set_variables(&file, &[(HUB_URL, Some(dashboard.url()))])?;
        systemctl("try-restart", &[OBSERVER]).await?;
    }
    print(&(advice + &summary(&dashboard, &trust)))
}

/// Detects settings that would fail, before anything is changed.
async fn check(dashboard: &DashboardAccess, args: &SetupArgs) -> Result<(), Failure> {
    if args.trusted_proxy.as_deref() == Some(Network::LOCAL_SUBNETS) {
        return Err(settings_failure!(
            "outside of a container, local-subnets would trust your whole network; give \
             --trusted-proxy the proxy's address",
        ));
    }
    if dashboard.https == Https::Hub {
        let authority = CertificateAuthority::open(Path::new(TLS_DIR))?;
        authority.certificate(DASHBOARD_CERTIFICATE)?.add(dashboard.address.clone())?;
    }
    if let Https::Files(files) = &dashboard.https {
        resources_web::check_certificate(&files.certificate, &files.key)?;
        if !is_valid_for(
            read(&files.certificate)?.unwrap_or_default().as_bytes(),
            &dashboard.address,
        ) {
            return Err(settings_failure!(
                "{} is not a certificate for {}; use one of its names as the address",
                files.certificate.display(),
                dashboard.address
            ));
        }
    }
    if dashboard.port != dashboard.former.port()
        && TcpStream::connect(("127.0.0.1", dashboard.port)).await.is_ok()
    {
        return Err(settings_failure!(
            "another program is using port {}; choose another one with --port",
            dashboard.port
        ));
    }
    match PackageBroker::read()? {
        PackageBroker::RabbitMq(_) if dashboard.relay => {
            prepare::rabbitmq::check_guest(&RabbitMqInventory::read().await?)
        }
        PackageBroker::External if args.relay => Err(settings_failure!(
            "{BROKER_URL_FILE} names your own broker; set RESOURCES_RELAY in web.env by hand"
        )),
        _ => Ok(()),
    }
}

/// Stores the settings, and restarts the web server with them. Returns the lines about the CA.
async fn apply(dashboard: &DashboardAccess) -> Result<String, Failure> {
    let tls_dir = Path::new(TLS_DIR);
    let trust = provide_certificate(dashboard, tls_dir)?;
    {
        let mut editor = RecordEditor::open(tls_dir)?;
        editor.record.address = Some(dashboard.address.clone());
        editor.record.relay = dashboard.relay;
        editor.record.operator_certificate = dashboard.https.files().cloned();
        editor.store()?;
    }
    // This adds the address to the broker's certificate, and, if the relay is on, deletes
    // RabbitMQ's user `guest`, which anybody could use through it.
    prepare::package().await?;

    let broker_port = match PackageBroker::read()? {
        PackageBroker::External => None,
        _ => {
            // RabbitMQ caches its certificate, which hosts at the new address would refuse.
            let broker = CredentialStore::new(&read_bus_config(BROKER_URL_FILE)?);
            broker.use_new_certificates().await?;
            Some(broker.tls_port())
        }
    };
    let variables = dashboard.variables(tls_dir, broker_port);
    set_variables(&Path::new(SETTINGS_DIR).join("web.env"), &variables)?;
    let drop_in = Path::new(DROP_IN);
    drop_in.parent().map_or(Ok(()), create_dir)?;
    update(drop_in, &dashboard.drop_in(DASHBOARD_GROUP), 0o644)?;
    systemctl("daemon-reload", &[]).await?;
    check_not_overridden(&variables)?;
    systemctl("restart", &[WEB]).await?;
    wait_until_listening(dashboard.listen()).await?;
    Ok(trust)
}

/// Installs the certificate where the web server reads it. Returns the lines about the CA that
/// browsers must trust, if there is one.
fn provide_certificate(dashboard: &DashboardAccess, tls_dir: &Path) -> Result<String, Failure> {
    let stored_ca = || read_lossy(&tls_dir.join(DASHBOARD_CA_FILE));
    let before = stored_ca()?;
    match &dashboard.https {
        Https::Hub => drop(certify_dashboard(tls_dir, [dashboard.address.clone()])?),
        Https::Files(files) => {
            create_shared_dir(
                &operator_certificate_dir(tls_dir),
                IdTable::groups().id(DASHBOARD_GROUP)?,
            )?;
            copy_operator_certificate(tls_dir, files)?;
        }
        Https::Proxy { .. } => {}
    }
    if dashboard.https.files().is_none() {
        delete(&operator_certificate_dir(tls_dir))?;
    }
    // This also creates the CA for trackers.
    let authority = CertificateAuthority::open(tls_dir)?;
    if dashboard.https != Https::Hub {
        return Ok(String::new());
    }
    let fingerprint = authority.fingerprint()?;
    let is_replaced = before.is_some() && before != stored_ca()?;
    Ok(format!(
        "{}Browsers warn until they trust the hub's certificate authority: SHA-256 {fingerprint}\n",
        if is_replaced { format!("{TRUST_AGAIN}\n") } else { String::new() }
    ))
}

/// Checks that the web server's unit really gets these `variables`. A flag, or another environment
/// file that systemd reads later, could override them.
fn check_not_overridden(variables: &[(&str, Option<String>)]) -> Result<(), Failure> {
    let unit = Unit::read(WEB)?.unwrap_or_default();
    let differs = |(name, value): &&(&str, Option<String>)| unit.variable(name) != value.as_deref();
    variables.iter().find(differs).map_or(Ok(()), |(name, _)| {
        Err(failure!(
            "{name} is also set outside of web.env; remove it where `systemctl cat {WEB}` shows it, \
             then run this again"
        ))
    })
}

async fn wait_until_listening(address: SocketAddr) -> Result<(), Failure> {
    let listening = async {
        // Poll, as the service does not signal this. On Linux, a connection to the unspecified
        // address goes to loopback.
        while TcpStream::connect(address).await.is_err() {
            sleep(Duration::from_millis(100)).await;
        }
    };
    timeout(START_TIMEOUT, listening)
        .await
        .map_err(|_| failure!("the dashboard did not start; `journalctl -u {WEB}` says why"))
}

fn summary(dashboard: &DashboardAccess, trust: &str) -> String {
    let url = dashboard.url();
    let https = match &dashboard.https {
        Https::Hub => {
            format!(
                "{trust}Its file is {}.\n",
                Path::new(TLS_DIR).join(DASHBOARD_CA_FILE).display()
            )
        }
        Https::Files(_) => String::new(),
        Https::Proxy { .. } => format!(
            "Configure the reverse proxy to forward requests and WebSockets to port {} of this \
             host. nginx.conf and the Caddyfile in /usr/share/doc/resources/examples are for \
             --base-path /monitor.\n",
            dashboard.port
        ),
    };
    let via = if dashboard.relay {
        format!(" [--via {}]", url.trim_end_matches('/'))
    } else {
        String::new()
    };
    format!(
        "{https}To add a host from a terminal: sudo resources host add NAME{via}\n\n\
         Open {url} and sign in. The dashboard shows the first steps: set up notifications and a \
         heartbeat, add a host, add a user.\n"
    )
}

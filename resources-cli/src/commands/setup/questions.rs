//! Collects the settings for `resources setup`. Each comes from its flag, or else from a prompt in
//! the terminal, or else from the previous setup.

use std::io::IsTerminal as _;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};

use clap::ValueEnum as _;
use resources_accounts::{AccountKind, Users};
use resources_core::service::{Failure, Unit};
use resources_model::text::parse_switch;
use tokio_util::sync::CancellationToken;

use super::dashboard::{DashboardAccess, Https};
use super::{SetupArgs, Source, parse_name, warn_of_bare_address};
use crate::commands::user::password::Input;
use crate::commands::user::unusable;
use crate::hub::address;
use crate::hub::certificate_authority::{DASHBOARD_CERTIFICATE, TLS_DIR};
use crate::hub::prepare::PackageBroker;
use crate::hub::record::{OperatorCertificate, Record};

pub(super) const DEFAULT_LISTEN: SocketAddr =
    SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 8888);

const SOURCES: &str = "The dashboard's TLS certificate comes from
  hub    this hub's certificate authority; browsers warn until they trust it
  files  your own files, such as those of Let's Encrypt
  proxy  a reverse proxy, such as nginx or Caddy
Certificate";

const FLASH_STORAGE: &str =
    "On an SD card, the broker should keep its messages in memory. A power cut then loses about
a minute of the hub's own samples. A change restarts the broker, and deletes its queued messages.
Is this hub on an SD card or similar flash storage?";

pub(super) struct Questions<'a> {
    args: &'a SetupArgs,
    /// `None` if standard input is not a terminal.
    terminal: Option<Input<'a>>,
    has_asked: bool,
}

impl<'a> Questions<'a> {
    pub(super) fn new(args: &'a SetupArgs, stop: &'a CancellationToken) -> Self {
        Self {
            args,
            terminal: std::io::stdin().is_terminal().then(|| Input::new(stop)),
            has_asked: false,
        }
    }

    pub(super) async fn dashboard(
        &mut self,
        record: &Record,
        unit: &Unit,
    ) -> Result<DashboardAccess, Failure> {
        let variable = |name: &str| unit.variable(name).map(str::to_owned);
        let listen = variable("RESOURCES_LISTEN").and_then(|text| text.parse::<SocketAddr>().ok());
        let former = listen.unwrap_or(DEFAULT_LISTEN);
        let has_relay = record.relay || variable("RESOURCES_RELAY").is_some();
        Ok(DashboardAccess {
            address: self.address(record).await?,
            https: self.https(record, unit).await?,
            port: self.args.port.unwrap_or(former.port()),
            former,
            relay: self.args.relay || (has_relay && !self.args.no_relay),
            allowed_hosts: variable("RESOURCES_ALLOWED_HOST"),
            base_path: self.args.base_path.clone().or_else(|| variable("RESOURCES_BASE_PATH")),
        })
    }

    async fn address(&mut self, record: &Record) -> Result<String, Failure> {
        let question = "Name by which others reach this hub, such as hub.example.com";
        // Guess the address only if a person can confirm it.
        let guess =
            self.terminal.as_ref().and_then(|_| address::local_ip()).map(|own| own.to_string());
        let address = match &self.args.address {
            Some(address) => address.clone(),
            None => {
                let default = record.address.clone().or(guess);
                self.ask(question, "--address", default, address::parse).await?
            }
        };
        warn_of_bare_address(&address);
        Ok(address)
    }

    async fn https(&mut self, record: &Record, unit: &Unit) -> Result<Https, Failure> {
        let args = self.args;
        let (former, former_files) = former_source(record, unit);
        let source = match args.source()? {
            Some(source) => source,
            None => {
                let default = former.to_possible_value().map(|value| value.get_name().to_owned());
                let parse = |text: &str| {
                    Source::from_str(text, true).map_err(|_| "write hub, files or proxy")
                };
                self.ask(SOURCES, "--certificate", default, parse).await?
            }
        };
        Ok(match source {
            Source::Hub => Https::Hub,
            Source::Proxy => {
                let former = unit.variable("RESOURCES_TRUSTED_PROXY").map(str::to_owned);
                Https::Proxy { trusted: args.trusted_proxy.clone().or(former) }
            }
            Source::Files => {
                let (certificate, key) = former_files.map(|one| (one.certificate, one.key)).unzip();
                let given = args.tls_certificate.as_deref();
                let certificate =
                    self.file("Certificate file", "--tls-certificate", given, certificate).await?;
                let key = self
                    .file("Private key file", "--tls-key", args.tls_key.as_deref(), key)
                    .await?;
                Https::Files(OperatorCertificate { certificate, key })
            }
        })
    }

    async fn file(
        &mut self,
        question: &str,
        flag: &str,
        given: Option<&Path>,
        former: Option<PathBuf>,
    ) -> Result<PathBuf, Failure> {
        let existing = |text: &str| {
            Some(PathBuf::from(text)).filter(|path| path.is_file()).ok_or("there is no such file")
        };
        let path = match given {
            Some(path) => path.to_owned(),
            None => {
                let default = former.map(|path| path.display().to_string());
                self.ask(question, flag, default, existing).await?
            }
        };
        // Do not resolve symbolic links, because Let's Encrypt points them at a new file with each
        // renewal.
        std::path::absolute(path).map_err(Failure::settings)
    }

    /// The name of the admin to create, or `None` if none is needed.
    pub(super) async fn admin(&mut self, users: &Users) -> Result<Option<String>, Failure> {
        let accounts = users.accounts(resources_core::service::now_ms()).map_err(unusable)?;
        let mut users = accounts.iter().filter(|account| account.kind == AccountKind::User);
        match &self.args.admin {
            Some(name) => Ok((!users.any(|user| *user.name == **name)).then(|| name.clone())),
            None if users.next().is_some() => Ok(None),
            None => {
                self.ask("Name of the first admin", "--admin", None, parse_name).await.map(Some)
            }
        }
    }

    pub(super) async fn flash_storage(&mut self, former: bool) -> Result<bool, Failure> {
        if self.args.flash_storage || self.args.no_flash_storage {
            return Ok(self.args.flash_storage);
        }
        // Ask this only if another question was already asked, so that a script that runs in a
        // terminal and gives all other flags does not block.
        if !self.has_asked || PackageBroker::read()? == PackageBroker::External {
            return Ok(former);
        }
        let default = Some(if former { "yes" } else { "no" }.to_owned());
        let parse = |text: &str| parse_switch(text).map_err(|_| "write yes or no");
        self.ask(FLASH_STORAGE, "--flash-storage", default, parse).await
    }

    /// Prompts until the answer is valid. Without a terminal it uses `default`.
    async fn ask<T>(
        &mut self,
        question: &str,
        flag: &str,
        default: Option<String>,
        parse: impl Fn(&str) -> Result<T, &'static str>,
    ) -> Result<T, Failure> {
        let Some(terminal) = &mut self.terminal else {
            let missing = || settings_failure!("give {flag}, or run this on a terminal");
            return parse(&default.ok_or_else(missing)?).map_err(|_| missing());
        };
        self.has_asked = true;
        let shown = default.as_ref().map(|text| format!(" [{text}]")).unwrap_or_default();
        let mut complaint = String::new();
        loop {
            let answer = terminal.ask(&format!("{complaint}{question}{shown}: ")).await?;
            let answer = Some(answer.trim()).filter(|text| !text.is_empty()).or(default.as_deref());
            match parse(answer.unwrap_or_default()) {
                Ok(answer) => return Ok(answer),
                Err(reason) => complaint = format!("That cannot be used: {reason}.\n"),
            }
        }
    }
}

/// The present source of the dashboard's certificate, whether it was set by an earlier setup or by
/// hand.
fn former_source(record: &Record, unit: &Unit) -> (Source, Option<OperatorCertificate>) {
    let files = unit.path("RESOURCES_TLS_CERTIFICATE").zip(unit.path("RESOURCES_TLS_KEY"));
    let files = files.map(|(certificate, key)| OperatorCertificate { certificate, key });
    match record.operator_certificate.clone().or(files) {
        Some(files) if files.key.starts_with(Path::new(TLS_DIR).join(DASHBOARD_CERTIFICATE)) => {
            (Source::Hub, None)
        }
        Some(files) => (Source::Files, Some(files)),
        None if unit.variable("RESOURCES_ALLOWED_HOST").is_some() => (Source::Proxy, None),
        None => (Source::Hub, None),
    }
}

//! Implements `resources host`, which adds, lists, upgrades, renames and removes the hub's hosts.
//!
//! `serve` does the same for the dashboard. Start with `add` to see how a host gets its tracker and
//! its credentials.

mod add;
mod changes;
mod cluster;
mod dashboard_limits;
mod in_use;
mod install_args;
mod progress;
mod provisioner;
mod removal;
pub(super) mod serve;
mod terminal;
mod upgrade;

use std::path::PathBuf;

use clap::builder::{PossibleValuesParser, TypedValueParser as _};
use clap::{Args, Subcommand};
use resources_core::bus::BusArgs;
use resources_core::service::Failure;
use resources_model::contract::HostName;
use tokio_util::sync::CancellationToken;

use self::add::AddRequest;
use self::changes::ChangeLog;
use self::install_args::InstallArgs;
use self::provisioner::Provisioner;
use self::removal::{Removed, remove};
use crate::broker;
use crate::hub::certificate_authority::TLS_DIR;
use crate::hub::credentials::{CredentialStore, RegisteredHost};
use crate::hub::installer::UNINSTALLER_PATH;
use crate::hub::installer::windows::UNINSTALL_COMMAND;
use crate::hub::platform::{self, Platform};
use crate::output::{json_line, print};

/// Add, list, upgrade, rename and remove hosts.
///
/// Run it as root on the hub.
#[derive(Debug, Args)]
// The broker's flags may also follow the subcommand.
#[command(mut_args(|arg| arg.global(true)))]
pub(crate) struct HostArgs {
    #[command(subcommand)]
    action: Action,

    #[command(flatten)]
    bus: BusArgs,

    /// The directory with the hub's certificates.
    #[arg(long = "certificates", value_name = "PATH", default_value = TLS_DIR, hide = true)]
    tls_dir: PathBuf,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Print the install command for a new host, and wait until the host reports.
    ///
    /// The install command works once, and expires after an hour. A host that was added before gets
    /// new credentials, and keeps its old ones if it does not come online. These names require
    /// --replace: the hub's own, that of a host that reports without credentials from this command,
    /// and (except with --print) that of a host that is connected now.
    Add {
        /// The name of the host; by default its hostname.
        #[arg(value_name = "HOST")]
        host: Option<HostName>,

        #[command(flatten)]
        install: InstallArgs,

        /// Print the whole installer, including the credentials, and do not wait. For tools such as
        /// Ansible and cloud-init.
        #[arg(long, requires = "host")]
        print: bool,

        /// The system and processor that the printed installer is for; by default those of the hub.
        #[arg(
            long,
            value_name = "NAME",
            requires = "print",
            value_parser = PossibleValuesParser::new(platform::RELEASED).map(|name| Platform::released(&name))
        )]
        platform: Option<Platform>,

        /// Print a Secret for the Kubernetes DaemonSet, and do not wait.
        ///
        /// HOST names the cluster. Its credentials can publish the samples of every host named
        /// `HOST.…`.
        #[arg(long, requires = "host", conflicts_with_all = ["print", "no_inspector", "failure_logs", "checker", "tracker"])]
        kubernetes: bool,

        /// Use a name that is already taken, to reinstall or replace that host.
        #[arg(long, requires = "host")]
        replace: bool,
    },

    /// List the hosts that have credentials, and where they are connected from.
    List {
        /// Print one JSON object per line.
        #[arg(long)]
        json: bool,
    },

    /// Print the command that upgrades a host's tracker to the hub's version, and serve it for an
    /// hour.
    ///
    /// It is the same for all hosts, and each host's administrator runs it there. It also upgrades
    /// the inspector and the checker, and rolls back unless the new tracker reports.
    #[command(mut_args(|arg| match arg.get_id().as_str() {
        "checker" | "no_inspector" | "failure_logs" => arg.hide(true),
        _ => arg,
    }))]
    Upgrade {
        #[command(flatten)]
        install: InstallArgs,
    },

    /// Rename a host and keep its history.
    ///
    /// Prints an install command to run on that host, as `add` does. Its settings in the dashboard
    /// follow once `resources hub serve` and the web server are running. Update your own
    /// configuration files by hand.
    Rename {
        #[arg(value_name = "OLD")]
        from: HostName,

        #[arg(value_name = "NEW")]
        to: HostName,

        /// Finish an interrupted rename, when the host already reports under its new name. Prints
        /// no install command.
        #[arg(long)]
        merge: bool,

        #[command(flatten)]
        install: InstallArgs,
    },

    /// Remove a host, with its credentials, alerts and history.
    ///
    /// Its settings in the dashboard are deleted once `resources hub serve` and the web server are
    /// running.
    Remove {
        #[arg(value_name = "HOST")]
        host: HostName,
    },
}

pub(crate) async fn run(mut args: HostArgs, stop: CancellationToken) -> Result<(), Failure> {
    if let Action::Add { install, .. }
    | Action::Upgrade { install }
    | Action::Rename { install, merge: false, .. } = &mut args.action
        && !install.default_to_relay()
    {
        return Err(settings_failure!(
            "this container does not know its dashboard's URL; set RESOURCES_HUB_URL, or give it \
             with --via, such as https://192.0.2.1:8888",
        ));
    }
    let config = broker::config(&args.bus)?;
    let tls_dir = &args.tls_dir;
    let credentials = CredentialStore::beside(tls_dir, &config);
    let hub = |args| Provisioner {
        config: &config,
        credentials: &credentials,
        tls_dir,
        args,
        report: &terminal::show,
    };
    match &args.action {
        Action::Add { host, install, print, platform, kubernetes, replace } => {
            let request = AddRequest {
                host: host.clone(),
                previous_name: None,
                is_live: false,
                replaces: *replace,
                is_from_dashboard: false,
            };
            match host {
                Some(cluster) if *kubernetes => {
                    cluster::print_secret(&hub(install), cluster, *replace).await
                }
                Some(host) if *print => {
                    let platform = platform.clone().unwrap_or_else(Platform::local);
                    add::print_installer(&hub(install), host, &request, &platform).await
                }
                _ => add::run(&hub(install), &request, terminal::stopped(stop)?).await,
            }
        }
        Action::Upgrade { install }
            if install.checker || install.no_inspector || install.failure_logs =>
        {
            Err(settings_failure!(
                "an upgrade keeps the programs and settings of each host; change them with \
                 `resources host add HOST --replace`",
            ))
        }
        Action::Upgrade { install } => upgrade::run(&hub(install), terminal::stopped(stop)?).await,
        Action::List { json } => {
            let all = credentials.list().await?;
            print(&if *json { all.iter().map(json_line).collect() } else { table(&all) })
        }
        Action::Rename { from, to, .. } if from == to => {
            Err(settings_failure!("the new name is the old one"))
        }
        Action::Rename { from, to, merge, install } => {
            let (host, previous_name) = (Some(to.clone()), Some(from.clone()));
            let request = AddRequest {
                host,
                previous_name,
                is_live: *merge,
                replaces: false,
                is_from_dashboard: false,
            };
            add::run(&hub(install), &request, terminal::stopped(stop)?).await?;
            let action = changes::Action::Renamed { from: from.clone() };
            ChangeLog::append(tls_dir, "resources host rename", to, action, None);
            Ok(())
        }
        Action::Remove { host } => {
            let removed = remove(&config, &credentials, host, &stop).await?;
            ChangeLog::append(
                tls_dir,
                "resources host remove",
                host,
                changes::Action::Removed,
                None,
            );
            print(&describe_removal(host, removed))
        }
    }
}

/// Tells the operator what was removed, and what remains to be done.
fn describe_removal(host: &HostName, Removed { had_credentials, is_shared }: Removed) -> String {
    if is_shared {
        format!(
            "the credentials of the cluster {host} were removed; its trackers can no \
             longer connect\n\
             To delete the history of a node: resources host remove {host}.NODE\n"
        )
    } else if had_credentials {
        format!(
            "{host} was removed; its tracker can no longer connect\n\
             To uninstall the tracker, run this on {host}: sudo {UNINSTALLER_PATH}\n\
             On Windows, as administrator: {UNINSTALL_COMMAND}\n"
        )
    } else {
        format!(
            "no host called {host} has credentials here; if the dashboard had such a \
             host, its history and alerts are deleted: stop its tracker, or it will come \
             back\n"
        )
    }
}

fn table(credentials: &[RegisteredHost]) -> String {
    if credentials.is_empty() {
        return "no other host was added; see `resources host add --help`\n".to_owned();
    }
    let hosts = |registered: &RegisteredHost| {
        format!("{}{}", registered.host, if registered.is_shared { ".*" } else { "" })
    };
    let width =
        credentials.iter().map(|registered| hosts(registered).len()).max().unwrap_or(0).max(4);
    let mut text = format!("{:width$}  connected from\n", "host");
    for registered in credentials {
        let (host, from) = (hosts(registered), registered.connected_from.as_deref().unwrap_or("-"));
        text += &format!("{host:width$}  {from}\n");
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hosts_are_listed_with_their_address() {
        let registered = |host: &str, from: Option<&str>| RegisteredHost {
            host: host.into(),
            connected_from: from.map(Into::into),
            is_shared: host == "prod",
        };
        assert_eq!(
            table(&[
                registered("db", None),
                registered("prod", None),
                registered("web-01", Some("192.0.2.7"))
            ]),
            "host    connected from\n\
             db      -\n\
             prod.*  -\n\
             web-01  192.0.2.7\n"
        );
    }
}

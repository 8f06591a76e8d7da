//! `resources host`: adds, lists, renames and removes the machines of this hub.

mod add;
mod changes;
mod in_use;
mod offer_args;
mod page_limits;
mod progress;
mod removal;
pub(super) mod serve;
mod terminal;

use std::path::PathBuf;

use clap::{Args, Subcommand};
use resources_core::bus::BusArgs;
use resources_core::contract::HostName;
use resources_core::service::Failure;
use tokio_util::sync::CancellationToken;

use self::add::{Hub, Wanted};
use self::changes::Log;
use self::offer_args::OfferArgs;
use self::removal::{Removed, remove};
use crate::broker;
use crate::hub::authority::FOLDER;
use crate::hub::installer::UNINSTALLER_PATH;
use crate::hub::logins::{Login, Logins};
use crate::output::{json_line, print};

/// Add other machines to this hub, and list, rename and remove them.
///
/// Run it as root on the machine with the broker.
#[derive(Debug, Args)]
// The settings of the broker may stand behind each action.
#[command(mut_args(|arg| arg.global(true)))]
pub(crate) struct HostArgs {
    #[command(subcommand)]
    action: Action,

    #[command(flatten)]
    bus: BusArgs,

    /// The folder with the hub's certificates.
    #[arg(long, value_name = "PATH", default_value = FOLDER, hide = true)]
    certificates: PathBuf,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Print a command that installs the tracker on another machine, and wait until it sends.
    ///
    /// The command works once, and for an hour. A machine that was added before gets a new login,
    /// and keeps its former one if it does not become live.
    /// Without --replace these names are refused: that of the hub, of a host which sends without such
    /// a login, and, except with --print, of a machine that is connected now.
    Add {
        /// The name of the machine; by default what it calls itself.
        #[arg(value_name = "HOST")]
        host: Option<HostName>,

        #[command(flatten)]
        offer: OfferArgs,

        /// Print the whole installer instead, with the login inside, and do not wait: for Ansible,
        /// cloud-init and the like.
        #[arg(long, requires = "host")]
        print: bool,

        /// Print a Secret for the DaemonSet of Kubernetes instead, and do not wait. HOST names the
        /// cluster. Its login may publish the measures of every host whose name is `HOST.…`.
        #[arg(long, requires = "host", conflicts_with_all = ["print", "no_inspector", "failure_logs", "checker", "tracker"])]
        kubernetes: bool,

        /// Take a name that is in use: this is the machine that sends under it, or replaces it.
        #[arg(long, requires = "host")]
        replace: bool,
    },

    /// List the machines that have a login, and where they are connected from.
    List {
        /// Print one JSON object for each, one per line.
        #[arg(long)]
        json: bool,
    },

    /// Give a machine another name. Its history goes on under the new one.
    ///
    /// Prints a command to run on that machine, as `add` does. What the page has set for it follows,
    /// once `resources hub serve` and the web server run. Change your own files by hand.
    Rename {
        #[arg(value_name = "OLD")]
        from: HostName,

        #[arg(value_name = "NEW")]
        to: HostName,

        /// Finish what was interrupted: the machine sends under its new name already. Prints no command.
        #[arg(long)]
        merge: bool,

        #[command(flatten)]
        offer: OfferArgs,
    },

    /// Take away the login of a machine, its place on the page, its alerts and its history.
    ///
    /// What the page has set for it is dropped, once `resources hub serve` and the web server run.
    Remove {
        #[arg(value_name = "HOST")]
        host: HostName,
    },
}

pub(crate) async fn run(args: HostArgs, stop: CancellationToken) -> Result<(), Failure> {
    let config = broker::config(&args.bus)?;
    let certificates = &args.certificates;
    let logins = Logins::beside(certificates, &config);
    let hub = |args| Hub {
        config: &config,
        logins: &logins,
        certificates,
        args,
        report: &terminal::show,
    };
    match &args.action {
        Action::Add { host, offer, print, kubernetes, replace } => {
            let wanted = Wanted {
                host: host.clone(),
                before: None,
                is_live: false,
                replaces: *replace,
                is_from_page: false,
            };
            match host {
                Some(cluster) if *kubernetes => hub(offer).print_secret(cluster, *replace).await,
                Some(host) if *print => hub(offer).print_installer(host, &wanted).await,
                _ => hub(offer).add(&wanted, terminal::stopped(stop)?).await,
            }
        }
        Action::List { json } => {
            let all = logins.list().await?;
            print(&if *json { all.iter().map(json_line).collect() } else { table(&all) })
        }
        Action::Rename { from, to, .. } if from == to => {
            Err(Failure::settings("the new name is the old one"))
        }
        Action::Rename { from, to, merge, offer } => {
            let (host, before) = (Some(to.clone()), Some(from.clone()));
            let wanted =
                Wanted { host, before, is_live: *merge, replaces: false, is_from_page: false };
            hub(offer).add(&wanted, terminal::stopped(stop)?).await?;
            let action = changes::Action::Renamed { from: from.clone() };
            Log::append(certificates, "resources host rename", to, action, None);
            Ok(())
        }
        Action::Remove { host } => {
            let Removed { had_login, is_shared } = remove(&config, &logins, host, &stop).await?;
            Log::append(
                certificates,
                "resources host remove",
                host,
                changes::Action::Removed,
                None,
            );
            print(&if is_shared {
                format!(
                    "the login of the cluster {host} was removed; its trackers can no longer connect\n\
                     To delete the history of a node: resources host remove {host}.NODE\n"
                )
            } else if had_login {
                format!(
                    "{host} was removed; its tracker can no longer connect\n\
                     To take the tracker off, run this on {host}: sudo {UNINSTALLER_PATH}\n"
                )
            } else {
                format!(
                    "no machine called {host} has a login here; if the page had one, its history and \
                     alerts are deleted: stop its tracker, or it comes back\n"
                )
            })
        }
    }
}

fn table(logins: &[Login]) -> String {
    if logins.is_empty() {
        return "no other machine was added; see `resources host add --help`\n".to_owned();
    }
    let hosts =
        |login: &Login| format!("{}{}", login.host, if login.is_shared { ".*" } else { "" });
    let width = logins.iter().map(|login| hosts(login).len()).max().unwrap_or(0).max(4);
    let mut text = format!("{:width$}  connected from\n", "host");
    for login in logins {
        let (host, from) = (hosts(login), login.connected_from.as_deref().unwrap_or("-"));
        text += &format!("{host:width$}  {from}\n");
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn machines_are_listed_with_their_address() {
        let login = |host: &str, from: Option<&str>| Login {
            host: host.into(),
            connected_from: from.map(Into::into),
            is_shared: host == "prod",
        };
        assert_eq!(
            table(&[login("db", None), login("prod", None), login("web-01", Some("192.0.2.7"))]),
            "host    connected from\n\
             db      -\n\
             prod.*  -\n\
             web-01  192.0.2.7\n"
        );
    }
}

//! `resources host`: adds, lists, renames and removes the machines of this hub.

mod add;
mod in_use;

use std::path::PathBuf;

use clap::{Args, Subcommand};
use resources_core::bus::{BusArgs, Message, Via};
use resources_core::contract::{HostName, Kind, Removal, RoutingKey, Topic, TraceParent};
use resources_core::service::{Failure, now_ms};
use resources_web::INSTALLER_PORT;
use tokio_util::sync::CancellationToken;

use self::add::{Hub, Wanted};
use crate::broker::{self, Broker};
use crate::hub::address;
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
        #[arg(long, requires = "host", conflicts_with_all = ["print", "no_inspector", "checker", "tracker"])]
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
    /// Prints a command to run on that machine, as `add` does.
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
    Remove {
        #[arg(value_name = "HOST")]
        host: HostName,
    },
}

/// How the other machine gets its tracker.
#[derive(Debug, Args)]
struct OfferArgs {
    /// The name or address by which other machines reach this one.
    #[arg(long, value_name = "HOST", env = "RESOURCES_HUB_ADDRESS", value_parser = address::parse)]
    address: Option<String>,

    /// For a machine that reaches only HTTPS: the address of this hub's page, such as
    /// `https://hub.example.com`. Installer and tracker then use its relay, and the machine's HTTPS_PROXY.
    #[arg(long, value_name = "URL", value_parser = Via::parse)]
    via: Option<Via>,

    /// A file with lines `Name: value`: headers that a proxy in front of the page asks for.
    #[arg(long, value_name = "FILE", requires = "via")]
    via_headers: Option<PathBuf>,

    /// The port that serves the installer while this waits.
    #[arg(long, value_name = "PORT", env = "RESOURCES_HUB_PORT", default_value_t = INSTALLER_PORT)]
    port: u16,

    /// The port by which other machines reach the broker over TLS; by default 5671 for RabbitMQ, and
    /// for NATS that of the broker's URL.
    #[arg(long, value_name = "PORT", env = "RESOURCES_HUB_BROKER_PORT")]
    broker_port: Option<u16>,

    /// The tracker that other machines get; by default the one beside this program. They also get the
    /// `resources-inspector` beside it.
    #[arg(long, value_name = "PATH")]
    tracker: Option<PathBuf>,

    /// Decline the inspector on that machine, also for later upgrades. It runs as root, and is otherwise
    /// enabled where there are containers, disks, ZFS pools or NVIDIA cards to inspect.
    #[arg(long)]
    no_inspector: bool,

    /// Also install or upgrade the checker on that machine, from beside the tracker. It checks the services
    /// that you name there in /etc/resources/checks.toml; the hub sends no targets.
    #[arg(long)]
    checker: bool,
}

pub(crate) async fn run(args: HostArgs, stop: CancellationToken) -> Result<(), Failure> {
    let config = broker::config(&args.bus)?;
    let certificates = &args.certificates;
    let logins = Logins::beside(certificates, &config);
    let hub = |args| Hub { config: &config, logins: &logins, certificates, args };
    match &args.action {
        Action::Add { host, offer, print, kubernetes, replace } => {
            let wanted =
                Wanted { host: host.clone(), before: None, is_live: false, replaces: *replace };
            match host {
                Some(cluster) if *kubernetes => hub(offer).print_secret(cluster, *replace).await,
                Some(host) if *print => hub(offer).print_installer(host, &wanted).await,
                _ => hub(offer).add(&wanted, stop).await,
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
            hub(offer).add(&Wanted { host, before, is_live: *merge, replaces: false }, stop).await
        }
        Action::Remove { host } => {
            let broker = Broker::open(config.clone());
            let work = async {
                logins.between_reloads(broker.reach()).await?;
                let is_shared = logins.is_shared(host)?;
                let had_login = logins.remove(host).await?;
                remove(&broker, host, None).await?;
                Ok::<_, Failure>((had_login, is_shared))
            };
            let removed = tokio::select! {
                removed = work => removed,
                () = stop.cancelled() => Err(Failure::failed("stopped; run this again to finish")),
            };
            broker.close().await;
            let (had_login, is_shared) = removed?;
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

/// Has every service forget `host`; its history goes to `successor`.
async fn remove(
    broker: &Broker,
    host: &HostName,
    successor: Option<HostName>,
) -> Result<(), Failure> {
    let removal = Removal { host: host.clone(), successor, timestamp_ms: now_ms() };
    let topic = Topic::from(RoutingKey::new(host.clone(), Kind::Removal));
    let message = Message::json(topic, &removal, removal.timestamp_ms, TraceParent::begin());
    let message = message.map_err(Failure::failed)?;
    let publisher = broker.bus.publisher();
    tokio::select! {
        published = publisher.publish_until_confirmed(&message) => published.map_err(|error| {
            Failure::failed(format_args!("the services do not know that {host} is gone: {error}"))
        }),
        failure = broker.refused() => Err(failure),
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

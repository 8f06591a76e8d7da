//! Implements `resources hub`, whose subcommands the package and the container images run to
//! prepare and operate a hub.

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use resources_core::bus::BusArgs;
use resources_core::service::Failure;
use tokio_util::sync::CancellationToken;

use super::host::serve::{self, ServeArgs};
use crate::broker;
use crate::hub::HubLayout;
use crate::hub::certificate_authority::TLS_DIR;
use crate::hub::files::read;
use crate::hub::layout::LocalHub;
use crate::hub::paths::SETTINGS_DIR;
use crate::hub::prepare::rabbitmq::{self, Opening};
use crate::hub::prepare::{self, container, nats};
use crate::hub::{all_in_one, closure, package};
use crate::output::print;

/// Configure the hub's broker (the package and Compose do this for you).
#[derive(Debug, Args)]
// The broker's flags may also follow the subcommand.
#[command(mut_args(|arg| arg.global(true)))]
pub(crate) struct HubArgs {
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
    /// Print the broker's URL, with the services' password, for your own programs on this host.
    Url,

    /// Create the broker users of the services and all hosts, as at every start.
    Prepare,

    /// Add, rename and remove hosts on behalf of the dashboard, until stopped.
    ///
    /// Handles the requests that the web server writes to --settings-dir, as `resources host`
    /// would. --via, --checker and --no-inspector apply to every host. With the package, it also
    /// restarts a broker that does not recover from a full disk.
    Serve(Box<ServeArgs>),

    /// Let other hosts connect over TLS to a RabbitMQ that is shared with other programs. Restarts
    /// RabbitMQ.
    Open,

    /// Refuse all hosts until the broker's next start, before moving a Docker Compose hub.
    Close,

    /// Remove the services' user and the TLS settings from RabbitMQ, which may restart. Its data is
    /// kept.
    Withdraw,

    /// Create the certificate and the accounts for your own NATS server. Existing files are kept.
    Nats {
        /// The server's port.
        port: u16,

        /// The directory in which `nats` and `tls` are created.
        #[arg(value_name = "FOLDER", default_value = SETTINGS_DIR)]
        dir: PathBuf,

        /// The group that the server runs as.
        #[arg(long, env = "NATS_GROUP", default_value = nats::GROUP)]
        group: String,
    },

    /// The entry point of a container: runs this broker, or without one the whole hub.
    #[command(hide = true)]
    Run {
        program: Option<String>,

        #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
        arguments: Vec<String>,
    },

    /// Maintains the broker in its container, as `run` does, without starting it.
    #[command(hide = true)]
    Maintain,

    /// The health check of the hub in one container, or of RabbitMQ's container.
    #[command(hide = true)]
    Health,
}

pub(crate) async fn run(args: HubArgs, stop: CancellationToken) -> Result<(), Failure> {
    let config = || broker::config(&args.bus);
    let tls_dir = &args.tls_dir;
    let is_package =
        HubLayout::detect() == Some(HubLayout::Package) && tls_dir == Path::new(TLS_DIR);
    let work = async {
        match &args.action {
            Action::Url => {
                let file = LocalHub::find()?.broker_url_file();
                let url = read(file)?
                    .ok_or_else(|| failure!("the hub has not started yet; start it first"))?;
                print(&format!("{}\n", url.trim()))
            }
            Action::Prepare if is_package => {
                LocalHub::find()?;
                prepare::package().await
            }
            Action::Prepare => prepare::synchronize(tls_dir, &config()?).await,
            Action::Serve(own) => {
                let serve = async || serve::run(own, &args.bus, tls_dir, stop.clone()).await;
                if is_package {
                    package::maintain_during(serve, &stop).await
                } else {
                    serve().await
                }
            }
            Action::Open => {
                let _lock = LocalHub::find()?.lock_rabbitmq()?;
                rabbitmq::open(Opening::Always).await
            }
            Action::Close => {
                closure::begin(tls_dir, &config()?).await?;
                print(
                    "The broker refuses all hosts until its next start, or `resources hub \
                     prepare`.\n",
                )
            }
            Action::Withdraw => {
                let _lock = LocalHub::find()?.lock_rabbitmq()?;
                prepare::withdraw().await
            }
            Action::Nats { port, dir, group } => nats::make(dir, *port, group),
            Action::Run { program: Some(program), arguments } => {
                container::start(program, arguments, config, &stop).await
            }
            Action::Run { program: None, .. } => {
                if LocalHub::find()?.layout != HubLayout::Container {
                    return Err(settings_failure!(
                        "only the image `all-in-one` runs a whole hub; name a program",
                    ));
                }
                all_in_one::run(stop.clone()).await
            }
            Action::Health if HubLayout::detect() == Some(HubLayout::Compose) => {
                container::health(&config()?).await
            }
            Action::Health => all_in_one::health().await,
            Action::Maintain => {
                container::maintain(&config()?, false).await;
                Ok(())
            }
        }
    };
    // These actions handle `stop` themselves, because they must shut down in order.
    if matches!(args.action, Action::Serve(_) | Action::Run { .. }) {
        return work.await;
    }
    stop.run_until_cancelled(work).await.unwrap_or_else(|| Err(failure!("stopped")))
}

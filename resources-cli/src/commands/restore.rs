//! Implements `resources restore`, which turns this host into the hub that a backup was made of.

use std::fs::{File, TryLockError};
use std::io::{self, BufReader, IsTerminal as _, Read};
use std::path::{Path, PathBuf};

use clap::Args;
use resources_accounts::Users;
use resources_core::contract::HostName;
use resources_core::service::{Failure, FileLock, Unit};
use tokio_util::sync::CancellationToken;

use super::backup::{own_host, stop_services, work_folder};
use crate::hub::all_in_one::{self, volume};
use crate::hub::authority::{AUTHORITY, FOLDER};
use crate::hub::backup::contents::OLD;
use crate::hub::backup::placing::Placed;
use crate::hub::backup::progress::{self, Counter};
use crate::hub::backup::{BrokerKind, Manifest, archive, contents};
use crate::hub::files::{cannot_read, empty, list, name, read};
use crate::hub::logins::Logins;
use crate::hub::logins::rabbitmq::services::Contents;
use crate::hub::place::{
    BROKER_URL, NATS_UNIT, OBSERVER_STATE, Place, SERVICES, SETTINGS, TRACKER_SPOOL, WEB_STATE,
    bus_in, hub_for_root,
};
use crate::hub::prepare::{self, Owned, nats, rabbitmq};
use crate::hub::record::Record;
use crate::hub::system::{enabled, has_program, run as run_program, systemctl};
use crate::hub::variables::set_variables;
use crate::output::{print, time};

/// The shell commands that create missing example settings files, as the package's installation
/// does.
const ADD_EXAMPLES: &str = "set -e; . /usr/lib/resources/checker.sh; prepare_checker; \
                            add_example hosts.toml 644 root; add_example rules.toml 644 root; \
                            add_example status.toml 644 root";

/// Restore a backup on this hub.
///
/// The hosts reconnect automatically. The whole backup is verified before anything changes. Run it
/// as root.
#[derive(Debug, Args)]
pub(crate) struct RestoreArgs {
    /// The file that `resources backup` wrote, or `-` for standard input.
    #[arg(value_name = "FILE")]
    file: PathBuf,

    /// Restore even if this hub already has hosts or users.
    #[arg(long)]
    replace: bool,
}

pub(crate) async fn run(args: RestoreArgs, stop: CancellationToken) -> Result<(), Failure> {
    let place = hub_for_root()?;
    if place == Place::Package && Unit::read("resources-web")?.is_none() {
        return Err(failure!("systemd does not run here; run this when it does"));
    }
    let _stopped = if place == Place::Compose { lock_databases()? } else { Vec::new() };
    // A running container holds the lock itself.
    let is_alone = place == Place::Container && !all_in_one::control().exists();
    let _volume = is_alone.then(volume::lock).transpose()?;
    let unchanged = |failure| failure!("{failure}. Nothing was changed");
    let unpacked = stop.run_until_cancelled(unpack(&args, place)).await;
    let (manifest, placed) = unpacked.unwrap_or(Err(failure!("stopped"))).map_err(unchanged)?;

    // From here on, a stop signal is ignored, so that the restore cannot end halfway.
    let next = match place {
        Place::Package => {
            let before = replace_files(&manifest, placed).await?;
            start(&manifest, &before).await.map_err(|failure| {
                failure!("{failure}. The files are restored: correct that, then restart this host")
            })?
        }
        Place::Container => {
            if !is_alone {
                stop_services(place, &[&SERVICES[..], &[NATS_UNIT]].concat()).await?;
            }
            swap_in(&manifest, placed, &Owned::Nats).await?;
            format!("{}Now start or restart the hub's container.\n", keep_name(&manifest)?)
        }
        Place::Compose => {
            placed.swap_in()?;
            "Start it with: docker compose up -d --wait\n".to_owned()
        }
    };
    let moved = match (manifest.place, place) {
        (Place::Container, Place::Package) => {
            "Run `sudo resources setup --relay` with the address and port that the hosts use.\n"
        }
        (Place::Package, Place::Container) => {
            "Give the container the variables of the *.env files and systemd drop-ins that you still \
             need, and publish port 4223 for hosts that do not use the relay.\n"
        }
        _ => "",
    };
    let record = Record::read(Path::new(FOLDER))?;
    let address = record.address.as_deref().unwrap_or("the address of the old hub");
    print(&format!(
        "The hub was restored to its state at {}. Its previous files are kept as {OLD}.\n\
         {next}{moved}Hosts with credentials: {}. They reconnect once {address} points to this host.\n",
        time(Some(manifest.made_ms)),
        record.logins.len()
    ))
}

/// Verifies the backup, and stages its files next to their destinations.
async fn unpack(args: &RestoreArgs, place: Place) -> Result<(Manifest, Placed), Failure> {
    let (input, total): (Box<dyn Read + Send>, _) = if args.file != Path::new("-") {
        let file = File::open(&args.file).map_err(|error| cannot_read(&args.file, &error))?;
        let bytes = file.metadata().ok().map(|found| found.len());
        (Box::new(file), bytes)
    } else if io::stdin().is_terminal() {
        return Err(settings_failure!("standard input is a terminal; name a file"));
    } else {
        (Box::new(io::stdin()), None)
    };
    // On the disk of history, so that it is moved and not copied.
    let work = work_folder(Path::new(match place {
        Place::Package => "/var/lib",
        Place::Compose => WEB_STATE,
        Place::Container => volume::PATH,
    }))?;
    let (folder, counter) = (work.path().to_owned(), Counter::default());
    let input = BufReader::new(counter.counting(input));
    let read = move || archive::read(input, &folder, |manifest| check_fit(manifest, place));
    let manifest = progress::show("checked", (|| counter.bytes(), total), read).await?;
    if !args.replace && is_in_use() {
        return Err(failure!(
            "this hub already has hosts or users; add --replace to overwrite them with the backup",
        ));
    }
    if prepare::flash::is_on()
        && (manifest.broker == Some(BrokerKind::Nats)) != (Owned::read()? == Owned::Nats)
    {
        return Err(failure!(
            "the flash storage setting is for another kind of broker than this backup has; first run \
             `resources setup --no-flash-storage`",
        ));
    }
    if manifest.broker == Some(BrokerKind::RabbitMq) {
        // Check now that RabbitMQ responds, because the restore needs it later.
        Contents::read().await?;
    }
    if place == Place::Container {
        volume::make_directories().await?;
    }
    let placed = Placed::new(&manifest, work.path(), &contents::roots(place), place)?;
    Ok((manifest, placed))
}

fn check_fit(manifest: &Manifest, place: Place) -> Result<(), Failure> {
    contents::check_place(manifest, place)?;
    let (program, package) = match manifest.broker {
        Some(BrokerKind::RabbitMq) => ("rabbitmqctl", "rabbitmq-server"),
        Some(BrokerKind::Nats) => ("nats-server", "nats-server"),
        None => return Ok(()),
    };
    has_program(program).then_some(()).ok_or_else(|| {
        failure!(
            "the hosts of this backup need its kind of broker; first run `apt install {package}`"
        )
    })
}

/// Whether this hub has hosts or users. An unreadable file counts as having some.
fn is_in_use() -> bool {
    let users = Path::new(WEB_STATE).join("users.sqlite");
    let has_user = || Users::open(&users).map_or(true, |users| users.has_user().unwrap_or(true));
    Record::read(Path::new(FOLDER)).map_or(true, |record| !record.logins.is_empty())
        || (users.exists() && has_user())
}

/// Locks the services' databases, which succeeds only if the services are stopped.
fn lock_databases() -> Result<Vec<FileLock>, Failure> {
    let files = [list(Path::new(WEB_STATE))?, list(Path::new(OBSERVER_STATE))?].concat();
    let take = |file: &PathBuf| {
        FileLock::take(file).map_err(|error| match error {
            TryLockError::WouldBlock => {
                failure!("the hub is running; first run `docker compose down`")
            }
            TryLockError::Error(error) => cannot_read(file, &error),
        })
    };
    files.iter().filter(|file| name(file).ends_with(".lock")).map(take).collect()
}

/// Stops the package's services and replaces the hub's files. Returns the broker that the hub had
/// before.
async fn replace_files(manifest: &Manifest, placed: Placed) -> Result<Owned, Failure> {
    systemctl("stop", &SERVICES).await?;
    systemctl("stop", &[NATS_UNIT]).await?;
    let _alone = prepare::alone()?;
    let before = Owned::read()?;
    swap_in(manifest, placed, &before).await.map(|()| before)
}

/// Replaces the files of a stopped hub that uses `broker`.
async fn swap_in(manifest: &Manifest, placed: Placed, broker: &Owned) -> Result<(), Failure> {
    // Keep the broker's messages only for a backup of this same hub, where they let history catch
    // up. Otherwise they are about the wrong hosts.
    if read(&Path::new(FOLDER).join(AUTHORITY))? != manifest.authority {
        delete_messages(broker).await?;
    }
    placed.swap_in()
}

/// Starts the restored package hub. `before` is the broker that it had until now. Returns a note
/// for the operator.
async fn start(manifest: &Manifest, before: &Owned) -> Result<String, Failure> {
    systemctl("daemon-reload", &[]).await?;
    // An older backup lacks the directories for the dashboard's settings, and files such as
    // `hosts.toml`.
    run_program("systemd-tmpfiles", &["--create", "resources.conf"]).await?;
    run_program("sh", &["-c", ADD_EXAMPLES]).await?;
    let note = keep_name(manifest)?;
    match Owned::read()? {
        Owned::RabbitMq(_) => prepare::open_rabbitmq(Path::new(FOLDER)).await?,
        // RabbitMQ is no longer the hub's broker, and cannot read the certificate's key any more.
        _ if matches!(before, Owned::RabbitMq(_)) => {
            rabbitmq::unconfigure()?;
            rabbitmq::erlang_ports::withdraw().await?;
        }
        _ => {}
    }
    prepare::package().await?;
    match Owned::read()? {
        Owned::RabbitMq(_) => Logins::new(&bus_in(BROKER_URL)?).use_new_certificates().await?,
        Owned::Nats => systemctl("start", &[NATS_UNIT]).await?,
        Owned::No => {}
    }
    systemctl("start", &enabled(&SERVICES).await).await?;
    Ok(note)
}

async fn delete_messages(broker: &Owned) -> Result<(), Failure> {
    empty(Path::new(TRACKER_SPOOL))?;
    match broker {
        Owned::RabbitMq(_) => Contents::read().await?.delete_messages().await,
        Owned::Nats => {
            empty(Path::new(nats::STORE)).and(empty(Path::new(prepare::flash::DIRECTORY)))
        }
        Owned::No => Ok(()),
    }
}

/// Makes this host report under the old hub's name, which would otherwise be shown as offline.
/// Returns a note for the operator.
fn keep_name(manifest: &Manifest) -> Result<String, Failure> {
    let old = manifest.host.as_deref().and_then(|host| HostName::new(host).ok());
    let own = own_host()?;
    let Some(old) = old.filter(|old| Some(old.as_str()) != own.as_deref()) else {
        return Ok(String::new());
    };
    let file = Path::new(SETTINGS).join("tracker.env");
    set_variables(&file, &[("RESOURCES_HOST", Some(old.to_string()))])?;
    Ok(format!("The dashboard still calls this host {old}, as set in {}.\n", file.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_restore_adds_every_missing_file_that_the_installation_adds() {
        let installation = include_str!("../../../deploy/packages/resources.postinst");
        let adds = |line: &&str| line.starts_with("add_example ") || *line == "prepare_checker";
        let lines: Vec<&str> = installation.lines().filter(adds).collect();
        assert!(lines.iter().any(|line| line.contains("hosts.toml")));
        assert_eq!(ADD_EXAMPLES.split("; ").skip(2).collect::<Vec<_>>(), lines);
    }
}

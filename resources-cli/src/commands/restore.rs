//! Implements `resources restore`, which turns this host into the hub that a backup was made of.

use std::fs::File;
use std::io::{self, BufReader, IsTerminal as _, Read};
use std::path::{Path, PathBuf};

use clap::Args;
use resources_core::service::Failure;
use tokio_util::sync::CancellationToken;

use super::backup::create_work_dir;
use crate::hub::backup::contents::REPLACED_SUFFIX;
use crate::hub::backup::progress::{self, Counter};
use crate::hub::backup::staging::StagedFiles;
use crate::hub::backup::standalone::{has_users, keep_pages_closed};
use crate::hub::backup::{BrokerKind, Manifest, archive};
use crate::hub::certificate_authority::TLS_DIR;
use crate::hub::credentials::rabbitmq::services::RabbitMqInventory;
use crate::hub::files::cannot_read;
use crate::hub::layout::LocalHub;
use crate::hub::paths::WEB_STATE_DIR;
use crate::hub::prepare::{self, PackageBroker};
use crate::hub::record::Record;
use crate::hub::renewal::renew_dashboard;
use crate::hub::system::has_program;
use crate::output::{print, time};

/// Restore a backup on this hub.
///
/// The hosts reconnect automatically. The whole backup is verified before anything changes. Run it
/// as root.
///
/// A backup of `resources up` replaces only history, alerts, users and the dashboard's settings.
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
    let hub = LocalHub::find()?;
    let locks = hub.lock_for_restore()?;
    let unchanged = |failure| failure!("{failure}. Nothing was changed");
    let unpacked = stop.run_until_cancelled(unpack(&args, hub)).await;
    let (manifest, staged) = unpacked.unwrap_or(Err(failure!("stopped"))).map_err(unchanged)?;

    // From here on, a stop signal is ignored, so that the restore cannot end halfway.
    let next_steps = hub.restore(&manifest, staged, &locks).await?;
    if manifest.layout.is_none() {
        return print(&format!(
            "The hub now has the data of `resources up` from {}. Its previous files are kept as \
             {REPLACED_SUFFIX}.\n{next_steps}",
            time(Some(manifest.made_ms))
        ));
    }
    // A hub in containers may stay stopped, and an old backup has a key that it must not keep.
    renew_dashboard(Path::new(TLS_DIR));
    let record = Record::read(Path::new(TLS_DIR))?;
    let address = record.address.as_deref().unwrap_or("the address of the old hub");
    print(&format!(
        "The hub was restored to its state at {}. Its previous files are kept as {REPLACED_SUFFIX}.\n\
         {next_steps}Hosts with credentials: {}. They reconnect once {address} points to this host.\n",
        time(Some(manifest.made_ms)),
        record.credentials.len()
    ))
}

/// Verifies the backup, and stages its files next to their destinations.
async fn unpack(args: &RestoreArgs, hub: LocalHub) -> Result<(Manifest, StagedFiles), Failure> {
    let (input, total): (Box<dyn Read + Send>, _) = if args.file != Path::new("-") {
        let file = File::open(&args.file).map_err(|error| cannot_read(&args.file, &error))?;
        let bytes = file.metadata().ok().map(|found| found.len());
        (Box::new(file), bytes)
    } else if io::stdin().is_terminal() {
        return Err(settings_failure!("standard input is a terminal; name a file"));
    } else {
        (Box::new(io::stdin()), None)
    };
    let work = create_work_dir(hub.restore_work_dir())?;
    let (dir, counter) = (work.path().to_owned(), Counter::default());
    let input = BufReader::new(counter.counting(input));
    let read = move || archive::read(input, &dir, |manifest| check_compatible(manifest, hub));
    let mut manifest = progress::show("checked", (|| counter.bytes(), total), read).await?;
    if !args.replace && is_in_use() {
        let lost = manifest.layout.map_or("its history, users and settings", |_| "them");
        return Err(failure!(
            "this hub already has hosts or users; add --replace to overwrite {lost} with the backup",
        ));
    }
    if manifest.layout.is_some()
        && prepare::flash::is_on()
        && (manifest.broker == Some(BrokerKind::Nats))
            != (PackageBroker::read()? == PackageBroker::Nats)
    {
        return Err(failure!(
            "the flash storage setting is for another kind of broker than this backup has; first run \
             `resources setup --no-flash-storage`",
        ));
    }
    if manifest.broker == Some(BrokerKind::RabbitMq) {
        // Check now that RabbitMQ responds, because the restore needs it later.
        RabbitMqInventory::read().await?;
    }
    if manifest.layout.is_none() {
        keep_pages_closed(&mut manifest, work.path(), Path::new("/"))?;
    }
    let staged = hub.stage(&manifest, work.path()).await?;
    Ok((manifest, staged))
}

/// Checks that the backup suits this hub's layout, and that its kind of broker is installed.
fn check_compatible(manifest: &Manifest, hub: LocalHub) -> Result<(), Failure> {
    hub.check_restorable(manifest)?;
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
    Record::read(Path::new(TLS_DIR)).map_or(true, |record| !record.credentials.is_empty())
        || has_users(&Path::new(WEB_STATE_DIR).join("users.sqlite"))
}

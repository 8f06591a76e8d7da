//! Implements `resources backup`, which saves a running hub to one file.

use std::fs::{File, Permissions};
use std::io::{self, BufWriter, IsTerminal as _};
use std::os::fd::AsFd as _;
use std::os::unix::fs::{OpenOptionsExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

use clap::Args;
use resources_core::bus::BusArgs;
use resources_core::service::{Failure, now_ms};
use resources_model::quantity::size;
use resources_service::atomic_file;
use tempfile::TempDir;
use tokio_util::sync::CancellationToken;

use crate::broker;
use crate::hub::backup::progress::{self, Counter};
use crate::hub::backup::{BrokerKind, Manifest, archive, contents, standalone};
use crate::hub::certificate_authority::{CA_FILE, CertificateAuthority, TLS_DIR};
use crate::hub::closure;
use crate::hub::files::{cannot_write, list, read};
use crate::hub::layout::LocalHub;
use crate::hub::paths::SERVICES;
use crate::hub::prepare::PackageBroker;
use crate::output::say;

/// Back up this hub to one file.
///
/// The backup has history, users, rules, settings, alerts, certificates and the hosts' credentials.
/// The hub keeps running meanwhile. The file contains private keys, so only its owner can read it.
/// Run it as root, except with --history.
#[derive(Debug, Args)]
pub(crate) struct BackupArgs {
    /// The file to write, or `-` for standard output.
    #[arg(value_name = "FILE")]
    file: PathBuf,

    /// Make the final backup before moving the hub.
    ///
    /// The hub refuses all hosts, which then buffer their samples, waits until history has the
    /// samples already sent, and stays stopped.
    #[arg(long = "move")]
    moves: bool,

    /// Back up the data of `resources up --history PATH` instead, for a hub to restore.
    ///
    /// That is history, and the alerts, users and settings next to it.
    #[arg(long, value_name = "PATH", conflicts_with = "moves")]
    history: Option<PathBuf>,

    #[command(flatten)]
    bus: BusArgs,
}

pub(crate) async fn run(args: BackupArgs, stop: CancellationToken) -> Result<(), Failure> {
    let stopped = || Err(failure!("stopped; no backup was made"));
    if let Some(history) = &args.history {
        let manifest = standalone::manifest(history)?;
        let target = Target::new(&args.file, &history.with_file_name("."))?;
        return stop.run_until_cancelled(save(manifest, &target)).await.unwrap_or_else(stopped);
    }
    let hub = LocalHub::find()?;
    let target = Target::new(&args.file, hub.backup_work_dir())?;
    // Only warn, as a hub with a full disk needs its backup most.
    if let Err(failure) = CertificateAuthority::prepare_backup(Path::new(TLS_DIR)) {
        tracing::warn!("after a restore, devices must trust a new CA certificate: {failure}");
    }
    let work = async {
        if args.moves {
            // Check the free space now too, before the hub stops accepting hosts, so that a full
            // disk causes no outage.
            target.check_space(&manifest(hub)?)?;
            shut_down_for_move(hub, &args.bus).await?;
        }
        save(manifest(hub)?, &target).await
    };
    let saved = stop.run_until_cancelled(work).await.unwrap_or_else(stopped);
    if args.moves && hub.controls_services() {
        match saved {
            Ok(()) => say("This hub is stopped and refuses its hosts until it is restarted.\n"),
            Err(_) => hub.reopen().await.unwrap_or_else(|failure| {
                tracing::error!("this hub stays closed until it is restarted: {failure}");
            }),
        }
    }
    saved
}

/// The destination of a backup.
struct Target {
    /// `None` for standard output.
    file: Option<PathBuf>,
    /// Holds the copies of the hub's files. Only root can enter it.
    work: TempDir,
}

impl Target {
    /// `work_dir` is the default place for the copies of a backup to standard output.
    fn new(file: &Path, work_dir: &Path) -> Result<Self, Failure> {
        let file = (file != Path::new("-")).then(|| std::path::absolute(file));
        let file = file.transpose().map_err(Failure::settings)?;
        let dir = match &file {
            Some(file) if file.symlink_metadata().is_ok_and(|found| !found.is_file()) => {
                return Err(settings_failure!(
                    "{} is not a regular file; name one, or `-` for standard output",
                    file.display()
                ));
            }
            Some(file) => file.parent().unwrap_or(file).to_owned(),
            None if io::stdout().is_terminal() => {
                return Err(settings_failure!("standard output is a terminal; name a file"));
            }
            None => std::env::var_os("TMPDIR").map_or_else(|| work_dir.into(), PathBuf::from),
        };
        Ok(Self { file, work: create_work_dir(&dir)? })
    }

    /// Refuses a backup that would run out of space for its copy of the hub's files.
    fn check_space(&self, manifest: &Manifest) -> Result<(), Failure> {
        // The files are first copied, and then archived. An archive on this disk needs at most half
        // as much space as the copies, because history compresses at least that well.
        let copies = contents::bytes(manifest);
        let needed = copies + if self.file.is_some() { copies / 2 } else { 0 };
        let dir = self.work.path().parent().unwrap_or(self.work.path());
        let disk = rustix::fs::statvfs(dir).map_err(|error| cannot_write(dir, &error.into()))?;
        let free = disk.f_bavail.saturating_mul(disk.f_frsize);
        if needed <= free {
            return Ok(());
        }
        let remedy = if self.file.is_some() { "name a file" } else { "set TMPDIR to a directory" };
        Err(failure!(
            "the backup needs {} in {}, which has {}; {remedy} on another disk",
            size(needed),
            dir.display(),
            size(free)
        ))
    }

    /// Opens the output: the temporary file `partial`, or standard output.
    fn open(&self, partial: &Path) -> io::Result<File> {
        if self.file.is_some() {
            return File::options().write(true).create_new(true).mode(0o600).open(partial);
        }
        let output = File::from(io::stdout().as_fd().try_clone_to_owned()?);
        if output.metadata()?.is_file() {
            // Make the file private, because the shell has created it readable by everybody. Some
            // file systems have no modes, so errors are ignored.
            output.set_permissions(Permissions::from_mode(0o600)).ok();
        }
        Ok(output)
    }
}

/// Creates a temporary directory in `parent` that only root can enter. Its name ends in `.new`,
/// because backups skip such names.
pub(super) fn create_work_dir(parent: &Path) -> Result<TempDir, Failure> {
    let mut builder = tempfile::Builder::new();
    builder.prefix(".resources-").suffix(".new").permissions(Permissions::from_mode(0o700));
    builder.tempdir_in(parent).map_err(|error| cannot_write(parent, &error.kind().into()))
}

/// Describes the hub as it is now, and lists its files.
fn manifest(hub: LocalHub) -> Result<Manifest, Failure> {
    let broker = match PackageBroker::read()? {
        PackageBroker::RabbitMq(_) => Some(BrokerKind::RabbitMq),
        PackageBroker::Nats => Some(BrokerKind::Nats),
        PackageBroker::External => None,
    };
    Ok(Manifest {
        made_ms: now_ms(),
        layout: Some(hub.layout),
        broker,
        host: hub.host_name()?,
        authority: read(&Path::new(TLS_DIR).join(CA_FILE))?,
        entries: contents::entries(&hub.roots(), &hub.named_files()?)?,
    })
}

/// Copies the hub's files into the work directory, and packs the copies into the backup.
async fn save(manifest: Manifest, target: &Target) -> Result<(), Failure> {
    target.check_space(&manifest)?;
    let work = target.work.path();
    let copied = || {
        let files = list(work).unwrap_or_default();
        files.iter().filter_map(|file| file.metadata().ok()).map(|one| one.len()).sum()
    };
    let (dir, total) = (work.to_owned(), contents::bytes(&manifest));
    let copy = move || contents::copy(&manifest, &dir).map(|()| manifest);
    let manifest = progress::show("copied", (copied, Some(total)), copy).await?;

    let (total, partial) = (copied(), work.join("backup"));
    let shown = target.file.clone().unwrap_or_else(|| "to standard output".into());
    let output = target.open(&partial).map_err(|error| cannot_write(&shown, &error))?;
    let (dir, counter, file) = (work.to_owned(), Counter::default(), target.file.clone());
    let counted = counter.clone();
    let write = move || {
        let written = || {
            archive::write(&manifest, &dir, BufWriter::new(&output), &counter)?;
            let Some(file) = &file else { return Ok(()) };
            // Rename at the end, so that an older backup of that name survives until this one is
            // complete.
            output.sync_all()?;
            atomic_file::rename(&partial, file)
        };
        written().map_err(|error| cannot_write(&shown, &error))
    };
    progress::show("packed", (|| counted.bytes(), Some(total)), write).await?;
    if let Some(file) = &target.file {
        let bytes = file.metadata().map_or(0, |found| found.len());
        say(&format!(
            "Saved the backup as {} ({}). Keep it secret.\n",
            file.display(),
            size(bytes)
        ));
    }
    Ok(())
}

/// Stops the flow of samples, waits until history has the last one, and stops the services.
/// This is how `backup --move` prepares to move the hub to another server.
async fn shut_down_for_move(hub: LocalHub, bus: &BusArgs) -> Result<(), Failure> {
    let config = broker::config(bus)?;
    let history = hub.history_file()?;
    hub.close(&config).await?;
    say("Hosts keep their samples from now on. Waiting for history …\n");
    if history.is_file() {
        closure::drain(&config, &history).await?;
    }
    hub.stop_services(&SERVICES).await
}

//! Implements the operations that depend on how the hub is installed: as the Debian package, with
//! Docker Compose, or as the all-in-one image.
//!
//! Commands call the methods of [`LocalHub`] instead of branching on the [`HubLayout`].

mod restore;

use std::fs::File;
use std::path::{Path, PathBuf};

use resources_core::bus::BusConfig;
use resources_core::service::{Failure, FileLock, Unit};
use resources_service::editing::Part;

use super::all_in_one::{self, volume};
use super::backup::contents::{self, DROP_IN_DIR, Root};
use super::backup::staging::StagedFiles;
use super::backup::{BrokerKind, Manifest};
use super::certificate_authority::TLS_DIR;
use super::files::{create_dir, create_private_dir};
use super::paths::{
    BROKER_URL_FILE, COMPOSE_DIR, DASHBOARD_SETTINGS_DIR, HUB_SERVICE, OBSERVER_STATE_DIR,
    SERVICES, SETTINGS_DIR, WEB_STATE_DIR, read_bus_config,
};
use super::prepare::rabbitmq::{self, Opening};
use super::prepare::{self, container};
use super::system::{enabled, systemctl};
use super::{HubLayout, closure};
use crate::output::printable;

/// The hub on this host, for a command that runs as root.
#[derive(Debug, Clone, Copy)]
pub(crate) struct LocalHub {
    pub(crate) layout: HubLayout,
}

/// The locks that keep the hub from starting during a restore.
#[derive(Default)]
pub(crate) struct RestoreLocks {
    /// With Compose, the locks of the services' databases.
    _databases: Vec<FileLock>,
    /// In the all-in-one image, the volume's lock. It is `None` if the hub is running in this
    /// container, as the hub then holds the lock itself.
    volume: Option<File>,
}

impl LocalHub {
    /// Detects the layout. Fails if this host is not a hub, or if the user is not root.
    pub(crate) fn find() -> Result<Self, Failure> {
        let layout = HubLayout::detect().ok_or_else(|| {
            failure!(
                "this host is not a hub; install the package `resources` first, or see \
                 docs/compose.md for Docker Compose"
            )
        })?;
        if rustix::process::geteuid().is_root() {
            return Ok(Self { layout });
        }
        Err(match layout {
            HubLayout::Container => failure!(
                "run the container as root, without --user; it gives each service its own user"
            ),
            HubLayout::Package | HubLayout::Compose => failure!("run this as root"),
        })
    }

    /// The name under which the hub's own tracker reports. With Compose it is unknown, as the
    /// tracker runs in another container.
    pub(crate) fn host_name(self) -> Result<Option<String>, Failure> {
        match self.layout {
            HubLayout::Package => {
                let unit = Unit::read("resources-tracker")?;
                let configured =
                    unit.and_then(|unit| unit.variable("RESOURCES_HOST").map(str::to_owned));
                Ok(configured.or_else(|| sysinfo::System::host_name().ok()))
            }
            HubLayout::Container => Ok(Some(volume::host_name())),
            HubLayout::Compose => Ok(None),
        }
    }

    /// The path of the web server's history database.
    pub(crate) fn history_file(self) -> Result<PathBuf, Failure> {
        let unit = match self.layout {
            HubLayout::Package | HubLayout::Container => Unit::read("resources-web")?,
            HubLayout::Compose => None,
        };
        let configured = unit.and_then(|unit| unit.path("RESOURCES_HISTORY"));
        Ok(configured.unwrap_or_else(|| Path::new(WEB_STATE_DIR).join("history.sqlite")))
    }

    /// The file with the broker URL for the operator's own programs on this host.
    pub(crate) fn broker_url_file(self) -> &'static Path {
        Path::new(match self.layout {
            HubLayout::Package | HubLayout::Container => BROKER_URL_FILE,
            HubLayout::Compose => container::URL_ON_HOST,
        })
    }

    /// Whether this program can stop and start the services. With Compose, only the operator can.
    pub(crate) fn controls_services(self) -> bool {
        self.layout != HubLayout::Compose
    }

    /// Stops these services. With Compose this does nothing, because the operator stops them.
    pub(crate) async fn stop_services(self, services: &[&str]) -> Result<(), Failure> {
        match self.layout {
            HubLayout::Package => systemctl("stop", services).await,
            HubLayout::Container => all_in_one::control().pause(services).await,
            HubLayout::Compose => Ok(()),
        }
    }

    /// Makes the broker refuse all hosts before the hub moves to another server. With Compose the
    /// operator must have done that in the broker's container, which is only verified here.
    pub(crate) async fn close(self, config: &BusConfig) -> Result<(), Failure> {
        if self.controls_services() {
            // Stop the hub's own tracker and two other services first. The observer would report
            // every host as offline. `resources hub serve` could add a host for the dashboard, and
            // the broker would then accept hosts again.
            self.stop_services(&[HUB_SERVICE, "resources-observer", "resources-tracker"]).await?;
            closure::begin(Path::new(TLS_DIR), config).await
        } else if closure::is_closed(Path::new(TLS_DIR)) {
            Ok(())
        } else {
            Err(failure!(
                "the broker still accepts hosts; first run `resources hub close` in its container"
            ))
        }
    }

    /// Undoes [`close`](Self::close), and starts the services even if that fails. With Compose this
    /// does nothing.
    pub(crate) async fn reopen(self) -> Result<(), Failure> {
        match self.layout {
            HubLayout::Package => {
                let prepared = prepare::package().await;
                systemctl("start", &enabled(&SERVICES).await).await.and(prepared)
            }
            HubLayout::Container => {
                let synchronized =
                    prepare::synchronize(Path::new(TLS_DIR), &read_bus_config(BROKER_URL_FILE)?)
                        .await;
                all_in_one::control().resume(&SERVICES).and(synchronized)
            }
            HubLayout::Compose => Ok(()),
        }
    }

    /// Takes the lock for reconfiguring the package's RabbitMQ. In the other layouts this fails, as
    /// they have no RabbitMQ that a command may reconfigure.
    pub(crate) fn lock_rabbitmq(self) -> Result<File, Failure> {
        match self.layout {
            HubLayout::Package => prepare::lock_preparation(),
            HubLayout::Compose => Err(failure!("with Docker Compose, .env configures the broker")),
            HubLayout::Container => Err(failure!("this hub has NATS, and no RabbitMQ")),
        }
    }

    /// Where a backup to standard output keeps its temporary copies of the hub's files. `/tmp` is
    /// avoided because it is often in memory, and a container may have space only in its volume.
    pub(crate) fn backup_work_dir(self) -> &'static Path {
        Path::new(match self.layout {
            HubLayout::Package | HubLayout::Compose => "/var/tmp",
            HubLayout::Container => volume::PATH,
        })
    }

    /// Where a restore unpacks the backup. This is on the same file system as the history database,
    /// so that this large file can be moved into place rather than copied.
    pub(crate) fn restore_work_dir(self) -> &'static Path {
        Path::new(match self.layout {
            HubLayout::Package => "/var/lib",
            HubLayout::Compose => WEB_STATE_DIR,
            HubLayout::Container => volume::PATH,
        })
    }

    /// The hub's directories, in the order in which a backup copies them.
    ///
    /// The observer's state records which alerts were already published, and a restored observer
    /// does not publish those again. That state is therefore copied before the web server's
    /// history, so that the copy of history has all those alerts.
    pub(crate) fn roots(self) -> Vec<Root> {
        let settings = match self.layout {
            HubLayout::Package | HubLayout::Container => vec![SETTINGS_DIR.into()],
            // Each of these directories is a separate volume.
            HubLayout::Compose => {
                let hub = ["hub", "nats", "tls"].map(|name| Path::new(SETTINGS_DIR).join(name));
                let dashboard =
                    Part::ALL.map(|part| Path::new(DASHBOARD_SETTINGS_DIR).join(part.name()));
                hub.into_iter().chain(dashboard).collect()
            }
        };
        let settings = settings.into_iter().map(|path| Root { path, is_state: false });
        let state = [OBSERVER_STATE_DIR, WEB_STATE_DIR]
            .map(|path| Root { path: path.into(), is_state: true });
        settings.chain(state).collect()
    }

    /// The directories that a restore replaces as a whole. The data of `resources up` replaces
    /// none, so the hub keeps its certificates, credentials and all else that such a backup lacks.
    pub(crate) fn replaced_roots(self, manifest: &Manifest) -> Vec<Root> {
        manifest.layout.map_or_else(Vec::new, |_| self.roots())
    }

    /// The files that the hub's settings refer to, which may lie outside of its
    /// [`roots`](Self::roots).
    pub(crate) fn named_files(self) -> Result<Vec<PathBuf>, Failure> {
        match self.layout {
            HubLayout::Package | HubLayout::Container => contents::files_named_by_units(),
            HubLayout::Compose => contents::files_of_project(Path::new(COMPOSE_DIR), |variable| {
                std::env::var_os(variable)
            }),
        }
    }

    /// Checks that this hub can restore the backup. A backup must be restored in the layout that it
    /// was made in, except that the package and the all-in-one image can exchange backups, as they
    /// have the same paths. Every layout takes the data of `resources up`.
    pub(crate) fn check_restorable(self, manifest: &Manifest) -> Result<(), Failure> {
        let Some(layout) = manifest.layout else { return self.check_default_history() };
        let source = layout.name();
        let reason = match (layout, self.layout) {
            (HubLayout::Package, HubLayout::Container)
                if manifest.broker != Some(BrokerKind::Nats) =>
            {
                "its hosts use another broker than the container's NATS".to_owned()
            }
            (HubLayout::Package, HubLayout::Container) => return self.check_fits_volume(manifest),
            (HubLayout::Container, HubLayout::Package) => return Ok(()),
            (from, to) if from == to => return Ok(()),
            _ => format!("this one has {}", self.layout.name()),
        };
        Err(failure!(
            "this backup is of a hub with {source}, and {reason}; restore it with {source}"
        ))
    }

    /// Rejects a hub that would not read history where a backup of `resources up` puts it.
    fn check_default_history(self) -> Result<(), Failure> {
        if self.history_file()? == Path::new(WEB_STATE_DIR).join("history.sqlite") {
            return Ok(());
        }
        Err(failure!(
            "this backup needs history in {WEB_STATE_DIR}; remove RESOURCES_HISTORY first"
        ))
    }

    /// Rejects a backup that has a file outside of the container's volume. Such a file would be
    /// lost when the container is replaced.
    fn check_fits_volume(self, manifest: &Manifest) -> Result<(), Failure> {
        let roots = self.roots();
        let fits = |path: &Path| {
            path.starts_with(DROP_IN_DIR) || roots.iter().any(|root| path.starts_with(&root.path))
        };
        let Some(outside) = manifest.entries.iter().find(|entry| !fits(&entry.path)) else {
            return Ok(());
        };
        Err(failure!(
            "{} would be outside of the container's volume; on the old hub, move it into \
             {SETTINGS_DIR} and make a new backup",
            printable(&outside.path.to_string_lossy())
        ))
    }

    /// Checks that a restore can run now, and takes the locks that it needs.
    pub(crate) fn lock_for_restore(self) -> Result<RestoreLocks, Failure> {
        match self.layout {
            HubLayout::Package if Unit::read("resources-web")?.is_none() => {
                Err(failure!("systemd is not running here; run this once it is"))
            }
            HubLayout::Compose => {
                Ok(RestoreLocks { _databases: restore::lock_databases()?, volume: None })
            }
            HubLayout::Container if !all_in_one::control().exists() => {
                Ok(RestoreLocks { _databases: Vec::new(), volume: Some(volume::lock()?) })
            }
            HubLayout::Package | HubLayout::Container => Ok(RestoreLocks::default()),
        }
    }

    /// Stages the files that were unpacked into `work_dir` next to their destinations.
    pub(crate) async fn stage(
        self,
        manifest: &Manifest,
        work_dir: &Path,
    ) -> Result<StagedFiles, Failure> {
        let skipped_dir = match self.layout {
            HubLayout::Package => None,
            HubLayout::Compose => {
                // Only this directory protects the operator's files, which the containers must read.
                let private = Path::new(COMPOSE_DIR).join("private");
                if manifest.entries.iter().any(|entry| entry.path.starts_with(&private)) {
                    create_private_dir(&private)?;
                }
                None
            }
            HubLayout::Container => {
                volume::make_directories().await?;
                // This directory marks the volume as a hub's, and a backup of `up` lacks it.
                create_dir(Path::new(TLS_DIR))?;
                Some(Path::new(DROP_IN_DIR))
            }
        };
        StagedFiles::new(manifest, work_dir, &self.replaced_roots(manifest), skipped_dir)
    }

    /// Replaces the hub's files with the staged ones, and starts the hub if this layout can.
    /// Returns the next steps for the operator.
    pub(crate) async fn restore(
        self,
        manifest: &Manifest,
        staged: StagedFiles,
        locks: &RestoreLocks,
    ) -> Result<String, Failure> {
        let is_running = locks.volume.is_none();
        let next_steps = match self.layout {
            HubLayout::Package => restore::into_package(self, manifest, staged).await?,
            HubLayout::Container => {
                restore::into_container(self, manifest, staged, is_running).await?
            }
            HubLayout::Compose => {
                staged.swap_in()?;
                "Start it with: docker compose up -d --wait\n".to_owned()
            }
        };
        let after_layout_change = match (manifest.layout, self.layout) {
            (Some(HubLayout::Container), HubLayout::Package) => {
                "Run `sudo resources setup --relay` with the address and port that the hosts use.\n"
            }
            (Some(HubLayout::Package), HubLayout::Container) => {
                "Give the container the variables of the *.env files and systemd drop-ins that you \
                 still need, and publish port 4223 for hosts that do not use the relay.\n"
            }
            _ => "",
        };
        Ok(next_steps + after_layout_change)
    }
}

/// Whether this program runs in the all-in-one image. Unlike [`LocalHub::find`], this needs no
/// root.
pub(crate) fn is_all_in_one() -> bool {
    HubLayout::detect() == Some(HubLayout::Container)
}

/// Opens the hub's RabbitMQ to other hosts, unless that would disturb other programs that use it.
pub(crate) async fn open_rabbitmq(tls_dir: &Path) -> Result<(), Failure> {
    match HubLayout::detect().filter(|_| tls_dir == Path::new(TLS_DIR)) {
        Some(HubLayout::Package) => {
            let _lock = prepare::lock_preparation()?;
            rabbitmq::open(Opening::IfUnshared).await
        }
        Some(HubLayout::Compose) => Err(failure!(
            "the broker runs without TLS; its log says why: docker compose logs rabbitmq"
        )),
        Some(HubLayout::Container) | None => Ok(()),
    }
}

//! Starts and maintains the broker's container in Docker Compose.

mod login;

use std::fs;
use std::io;
use std::os::unix::fs::{MetadataExt as _, chown};
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use resources_accounts::Secret;
use resources_core::bus::inspect::Inspector;
use resources_core::bus::{BusConfig, Protocol};
use resources_core::service::Failure;
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;

use self::login::Login;
pub(crate) use self::login::URL_ON_HOST;
use super::{flash, measures_queue, nats, rabbitmq, synchronize};
use crate::hub::address;
use crate::hub::certificate_authority::{BROKER_CERTIFICATE, TLS_DIR};
use crate::hub::credentials::rabbitmq::services::{
    delete_default_users, enable_feature_flags, prepare_queues,
};
use crate::hub::files::read;
use crate::hub::paths::{RABBITMQ_DATA, SETTINGS_DIR, TRACKER_SPOOL_DIR, read_bus_config};
use crate::hub::platform::TRACKERS;
use crate::hub::record::Record;
use crate::hub::renewal::{certify_dashboard, keep_renewing};
use crate::hub::stored_credential::StoredCredential;
use crate::hub::supervisor::{Control, Supervisor};
use crate::hub::system::{IdTable, run, write_for};
use crate::hub::variables::variable;
use crate::hub::watchdog::{OwnBroker, disk_of_broker, watch};

const NATS_PORT: u16 = 4222;

/// The tracker's user id in `docker-compose.yml`.
const TRACKER_USER: u32 = 2;

/// In a clone, `docker-compose.yml` mounts the directory `textfile` here, and a directory that came
/// with the clone at `TRACKERS`.
const TEXTFILE: &str = "/run/resources/textfile";

/// The secret with which `rabbitmqctl` signs in to the broker.
const COOKIE: &str = "/var/lib/rabbitmq/.erlang.cookie";

/// RabbitMQ accepts connections at this address once it has started.
const RABBITMQ: &str = "127.0.0.1:5672";

/// How often to check whether RabbitMQ has started, which it does not signal. The interval is
/// short, so that the hub creates the queue of measures before Compose starts the services.
const RETRY: Duration = Duration::from_millis(100);

/// A start that takes longer is reported. Compose gives up half a minute later.
const SLOW_START: Duration = Duration::from_secs(60);

/// The delay before another attempt to give RabbitMQ the hosts' credentials.
const RETRY_AFTER_FAILURE: Duration = Duration::from_secs(30);

/// The delay before `resources hub serve` is restarted, as under systemd.
const RESTART: Duration = Duration::from_secs(5);

/// The name of the broker's process in the log, and the directory of its pid file.
const BROKER: &str = "broker";
const RUNTIME_DIR: &str = "/dev/shm";

/// How long the broker may take to stop, as `stop_grace_period` in `docker-compose.yml`.
const STOP_TIMEOUT: Duration = Duration::from_secs(60);

/// Fails if `record` is that of a hub that was opened to other hosts. With the default settings,
/// it would lose its address, its ports and its retention, and might have the wrong broker.
fn check_unopened(record: &Record) -> Result<(), Failure> {
    let is_nats = record.credentials.values().any(|it| matches!(it, StoredCredential::Nats(_)));
    if record.address.is_none() && !is_nats {
        return Ok(());
    }
    Err(settings_failure!(
        "the volumes belong to a hub that was opened to other hosts, but its .env is missing; put \
         that file next to docker-compose.yml, or {}run `./open-hub.sh {}` with your former options",
        if is_nats { "choose NATS again as in .env.example, and " } else { "" },
        record.address.as_deref().unwrap_or("ADDRESS")
    ))
}

/// Replaces this process with `program`, unless that is a broker. A broker is prepared, and then
/// supervised until `stop`. `config` is called after the preparation, which may write its file.
pub(crate) async fn start(
    program: &str,
    arguments: &[String],
    config: impl FnOnce() -> Result<BusConfig, Failure>,
    stop: &CancellationToken,
) -> Result<(), Failure> {
    let mut command = Command::new(program);
    command.args(arguments);
    // The RabbitMQ image starts the broker through a script, so its name may be the first argument.
    let is = |broker: &str| program == broker || arguments.first().is_some_and(|one| one == broker);
    let is_root = rustix::process::geteuid().is_root();
    let is_flash = flash::is_on_in_container()?;
    let is_broker = if is("nats-server") {
        prepare_nats().await?;
        flash::prepare_volume(is_flash, nats::GROUP)?;
        flash::configure_nats(is_flash)?;
        // Drop root, so that the broker cannot read the CA's key.
        command.uid(IdTable::users().id(nats::GROUP)?).gid(IdTable::groups().id(nats::GROUP)?);
        true
    } else if is("rabbitmq-server") && is_root {
        // A damaged record must not keep the broker from starting.
        if !login::is_configured()
            && variable("RESOURCES_HUB_ADDRESS", "").is_empty()
            && let Err(failure) =
                check_unopened(&Record::read(Path::new(TLS_DIR)).unwrap_or_default())
        {
            let _code = resources_service::report("resources", Err(failure));
            return Err(Failure::failed(resources_service::wait_for_correction()));
        }
        prepare_rabbitmq()?;
        command.envs(rabbitmq::erlang_threads::environment());
        flash::prepare_volume(is_flash, rabbitmq::GROUP)?;
        flash::configure_rabbitmq(is_flash)?;
        if is_flash {
            command.envs(flash::rabbitmq_environment());
        }
        true
    } else {
        false
    };
    if !is_broker {
        return Err(failure!("cannot start {program}: {}", command.exec()));
    }
    prepare_services().await;
    supervise(command, is("nats-server"), config(), stop).await;
    Ok(())
}

/// Runs and maintains the broker until `stop`. Its container must outlive it, because Docker gives
/// up on a container that it cannot restart on a full disk.
async fn supervise(
    mut command: Command,
    is_nats: bool,
    config: Result<BusConfig, Failure>,
    stop: &CancellationToken,
) {
    let is_new = !Path::new(RABBITMQ_DATA).exists();
    command.process_group(0);
    let mut command = tokio::process::Command::from(command);
    let control = Control::new(Path::new(RUNTIME_DIR));
    let mut supervisor = Supervisor::new(control.clone());
    supervisor.start(BROKER, STOP_TIMEOUT, move || {
        // A broker that starts on a full disk may damage its data.
        if disk_of_broker(is_nats, 0).is_some_and(|disk| disk.is_full()) {
            return Err(io::ErrorKind::StorageFull.into());
        }
        command.spawn()
    });
    match config {
        Ok(config) => {
            let broker = OwnBroker::new(config.clone());
            let watching = watch(&broker, async || control.restart(BROKER).await);
            let maintaining = maintain(&config, is_new);
            stop.run_until_cancelled(async { tokio::join!(maintaining, watching) }).await;
        }
        Err(failure) => tracing::error!("the broker is not maintained: {failure}"),
    }
    stop.cancelled().await;
    supervisor.stop().await;
}

/// Prepares the dashboard's certificate and the tracker's directories, as the other containers
/// lack the privileges for that. Failures are only logged, so the broker always starts.
async fn prepare_services() {
    // Issue the dashboard's certificate if it is missing or due for renewal. It is missing after
    // `docker compose down -v`, which deletes the volumes but not the settings in `.env` that refer
    // to the certificate.
    let address = address::parse(variable("RESOURCES_HUB_ADDRESS", "").trim());
    if let Ok(Err(failure)) = address.map(|it| certify_dashboard(Path::new(TLS_DIR), [it])) {
        tracing::warn!("the dashboard's certificate was not renewed: {failure}");
    }
    let spool = Path::new(TRACKER_SPOOL_DIR).metadata();
    if spool.is_ok_and(|spool| spool.uid() != TRACKER_USER)
        && let Err(failure) =
            run("chown", &["-hR", &TRACKER_USER.to_string(), TRACKER_SPOOL_DIR]).await
    {
        tracing::warn!("the tracker cannot use its spool: {failure}");
    }
    // Docker creates the directory for root, so that the clone's owner could not write to it.
    if let (Ok(textfile), Ok(clone)) = (fs::metadata(TEXTFILE), fs::metadata(TRACKERS))
        && textfile.uid() == 0
        && clone.uid() != 0
        && let Err(error) = chown(TEXTFILE, Some(clone.uid()), Some(clone.gid()))
    {
        tracing::warn!("only root can write to the directory textfile: {error}");
    }
}

async fn prepare_nats() -> Result<(), Failure> {
    let settings = Path::new(SETTINGS_DIR);
    nats::make(settings, NATS_PORT, nats::GROUP)?;
    nats::make_server(settings, NATS_PORT)?;
    let own = settings.join("nats/services-url");
    synchronize(Path::new(TLS_DIR), &read_bus_config(&own)?).await?;
    let url = read(&own)?.unwrap_or_default();
    let start = url.rsplit_once('@').map_or("", |(start, _)| start);
    login::share_urls(|address| format!("{start}@{address}\n"), "nats:4222")
}

/// Writes RabbitMQ's configuration.
fn prepare_rabbitmq() -> Result<(), Failure> {
    // The first Erlang program to run creates a missing cookie. If that were `rabbitmqctl`, which
    // runs as root, the broker could not read it.
    if !Path::new(COOKIE).exists() {
        let cookie = Secret::random().map_err(Failure::failed)?;
        write_for(rabbitmq::GROUP, Path::new(COOKIE), cookie.reveal())?;
    }
    rabbitmq::unconfigure()?;
    [rabbitmq::DISK, rabbitmq::SIZE, rabbitmq::LOG]
        .into_iter()
        .try_for_each(rabbitmq::configure)?;
    rabbitmq::limit_wal()?;
    Login::open()?.configure()?;
    if let Err(failure) = rabbitmq::make_certificate() {
        tracing::warn!("the certificate of the broker was not renewed: {failure}");
    }
    let dir = Path::new(TLS_DIR).join(BROKER_CERTIFICATE);
    if ["certificate.pem", "key.pem"].iter().all(|name| dir.join(name).is_file()) {
        rabbitmq::configure(rabbitmq::TLS)?;
    } else {
        tracing::warn!("the broker starts without TLS, as it has no certificate");
    }
    Ok(())
}

/// Waits until RabbitMQ accepts connections, and says why it may not if that takes long.
async fn wait_for_rabbitmq(is_new: bool) {
    let opened = async || {
        while TcpStream::connect(RABBITMQ).await.is_err() {
            sleep(RETRY).await;
        }
    };
    if timeout(SLOW_START, opened()).await.is_err() {
        let is_full = disk_of_broker(false, 0).is_some_and(|disk| disk.is_full());
        let cause = likely_cause(is_full, is_new);
        tracing::error!("RabbitMQ has not opened its port within {SLOW_START:?}. {cause}");
        opened().await;
        tracing::info!("RabbitMQ has started after all");
    }
}

/// Why RabbitMQ does not start. It hangs without a message on the data of a newer version.
const fn likely_cause(is_disk_full: bool, is_new: bool) -> &'static str {
    if is_disk_full {
        "Its disk is full; it starts once you free some space"
    } else if is_new {
        "Unless its own messages name an invalid setting, this host lacks memory or CPU time"
    } else {
        "Unless this host is overloaded, its data is probably from a newer version, as after a \
         downgrade, or from one that is too old; start the version that last ran, or delete that \
         data: see docs/internals/brokers.md#upgrade-rabbitmq"
    }
}

/// The container's health check: the broker accepts the services' credentials.
pub(crate) async fn health(config: &BusConfig) -> Result<(), Failure> {
    Inspector::connect(config).await.map_err(Failure::failed)?.close().await;
    Ok(())
}

/// Waits for RabbitMQ to start, and gives it the hosts' credentials. With either broker, it then
/// serves the dashboard's requests about hosts, and renews the certificates daily. `is_new` says
/// that RabbitMQ had no data before this start.
pub(crate) async fn maintain(config: &BusConfig, is_new: bool) {
    let is_rabbitmq = config.url.protocol() == Some(Protocol::Amqp);
    let is_flash = flash::is_on_in_container().unwrap_or(false);
    let mut is_queue_prepared = false;
    if is_rabbitmq {
        wait_for_rabbitmq(is_new).await;
        is_queue_prepared = is_new && measures_queue::prepare_new(config, is_flash).await;
        let max_bytes = is_flash.then_some(flash::QUEUE_BYTES);
        while let Err(failure) = prepare_queues("/", max_bytes).await {
            tracing::warn!("the broker's queues are not prepared: {failure}");
            sleep(RESTART).await;
        }
        while let Err(failure) = synchronize(Path::new(TLS_DIR), config).await {
            tracing::warn!("the broker may lack the credentials of hosts: {failure}");
            sleep(RETRY_AFTER_FAILURE).await;
        }
    }
    let preparing_queue = async {
        if is_rabbitmq && !is_queue_prepared {
            measures_queue::retry(async || measures_queue::prepare(config, is_flash).await).await;
        }
    };
    let upgrading = async {
        // A new broker has no former users, and all its stable feature flags are enabled.
        if is_rabbitmq && !is_new {
            while let Err(failure) = finish_upgrade(config).await {
                tracing::warn!("RabbitMQ's users or feature flags are not updated: {failure}");
                sleep(RETRY_AFTER_FAILURE).await;
            }
        }
    };
    tokio::join!(upgrading, preparing_queue, keep_serving(), keep_renewing());
}

/// Deletes the users that the services had before, and prepares the data for the next version.
async fn finish_upgrade(config: &BusConfig) -> Result<(), Failure> {
    delete_default_users(config.url.user()).await?;
    enable_feature_flags().await
}

/// Runs `resources hub serve`, and restarts it when it exits, as the container has no systemd.
async fn keep_serving() {
    // The `docker-compose.yml` of an older release has no volume for the requests.
    if variable("RESOURCES_SETTINGS_DIR", "").is_empty() {
        return;
    }
    loop {
        let served = async {
            let mut command = tokio::process::Command::new(std::env::current_exe()?);
            command.args(["hub", "serve"]).env("RESOURCES_LOG", variable("RESOURCES_LOG", "info"));
            command.kill_on_drop(true).status().await
        };
        let reason = served.await.map_or_else(|error| error.to_string(), |end| end.to_string());
        tracing::warn!("`resources hub serve` ended ({reason}); it starts again in {RESTART:?}");
        sleep(RESTART).await;
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_volumes_of_an_opened_hub_need_its_settings() {
        let check = |record| check_unopened(&serde_json::from_value(record).unwrap());
        assert!(check(json!({})).is_ok());
        let opened = check(json!({"address": "hub.example.com"})).unwrap_err().to_string();
        assert!(opened.contains("or run `./open-hub.sh hub.example.com`"), "{opened}");
        let login = json!({"broker": "nats", "password_hash": "", "subject": ""});
        let by_hand = check(json!({"logins": {"db": login}})).unwrap_err().to_string();
        assert!(by_hand.contains("choose NATS again") && by_hand.contains("ADDRESS"), "{by_hand}");
    }

    #[test]
    fn a_hub_with_hosts_on_rabbitmq_needs_no_settings() {
        let rights = json!({"configure": "", "write": "", "read": ""});
        let login =
            json!({"broker": "rabbitmq", "password_hash": "", "rights": rights, "topics": []});
        check_unopened(&serde_json::from_value(json!({"logins": {"db": login}})).unwrap()).unwrap();
    }
}

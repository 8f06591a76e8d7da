//! Prepares the all-in-one container's only volume, `/data`. The image has symbolic links from the
//! package's directories into it.

use std::fs::{self, File, Permissions, TryLockError};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, chown};
use std::path::{Path, PathBuf};

use resources_core::service::Failure;
use resources_model::contract::HostName;
use resources_service::private;

use super::parts::{PARTS, RUNTIME_DIR};
use crate::hub::certificate_authority::{TLS_DIR, is_public_suffix};
use crate::hub::files::{
    cannot_write, create_dir, create_shared_dir, delete, list, name, read, write,
};
use crate::hub::paths::{BROKER_URL_FILE, SETTINGS_DIR, read_bus_config};
use crate::hub::prepare::{flash, nats, synchronize, use_own_nats};
use crate::hub::record::{Record, RecordEditor};
use crate::hub::renewal::certify_dashboard;
use crate::hub::system::{IdTable, run, write_for};
use crate::hub::variables::{set_variables, value_in, variable};

pub(crate) const PATH: &str = "/data";

/// The names that the dashboard's certificate always has.
pub(super) const LOCAL_NAMES: [&str; 2] = ["localhost", "127.0.0.1"];

pub(super) const HOST: &str = "RESOURCES_HOST";

/// The file that stores the hub's host name, as in the package. The container's own hostname is
/// unsuitable because it changes whenever the container is replaced.
const TRACKER_SETTINGS: &str = "/etc/resources/tracker.env";

/// The package's list of the settings' directories and files, with their groups.
const PERMISSIONS: &str = include_str!("../../../../deploy/packages/resources.tmpfiles");

/// The example settings files.
const EXAMPLES: [(&str, &str); 4] = [
    ("checks.toml", include_str!("../../../../deploy/packages/checks.toml")),
    ("hosts.toml", include_str!("../../../../deploy/packages/hosts.toml")),
    ("rules.toml", include_str!("../../../../deploy/packages/rules.toml")),
    ("status.toml", include_str!("../../../../deploy/packages/status.toml")),
];

/// Takes a lock that prevents other containers from running a hub on this volume.
pub(crate) fn lock() -> Result<File, Failure> {
    let path = Path::new(PATH).join("lock");
    let file = File::create(&path).map_err(|error| cannot_write(&path, &error))?;
    set_mode(&path, 0o600)?;
    file.try_lock().map(|()| file).map_err(|error| match error {
        TryLockError::WouldBlock => {
            failure!("another container runs a hub on this volume; stop it first")
        }
        TryLockError::Error(error) => cannot_write(&path, &error),
    })
}

/// The name under which the hub appears in its own dashboard.
pub(crate) fn host_name() -> String {
    let settings = read(Path::new(TRACKER_SETTINGS)).ok().flatten().unwrap_or_default();
    value_in(&settings, HOST).unwrap_or("hub").to_owned()
}

/// Creates the state directory of each process, and corrects its owner if the volume was copied
/// without owners.
pub(crate) async fn make_directories() -> Result<(), Failure> {
    let volume = Path::new(PATH);
    let directories = PARTS.iter().filter_map(|part| part.state_directory().read_link().ok());
    if !Path::new(TLS_DIR).exists() {
        check_unused(directories)?;
    }
    let mode = volume.metadata().map_err(|error| cannot_write(volume, &error))?.mode();
    // Services must be able to traverse the volume, but not to replace each other's directories.
    set_mode(volume, (mode | 0o001) & !0o002)?;
    create_dir(&volume.join("config"))?;
    for part in PARTS {
        let Ok(directory) = part.state_directory().read_link() else { continue };
        create_dir(&directory)?;
        set_mode(&directory, 0o700)?;
        let user = IdTable::users().id(part.user)?;
        if directory.metadata().is_ok_and(|found| found.uid() != user) {
            let owner = format!("{0}:{0}", part.user);
            run("chown", &["-hR", &owner, &directory.to_string_lossy()]).await?;
        }
    }
    Ok(())
}

/// Rejects a new volume that already has files in these directories. The volume may be a network
/// share in which a directory such as `web` holds unrelated files, and the hub must not change
/// their owner.
fn check_unused(mut directories: impl Iterator<Item = PathBuf>) -> Result<(), Failure> {
    let has_files = |directory: &PathBuf| list(directory).is_ok_and(|files| !files.is_empty());
    directories.find(has_files).map_or(Ok(()), |directory| {
        Err(settings_failure!(
            "{} has files that do not belong to a hub; mount a new, empty directory at {PATH}",
            directory.display()
        ))
    })
}

/// Creates all files that the container's processes need to start. `address` is the dashboard's
/// hostname or IP address, if it is known.
pub(super) async fn prepare(address: Option<&str>) -> Result<(), Failure> {
    let is_flash = flash::is_on_in_container()?;
    if is_flash {
        flash::check_tmpfs()?;
    }
    make_directories().await?;
    // Delete the copy of the databases that an interrupted backup or restore has left.
    for path in list(Path::new(PATH))? {
        if name(&path).starts_with(".resources-") && name(&path).ends_with(".new") {
            delete(&path)?;
        }
    }
    prepare_settings()?;
    let tls_dir = Path::new(TLS_DIR);
    let is_set_up = Path::new(BROKER_URL_FILE).exists();
    use_own_nats()?;
    flash::prepare_volume(is_flash, nats::GROUP)?;
    flash::configure_nats(is_flash)?;
    synchronize(tls_dir, &read_bus_config(BROKER_URL_FILE)?).await?;
    // Choose the names for the dashboard's certificate. Leave out the container's hostname, or each
    // new container would change the certificate that browsers have accepted. Include the address
    // from `hub.json`, which hosts still use after a hub was moved here from a package
    // installation.
    let former = Record::read(tls_dir)?.address.filter(|name| !is_public_suffix(name));
    let names = LOCAL_NAMES.into_iter().chain(address).map(str::to_owned).chain(former);
    match certify_dashboard(tls_dir, names) {
        // A hub that is already set up must start even on a full disk.
        Err(failure) if is_set_up => tracing::warn!("the certificate was not renewed: {failure}"),
        Err(failure) => return Err(failure),
        Ok(_) => {}
    }
    let mut editor = RecordEditor::open(tls_dir)?;
    // In the container, the web server always relays connections to the broker. Record that,
    // because `resources setup` reads it if the hub is later moved to a package installation.
    editor.record.relay = true;
    // Forget the paths of the operator's own certificate and key. If the hub was moved here from a
    // package installation, they refer to files on the old server.
    editor.record.operator_certificate = None;
    editor.store()?;
    prepare_runtime()
}

fn prepare_settings() -> Result<(), Failure> {
    for (name, text) in EXAMPLES {
        let file = Path::new(SETTINGS_DIR).join(name);
        if file.symlink_metadata().is_err() {
            write(&file, text, 0o640)?;
        }
    }
    let host = HostName::new(variable(HOST, &host_name()).trim())
        .map_err(|error| settings_failure!("{HOST}: {error}"))?;
    set_variables(Path::new(TRACKER_SETTINGS), &[(HOST, Some(host.to_string()))])?;
    let groups = IdTable::groups();
    set_permissions(PERMISSIONS, |group| groups.id(group))
}

/// Applies the lines of a `tmpfiles.d` file as systemd would, for the kinds that the package has.
fn set_permissions(
    tmpfiles: &str,
    id_of: impl Fn(&str) -> Result<u32, Failure>,
) -> Result<(), Failure> {
    for line in tmpfiles.lines() {
        match line.split_whitespace().collect::<Vec<_>>()[..] {
            ["d", path, "2770", _, group] => {
                create_shared_dir(Path::new(path), id_of(group)?)?;
                set_mode(Path::new(path), 0o2770)?;
            }
            // A file that is mounted read-only keeps its permissions.
            ["z!", path, "0640", _, group] if chown(path, None, Some(id_of(group)?)).is_ok() => {
                set_mode(Path::new(path), 0o640).ok();
            }
            // A backup of the package brings such files, with their secrets.
            ["z!", pattern, "0600", ..] if let Some((dir, ending)) = pattern.split_once("/*") => {
                let files = list(Path::new(dir))?;
                files
                    .iter()
                    .filter(|it| name(it).ends_with(ending))
                    .for_each(|it| private::restrict(it));
            }
            _ => {}
        }
    }
    Ok(())
}

fn prepare_runtime() -> Result<(), Failure> {
    delete(Path::new(RUNTIME_DIR))?;
    let url = read(Path::new(BROKER_URL_FILE))?.unwrap_or_default();
    for part in PARTS {
        let directory = part.runtime_directory();
        create_dir(&directory)?;
        part.url_file().map_or(Ok(()), |file| write_for(part.user, &file, &url))?;
        chown(&directory, Some(IdTable::users().id(part.user)?), None)
            .map_err(|error| cannot_write(&directory, &error))?;
    }
    Ok(())
}

fn set_mode(path: &Path, mode: u32) -> Result<(), Failure> {
    fs::set_permissions(path, Permissions::from_mode(mode))
        .map_err(|error| cannot_write(path, &error))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_settings_file_is_closed_to_all_but_the_group_of_its_service() {
        let volume = tempfile::tempdir().unwrap();
        let files = EXAMPLES.map(|(name, _)| volume.path().join(name));
        let variables = volume.path().join("observer.env");
        files.iter().chain([&variables]).for_each(|file| write(file, "", 0o666).unwrap());
        let tmpfiles = PERMISSIONS.replace(SETTINGS_DIR, volume.path().to_str().unwrap());
        let image = include_str!("../../../../Dockerfile");
        set_permissions(&tmpfiles, |group| {
            let name = group.trim_start_matches("resources-");
            let is_added =
                image.contains(&format!(" {name}:")) || image.contains(&format!("add {group} "));
            assert!(is_added, "the image lacks the group {group}");
            Ok(rustix::process::getegid().as_raw())
        })
        .unwrap();
        assert_eq!(files.map(|file| file.metadata().unwrap().mode() & 0o777), [0o640; 4]);
        assert_eq!(variables.metadata().unwrap().mode() & 0o777, 0o600);
    }

    #[test]
    fn a_directory_with_foreign_files_is_refused() {
        let volume = tempfile::tempdir().unwrap();
        let directories = ["nats", "web"].map(|name| volume.path().join(name));
        fs::create_dir(&directories[1]).unwrap();
        assert!(check_unused(directories.iter().cloned()).is_ok());
        fs::write(directories[1].join("index.html"), "").unwrap();
        let rejection = check_unused(directories.into_iter()).unwrap_err().to_string();
        assert!(rejection.contains("web has files"), "{rejection}");
    }
}

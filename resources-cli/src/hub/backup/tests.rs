use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::Path;

use resources_core::service::Failure;
use tempfile::TempDir;

use super::contents::Root;
use super::progress::Counter;
use super::staging::StagedFiles;
use super::*;
use crate::hub::files::{list, name};
use crate::hub::layout::LocalHub;

/// A hub in a temporary directory. Its rules file is a link to a file outside of its settings.
struct Hub(TempDir);

impl Hub {
    fn new() -> Self {
        let hub = Self(tempfile::tempdir().unwrap());
        for dir in ["etc/tls", "state", "elsewhere"] {
            fs::create_dir_all(hub.path(dir)).unwrap();
        }
        for file in ["etc/tls/key", "etc/tls/lock", "elsewhere/rules", "state/history.lock"] {
            fs::write(hub.path(file), file).unwrap();
        }
        hub.set_mode("etc/tls", 0o2750);
        hub.set_mode("etc/tls/key", 0o640);
        symlink("../elsewhere/rules", hub.path("etc/rules")).unwrap();
        hub
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.path().canonicalize().unwrap().join(name)
    }

    fn set_mode(&self, name: &str, mode: u32) {
        fs::set_permissions(self.path(name), Permissions::from_mode(mode)).unwrap();
    }

    fn mode(&self, name: &str) -> u32 {
        self.path(name).metadata().unwrap().permissions().mode() & 0o7777
    }

    fn names(&self, dir: &str) -> Vec<String> {
        list(&self.path(dir)).unwrap().iter().map(|path| name(path).into_owned()).collect()
    }

    fn text(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).unwrap()
    }

    fn roots(&self) -> [Root; 2] {
        [("etc", false), ("state", true)]
            .map(|(name, is_state)| Root { path: self.path(name), is_state })
    }

    fn manifest(&self) -> Manifest {
        let entries = contents::entries(&self.roots(), &[self.path("etc/rules")]).unwrap();
        let layout = Some(HubLayout::Package);
        Manifest { made_ms: 1, layout, broker: None, host: None, authority: None, entries }
    }

    fn backup(&self, made_by: (u32, &str)) -> Vec<u8> {
        let (manifest, work, mut file) =
            (self.manifest(), tempfile::tempdir().unwrap(), Vec::new());
        contents::copy(&manifest, work.path()).unwrap();
        archive::write_as(made_by, &manifest, work.path(), &mut file, &Counter::default()).unwrap();
        file
    }

    fn stage(&self, file: &[u8]) -> Result<StagedFiles, Failure> {
        let work = tempfile::tempdir().unwrap();
        StagedFiles::new(
            &archive::read(file, work.path(), |_| Ok(()))?,
            work.path(),
            &self.roots(),
            None,
        )
    }
}

const OWN: (u32, &str) = (FORMAT, VERSION);

#[test]
fn a_restored_hub_has_the_files_of_the_backup_and_no_others() {
    let hub = Hub::new();
    let file = hub.backup(OWN);
    fs::remove_dir_all(hub.path("elsewhere")).unwrap();
    fs::write(hub.path("etc/tls/key"), "later").unwrap();
    fs::write(hub.path("state/history-wal"), "later").unwrap();
    hub.set_mode("etc/tls/key", 0o666);

    hub.stage(&file).unwrap().swap_in().unwrap();
    assert_eq!(hub.names("etc"), [".replaced", "rules", "tls"]);
    assert_eq!(
        (hub.names("etc/tls"), hub.names("state")),
        (vec!["key".into()], vec![".replaced".into()])
    );
    assert_eq!(hub.text("etc/tls/key"), "etc/tls/key");
    assert_eq!((hub.mode("etc/tls"), hub.mode("etc/tls/key")), (0o2750, 0o640));
    assert!(hub.path("etc/rules").is_symlink() && hub.text("etc/rules") == "elsewhere/rules");
    assert_eq!(
        (hub.text("etc/.replaced/tls/key"), hub.mode("etc/.replaced")),
        ("later".into(), 0o700)
    );
    assert!(
        hub.manifest()
            .entries
            .iter()
            .all(|entry| !entry.path.starts_with(hub.path("etc/.replaced")))
    );
}

#[test]
fn a_backup_lacks_the_key_that_an_older_version_stored_for_browsers() {
    let hub = Hub::new();
    let before = hub.manifest();
    fs::write(hub.path("etc/tls/dashboard-authority-key.pem"), "key").unwrap();
    assert_eq!(hub.manifest(), before);
}

#[test]
fn a_backup_moves_only_between_the_container_and_the_package_with_nats() {
    use BrokerKind::{Nats, RabbitMq};
    use HubLayout::{Compose, Container, Package};

    let base = Hub::new().manifest();
    let rejection = |from, broker, file: &str, to| {
        let entries = vec![Entry { path: file.into(), ..base.entries[0].clone() }];
        let manifest = Manifest { layout: Some(from), broker, entries, ..base.clone() };
        LocalHub { layout: to }.check_restorable(&manifest).err().map(|failure| failure.to_string())
    };
    let rules = "/etc/resources/rules.toml";
    for (from, file, to) in [
        (Container, rules, Container),
        (Container, rules, Package),
        (Package, "/var/lib/resources-web/history.sqlite", Container),
        (Package, "/etc/systemd/system/resources-web.service.d/setup.conf", Container),
        (Package, "/srv/token", Package),
    ] {
        assert_eq!(rejection(from, Some(Nats), file, to), None);
    }
    for (from, broker, file, to, reason) in [
        (Package, Some(RabbitMq), rules, Container, "another broker"),
        (Package, None, rules, Container, "another broker"),
        (Package, Some(Nats), "/srv/token", Container, "/srv/token would be outside"),
        (Compose, None, rules, Container, "restore it with Docker Compose"),
        (Compose, None, rules, Package, "restore it with Docker Compose"),
        (Container, Some(Nats), rules, Compose, "restore it with the all-in-one image"),
    ] {
        assert!(rejection(from, broker, file, to).unwrap().contains(reason), "{reason}");
    }
}

#[test]
fn the_data_of_up_replaces_only_its_own_files_of_a_hub() {
    let (hub, up, work) = (Hub::new(), tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let (web, rules) = ("var/lib/resources-web", "etc/resources/settings/rules");
    fs::create_dir_all(up.path().join("settings/rules")).unwrap();
    for name in ["h.db", "h.db.login-required", "settings/rules/rules.toml"] {
        fs::write(up.path().join(name), "of up").unwrap();
    }
    let records = ["pages.json", "status.json", "status.acme.json"];
    for name in records {
        fs::write(up.path().join(format!("h.{name}")), name).unwrap();
    }
    drop(resources_accounts::Users::open(&up.path().join("users.sqlite")).unwrap());
    fs::create_dir_all(hub.path(web)).unwrap();
    for name in ["history.sqlite", "history.sqlite-wal", "users.sqlite"] {
        fs::write(hub.path(web).join(name), "of the hub").unwrap();
    }
    let closed = hub.path(web).join("history.closed-pages");
    fs::write(&closed, r#"{"names":["hub"]}"#).unwrap();
    fs::write(up.path().join("h.closed-pages"), r#"{"names":["up"]}"#).unwrap();
    let (manifest, mut file) = (standalone::manifest(&up.path().join("h.db")).unwrap(), Vec::new());
    contents::copy(&manifest, work.path()).unwrap();
    archive::write(&manifest, work.path(), &mut file, &Counter::default()).unwrap();

    let mut manifest = archive::read(&file[..], work.path(), |_| Ok(())).unwrap();
    let compose = LocalHub { layout: HubLayout::Compose };
    compose.check_restorable(&manifest).unwrap();
    for entry in &mut manifest.entries {
        entry.path = hub.path(&entry.path.to_str().unwrap()[1..]);
    }
    standalone::keep_pages_closed(&mut manifest, work.path(), &hub.path("")).unwrap();
    let roots = compose.replaced_roots(&manifest);
    assert!(roots.is_empty(), "certificates and credentials stay");
    StagedFiles::new(&manifest, work.path(), &roots, None).unwrap().swap_in().unwrap();
    assert_eq!(hub.text(&format!("{web}/history.sqlite")), "of up");
    assert_eq!(records.map(|name| hub.text(&format!("{web}/history.{name}"))), records);
    assert_eq!(hub.text(&format!("{web}/users.sqlite")), "of the hub");
    assert_eq!(fs::read_to_string(closed).unwrap(), r#"{"names":["hub","up"],"doubt":null}"#);
    assert!(!hub.path(web).join("history.sqlite-wal").exists());
    assert_eq!(hub.mode(&format!("{rules}/rules.toml")), 0o660);
}

#[test]
fn a_link_of_another_program_is_not_replaced() {
    let hub = Hub::new();
    let file = hub.backup(OWN);
    fs::rename(hub.path("elsewhere/rules"), hub.path("elsewhere/renewed")).unwrap();
    symlink("renewed", hub.path("elsewhere/rules")).unwrap();
    hub.stage(&file).unwrap().swap_in().unwrap();
    assert!(hub.path("elsewhere/rules").is_symlink());
}

#[test]
fn files_that_are_not_swapped_in_leave_no_trace() {
    let hub = Hub::new();
    let all = || ["etc", "state", "elsewhere"].map(|dir| hub.names(dir));
    let before = all();
    drop(hub.stage(&hub.backup(OWN)).unwrap());
    assert_eq!(all(), before);

    let mut manifest = hub.manifest();
    manifest.entries[0].owner = Some(Owner { user: "0".into(), group: "no-such-group".into() });
    let error = StagedFiles::new(&manifest, Path::new("/nowhere"), &hub.roots(), None).unwrap_err();
    assert!(error.to_string().contains("no-such-group"), "{error}");
    assert_eq!(all(), before);
}

#[test]
fn a_backup_with_any_byte_changed_or_missing_is_refused() {
    // The gzip header has bytes that do not affect the content, such as a timestamp.
    const HEAD_BYTES: usize = 10;
    let hub = Hub::new();
    let (file, work) = (hub.backup(OWN), tempfile::tempdir().unwrap());
    let read = |file: &[u8]| archive::read(file, work.path(), |_| Ok(()));
    let whole = read(&file).unwrap();
    let mut random = fastrand::Rng::with_seed(1);
    let positions: Vec<_> = (0..40).map(|_| random.usize(HEAD_BYTES..file.len())).collect();
    for at in positions.into_iter().chain([file.len() - 1]) {
        assert!(read(&file[..at]).is_err(), "cut at {at}");
        let mut changed = file.clone();
        changed[at] ^= random.u8(1..);
        // Some changes, such as in a block's padding, leave the content intact.
        if let Ok(manifest) = read(&changed) {
            let is_same = |(entry, copy): (&Entry, String)| {
                fs::read(&entry.path).unwrap() == fs::read(work.path().join(copy)).unwrap()
            };
            assert!(manifest == whole && manifest.files().all(is_same), "changed at {at}");
        }
    }
    assert!(read(b"rules = 1").unwrap_err().to_string().contains("not a Resources backup"));
}

#[test]
fn a_backup_whose_writer_failed_is_refused() {
    let hub = Hub::new();
    let (manifest, work, mut file) = (hub.manifest(), tempfile::tempdir().unwrap(), Vec::new());
    archive::write(&manifest, work.path(), &mut file, &Counter::default()).unwrap_err();
    let error = hub.stage(&file).unwrap_err().to_string();
    assert!(error.contains("damaged") && error.contains("key is missing"), "{error}");
}

#[test]
fn only_a_newer_backup_is_refused() {
    let hub = Hub::new();
    for made_by in [(FORMAT + 1, VERSION), (FORMAT, "1000.0.0-rc.1")] {
        let error = hub.stage(&hub.backup(made_by)).unwrap_err().to_string();
        assert!(error.contains("upgrade this hub first"), "{error}");
    }
    hub.stage(&hub.backup((FORMAT, "0.1.1000"))).unwrap();
}

#[test]
fn a_database_without_its_header_fails_the_backup() {
    let (hub, work) = (Hub::new(), tempfile::tempdir().unwrap());
    fs::write(hub.path("state/history.sqlite"), [0; 4096]).unwrap();
    let error = contents::copy(&hub.manifest(), work.path()).unwrap_err().to_string();
    assert!(error.contains("history.sqlite") && error.contains("damaged"), "{error}");
}

#[test]
fn a_backup_has_the_settings_and_logs_of_the_dashboard_and_none_of_its_requests() {
    let hub = Hub::new();
    for part in ["rules", "checks", "machines"] {
        fs::create_dir_all(hub.path(&format!("etc/settings/{part}"))).unwrap();
        for file in [".desk", ".state", ".ask-1"] {
            fs::write(hub.path(&format!("etc/settings/{part}/{file}")), file).unwrap();
        }
    }
    hub.set_mode("etc/settings/rules", 0o2770);
    for file in ["etc/settings/rules/rules.toml", "etc/settings/rules/changes.json"] {
        fs::write(hub.path(file), file).unwrap();
    }
    symlink(hub.path("etc/tls/key"), hub.path("etc/settings/checks/checks.toml")).unwrap();

    hub.stage(&hub.backup(OWN)).unwrap().swap_in().unwrap();
    assert_eq!(hub.names("etc/settings/rules"), ["changes.json", "rules.toml"]);
    assert_eq!(hub.text("etc/settings/rules/rules.toml"), "etc/settings/rules/rules.toml");
    let modes = ["etc/settings/rules", "etc/settings/rules/rules.toml"].map(|name| hub.mode(name));
    assert_eq!(modes, [0o2770, 0o660]);
    assert!(hub.names("etc/settings/checks").is_empty());
    assert!(hub.names("etc/settings/machines").is_empty());
}

#[test]
fn a_file_of_the_dashboard_that_becomes_a_link_is_not_followed() {
    let (hub, work) = (Hub::new(), tempfile::tempdir().unwrap());
    let file = hub.path("etc/settings/rules/rules.toml");
    fs::create_dir_all(file.parent().unwrap()).unwrap();
    fs::write(&file, "").unwrap();
    let manifest = hub.manifest();
    fs::remove_file(&file).unwrap();
    symlink(hub.path("etc/tls/key"), &file).unwrap();
    let error = contents::copy(&manifest, work.path()).unwrap_err().to_string();
    assert!(error.contains("rules.toml"), "{error}");
}

#[test]
fn a_compose_backup_has_the_logos_that_the_status_file_names() {
    let directory = TempDir::new().unwrap();
    let project = directory.path().canonicalize().unwrap();
    let [status, logo, other] = ["status.toml", "logo.png", "a.png"].map(|name| project.join(name));
    fs::create_dir(project.join("tls")).unwrap();
    fs::write(&status, "logo = { file = 'logo.png' }\npage.a.logo.file = 'a.png'").unwrap();
    fs::write(&logo, "").unwrap();
    fs::write(&other, "").unwrap();
    let environment = |name: &str| (name == "RESOURCES_STATUS_FILE").then(|| "status.toml".into());
    let files = contents::files_of_project(&project, environment).unwrap();
    assert!([status, logo, other].iter().all(|it| files.contains(it)), "{files:?}");
}

#[test]
fn a_mount_directly_in_a_root_is_refused() {
    let dir = tempfile::tempdir().unwrap();
    let root = dir.path().canonicalize().unwrap();
    let check = |below: &str| {
        let mounts = format!("36 35 98:0 / {}{below} rw - ext4 /dev/sda rw\n", root.display());
        staging::check_unmounted(&root, &mounts).map_err(|failure| failure.to_string())
    };
    assert!(check("").is_ok() && check("/tls/own.pem").is_ok());
    assert!(check("/rules.toml").unwrap_err().contains("rules.toml is a mount"));
}

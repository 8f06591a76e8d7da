//! Reports whether a package upgrade requires a reboot.

use std::time::Duration;

use resources_model::contract::{Item, ItemState};

use crate::lists::{Collector, Description, Host, ReadError};

#[derive(Default)]
pub(super) struct Reboot;

impl Collector for Reboot {
    fn describe(&self) -> Description {
        Description {
            kind: "reboot",
            title: "Pending reboots",
            item_title: "Reboot",
            help: "Whether a Debian or Ubuntu package requires a reboot, from \
                   `/run/reboot-required`. On Debian, a new kernel is only reported if \
                   `unattended-upgrades` is installed.",
            period: Duration::from_secs(60),
            columns: &[],
            states: &[(ItemState::Warning, "a package asks for a reboot")],
            examples: &["required"],
        }
    }

    fn investigate(&self, _: &Item) -> Option<String> {
        Some("cat /run/reboot-required.pkgs".to_owned())
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        let item = Item::new("required");
        let since_ms = match host.modified_ms("/run/reboot-required") {
            // Only Debian and its derivatives write the file, so elsewhere its absence means
            // nothing.
            Err(ReadError::Absent) if host.path("/etc/debian_version").exists() => {
                return Ok(vec![
                    item.with_state(ItemState::Ok).with_text("no package asks for a reboot"),
                ]);
            }
            other => other?,
        };
        let mut text = String::from("a reboot is required");
        // A package appends its name at each upgrade, so the file has duplicates.
        let lines = host.text("/run/reboot-required.pkgs").unwrap_or_default();
        let mut packages = Vec::new();
        for package in lines.split_whitespace().take(Item::MAX_TEXT) {
            if !packages.contains(&package) {
                text.push_str(if packages.is_empty() { " by " } else { ", " });
                text.push_str(package);
                packages.push(package);
            }
        }
        let mut item = item
            .with_state(ItemState::Warning)
            .with_problem("after an upgrade", 0)
            .with_text(&text);
        item.since_ms = Some(since_ms);
        Ok(vec![item])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_file_of_debian_is_a_warning_that_names_each_package_once() {
        let (_root, mut host) = Host::with_files(&[]);
        assert_eq!(Reboot.read(&mut host), Err(ReadError::Absent));
        host.write("/etc/debian_version", "13.1");
        assert_eq!(Reboot.read(&mut host).unwrap()[0].state, Some(ItemState::Ok));
        host.write("/run/reboot-required", "");
        assert_eq!(Reboot.read(&mut host).unwrap()[0].text, Some("a reboot is required".into()));
        host.write("/run/reboot-required.pkgs", "libc6\ndbus\nlibc6\n");
        let item = Reboot.read(&mut host).unwrap().remove(0);
        assert_eq!(item.text, Some("a reboot is required by libc6, dbus".into()));
        assert_eq!((item.state, item.since_ms.is_some()), (Some(ItemState::Warning), true));
    }
}

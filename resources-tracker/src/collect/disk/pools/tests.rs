use std::fmt::Write as _;

use resources_model::contract::{Column, List};

use super::*;
use crate::collect::disk::mounts;

/// Datasets by name, with their used and free bytes. Each is mounted at its name, and `tank/os` at
/// `/`.
type Datasets = [(String, u64, u64)];

fn datasets(some: &[(&str, u64, u64)]) -> Vec<(String, u64, u64)> {
    some.iter().map(|(name, used, free)| ((*name).to_owned(), *used, *free)).collect()
}

fn thirty(free: u64) -> Vec<(String, u64, u64)> {
    (0..30).map(|number| (format!("tank/{number}"), 1000 + number, free)).collect()
}

fn inspection(size: f64, free: f64) -> List {
    let mut list = List::new("zpool", 600_000);
    list.columns = vec![Column::new("size", ""), Column::new("free", "")];
    list.items = vec![Item::new("tank").with_value(size).with_value(free)];
    list
}

struct Rig(tempfile::TempDir, Pools);

impl Rig {
    fn new(list: Option<&List>) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let pools = Pools::new(Some(dir.path().to_owned()));
        let rig = Self(dir, pools);
        list.inspect(|list| rig.write(list));
        rig
    }

    fn write(&self, list: &List) {
        std::fs::write(self.0.path().join("zpool.json"), serde_json::to_vec(list).unwrap())
            .unwrap();
    }

    /// The disks of a sample, as `name percentage`.
    fn disks(&mut self, datasets: &Datasets) -> Vec<String> {
        self.filtered(datasets, &NameFilter::default())
    }

    fn filtered(&mut self, datasets: &Datasets, filter: &NameFilter) -> Vec<String> {
        let (mut table, mut disks) = (String::new(), Vec::new());
        for (id, (name, used, free)) in (10..).zip(datasets) {
            let mount_point = format!("/{}", name.replace("tank/os", "").replace('/', "-"));
            let (id, parent) = if mount_point == "/" { (1, 0) } else { (id, 1) };
            writeln!(table, "{id} {parent} 0:{id} / {mount_point} rw - zfs {name} rw").unwrap();
            let (mount_point, total_bytes) = (mount_point.into(), used + free);
            disks.push(Disk { mount_point, total_bytes, used_bytes: *used, inodes: None });
        }
        disks.retain(|disk| filter.admits(&disk.mount_point));
        let table = mounts::parse(table.as_bytes());
        self.1.set_mounts(&mounts::select(&table, None, filter), &table);
        self.1.read = None;
        self.1.apply(&mut disks, filter, Instant::now());
        disks.iter().map(|disk| format!("{} {:.0}", disk.mount_point, disk.percentage())).collect()
    }
}

#[test]
fn a_pool_full_of_zvols_is_a_full_disk_also_after_the_inspector_fails() {
    let mut rig = Rig::new(Some(&inspection(1000.0, 50.0)));
    assert_eq!(rig.disks(&datasets(&[("tank", 30, 50)])), ["/tank 95"]);
    assert_eq!(rig.disks(&[]), ["/tank (pool) 95"], "without a mount");
    rig.write(&inspection(0.0, 0.0).with_error("it hangs"));
    assert_eq!(rig.disks(&datasets(&[("tank", 30, 40)])), ["/tank 96"]);
    assert!(rig.disks(&[]).is_empty(), "its use is unknown");
}

#[test]
fn thirty_datasets_of_a_full_pool_are_one_full_disk() {
    let with_root = [thirty(10), datasets(&[("tank", 1, 10)])].concat();
    let list = inspection(40_000.0, 10.0);
    assert_eq!(Rig::new(None).disks(&with_root), ["/tank 100"]);
    assert_eq!(Rig::new(Some(&list)).disks(&with_root), ["/tank 100"]);
    assert_eq!(Rig::new(None).disks(&thirty(10)), ["/tank-29 99"]);
    assert_eq!(Rig::new(Some(&list)).disks(&thirty(10)), ["/tank (pool) 100"]);
}

#[test]
fn datasets_keep_their_numbers_unless_they_repeat_the_alert_of_their_pool() {
    let disks = |free| {
        let own = [("tank/big", 900, free), ("tank/quota", 95, 5), ("tank/small", 5, free)];
        Rig::new(None).disks(&datasets(&[&own[..], &[("tank", 0, free), ("usb", 99, 1)]].concat()))
    };
    let (quota, usb) = ("/tank-quota 95", "/usb 99");
    assert_eq!(disks(1000), ["/tank-big 47", quota, "/tank-small 0", "/tank 50", usb]);
    assert_eq!(disks(45), [quota, "/tank-small 10", "/tank 96", usb]);
}

#[test]
fn the_volumes_of_a_container_stay_as_they_are() {
    let volumes = datasets(&[("tank/a", 99, 1), ("tank/b", 920, 80)]);
    assert_eq!(Rig::new(None).disks(&volumes), ["/tank-a 99", "/tank-b 92"]);
}

#[test]
fn a_full_pool_leaves_the_root_and_included_datasets_and_all_if_its_disk_is_excluded() {
    let all =
        datasets(&[("tank/os", 80, 20), ("tank/a", 180, 20), ("tank/b", 380, 20), ("tank", 0, 20)]);
    let disks = |datasets, include: &str, exclude: &str| {
        let filter = NameFilter::new(&[include.into()], &[exclude.into()]).unwrap();
        Rig::new(Some(&inspection(1000.0, 20.0))).filtered(datasets, &filter)
    };
    let (root, a, b, pool) = ("/ 80", "/tank-a 90", "/tank-b 95", "/tank 98");
    assert_eq!(disks(&all, "", ""), [root, pool]);
    assert_eq!(disks(&all, "/**", ""), [root, a, b, pool]);
    assert_eq!(disks(&all, "", "/tank"), [root, a, b]);
    assert_eq!(disks(&all[..3], "", "/tank (pool)"), [root, a, b]);
}

//! Tests the example collector in `docs/reference/writing-a-collector.md`.

mod open_files;

use crate::lists::{Collector as _, Host};

#[test]
fn the_manual_shows_a_collector_that_works() {
    let page = include_str!("../../docs/reference/writing-a-collector.md");
    assert!(
        page.contains(include_str!("manual/open_files.rs")),
        "docs/reference/writing-a-collector.md differs"
    );
    let (_root, mut host) = Host::with_files(&[("/proc/sys/fs/file-nr", "1504\t0\t9000\n")]);
    let mut list = open_files::OpenFiles.describe().list();
    list.items = open_files::OpenFiles.read(&mut host).unwrap();
    list.validate().unwrap();
    assert_eq!(list.items[0].values, [Some(1504.0)]);
}

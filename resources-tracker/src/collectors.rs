//! Registers the collectors. Each collector reports one *list*: a table of things of one kind, such
//! as batteries or containers, with an *item* for each thing.
//!
//! To add one, write `collectors/disk_health.rs` with a type `DiskHealth` that implements `Default`
//! and [`Collector`], and add `mod disk_health;` below. `build.rs` registers every such line.

mod battery;
mod btrfs;
mod check;
mod container;
mod disk_state;
mod fan;
mod gpu;
mod inspector;
mod oom;
mod pressure;
mod raid;
mod reboot;
mod service;
mod smart;
mod traffic;
mod ups;
mod zpool;

pub(crate) use self::raid::fuzz as fuzz_mdstat;
use crate::lists::{Collector, Description};

/// A new instance of each collector.
pub(crate) fn all() -> Vec<Box<dyn Collector>> {
    include!(concat!(env!("OUT_DIR"), "/collectors.rs"))
}

/// The description of each collector, in the order of their names.
pub fn collector_descriptions() -> Vec<Description> {
    all().iter().map(|collector| collector.describe()).collect()
}

/// The list of each collector without items, in the order of their names. Unlike
/// [`Description::list`], each has the fields that the collector's `annotate` adds.
pub fn collector_outlines() -> Vec<resources_model::contract::List> {
    let outline = |collector: Box<dyn Collector>| {
        let mut list = collector.describe().list();
        collector.annotate(&mut list);
        list
    };
    all().into_iter().map(outline).collect()
}

#[cfg(test)]
mod tests {
    use resources_model::contract::ItemState;

    use super::*;
    use crate::lists::{Host, ReadError};

    #[test]
    fn every_description_is_complete_and_gives_a_valid_list() {
        let all = collector_descriptions();
        assert!(all.is_sorted_by(|a, b| a.kind < b.kind), "each kind once, named as its file");
        for it in all {
            assert_eq!(it.list().validate(), Ok(()), "{}", it.kind);
            assert!(!it.help.is_empty() && !it.examples.is_empty(), "{}", it.kind);
            assert!(it.columns.iter().all(|column| !column.typical.is_empty()), "{}", it.kind);
            assert!(it.states.iter().all(|(state, _)| *state != ItemState::Ok), "{}", it.kind);
        }
    }

    #[test]
    fn every_collector_reports_nothing_on_a_host_without_its_source() {
        for mut collector in all() {
            let (_root, mut host) = Host::with_files(&[]);
            let kind = collector.describe().kind;
            assert_eq!(collector.read(&mut host), Err(ReadError::Absent), "{kind}");
        }
    }
}

//! The registry of collectors. Each reports one kind of list.
//!
//! To add one, write `collectors/disk_health.rs` with a type `DiskHealth` that implements `Default`
//! and [`Collector`], and add `mod disk_health;` below. `build.rs` registers every such line.

mod battery;
mod oom;
mod pressure;
mod reboot;

use crate::lists::{Collector, Description};

/// A new instance of each collector.
pub(crate) fn all() -> Vec<Box<dyn Collector>> {
    include!(concat!(env!("OUT_DIR"), "/collectors.rs"))
}

/// The description of each collector, in the order of their names.
#[must_use]
pub fn collector_descriptions() -> Vec<Description> {
    all().iter().map(|collector| collector.describe()).collect()
}

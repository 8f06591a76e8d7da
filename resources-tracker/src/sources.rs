//! The sources of lists that the settings select.

use std::path::Path;

use crate::collectors;
use crate::config::Settings;
use crate::lists::{CollectorSource, Host, Lists, Source};

/// The frame with all sources of a tracker.
pub(crate) fn lists(settings: &Settings) -> Lists {
    let collect = &settings.collect;
    let root = collect.host_root.as_deref().unwrap_or(Path::new("/"));
    let mut sources: Vec<Box<dyn Source>> = Vec::new();
    let mut turned_off = Vec::new();
    for collector in collectors::all() {
        let description = collector.describe();
        if collect.collectors.admits(description.kind) {
            sources.push(Box::new(CollectorSource { collector, host: Host::new(root) }));
        } else {
            turned_off.push(description.list());
        }
    }
    let mut lists = Lists::new(sources, settings.interval_ms);
    turned_off.into_iter().for_each(|list| lists.end(list));
    lists
}

//! Creates the sources of lists that the settings select: collectors, exporters and script files. A
//! *list* is a table of things of one kind, such as containers.

use std::path::Path;
use std::sync::Arc;

use crate::collect::HostReader;
use crate::config::Settings;
use crate::lists::{CollectorSource, Host, Lists, Source, Store};
use crate::textfile::Textfiles;
use crate::{collectors, scrape};

/// The host root on Windows, a path that cannot exist. Collectors read `/proc` and `/sys` below the
/// root. With the real root, any user could create `\proc` or `\sys` and feed them false data.
const NO_ROOT: &str = "/|";

/// Creates the [`Lists`] with all sources of a tracker. For each source that is turned off, the hub
/// is told that its list has ended, in case an earlier run of the tracker sent that list.
pub(crate) fn lists(settings: &Settings, host_reader: &HostReader, store: &Store) -> Lists {
    let collect = &settings.collect;
    let root = if cfg!(windows) { Path::new(NO_ROOT) } else { collect.root() };
    let mut sources: Vec<Box<dyn Source>> = Vec::new();
    let mut turned_off = Vec::new();
    let kills_in_containers = Arc::default();
    for mut collector in collectors::all() {
        let description = collector.describe();
        if collect.collectors.admits(description.kind) {
            collector.configure(collect);
            let mut host = Host::new(root, host_reader.services.clone())
                .with_store(store.clone())
                .with_inspector_in(collect.inspector_dir.as_deref());
            host.kills_in_containers = Arc::clone(&kills_in_containers);
            sources.push(Box::new(CollectorSource::new(collector, host)));
        } else {
            turned_off.push(description.list());
        }
    }
    if settings.exporters.is_empty() {
        turned_off.push(scrape::status_outline());
    } else {
        sources.extend(scrape::sources(&settings.exporters, settings.scrape_interval));
    }
    if let Some(dir) = &settings.textfile_dir {
        let others = sources.iter().map(|source| source.outline());
        let taken = others.chain(turned_off.iter().cloned()).map(|list| list.kind).collect();
        sources.push(Box::new(Textfiles::new(dir.clone(), taken)));
    } else {
        turned_off.push(Textfiles::status_outline());
    }
    let mut lists = Lists::new(sources, settings.interval_ms);
    turned_off.into_iter().for_each(|list| lists.end(list));
    lists
}

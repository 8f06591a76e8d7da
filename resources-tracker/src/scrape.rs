//! Scrapes Prometheus exporters on this host. Each exporter's series become one list. Each exporter
//! is also an item in the list `exporter`, whose state raises an alert when the exporter is down.

mod fetch;
mod target;

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use resources_model::contract::{Item, ItemState, List};

use self::fetch::fetch;
use crate::exposition::SeriesSet;
use crate::lists::{self, Source};

pub(crate) use self::fetch::parse_response;
pub use self::target::Exporter;

/// The kind of the list with the status of each exporter.
pub(crate) const KIND: &str = "exporter";

/// The maximum number of exporters. Each needs a list, and they share a sample's limited number of
/// lists with collectors and script files.
pub(crate) const MAX_EXPORTERS: usize = 8;

/// Creates one source for each exporter, so that a slow exporter delays no other, and one source
/// for the list `exporter`.
pub(crate) fn sources(exporters: &[Exporter], period: Duration) -> Vec<Box<dyn Source>> {
    let states = ExporterStates { items: vec![None; exporters.len()], has_update: false };
    let states = StatusSource(Arc::new(Mutex::new(states)));
    let mut sources: Vec<Box<dyn Source>> = Vec::new();
    for (index, exporter) in exporters.iter().cloned().enumerate() {
        let states = states.clone();
        sources.push(Box::new(Scraper { exporter, period, before: None, index, states }));
    }
    sources.push(Box::new(states));
    sources
}

/// The list `exporter`, without items. The linker script `scripts/tracker.ld` refers to this
/// function by name.
pub(crate) fn status_outline() -> List {
    let mut list = List::new(KIND, 60_000);
    list.title = Some("Exporters".into());
    list.item_title = Some("Exporter".into());
    list
}

struct Scraper {
    exporter: Exporter,
    period: Duration,
    /// The last scrape. It is discarded after a failure, as the exporter may have restarted.
    before: Option<(SeriesSet, Instant)>,
    /// The index of this exporter's item in `states`.
    index: usize,
    states: StatusSource,
}

impl Scraper {
    /// As in Prometheus, the timeout is 10 s, or the period if that is shorter. It is at least 4 s.
    fn fetch_timeout(&self) -> Duration {
        self.period.clamp(Duration::from_secs(4), Duration::from_secs(10))
    }

    /// Fills `list` with the series, and returns the exporter's status item.
    fn scrape(&mut self, list: &mut List) -> Item {
        let (now, before) = (Instant::now(), self.before.take());
        let item = Item::new(&self.exporter.name).with_fact("url", &self.exporter.to_string());
        let reading = match fetch(&self.exporter, self.fetch_timeout()) {
            Ok(reading) => reading,
            Err(reason) => {
                *list = self.outline().with_error(&format!("{}: {reason}", self.exporter));
                let command = format!("curl -i {}", lists::shell_word(&self.exporter.to_string()));
                let item = item.with_problem("cannot be scraped", 0).with_investigation(&command);
                return item.with_state(ItemState::Failed).with_text(&reason);
            }
        };
        reading.fill(list, before.as_ref().map(|(reading, then)| (reading, now - *then)));
        let patterns = self.exporter.wanted.iter().zip(&reading.found);
        let missing: Vec<_> =
            patterns.filter(|(_, found)| !**found).map(|it| it.0.as_str()).collect();
        if let Some(error) = &self.before.insert((reading, now)).0.error {
            let item = item.with_problem("sends invalid lines", 0);
            return item.with_state(ItemState::Failed).with_text(&format!("{error}; see its log"));
        }
        let warning = if !missing.is_empty() {
            format!("no series matches {}; correct RESOURCES_SCRAPE", missing.join(" "))
        } else if list.omitted > 0 {
            "more than 256 series are wanted; narrow the patterns in RESOURCES_SCRAPE".to_owned()
        } else {
            return item.with_state(ItemState::Ok);
        };
        item.with_state(ItemState::Warning).with_text(&warning).with_problem("is missing series", 0)
    }
}

impl Source for Scraper {
    /// Longer than the request's own timeout, so that the request fails first. Its error names the
    /// exporter's address, and so is more useful.
    fn timeout(&self) -> Duration {
        self.fetch_timeout() * 5 / 4
    }

    fn outline(&self) -> List {
        List::new(&self.exporter.name, self.period.as_millis() as u64)
    }

    fn read(&mut self) -> Vec<List> {
        let mut list = self.outline();
        let item = Some(self.scrape(&mut list));
        let mut states = self.states.lock();
        states.has_update |= states.items[self.index] != item;
        states.items[self.index] = item;
        vec![list]
    }
}

/// The source of the list `exporter`. The linker script `scripts/tracker.ld` refers to this type by
/// name.
#[derive(Clone)]
struct StatusSource(Arc<Mutex<ExporterStates>>);

struct ExporterStates {
    /// Each exporter's status item; `None` before its first scrape.
    items: Vec<Option<Item>>,
    has_update: bool,
}

impl StatusSource {
    fn lock(&self) -> MutexGuard<'_, ExporterStates> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Source for StatusSource {
    fn outline(&self) -> List {
        status_outline()
    }

    fn read(&mut self) -> Vec<List> {
        let (mut list, mut states) = (status_outline(), self.lock());
        states.has_update = false;
        list.items = states.items.iter().flatten().cloned().collect();
        // Send no list until every exporter has been scraped, because a list that lacks an exporter
        // would end that exporter's alert.
        if list.items.len() < states.items.len() { Vec::new() } else { vec![list] }
    }

    fn has_update(&self) -> bool {
        self.lock().has_update
    }
}

#[cfg(test)]
mod tests;

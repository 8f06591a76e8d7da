//! Reports the results that the checker on this host writes to its file. The checker runs the
//! checks, so the tracker needs no code for them.

use std::path::PathBuf;
use std::time::{Duration, Instant, SystemTime};

use resources_core::service::now_ms;
use resources_model::checks::{FILE, Number};
use resources_model::contract::{Item, ItemState, List};

use crate::collect::CollectSettings;
use crate::lists::{Collector, ColumnDescription, Description, Host, ReadError, column};
use crate::regular_file::{self, modified_ms};

/// The size limit of the checker's file.
const MAX_BYTES: u64 = 1 << 20;

/// The age at which the checker's file is reported as stale. The checker writes it at least every
/// 10 s. The hub would notice a stale list by itself after 30 s, but the tracker reports it first
/// because its message can name the remedy.
const STALE_AFTER: Duration = Duration::from_secs(20);

const STALE: &str = "the checker no longer reports; start the service resources-checker";

#[derive(Default)]
pub(super) struct Check {
    path: Option<PathBuf>,
    /// The modification time and size of the file when it was last read.
    stamp: Option<(SystemTime, u64)>,
    /// When to read the file again even if it has not changed.
    again: Option<Instant>,
    hint: Option<Box<str>>,
    /// Whether the checker has marked its list as ended, because it has no checks.
    has_ended: bool,
    /// See [`List::paused`].
    paused: Option<Vec<Box<str>>>,
}

const fn check_column(
    number: Number,
    help: &'static str,
    typical: std::ops::RangeInclusive<f64>,
) -> ColumnDescription {
    column(number.name(), number.unit(), help, typical)
}

const COLUMNS: &[ColumnDescription] = &[
    check_column(
        Number::Duration,
        "Response time without the DNS lookup; for a ping, the round-trip time.",
        60.0..=90.0,
    ),
    check_column(Number::Lookup, "DNS lookup time.", 1.0..=5.0),
    check_column(Number::Connect, "Connecting.", 10.0..=15.0),
    check_column(Number::Tls, "TLS handshake time.", 20.0..=30.0),
    check_column(
        Number::Answer,
        "Time from the request to the first byte of the response.",
        29.0..=40.0,
    ),
    check_column(Number::Transfer, "Time to read the response body.", 1.0..=5.0),
    check_column(
        Number::CertificateLeft,
        "Remaining share of the certificate's lifetime.",
        60.0..=60.0,
    ),
    check_column(Number::CertificateDays, "Days until the certificate expires.", 54.0..=54.0),
    check_column(Number::Loss, "Packet loss.", 0.0..=0.0),
];

impl Check {
    fn stamp_now(&self) -> Option<(SystemTime, u64)> {
        let file = self.path.as_ref()?.symlink_metadata().ok()?;
        Some((file.modified().ok()?, file.len()))
    }
}

impl Collector for Check {
    fn describe(&self) -> Description {
        Description {
            kind: List::CHECKS,
            title: "Checks",
            item_title: "",
            help: "The checks that `resources-checker` runs on this host. A change of state is \
                   reported immediately.",
            period: Duration::from_secs(10),
            columns: COLUMNS,
            states: &[
                (ItemState::Failed, "the check and its retry both failed"),
                (ItemState::Warning, "some pings were lost"),
                (ItemState::Unknown, "the check cannot be run, or has no result yet"),
            ],
            examples: &["example-shop"],
        }
    }

    fn configure(&mut self, settings: &CollectSettings) {
        self.path = settings.checker_dir.as_ref().map(|dir| dir.join(FILE));
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        (self.stamp, self.again, self.hint, self.has_ended) = (self.stamp_now(), None, None, false);
        self.paused = None;
        let Some(path) = self.path.as_ref().filter(|_| self.stamp.is_some()) else {
            return Err(ReadError::Absent);
        };
        self.again = Some(Instant::now() + STALE_AFTER);
        let read = path.symlink_metadata().and_then(|file| {
            let list: List = serde_json::from_slice(&regular_file::read(path, &file, MAX_BYTES)?)?;
            // Take the absolute difference, because the clock may have been set back.
            Ok((list, Duration::from_millis(now_ms().abs_diff(modified_ms(&file)))))
        });
        let (mut list, age) = read.map_err(|error| {
            ReadError::Failed(format!("cannot read {}: {error}", path.display()))
        })?;
        self.paused = list.paused.take();
        if list.ended {
            (self.again, self.has_ended) = (None, true);
            return Ok(Vec::new());
        }
        if let Some(error) = list.error.as_deref().or((age >= STALE_AFTER).then_some(STALE)) {
            return Err(ReadError::Failed(error.to_owned()));
        }
        self.hint.clone_from(&list.hint);
        host.omitted.set(list.omitted);
        // Convert in place, as a copy of 1,000 items would take most of a MiB.
        let mut items = std::mem::take(&mut list.items);
        for item in &mut items {
            let values = Number::ALL.map(|number| number.of(&list, item));
            let count = values.iter().rposition(Option::is_some).map_or(0, |last| last + 1);
            item.values = values[..count].into();
        }
        Ok(items)
    }

    fn annotate(&self, list: &mut List) {
        (list.hint, list.ended) = (self.hint.clone(), self.has_ended);
        list.paused.clone_from(&self.paused);
    }

    fn is_periodic(&self) -> bool {
        false
    }

    /// Polls the file with `stat`. The sampler is awake for each sample anyway, so polling is
    /// cheaper than another inotify instance, and each user may create only a few of those.
    fn has_update(&self, _: &Host) -> bool {
        self.stamp_now() != self.stamp || self.again.is_some_and(|at| at <= Instant::now())
    }
}

#[cfg(test)]
mod tests {
    use resources_model::checks::outline;

    use super::*;

    #[test]
    fn the_columns_are_those_of_the_checker() {
        assert_eq!(Check::default().describe().list(), outline(10_000));
    }

    #[test]
    fn each_new_file_is_an_update_and_a_stale_file_is_unknown() {
        let (root, mut host) = Host::with_files(&[]);
        let path = root.path().join(FILE);
        let mut check = Check { path: Some(path.clone()), ..Check::default() };
        assert!(!check.has_update(&host));
        let mut list = outline(10_000);
        list.items.push(Item::new("shop").with_state(ItemState::Ok).with_value(12.5));
        std::fs::write(&path, serde_json::to_vec(&list).unwrap()).unwrap();
        assert!(check.has_update(&host));
        assert_eq!(check.read(&mut host), Ok(list.items.clone()));
        assert!(!check.has_update(&host));

        let age = || {
            let file = std::fs::File::options().write(true).open(&path).unwrap();
            file.set_modified(SystemTime::now() - STALE_AFTER).unwrap();
        };
        age();
        assert_eq!(check.read(&mut host), Err(ReadError::Failed(STALE.into())));

        // A checker without checks writes only once.
        (list.items, list.ended, list.paused) = (Vec::new(), true, Some(vec!["shop".into()]));
        std::fs::write(&path, serde_json::to_vec(&list).unwrap()).unwrap();
        age();
        assert_eq!((check.read(&mut host), check.has_ended), (Ok(Vec::new()), true));
        let mut sent = outline(10_000);
        check.annotate(&mut sent);
        assert_eq!(sent, list);
    }
}

use std::collections::BTreeSet;

use proptest::prelude::*;
use resources_core::bus::Message;
use resources_model::contract::{Topic, TraceParent};
use tempfile::TempDir;

use super::unsynced::SYNC_PERIOD;
use super::*;

fn sample(number: u64, body_bytes: usize) -> Sample {
    let message = Message {
        topic: Topic::new("me.measure").unwrap(),
        body: vec![b'x'; body_bytes].into(),
        timestamp_ms: number,
        trace: TraceParent::begin(),
    };
    message.into()
}

fn settings(dir: &TempDir) -> SpoolSettings {
    SpoolSettings { dir: dir.path().to_owned(), limit_bytes: SpoolSettings::MIN_BYTES }
}

fn open(dir: &TempDir) -> (Spool, Recovered) {
    Spool::open(&settings(dir)).unwrap()
}

/// The numbers of the samples at `locations`, read from disk.
fn numbers<'a>(spool: &mut Spool, locations: impl IntoIterator<Item = &'a Location>) -> Vec<u64> {
    let number = |location: &Location| spool.read(*location).unwrap().message.timestamp_ms;
    locations.into_iter().map(number).collect()
}

fn recovered_numbers(spool: &mut Spool, recovered: &Recovered) -> Vec<u64> {
    numbers(spool, recovered.samples.iter().map(|sample| &sample.location))
}

/// The segment files, by name.
fn files(dir: &TempDir) -> Vec<PathBuf> {
    let mut files: Vec<PathBuf> =
        fs::read_dir(dir.path()).unwrap().map(|entry| entry.unwrap().path()).collect();
    files.retain(|path| path.extension().is_some_and(|extension| extension == "segment"));
    files.sort();
    files
}

#[cfg(unix)]
#[test]
fn segments_are_private_and_those_of_an_earlier_version_are_corrected() {
    use std::os::unix::fs::PermissionsExt as _;

    let dir = TempDir::new().unwrap();
    open(&dir).0.append(&sample(1, 10), Instant::now()).unwrap();
    let segment = files(&dir).remove(0);
    let mode = || segment.metadata().unwrap().permissions().mode() & 0o777;
    assert_eq!(mode(), 0o600);
    fs::set_permissions(&segment, fs::Permissions::from_mode(0o644)).unwrap();
    assert_eq!((open(&dir).1.samples.len(), mode()), (1, 0o600));
}

#[cfg(unix)]
#[test]
fn a_segment_that_cannot_be_deleted_counts_until_it_is() {
    let (dir, now) = (TempDir::new().unwrap(), Instant::now());
    let (mut spool, _) = open(&dir);
    let mut written = 0;
    while let Some(location) = spool.append(&sample(written, 100_000), now) {
        // Not even root can delete a directory as a file.
        let path = directory::segment_path(dir.path(), location.segment);
        fs::remove_file(&path).unwrap();
        fs::create_dir(&path).unwrap();
        spool.release(location);
        written += 1;
        assert!(written * 100_000 <= SpoolSettings::MIN_BYTES, "the spool exceeds its limit");
    }
    assert_eq!((written, spool.take_dropped_segments()), (10, Vec::new()));
    fs::remove_dir(&files(&dir)[3]).unwrap();
    assert!(spool.append(&sample(written, 100_000), now + RETRY_PERIOD).is_some());
}

#[test]
fn appended_samples_are_read_in_order_after_a_restart() {
    let dir = TempDir::new().unwrap();
    let (mut spool, recovered) = open(&dir);
    assert!(recovered.samples.is_empty());
    let now = Instant::now();
    let locations: Vec<Location> =
        (0..5).map(|number| spool.append(&sample(number, 10), now).unwrap()).collect();
    assert_eq!(numbers(&mut spool, &locations), [0, 1, 2, 3, 4]);
    drop(spool);

    let (mut spool, recovered) = open(&dir);
    assert_eq!(recovered_numbers(&mut spool, &recovered), [0, 1, 2, 3, 4]);
    spool.append(&sample(5, 10), now).unwrap();
    drop(spool);
    let (mut spool, recovered) = open(&dir);
    assert_eq!(recovered_numbers(&mut spool, &recovered), [0, 1, 2, 3, 4, 5]);
}

#[test]
fn a_segment_is_deleted_with_its_last_sample() {
    let dir = TempDir::new().unwrap();
    let (mut spool, _) = open(&dir);
    let now = Instant::now();
    let locations: Vec<Location> =
        (0..100).map(|number| spool.append(&sample(number, 2000), now).unwrap()).collect();
    assert!(files(&dir).len() > 2, "{:?}", files(&dir));
    let (last, others) = locations.split_last().unwrap();
    for location in others {
        spool.release(*location);
    }
    assert_eq!(files(&dir).len(), 1);
    spool.release(*last);
    assert!(files(&dir).is_empty());
    assert_eq!(spool.bytes, 0);
}

#[test]
fn a_full_spool_drops_its_oldest_segment() {
    let dir = TempDir::new().unwrap();
    let (mut spool, _) = open(&dir);
    let mut gone = BTreeSet::new();
    let mut locations = Vec::new();
    for number in 0..1000 {
        locations.push(spool.append(&sample(number, 2000), Instant::now()).unwrap());
        gone.extend(spool.take_dropped_segments());
    }
    let bytes: u64 = files(&dir).iter().map(|path| path.metadata().unwrap().len()).sum();
    assert_eq!(bytes, spool.bytes);
    assert!(bytes <= SpoolSettings::MIN_BYTES && bytes > SpoolSettings::MIN_BYTES * 9 / 10);
    locations.retain(|location| !gone.contains(&location.segment));
    let kept = numbers(&mut spool, &locations);
    assert_eq!(kept, (1000 - kept.len() as u64..1000).collect::<Vec<_>>());
}

#[test]
fn a_lower_limit_drops_the_oldest_samples_at_the_next_start() {
    let dir = TempDir::new().unwrap();
    let large = SpoolSettings { limit_bytes: 4 << 20, ..settings(&dir) };
    let (mut spool, _) = Spool::open(&large).unwrap();
    for number in 0..1000 {
        spool.append(&sample(number, 2000), Instant::now()).unwrap();
    }
    drop(spool);
    let (mut spool, recovered) = open(&dir);
    assert_eq!(recovered.dropped.len() + recovered.samples.len(), 1000);
    assert_eq!(
        recovered_numbers(&mut spool, &recovered).first(),
        Some(&(recovered.dropped.len() as u64))
    );
}

#[test]
fn a_directory_in_use_is_refused() {
    let dir = TempDir::new().unwrap();
    let (spool, _) = open(&dir);
    let error = Spool::open(&settings(&dir)).unwrap_err().to_string();
    assert!(error.contains("another tracker uses it"), "{error}");
    drop(spool);
    drop(open(&dir));
}

#[test]
fn the_error_names_an_unusable_directory() {
    let file = tempfile::NamedTempFile::new().unwrap();
    for dir in ["/no/such/folder".into(), "/proc".into(), file.path().to_owned()] {
        let settings = SpoolSettings { dir: dir.clone(), limit_bytes: 1 << 20 };
        let error = Spool::open(&settings).unwrap_err().to_string();
        assert!(error.contains(&dir.display().to_string()), "{error}");
        assert!(error.contains("give an existing, writable directory"), "{error}");
        assert_eq!(error.lines().count(), 1);
    }
}

#[test]
fn a_torn_write_is_cut_off_and_later_samples_go_to_another_segment() {
    let dir = TempDir::new().unwrap();
    let (mut spool, _) = open(&dir);
    for number in 0..3 {
        spool.append(&sample(number, 100), Instant::now()).unwrap();
    }
    drop(spool);
    let path = files(&dir).remove(0);
    let length = path.metadata().unwrap().len();
    File::options().write(true).open(&path).unwrap().set_len(length - 5).unwrap();

    let (mut spool, recovered) = open(&dir);
    assert_eq!(recovered_numbers(&mut spool, &recovered), [0, 1]);
    assert_eq!(path.metadata().unwrap().len(), spool.bytes, "the torn write is cut off");
    spool.append(&sample(3, 100), Instant::now()).unwrap();
    drop(spool);
    let (mut spool, recovered) = open(&dir);
    assert_eq!(recovered_numbers(&mut spool, &recovered), [0, 1, 3]);
}

#[test]
fn other_files_and_other_versions_are_not_touched() {
    let dir = TempDir::new().unwrap();
    let other = segment_file(&dir, 7);
    fs::write(&other, b"samples2 and more").unwrap();
    fs::write(dir.path().join("notes.txt"), b"mine").unwrap();
    fs::write(segment_file(&dir, 8), b"sam").unwrap();
    let (mut spool, recovered) = open(&dir);
    assert!(recovered.samples.is_empty());
    let location = spool.append(&sample(1, 1), Instant::now()).unwrap();
    assert_eq!(location.segment, 9, "numbers go on behind what is there");
    assert!(other.exists() && dir.path().join("notes.txt").exists());
    assert!(!segment_file(&dir, 8).exists(), "it holds no sample");
}

fn segment_file(dir: &TempDir, number: u64) -> PathBuf {
    directory::segment_path(dir.path(), number)
}

#[test]
fn a_failed_write_is_retried_after_a_pause() {
    let dir = TempDir::new().unwrap();
    let (mut spool, _) = open(&dir);
    let now = Instant::now();
    let before = spool.append(&sample(0, 10), now).unwrap();
    spool.close();
    // A file name that exists makes the write fail.
    fs::create_dir(segment_file(&dir, 1)).unwrap();
    assert_eq!(spool.append(&sample(1, 10), now), None);
    let retry_at = spool.retry_at().unwrap();
    assert_eq!(spool.append(&sample(1, 10), now), None, "not yet");
    let after = spool.append(&sample(1, 10), retry_at).unwrap();
    assert_eq!(spool.retry_at(), None);
    assert!(spool.write_failed, "until a sync succeeds");
    let synced = spool.begin_sync(retry_at).run();
    spool.end_sync(synced, retry_at);
    assert!(!spool.write_failed);
    assert_eq!(numbers(&mut spool, &[before, after]), [0, 1]);
}

#[test]
fn the_first_sync_is_due_at_once_and_the_next_after_five_seconds() {
    let dir = TempDir::new().unwrap();
    let (mut spool, _) = open(&dir);
    let now = Instant::now();
    assert_eq!(spool.sync_at(now), None);
    spool.append(&sample(0, 10), now).unwrap();
    assert_eq!(spool.sync_at(now), Some(now));
    let sync = spool.begin_sync(now);
    assert_eq!((sync.files.len(), sync.dir.is_some()), (1, true));
    sync.run().unwrap();
    assert_eq!(spool.sync_at(now), None);
    spool.append(&sample(1, 10), now).unwrap();
    assert_eq!(spool.sync_at(now), Some(now + SYNC_PERIOD));
}

#[derive(Debug, Clone, Copy)]
enum Event {
    Append,
    /// The unconfirmed sample with this index is confirmed.
    Release(usize),
    Reopen,
    /// The process dies in the middle of a write, after this many bytes of a record.
    TornWrite(usize),
}

fn event() -> impl Strategy<Value = Event> {
    prop_oneof![
        6 => Just(Event::Append),
        4 => (0usize..16).prop_map(Event::Release),
        1 => Just(Event::Reopen),
        1 => (0usize..150).prop_map(Event::TornWrite),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]
    /// Every needed sample is on disk, in order. Confirmed samples come again only if they share
    /// a segment with a needed one.
    #[test]
    fn needed_samples_survive(events in prop::collection::vec(event(), 1..60)) {
        let dir = TempDir::new().unwrap();
        let (mut spool, _) = open(&dir);
        let mut needed: Vec<(u64, Location)> = Vec::new();
        for (number, event) in (0..).zip(events) {
            match event {
                Event::Append => {
                    let location = spool.append(&sample(number, 3000), Instant::now()).unwrap();
                    needed.push((number, location));
                }
                Event::Release(n) if n < needed.len() => spool.release(needed.remove(n).1),
                Event::Release(_) => {}
                Event::Reopen | Event::TornWrite(_) => {
                    if let (Event::TornWrite(bytes), Some(open)) = (event, &mut spool.open) {
                        let record = segment::encode(&sample(number, 100)).unwrap();
                        open.file.write_all(&record[..bytes]).unwrap();
                    }
                    drop(spool);
                    let (reopened, recovered) = open(&dir);
                    spool = reopened;
                    let again = recovered_numbers(&mut spool, &recovered);
                    prop_assert!(again.is_sorted());
                    let all: Vec<(u64, Location)> =
                        again.into_iter().zip(recovered.samples.iter().map(|at| at.location)).collect();
                    for sample in &needed {
                        prop_assert!(all.contains(sample));
                    }
                    for (number, location) in all {
                        if !needed.iter().any(|(known, _)| *known == number) {
                            spool.release(location);
                        }
                    }
                }
            }
            let (numbered, locations): (Vec<u64>, Vec<Location>) = needed.iter().copied().unzip();
            prop_assert_eq!(numbers(&mut spool, &locations), numbered);
        }
    }
}

use std::fs;
use std::time::{Duration, UNIX_EPOCH};

use tempfile::TempDir;

use super::*;

/// A directory and its source, with a simulated clock. There are no inotify events without a
/// runtime.
struct Fixture {
    dir: TempDir,
    source: Textfiles,
    now_ms: u64,
}

impl Fixture {
    fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let source = Textfiles::new(dir.path().to_owned(), vec!["service".into()]);
        Self { dir, source, now_ms: 1_790_000_000_000 }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.path(name), text).unwrap();
        let file = fs::File::options().write(true).open(self.path(name)).unwrap();
        file.set_modified(UNIX_EPOCH + Duration::from_millis(self.now_ms)).unwrap();
    }

    fn record_change(&mut self, name: &str, change: Change) {
        Textfiles::record_change(&mut self.source.entries, Some(name), change);
    }

    /// The lists after `seconds`, each in one line.
    fn after(&mut self, seconds: u64) -> Vec<String> {
        self.now_ms += seconds * 1000;
        let lists = self.source.read_at(self.now_ms);
        let dir = self.dir.path().to_str().unwrap();
        lists.iter().map(|list| shown(list).replace(dir, "FOLDER")).collect()
    }
}

fn shown(list: &List) -> String {
    list.validate().unwrap();
    let mut words = vec![format!("{}:", list.kind)];
    words.extend(list.error.as_deref().map(str::to_owned));
    for item in &list.items {
        words.push(item.name.to_string());
        words.extend(item.values.iter().map(|value| value.map_or("?".into(), |it| it.to_string())));
        words.extend(item.state.map(|state| state.as_str().to_owned()));
        words.extend(item.text.as_deref().map(|text| format!("({text})")));
    }
    words.join(" ")
}

#[track_caller]
fn assert_has(lists: &[String], words: &str) {
    assert!(lists.iter().any(|list| list.contains(words)), "no {words:?} in {lists:#?}");
}

#[test]
fn each_file_is_a_list_until_it_is_removed() {
    let mut dir = Fixture::new();
    assert!(dir.after(0).is_empty());
    dir.write("queue.txt", "mail 3\n");
    dir.write("queue.txt.tmp", "mai");
    dir.write(".hidden.txt", "a 1\n");
    fs::create_dir(dir.path("lost+found")).unwrap();
    let lists = ["queue: mail 3", "textfile: queue.txt ok"];
    assert_eq!(dir.after(1), lists);
    fs::remove_file(dir.path("queue.txt")).unwrap();
    assert_eq!(dir.after(1), lists, "its script may be about to write it again");
    assert!(dir.after(5).is_empty());
}

#[test]
fn a_file_is_stale_after_three_periods_also_if_its_time_is_in_the_future() {
    for ahead_ms in [0, 86_400_000] {
        let mut dir = Fixture::new();
        dir.now_ms += ahead_ms;
        dir.write("queue.txt", "# every 10s\nmail 3\n");
        dir.now_ms -= ahead_ms;
        dir.after(0);
        assert_eq!(dir.after(30)[0], "queue: mail 3");
        let lists = dir.after(1);
        assert_has(&lists, "queue: FOLDER/queue.txt: it is stale, older than three periods of 10s");
        assert_has(&lists, "textfile: queue.txt failed (it is stale");
        dir.write("queue.txt", "mail 4\n");
        assert_eq!(dir.after(1), ["queue: mail 4", "textfile: queue.txt ok"]);
    }
}

#[test]
fn a_file_that_is_being_written_does_not_flap_and_one_that_stays_half_is_named() {
    let mut dir = Fixture::new();
    dir.write("queue.txt", "a 1\nb 1\n");
    let whole = dir.after(60);
    for part in ["", "a 2", "a 2\n"] {
        dir.write("queue.txt", part);
        assert_eq!(dir.after(1), whole, "{part:?}");
    }
    dir.write("queue.txt", "a 2\nb 2\n");
    assert_eq!(dir.after(1)[0], "queue: a 2 b 2");
    dir.write("queue.txt", "a 3\nb 3");
    assert_eq!(dir.after(4)[0], "queue: a 2 b 2");
    assert_has(&dir.after(1), "queue: FOLDER/queue.txt: it is half-written");
}

#[test]
fn an_item_is_gone_after_a_moment_or_at_once_when_the_file_was_renamed() {
    let mut dir = Fixture::new();
    dir.write("queue.txt", "a 1\nb 1\nc 1\n");
    dir.after(1);
    dir.write("queue.txt", "a 1\nb 1\n");
    assert_eq!(dir.after(5)[0], "queue: a 1 b 1");
    dir.write("queue.txt", "a 1\n");
    dir.record_change("queue.txt", Change::Replaced);
    assert_eq!(dir.after(0)[0], "queue: a 1");
}

#[test]
fn a_slow_script_that_holds_its_file_open_keeps_its_last_list_until_that_is_stale() {
    let mut dir = Fixture::new();
    dir.after(0);
    dir.write("size.txt", "");
    dir.record_change("size.txt", Change::Opened);
    assert!(dir.after(600).is_empty());
    dir.write("size.txt", "# every 1m\nhome 5\n");
    dir.record_change("size.txt", Change::Closed);
    let whole = dir.after(60);
    dir.write("size.txt", "");
    dir.record_change("size.txt", Change::Opened);
    assert_eq!(dir.after(120), whole);
    assert_has(&dir.after(5), "it is empty");
}

#[test]
fn counters_are_rates_by_the_times_of_the_file() {
    let mut dir = Fixture::new();
    let mut run = |total, seconds: u64| {
        dir.write("mail.prom", &format!("# TYPE sent counter\nsent {total}\n"));
        let list = dir.after(1).remove(0);
        dir.record_change("mail.prom", Change::Touched);
        assert_eq!(dir.after(seconds - 1)[0], list, "a second reading is no second run");
        list
    };
    let lists = [run(100, 20), run(150, 10), run(7, 10), run(17, 10)];
    assert_eq!(lists, ["mail: sent ?", "mail: sent 2.5", "mail: sent ?", "mail: sent 1"]);
}

#[test]
fn files_that_can_have_no_list_are_named_with_a_remedy() {
    let mut dir = Fixture::new();
    for name in
        ["a b.txt", "a.csv", "disk.txt", "service.txt", "textfile.txt", "two.txt", "two.prom"]
    {
        dir.write(name, "a 1\n");
    }
    dir.write("large.txt", &"# comment\n".repeat(30_000));
    let lists = dir.after(0);
    assert_eq!(lists.len(), 3, "{lists:?}");
    for words in [
        "large: FOLDER/large.txt: it is larger than 256 KiB",
        "two: FOLDER/two.prom: two.txt has the same kind",
        "two.txt failed (two.prom has the same kind",
        "a b.txt warning (kind: \"a b\" is not a name",
        "a.csv warning (its name ends with none of .txt",
        "disk.txt warning (kind: disk is not free",
        "service.txt warning (the tracker has a list `service` of its own; rename",
        "textfile.txt warning (the tracker has",
    ] {
        assert_has(&lists, words);
    }
    fs::remove_file(dir.path("two.prom")).unwrap();
    dir.after(1);
    assert_has(&dir.after(5), "two: a 1");
}

#[test]
fn a_new_file_displaces_no_other_and_gets_the_next_free_slot() {
    let mut dir = Fixture::new();
    // The kinds `service`, `textfile` and `invalid` take three slots.
    let capacity = List::MAX_LISTS - 3;
    (0..capacity).for_each(|n| dir.write(&format!("b{n}.txt"), "a 1\n"));
    dir.after(0);
    dir.write("a.txt", "a 1\n");
    let lists = dir.after(5);
    assert_eq!(lists.len(), capacity + 1);
    assert_has(&lists, "a.txt warning (this host can report 45 files at most");
    fs::remove_file(dir.path("b0.txt")).unwrap();
    dir.after(1);
    dir.after(5);
    assert_has(&dir.after(1), "a: a 1");
}

#[test]
fn too_many_files_are_counted_and_displace_no_list() {
    let mut dir = Fixture::new();
    dir.write("queue.txt", "mail 3\n");
    dir.after(0);
    (0..100).for_each(|n| dir.write(&format!("{n}.txt"), "a 1\n"));
    dir.after(1);
    assert_has(&dir.after(10), "queue: mail 3");
    assert_eq!(dir.source.lists(dir.now_ms).last().unwrap().omitted, 101 - 64);
}

#[test]
fn an_invalid_line_fails_its_file_and_leaves_the_other_items() {
    let mut dir = Fixture::new();
    dir.write("queue.txt", "print\nmail 3\n");
    let lists = dir.after(0);
    assert_has(&lists, "queue: mail 3");
    assert_has(&lists, "queue.txt failed (line 1 has no number");
}

#[test]
fn a_directory_that_cannot_be_listed_fails_and_its_lists_are_unknown() {
    let mut dir = Fixture::new();
    dir.write("queue.txt", "mail 3\n");
    dir.after(0);
    (0..MAX_ENTRIES).for_each(|n| dir.write(&format!("{n}.tmp"), ""));
    let lists = dir.after(1);
    assert_has(&lists, "queue: FOLDER: it has more than 4096 files");
    assert_has(&lists, "textfile: queue.txt unknown FOLDER failed");
    fs::remove_dir_all(dir.path("")).unwrap();
    assert_has(&dir.after(1), "queue: FOLDER: it does not exist; create it");
    assert!(unreadable(&io::ErrorKind::PermissionDenied.into(), "644").contains("chmod 644"));
}

#[cfg(target_os = "linux")]
#[test]
fn links_and_pipes_are_named_and_not_read() {
    let mut dir = Fixture::new();
    dir.write(".password", "secret 1\n");
    std::os::unix::fs::symlink(".password", dir.path("link.txt")).unwrap();
    rustix::fs::mkfifoat(rustix::fs::CWD, dir.path("pipe.txt"), rustix::fs::Mode::RWXU).unwrap();
    let lists = dir.after(0);
    assert_has(&lists, "link: FOLDER/link.txt: it is a symbolic link");
    assert_has(&lists, "pipe: FOLDER/pipe.txt: it is not a regular file");
    assert!(!lists.concat().contains("secret"));

    // They are also rejected if they replace a regular file between listing and opening it.
    let regular = dir.path(".password").metadata().unwrap();
    for name in ["link.txt", "pipe.txt"] {
        assert!(crate::regular_file::read(&dir.path(name), &regular, 1024).is_err(), "{name}");
    }
}

#[cfg(target_os = "linux")]
#[tokio::test]
async fn only_events_make_an_absent_or_empty_directory_due() {
    use std::io::Write as _;

    /// Reads after the next event, and then as long as the source is due.
    async fn next(source: &mut Textfiles, now_ms: u64) -> Vec<String> {
        resources_core::test_support::in_time("an event arrives", async {
            while !source.is_due_at(now_ms) {
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
        })
        .await;
        source.read_at(now_ms).iter().map(shown).collect()
    }

    let (root, now_ms) = (tempfile::tempdir().unwrap(), now_ms());
    let path = root.path().join("a/b");
    let mut source = Textfiles::new(path.clone(), Vec::new());
    assert_has(&next(&mut source, now_ms).await, "it does not exist");
    // All inotify instances of this user may be in use.
    if !source.is_watched {
        return resources_core::test_support::skip("no inotify");
    }
    fs::create_dir_all(&path).unwrap();
    assert!(next(&mut source, now_ms).await.is_empty());
    // Removing the watch on the parent directory is an event too.
    next(&mut source, now_ms).await;
    fs::write(path.join("queue.tmp"), "a 1\n").unwrap();
    tokio::task::yield_now().await;
    assert!(!source.is_due_at(now_ms + 86_400_000));

    fs::rename(path.join("queue.tmp"), path.join("queue.txt")).unwrap();
    assert_eq!(next(&mut source, now_ms).await[0], "queue: a 1");
    let mut open = fs::File::create(path.join("queue.txt")).unwrap();
    next(&mut source, now_ms).await;
    assert_eq!(shown(&source.read_at(now_ms + 600_000)[0]), "queue: a 1");
    open.write_all(b"a 2\n").unwrap();
    while next(&mut source, now_ms + 600_000).await[0] != "queue: a 2" {
        tokio::task::yield_now().await;
    }
}

use std::fs;
use std::io::Write as _;
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::Path;

use super::*;
use crate::config_errors;
use crate::test_support::in_time;

/// A format whose file contains a number, or the path of a file with a number.
struct Number;

impl Format for Number {
    type Settings = u32;
    const ID: &'static str = "test-numbers";
    const NAME: &'static str = "numbers";
    const FILE: &'static str = "number file";

    fn parse(&self, path: &str, text: &str) -> Result<u32, Failure> {
        let named = self.named_files(text).pop();
        let text =
            named.map_or_else(|| text.to_owned(), |file| read_text(&file).unwrap_or_default());
        let number = if text.is_empty() { Ok(0) } else { text.parse() };
        number.map_err(|_| Failure::settings(format_args!("{path}, line 1: no number")))
    }

    fn check_layout(path: &str, text: &str) -> Result<(), Failure> {
        if text.starts_with('+') {
            Err(Failure::settings(format_args!("{path}: a sign")))
        } else {
            Ok(())
        }
    }

    fn named_files(&self, text: &str) -> Vec<PathBuf> {
        text.starts_with('/').then(|| text.into()).into_iter().collect()
    }
}

async fn becomes(settings: &mut watch::Receiver<u32>, number: u32) {
    in_time("the file is reloaded", settings.changed()).await.unwrap();
    assert_eq!(*settings.borrow_and_update(), number);
}

/// Waits until `path` has an error that contains `words`, or has no error if `words` is `None`.
async fn error_of(path: &Path, words: Option<&str>) -> Option<ConfigError> {
    let find = |all: &[ConfigError]| {
        let is_own = |cause: &str| cause.contains(path.to_str().unwrap());
        all.iter().find(|one| one.cause.as_deref().is_some_and(is_own)).cloned()
    };
    let mut all = config_errors();
    let found = all.wait_for(|all| match (find(all), words) {
        (Some(found), Some(words)) => found.cause.unwrap().contains(words),
        (found, words) => found.is_none() && words.is_none(),
    });
    find(&in_time("the mistake is listed or gone", found).await.unwrap())
}

#[tokio::test]
async fn a_refused_layout_is_used_neither_from_the_file_nor_from_its_copy() {
    let dir = tempfile::tempdir().unwrap();
    let [file, copy] = ["file", "copy"].map(|name| dir.path().join(name));
    let source = Source { path: file.clone(), is_optional: true, copy: Some(copy) };
    fs::write(&file, "+1").unwrap();
    for (stored, expected) in [("+1", 0), ("2", 2)] {
        source.write_copy(stored);
        let settings = source.clone().watch(Number).unwrap();
        assert_eq!(*settings.borrow(), expected);
        error_of(&file, Some("a sign")).await;
    }
}

#[test]
fn a_file_is_not_known_to_be_empty_if_it_was_emptied_or_left_no_trace() {
    let texts = [None, Some("# 1"), Some("1")];
    let found = texts.map(|file| {
        texts.map(|copy| {
            let dir = tempfile::tempdir().unwrap();
            let path = |name| dir.path().join(name);
            let source = Source { path: path("file"), is_optional: true, copy: Some(path("copy")) };
            file.inspect(|text| fs::write(&source.path, text).unwrap());
            copy.inspect(|text| source.write_copy(text));
            source.is_known_empty()
        })
    });
    assert_eq!(found, [[false, true, false], [true, true, false], [false; 3]]);
}

#[tokio::test]
async fn a_file_is_reloaded_however_it_is_replaced() {
    let dir = tempfile::tempdir().unwrap();
    let path = |name: &str| dir.path().join(name);
    let file = path("later/file");
    let source = Source { is_optional: true, ..Source::new(&file) };
    let mut settings = source.watch(Number).unwrap();
    assert_eq!(*settings.borrow(), 0);
    fs::create_dir(path("later")).unwrap();
    fs::write(&file, "1").unwrap();
    becomes(&mut settings, 1).await;
    fs::write(path("next"), "2").unwrap();
    fs::rename(path("next"), &file).unwrap();
    becomes(&mut settings, 2).await;

    // A link to a file in a linked directory, as in a Kubernetes ConfigMap.
    let link = |target: &str, name: &Path| {
        symlink(target, path("next")).unwrap();
        fs::rename(path("next"), name).unwrap();
    };
    for number in ["3", "5"] {
        fs::create_dir(path(number)).unwrap();
        fs::write(path(number).join("file"), number).unwrap();
    }
    link("3", &path("data"));
    link("../data/file", &file);
    becomes(&mut settings, 3).await;
    fs::write(path("3/file"), "4").unwrap();
    becomes(&mut settings, 4).await;
    link("5", &path("data"));
    becomes(&mut settings, 5).await;

    fs::write(path("named"), "6").unwrap();
    fs::write(&file, path("named").to_str().unwrap()).unwrap();
    becomes(&mut settings, 6).await;
    fs::write(path("named"), "7").unwrap();
    becomes(&mut settings, 7).await;
}

#[cfg(target_os = "linux")]
#[tokio::test]
async fn a_half_written_file_is_not_read() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let mut settings = Source::new(file.path()).watch(Number).unwrap();
    let mut writer = fs::File::create(file.path()).unwrap();
    writer.write_all(b"1").unwrap();
    assert!(tokio::time::timeout(Duration::from_secs(1), settings.changed()).await.is_err());
    writer.write_all(b"2").unwrap();
    drop(writer);
    becomes(&mut settings, 12).await;
}

#[tokio::test]
async fn an_invalid_or_deleted_file_changes_nothing_and_is_listed_until_it_is_fixed() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("file");
    fs::write(&file, "1").unwrap();
    let settings = Source { is_optional: true, ..Source::new(&file) }.watch(Number).unwrap();
    fs::write(&file, "one").unwrap();
    let error = error_of(&file, Some("line 1")).await.unwrap();
    assert_eq!(&*error.effect, "The previous numbers stay active");
    assert_eq!(&*error.settings, "test-numbers");
    fs::remove_file(&file).unwrap();
    error_of(&file, Some("no longer exists")).await;
    fs::write(&file, "1").unwrap();
    error_of(&file, None).await;
    assert!(!settings.has_changed().unwrap());
}

#[tokio::test]
async fn a_start_with_an_invalid_file_uses_its_last_good_text() {
    let dir = tempfile::tempdir().unwrap();
    let [file, other, copy] = ["file", "other", "copy"].map(|name| dir.path().join(name));
    let start = |path: &Path, is_optional| {
        let source = Source { path: path.to_owned(), is_optional, copy: Some(copy.clone()) };
        source.watch(Number)
    };
    fs::write(&file, "1").unwrap();
    drop(start(&file, false).unwrap());
    assert_eq!(copy.metadata().unwrap().permissions().mode() & 0o777, 0o600);
    fs::remove_file(&file).unwrap();
    assert_eq!(*start(&file, true).unwrap().borrow(), 1, "a missing file is a mistake, too");
    fs::write(&file, "one").unwrap();
    fs::write(&other, "two").unwrap();
    assert!(start(&other, false).unwrap_err().to_string().contains("other, line 1"));
    let defaults = start(&other, true).unwrap();
    let error = error_of(&other, Some("line 1")).await.unwrap();
    assert_eq!((*defaults.borrow(), &*error.effect), (0, "The default numbers are active"));

    let mut settings = start(&file, false).unwrap();
    assert_eq!(*settings.borrow(), 1);
    error_of(&file, Some("line 1")).await;
    fs::write(&file, "2").unwrap();
    becomes(&mut settings, 2).await;
}

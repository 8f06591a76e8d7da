use std::net::TcpListener;
use std::path::PathBuf;

use resources_model::contract::ItemState;
use tempfile::TempDir;
use tokio::time::{sleep, timeout};

use super::*;

async fn list_when(dir: &TempDir, holds: impl Fn(&List) -> bool) -> List {
    let path = dir.path().join("out").join(resources_model::checks::FILE);
    let waiting = async {
        loop {
            let list = std::fs::read(&path).ok().map(|it| serde_json::from_slice(&it).unwrap());
            if let Some(list) = list.filter(&holds) {
                return list;
            }
            sleep(Duration::from_millis(10)).await;
        }
    };
    let list = timeout(Duration::from_secs(60), waiting).await;
    list.unwrap_or_else(|_| panic!("{:?}", std::fs::read_to_string(&path)))
}

fn files(dir: &TempDir) -> (PathBuf, PathBuf) {
    (dir.path().join("checks.toml"), dir.path().join("out"))
}

fn open(source: Source, out: &Path) -> Result<Checker, Failure> {
    Checker::open(Some(source), &SettingsDir::default(), out)
}

fn state(list: &List) -> Option<ItemState> {
    list.items.first()?.state
}

#[tokio::test]
async fn the_list_follows_the_target_and_the_file() {
    let dir = tempfile::tempdir().unwrap();
    let (file, out) = files(&dir);
    let mut source = Source::new(&file);
    source.is_optional = true;
    let stop = CancellationToken::new();
    let running = tokio::spawn(open(source.clone(), &out).unwrap().run(stop.clone()));
    list_when(&dir, |list| list.ended).await;
    assert!(open(source, &out).unwrap_err().to_string().contains("another checker"));

    let target = TcpListener::bind("127.0.0.1:0").unwrap();
    let text =
        format!("[check.db]\nurl = 'tcp://{}'\nevery = '1s'\n", target.local_addr().unwrap());
    std::fs::write(&file, &text).unwrap();
    list_when(&dir, |list| state(list) == Some(ItemState::Ok)).await;

    std::fs::write(&file, text.clone() + "enabled = false").unwrap();
    assert_eq!(list_when(&dir, |list| list.ended).await.paused, Some(vec!["db".into()]));
    std::fs::write(&file, &text).unwrap();
    list_when(&dir, |list| state(list) == Some(ItemState::Ok)).await;

    std::fs::write(&file, text + "colour = 1\n").unwrap();
    let list = list_when(&dir, |list| list.hint.is_some()).await;
    assert!(list.hint.as_ref().unwrap().contains("line 4"), "{list:?}");
    drop(target);
    let list = list_when(&dir, |list| state(list) == Some(ItemState::Failed)).await;
    assert!(list.items[0].text.as_ref().unwrap().contains("refused"), "{list:?}");

    stop.cancel();
    running.await.unwrap().unwrap();
    let list = list_when(&dir, |_| true).await;
    assert!(list.items.is_empty() && list.error.unwrap().contains("stopped"));
}

#[tokio::test]
async fn a_checker_that_cannot_start_leaves_the_cause_in_its_list() {
    let dir = tempfile::tempdir().unwrap();
    let (file, out) = files(&dir);
    std::fs::write(&file, "\n[check.db").unwrap();
    assert!(open(Source::new(&file), &out).is_err());
    assert!(list_when(&dir, |_| true).await.error.unwrap().contains("line 2"));
}

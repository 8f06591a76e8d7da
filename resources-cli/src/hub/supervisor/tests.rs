use tempfile::TempDir;
use tokio::process::Command;

use super::*;

const PATIENCE: Duration = Duration::from_secs(60);

/// Starts a part that logs its start, and runs `on_stop` when it gets SIGTERM.
fn start(supervisor: &mut Supervisor, name: &'static str, deadline: Duration, on_stop: &str) {
    let script =
        format!("trap '{on_stop}' TERM; echo +{name} >>log; while [ -e log ]; do sleep 0.05; done");
    let directory = supervisor.control.0.clone();
    supervisor.start(name, deadline, move || {
        Command::new("sh").args(["-c", &script]).current_dir(&directory).kill_on_drop(true).spawn()
    });
}

async fn wait_for_log(directory: &TempDir, expected: &str) {
    let log = || fs::read_to_string(directory.path().join("log")).unwrap_or_default();
    let logged = async {
        while log().replace('\n', " ").trim() != expected {
            sleep(POLL_INTERVAL).await;
        }
    };
    assert!(timeout(PATIENCE, logged).await.is_ok(), "{:?} is not {expected:?}", log());
}

#[tokio::test]
async fn a_part_starts_again_after_a_crash_and_after_a_pause() {
    let directory = tempfile::tempdir().unwrap();
    let control = Control::new(directory.path());
    let mut supervisor = Supervisor::new(control.clone());
    start(&mut supervisor, "a", PATIENCE, "echo -a >>log; exit");
    wait_for_log(&directory, "+a").await;
    kill_process(control.process("a").unwrap(), Signal::KILL).unwrap();
    wait_for_log(&directory, "+a +a").await;
    control.pause(&["a"]).await.unwrap();
    assert_eq!(control.process("a"), None);
    control.resume(&["a"]).unwrap();
    wait_for_log(&directory, "+a +a -a +a").await;
    supervisor.stop().await;
    assert_eq!(control.process("a"), None);
}

#[tokio::test]
async fn parts_stop_in_reverse_order_even_if_one_hangs() {
    let directory = tempfile::tempdir().unwrap();
    let mut supervisor = Supervisor::new(Control::new(directory.path()));
    start(&mut supervisor, "a", PATIENCE, "echo -a >>log; exit");
    wait_for_log(&directory, "+a").await;
    start(&mut supervisor, "slow", PATIENCE, "sleep 0.3; echo -slow >>log; exit");
    wait_for_log(&directory, "+a +slow").await;
    start(&mut supervisor, "hung", FIRST_DELAY, "");
    wait_for_log(&directory, "+a +slow +hung").await;
    supervisor.stop().await;
    wait_for_log(&directory, "+a +slow +hung -slow -a").await;
}

#[test]
fn the_delay_doubles_up_to_a_limit_until_a_part_keeps_running() {
    let crashes = std::iter::successors(Some(Duration::ZERO), |last| {
        Some(next_delay(*last, Duration::from_secs(1)))
    });
    let delays: Vec<_> = crashes.skip(1).take(8).map(|delay| delay.as_millis()).collect();
    assert_eq!(delays, [500, 1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000]);
    assert_eq!(next_delay(MAX_DELAY, MAX_DELAY * 2), FIRST_DELAY);
}

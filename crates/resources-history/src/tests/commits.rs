//! Tests when the writer commits.

use std::time::Duration;

use resources_store::COMMIT_INTERVAL;
use tokio::sync::mpsc;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use super::*;
use crate::Recording;
use crate::handover::Received;
use crate::writer::Writer;

#[tokio::test(start_paused = true)]
async fn routine_samples_are_readable_at_once_and_committed_rarely() {
    let dir = TestDirectory::new();
    let (recording, history) = Recording::open(&dir.location(), LIMITS).unwrap();
    let Recording { recorder, state, progress, reader, waiting_readers } = recording;
    let mut writer = Writer::new(recorder, state, progress, CancellationToken::new());
    writer.waiting_readers = waiting_readers;
    let (chunks, received) = mpsc::channel(1);
    let (connection, hour_ms) = (dir.connect(), this_hour_ms());
    let committed = |host| counted(&connection, host)[0];
    let scenario = async move {
        let send = async |host, sequence| {
            let sample = Sample::of(host, sequence, hour_ms + sequence * 1_000);
            let (topic, body) = (sample.topic().into(), sample.body());
            chunks.send(vec![Received { topic, body, offset: None, decoded: None }]).await.unwrap();
            sleep(Duration::from_secs(2)).await;
        };
        send("a", 0).await;
        sleep(COMMIT_INTERVAL).await;
        for sequence in 1..10 {
            send("a", sequence).await;
        }
        let readable = reader.read_values(|view| Ok(buckets(view, Tier::Raw, "a", "cpu").len()));
        assert_eq!((readable.await.unwrap(), committed("a")), (10, 1));
        assert_eq!(history.behind_ms(now_ms()), Some(0));
        sleep(COMMIT_INTERVAL / 2).await;
        assert_eq!(committed("a"), 10);

        send("a", 10).await;
        assert_eq!(committed("a"), 10);
        reader.refresh().await;
        assert_eq!(committed("a"), 11, "a reader needs the tables");

        send("b", 0).await;
        assert_eq!(committed("b"), 1, "a new host does not wait");

        send("a", 11).await;
        let (file, copy) = (dir.file(), dir.path().join("copy"));
        let backup = tokio::task::spawn_blocking(move || {
            resources_store::copy_database(&file, &copy).unwrap();
            counted(&Connection::open(copy).unwrap(), "a")[0]
        });
        assert_eq!(backup.await.unwrap(), 12, "a backup is current");
    };
    tokio::join!(writer.run(received), scenario);
}

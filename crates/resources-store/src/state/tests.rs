use super::*;

const FORMAT: Format = Format {
    program: "test",
    application_id: 7,
    versions: &["CREATE TABLE queue (number INTEGER PRIMARY KEY AUTOINCREMENT, body BLOB);
                 CREATE TABLE large (hour INTEGER PRIMARY KEY);"],
    page_bytes: 4_096,
    cache_bytes: 65_536,
    log_bytes: 65_536,
};

fn open(path: &Path) -> State {
    State::open(&Location::File(path.to_owned()), &FORMAT, &["large"], |_| Ok(())).unwrap().0
}

fn run(state: &mut State, sql: &str) {
    state.write(|connection| connection.execute_batch(sql)).unwrap();
}

fn numbers(connection: &Connection, table: &str) -> Vec<i64> {
    let mut all = connection.prepare(&format!("SELECT * FROM {table}")).unwrap();
    all.query_map([], |row| row.get(0)).unwrap().map(Result::unwrap).collect()
}

#[test]
fn a_state_on_a_full_disk_falls_back_to_memory_and_returns_to_its_file() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("state.sqlite");
    let mut state = open(&path);
    run(&mut state, "INSERT INTO queue (body) VALUES (1), (2), (3); INSERT INTO large VALUES (1)");
    run(&mut state, "DELETE FROM queue WHERE number = 3; PRAGMA max_page_count = 1");
    run(&mut state, "INSERT INTO queue (body) VALUES (zeroblob(100000))");
    assert_eq!(state.fallback_reason(), Some(&FallbackReason::DiskFull));
    assert_eq!(numbers(state.connection(), "queue"), [1, 2, 4], "no number is used twice");
    assert_eq!(numbers(state.connection(), "large"), [0; 0]);

    run(&mut state, "DELETE FROM queue WHERE number IN (1, 4); INSERT INTO large VALUES (2)");
    state.return_to_file(Instant::now());
    run(&mut state, "INSERT INTO queue (body) VALUES (5)");
    assert_eq!(state.fallback_reason(), None);
    drop(state);
    let state = open(&path);
    assert_eq!(numbers(state.connection(), "queue"), [2, 5]);
    assert_eq!(numbers(state.connection(), "large"), [1, 2]);
}

#[test]
fn a_damaged_state_begins_empty_in_memory_and_its_file_is_not_changed() {
    for damaged in [0..4_096, 8_192..12_288] {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("state.sqlite");
        run(&mut open(&path), "INSERT INTO queue (body) VALUES (1)");
        let mut bytes = std::fs::read(&path).unwrap();
        bytes[damaged].fill(0xa5);
        std::fs::write(&path, &bytes).unwrap();
        let mut state = open(&path);
        let Some(FallbackReason::Damaged(message)) = state.fallback_reason() else {
            panic!("{state:?}")
        };
        assert!(message.contains(&format!("`resources repair {}`", path.display())), "{message}");
        run(&mut state, "INSERT INTO queue VALUES (7, 1)");
        assert_eq!(numbers(state.connection(), "queue"), [7]);
        drop(state);
        assert_eq!(std::fs::read(&path).unwrap(), bytes);
    }
}

use super::*;

const FORMAT: SharedFormat =
    SharedFormat { application_id: 7, versions: &["CREATE TABLE a (b INTEGER);"] };

#[test]
fn two_connections_see_each_others_changes() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("new/shared.sqlite");
    let [one, two] = [(); 2].map(|()| open_shared(&path, &FORMAT).unwrap());
    let count = |connection: &Connection| -> u32 {
        connection.query_row("SELECT count(*) FROM a", [], |row| row.get(0)).unwrap()
    };
    one.execute("INSERT INTO a VALUES (1)", []).unwrap();
    assert_eq!(count(&two), 1);
    two.execute("INSERT INTO a VALUES (2)", []).unwrap();
    assert_eq!(count(&one), 2);
}

#[test]
fn opening_waits_for_a_slow_change() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("shared.sqlite");
    let slow = open_shared(&path, &FORMAT).unwrap();
    slow.execute_batch("BEGIN EXCLUSIVE").unwrap();
    let opening = std::thread::spawn(move || open_shared(&path, &FORMAT));
    std::thread::sleep(Duration::from_millis(1_500));
    slow.execute_batch("COMMIT").unwrap();
    opening.join().unwrap().unwrap();
}

#[test]
fn many_connections_may_create_the_file_at_the_same_time() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("shared.sqlite");
    std::thread::scope(|scope| {
        for _ in 0..8 {
            scope.spawn(|| open_shared(&path, &FORMAT).unwrap());
        }
    });
}

#[cfg(unix)]
#[test]
fn only_its_owner_may_read_a_new_file() {
    use std::os::unix::fs::PermissionsExt as _;

    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("shared.sqlite");
    drop(open_shared(&path, &FORMAT).unwrap());
    assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
}

#[test]
fn a_file_of_another_program_or_a_newer_version_is_not_changed() {
    let dir = tempfile::tempdir().unwrap();
    let notes = dir.path().join("notes.txt");
    fs::write(&notes, "notes to myself ".repeat(40)).unwrap();
    let error = open_shared(&notes, &FORMAT).unwrap_err();
    assert!(matches!(error, OpenError::Foreign { .. }), "{error}");
    assert!(fs::read_to_string(&notes).unwrap().starts_with("notes to myself"));

    let path = dir.path().join("shared.sqlite");
    drop(open_shared(&path, &FORMAT).unwrap());
    let other = SharedFormat { application_id: 8, ..FORMAT };
    assert!(matches!(open_shared(&path, &other), Err(OpenError::Foreign { .. })));
    let older = SharedFormat { versions: &[], ..FORMAT };
    let error = open_shared(&path, &older).unwrap_err();
    assert!(matches!(error, OpenError::Newer { found: 1, known: 0, .. }), "{error}");
}

use super::*;
use crate::Database;

const FORMAT: Format = Format {
    program: "test",
    application_id: 7,
    versions: &[
        "CREATE TABLE pairs (a INTEGER, b INTEGER, PRIMARY KEY (a, b)) STRICT, WITHOUT ROWID;
                 CREATE TABLE names (name TEXT PRIMARY KEY) WITHOUT ROWID;
                 CREATE TABLE plain (value INTEGER);",
    ],
    page_bytes: 1_024,
    cache_bytes: 65_536,
    log_bytes: 65_536,
};

const ROWS: u64 = 5_000;

const KIND: DatabaseKind = DatabaseKind {
    name: "test",
    format: &FORMAT,
    tables: None,
    read: |_| Ok(()),
    finish: |_, _, saved| {
        Ok(saved.iter().filter(|one| !one.gaps.is_empty()).map(|one| one.table.clone()).collect())
    },
};

fn filled(dir: &Path) -> PathBuf {
    let path = dir.join("test.sqlite");
    let (database, connection) = Database::open(&Location::File(path.clone()), &FORMAT).unwrap();
    let numbers =
        format!("WITH RECURSIVE n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < {ROWS})");
    connection
        .execute_batch(&format!(
            "{numbers} INSERT INTO pairs SELECT i / 500, 1700000000 + i * 60 FROM n;
             {numbers} INSERT INTO names SELECT printf('host-%05d', i) FROM n;
             {numbers} INSERT INTO plain SELECT i FROM n;"
        ))
        .unwrap();
    drop(connection);
    drop(database);
    path
}

fn rows(path: &Path) -> u64 {
    let all = "SELECT (SELECT count(*) FROM pairs) + (SELECT count(*) FROM names) + (SELECT count(*) FROM plain)";
    Connection::open(path).unwrap().query_row(all, [], |row| row.get(0)).unwrap()
}

#[test]
fn a_lost_page_costs_only_its_own_rows() {
    let dir = tempfile::tempdir().unwrap();
    let path = filled(dir.path());
    assert_eq!(KIND.examine(&path).unwrap(), None);
    let whole = fs::read(&path).unwrap();
    // The leaf pages of all three tables, recognised by the page type in their first byte.
    let leaves = (5..whole.len() / 1_024).filter(|page| matches!(whole[page * 1_024], 10 | 13));
    for page in leaves.step_by(23) {
        let mut bytes = whole.clone();
        bytes[page * 1_024..][..1_024].fill(0);
        fs::write(&path, &bytes).unwrap();
        assert!(KIND.examine(&path).unwrap().is_some(), "page {page}");
        let Repaired { kept, report } = KIND.repair(&path, &page.to_string()).unwrap();
        assert_eq!(fs::read(kept).unwrap(), bytes);
        assert_eq!(report.len(), 1, "page {page}: {report:?}");
        let lost = 3 * ROWS - rows(&path);
        assert!((1..150).contains(&lost), "page {page} of {report:?}: {lost} rows");
        assert_eq!(KIND.examine(&path).unwrap(), None);
    }
}

#[test]
fn a_file_that_is_cut_off_or_has_no_header_is_replaced_by_a_sound_one() {
    let cut: fn(&mut Vec<u8>) = |bytes| bytes.truncate(bytes.len() / 2);
    for (damage, least_rows) in [(cut, ROWS), (|bytes| bytes[..1_024].fill(0xa5), 0)] {
        let dir = tempfile::tempdir().unwrap();
        let path = filled(dir.path());
        let mut bytes = fs::read(&path).unwrap();
        damage(&mut bytes);
        fs::write(&path, bytes).unwrap();
        assert!(KIND.examine(&path).unwrap().is_some());
        assert!(!KIND.repair(&path, "now").unwrap().report.is_empty());
        assert!(rows(&path) >= least_rows);
        Database::open(&Location::File(path), &FORMAT).unwrap();
    }
}

#[test]
fn a_file_in_use_is_examined_but_not_repaired() {
    let dir = tempfile::tempdir().unwrap();
    let path = filled(dir.path());
    let _open = Database::open(&Location::File(path.clone()), &FORMAT).unwrap();
    assert_eq!(KIND.examine(&path).unwrap(), None);
    assert!(matches!(KIND.repair(&path, "now"), Err(OpenError::InUse { .. })));
}

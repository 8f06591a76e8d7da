use resources_model::contract::HostName;

use super::*;

fn sample(host: &str, run: &str, sequence: u64) -> Measure {
    Measure {
        run: Some(run.into()),
        sequence: Some(sequence),
        ..Measure::new(HostName::new(host).unwrap(), 1, 5.0)
    }
}

fn read(path: &Path) -> Result<Ledger, LedgerError> {
    let mut ledger = Ledger::default();
    ledger.read(path).map(|()| ledger)
}

fn counts(ledger: &Ledger) -> Vec<(&str, Vec<(&str, u64)>)> {
    ledger
        .hosts
        .iter()
        .map(|(host, runs)| {
            (host.as_str(), runs.iter().map(|(run, held)| (run.as_str(), held.len())).collect())
        })
        .collect()
}

#[test]
fn samples_of_several_runs_and_files_are_read() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("ledger");
    let mut writer = LedgerWriter::append(&path).unwrap();
    for sequence in 0..10 {
        writer.write(&sample("a", "one", sequence)).unwrap();
        writer.write(&sample("b.c", "one", sequence)).unwrap();
    }
    // A writer that opens the file again appends to it.
    let mut writer = LedgerWriter::append(&path).unwrap();
    writer.write(&sample("a", "two", 0)).unwrap();
    let mut ledger = read(&path).unwrap();
    assert_eq!(counts(&ledger), [("a", vec![("one", 10), ("two", 1)]), ("b.c", vec![("one", 10)])]);
    ledger.read(&path).unwrap();
    assert_eq!(ledger, read(&path).unwrap(), "the same file twice adds nothing");
}

#[test]
fn only_an_unfinished_line_is_removed() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("file");
    let good = "{\"host\":\"a\",\"run\":\"r\",\"sequence\":0}\n";
    for unfinished in ["", "{", "{\"host\":\"a\",\"ru"] {
        std::fs::write(&path, format!("{good}{unfinished}")).unwrap();
        LedgerWriter::append(&path).unwrap();
        assert_eq!(std::fs::read_to_string(&path).unwrap(), good);
    }
    // An editor may remove the final newline.
    std::fs::write(&path, good.trim_end()).unwrap();
    LedgerWriter::append(&path).unwrap();
    assert_eq!(std::fs::read_to_string(&path).unwrap(), good);
    let long = "x".repeat(5_000);
    let other = [
        r#"{"name":"mine"}"#,
        r#"{"host":"mine","cpu_percentage":5}"#,
        "a key without an end",
        &long,
        "{}\n\n{\"hosts\":1}",
        "[default]\nrepeat = '4h'\n",
        "\n[default]\n\n",
        "{\"host\":\"a\",\"kind\":\"busy\",\"from_ms\":1}\n",
    ];
    for text in other {
        std::fs::write(&path, text).unwrap();
        let error = LedgerWriter::append(&path).unwrap_err().to_string();
        assert!(error.contains("not a ledger"), "{error}");
        assert_eq!(std::fs::read_to_string(&path).unwrap(), text);
    }
}

#[test]
fn a_device_can_be_written() {
    let mut writer = LedgerWriter::append(Path::new("/dev/null")).unwrap();
    writer.write(&sample("a", "one", 0)).unwrap();
}

#[test]
fn an_unfinished_last_line_is_skipped_and_any_other_is_an_error() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("ledger");
    let good = "{\"host\":\"a\",\"run\":\"r\",\"sequence\":0}\n";
    std::fs::write(&path, format!("{good}{{\"host\":\"a\",\"ru")).unwrap();
    assert_eq!(counts(&read(&path).unwrap()), [("a", vec![("r", 1)])]);
    std::fs::write(&path, format!("{good}\0\0\0\0")).unwrap();
    assert_eq!(counts(&read(&path).unwrap()), [("a", vec![("r", 1)])]);

    // With a byte-order mark, CRLF and a blank line, as after editing on Windows.
    let saved = format!("\u{feff}{good}\n{good}").replace('\n', "\r\n");
    std::fs::write(&path, saved).unwrap();
    assert_eq!(counts(&read(&path).unwrap()), [("a", vec![("r", 1)])]);
    std::fs::write(&path, b"\xff\xfe{\0\"\0").unwrap();
    assert!(read(&path).unwrap_err().to_string().contains("save it as UTF-8"));

    let line = good.trim_end();
    for (text, number) in [
        (format!("{good}nonsense\n{good}"), 2),
        (format!("{good}{line},"), 2),
        (format!("[{line},{line}]"), 1),
        (format!("{line}\r{line}\r"), 1),
    ] {
        std::fs::write(&path, &text).unwrap();
        let error = read(&path).unwrap_err().to_string();
        let position = format!("line {number}: ");
        assert!(error.contains(&position) && error.contains("--ledger"), "{text}: {error}");
    }
    let error = read(&dir.path().join("none")).unwrap_err().to_string();
    assert!(error.contains("cannot read the ledger"), "{error}");
}

use super::*;

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    hosts: Spanned<HostPatterns>,
}

fn read(text: &str) -> Result<usize, SpannedError> {
    let file: File = toml::from_str(text)?;
    match file.hosts.get_ref().0.len() {
        3 => Err(SpannedError::of(&file.hosts, "three are too many")),
        count => Ok(count),
    }
}

#[test]
fn hosts_are_a_pattern_or_a_list_of_patterns() {
    assert_eq!(parse("s.toml", "hosts = \"db-*\"", read), Ok(1));
    assert_eq!(parse("s.toml", "hosts = [\"db-*\", \"web\"]", read), Ok(2));
    for text in ["db-1 ", "{db,web}-?", "[ad]b[!x]"] {
        assert_eq!(parse("s.toml", &format!("hosts = {text:?}"), read), Ok(1), "{text}");
    }
}

#[test]
fn a_secret_under_the_wrong_key_is_not_shown() {
    let text = "hosts = 'https://chat.example.com/hooks/x9Kq2LmPz'";
    let error = parse("s.toml", text, read).unwrap_err().to_string();
    assert!(error.contains("chat.example.com/***") && !error.contains("x9Kq"), "{error}");
    for value in [
        r#""db://u:it's hidden@h""#,
        r#"'db://u:a"b hidden@h'"#,
        r#""db://u:\"hidden@h""#,
        "'''db://u:it's hidden@h'''",
        "\"\"\"\ndb://u:hidden@h\"\"\"",
        "'host=db:// password=hidden9x'",
    ] {
        let error = parse("s.toml", &format!("hosts = {value}"), read).unwrap_err().to_string();
        assert!(error.contains("db://") && !error.contains("hidden"), "{error}");
    }
}

#[test]
fn a_disk_is_named_by_its_mount_point() {
    #[derive(Debug, Deserialize)]
    struct Disks {
        #[serde(deserialize_with = "by_mount_point")]
        disks: BTreeMap<Box<str>, u8>,
    }
    let read = |text: &str| Ok(toml::from_str::<Disks>(text)?.disks.len());
    assert_eq!(parse("s.toml", "[disks]\n\"/\" = 1\n\"/var/lib\" = 2", read), Ok(2));
    for name in ["/var/", "/mnt/*", "disk:/var", "var", ""] {
        let error = parse("s.toml", &format!("[disks]\n\n{name:?} = 1"), read).unwrap_err();
        let error = error.to_string();
        assert!(error.starts_with("s.toml, line 3: ") && error.contains("`df`"), "{error}");
    }
}

#[test]
fn an_error_in_a_table_header_suggests_the_correct_header() {
    let unknown = "unknown field `example`, expected one of `cpu`";
    for (line, reason, expected) in [
        ("[host.web.example.com]", unknown, Some("[host.\"web.example.com\"]")),
        ("[host.\"web.example.com\"]", unknown, None),
        ("[host.web]", unknown, None),
        ("[group]", "invalid type: map, expected a list", Some("[[group]]")),
        ("[[group]]", "unknown field `a`", None),
        ("a = 1", "invalid type: integer, expected a list", None),
    ] {
        let header = corrected_header(line, reason).unwrap_or_default();
        assert!(header.starts_with(expected.unwrap_or_default()), "{line}: {header}");
        assert_eq!(header.is_empty(), expected.is_none(), "{line}: {header}");
    }
}

#[test]
fn the_errors_of_toml_are_classified() {
    #[derive(Debug, PartialEq, Deserialize)]
    #[serde(deny_unknown_fields)]
    struct Disk {
        sizes: Vec<u64>,
        kind: Option<DiskKind>,
    }
    #[derive(Debug, PartialEq, Deserialize)]
    enum DiskKind {
        Flash,
    }

    for (text, kind, expects_list) in [
        ("colour = 1", SerdeErrorKind::UnknownField, false),
        ("", SerdeErrorKind::MissingField, false),
        ("kind = 'Drum'", SerdeErrorKind::UnknownVariant, false),
        ("sizes = ['a']", SerdeErrorKind::InvalidType, false),
        ("[sizes]", SerdeErrorKind::InvalidType, true),
        ("sizes = []\nsizes = []", SerdeErrorKind::DuplicateKey, false),
        (r#"kind = "\d""#, SerdeErrorKind::InvalidEscape, false),
        ("sizes = [", SerdeErrorKind::Other, false),
    ] {
        let reason = SpannedError::from(toml::from_str::<Disk>(text).expect_err(text)).reason;
        assert_eq!(SerdeErrorKind::of(&reason), kind, "{reason}");
        assert_eq!(serde_error::expects_list(&reason), expects_list, "{reason}");
    }
}

#[test]
fn an_error_keeps_its_line_subject_and_reason_apart() {
    let (text, error) = ("\nurl = 1", SpannedError::at(1, "a, line 7: b"));
    let plain = SettingsFileError::new("s.toml, line 5: x", text, None, &error);
    assert_eq!((plain.line(), &*plain.reason(), plain.detail()), (2, "a, line 7: b", None));
    let about = SettingsFileError::new("s.toml", text, Some("hook: a"), &error);
    assert_eq!(about.to_string(), "s.toml, line 2: hook: a: a, line 7: b");
    assert_eq!(about.detail(), Some("a, line 7: b"));
}

#[test]
fn typographic_quotes_and_spaces_are_reported() {
    for (text, line) in [("\nhosts = “db-*”", 2), ("hosts\u{a0}= \"db\"", 1)] {
        let error = parse("s.toml", text, read).unwrap_err().to_string();
        assert!(error.starts_with(&format!("s.toml, line {line}: ")), "{error}");
        assert!(error.contains("write plain quotes and spaces, not "), "{error}");
    }
    for line in ["a = \"“b”\"", "a = 1 # “b” # “c”", "a = 'b'", ""] {
        assert_eq!(typographic_sign(line), None, "{line}");
    }
    assert_eq!(typographic_sign("a = 'b' “"), Some('“'));
}

#[test]
fn the_text_of_a_file_has_no_byte_order_mark_and_has_line_feeds() {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, "\u{feff}a = 1\r\n").unwrap();
    assert_eq!(read_text(file.path()).unwrap(), "a = 1\r\n");
    std::fs::write(&file, "a = 1\rb = 2\r").unwrap();
    assert_eq!(read_text(file.path()).unwrap(), "a = 1\nb = 2\n");
    std::fs::write(&file, b"# B\xfcro").unwrap();
    assert!(read_text(file.path()).unwrap_err().to_string().contains("line 1"));
}

#[test]
fn an_error_names_file_line_and_what_is_allowed_in_one_line() {
    for (text, line, wanted) in [
        ("\nhost = \"a\"", 2, "unknown field `host`, expected `hosts`"),
        ("\n\nhosts = 5", 3, "\"db-*\""),
        ("hosts = []", 1, "\"db-*\""),
        ("hosts = \"\"", 1, "\"db-*\""),
        ("\nhosts = \"a[\"", 2, "pattern \"a[\""),
        ("hosts = \"db-1, db-2\"", 1, "contains ','"),
        ("hosts = \"^db-.*\"", 1, "contains '^'"),
        ("hosts = \"db-1|db-2\"", 1, "[\"db-*\", \"web-1\"]"),
        ("\nhosts = [\"a\", \"b\", \"c\"]", 2, "three are too many"),
        ("\n\nhosts = \"a", 3, ""),
    ] {
        let error = parse("s.toml", text, read).expect_err(text).to_string();
        assert!(error.starts_with(&format!("s.toml, line {line}: ")), "{text}: {error}");
        assert!(error.contains(wanted), "{text}: {error}");
        assert_eq!(error.lines().count(), 1, "{error}");
    }
}

use super::*;

#[test]
fn a_value_loses_what_env_files_shells_and_editors_leave_around_it() {
    for (text, expected) in [
        ("web", "web"),
        (" web\r\n", "web"),
        ("\u{feff}web", "web"),
        ("\"web\"", "web"),
        ("' web '\r", "web"),
        ("\"'web'\"", "web"),
        ("", ""),
        ("\"\"", ""),
        // Quotes that do not enclose the whole value are kept.
        ("\"", "\""),
        ("\"a\" \"b\"", "\"a\" \"b\""),
        ("note=\"a b\"", "note=\"a b\""),
    ] {
        assert_eq!(clean(text), expected, "{text:?}");
    }
}

#[test]
fn lists_have_commas_outside_of_braces() {
    for (text, expected) in [
        ("/, /home ,/var", &["/", "/home", "/var"][..]),
        ("\"/home\", '/var'\r", &["/home", "/var"]),
        ("/mnt/{a,b},/srv", &["/mnt/{a,b}", "/srv"]),
        ("a,,b,", &["a", "b"]),
        (" ", &[]),
    ] {
        assert_eq!(list(text), expected, "{text:?}");
    }
}

#[test]
fn other_encodings_are_errors_that_say_how_to_save_the_text() {
    let read = |bytes: &[u8]| decode(bytes.to_vec()).map_err(|error| error.to_string());
    assert_eq!(read("\u{feff}Büro\r\n".as_bytes()), Ok("Büro\r\n".to_owned()));
    assert_eq!(read(b""), Ok(String::new()));
    let utf16 = "it is UTF-16; save it as UTF-8".to_owned();
    for bytes in [&b"\xff\xfea\0"[..], b"\xfe\xff\0a", b"a\0b\0", b"\0a\0b"] {
        assert_eq!(read(bytes), Err(utf16.clone()), "{bytes:?}");
    }
    assert_eq!(without_mark("\u{feff}a".as_bytes()), b"a");
    let error = read(b"# a\n# b\n# B\xfcro\n").unwrap_err();
    assert!(error.starts_with("line 3 ") && error.contains("UTF-8"), "{error}");
}

#[test]
fn keywords_ignore_case() {
    for text in ["off", "Off", "none", "NO", "0"] {
        assert_eq!(Word::of(text), Some(Word::Off), "{text}");
    }
    assert_eq!((Word::of("Memory"), Word::of("TRUE")), (Some(Word::Memory), Some(Word::On)));
    for text in ["./off", "history.sqlite", "", "office"] {
        assert_eq!(Word::of(text), None, "{text}");
    }
}

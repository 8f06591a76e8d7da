use super::*;

fn read(text: &str) -> Result<Hidden, String> {
    #[derive(Deserialize)]
    struct Table {
        value: Hidden,
    }
    let table = toml::from_str::<Table>(text).map_err(|error| error.message().to_owned())?;
    Ok(table.value)
}

#[test]
fn a_secret_is_read_and_never_shown() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let in_file = format!("value = {{ file = {:?} }}", file.path());
    for text in ["\u{feff}s3cret\r\n", "\"s3cret\" \r\n", "s3cret"] {
        std::fs::write(&file, text).unwrap();
        assert_eq!(read(&in_file).unwrap().reveal(), "s3cret", "{text:?}");
    }
    assert_eq!(format!("{:?}", read(&in_file).unwrap()), "***");
    std::fs::write(&file, b"\xff\xfes\0").unwrap();
    assert!(read(&in_file).unwrap_err().contains("save it as UTF-8"));
    let as_written = read("value = ' \"s3cret\"'").unwrap();
    assert_eq!(as_written.reveal(), " \"s3cret\"", "a text is what it is");
    assert!(read("value = { env = \"PATH\" }").is_ok());
    for (text, expected_text) in [
        ("value = { env = \"NO_SUCH_VARIABLE\" }", "NO_SUCH_VARIABLE is not set"),
        ("value = { file = \"/no/such\" }", "file /no/such: "),
        ("value = { vault = \"x\" }", "{ env = \"NAME\" }"),
        ("value = 5", "{ file = \"PATH\" }"),
        ("value = \"\"", "is empty"),
    ] {
        let error = read(text).unwrap_err();
        assert!(error.contains(expected_text), "{text}: {error}");
    }
}

#[test]
fn a_secret_in_place_of_a_name_is_not_shown() {
    for secret in ["s3cret-T0ken", "AKIA7EXAMPLE", "https://chat.example.com/T0ken", "Geheim"] {
        for text in [
            format!("value = {{ env = {secret:?} }}"),
            format!("value = {{ file = {secret:?} }}"),
            format!("value = {{ vault = {secret:?} }}"),
            format!("value = [{secret:?}]"),
        ] {
            let error = read(&text).unwrap_err();
            assert!(!error.contains(secret), "{error}");
        }
    }
}

use super::*;

/// Builds the unit `resources-web` with `files` in a temporary directory. In `shown`, `@` stands
/// for that directory.
fn unit(files: &[(&str, &str)], shown: &str) -> (Unit, tempfile::TempDir) {
    let dir = tempfile::tempdir().unwrap();
    for (name, text) in files {
        fs::write(dir.path().join(name), text).unwrap();
    }
    let shown = format!("LoadState=loaded\nFragmentPath=@/unit\n{shown}");
    let shown = shown.replace('@', dir.path().to_str().unwrap());
    (Unit::from_properties("resources-web.service", &shown).unwrap().unwrap(), dir)
}

#[test]
fn a_unit_that_is_not_installed_is_none() {
    for state in ["not-found", "masked"] {
        let shown = format!("LoadState={state}\n");
        assert!(Unit::from_properties("a.service", &shown).unwrap().is_none());
    }
}

#[test]
fn a_flag_overrides_a_file_and_a_file_overrides_the_unit() {
    let files = [
        ("unit", ""),
        ("web.env", "RESOURCES_B=file\nRESOURCES_C=file\nRESOURCES_EMPTY=\nMORE=--allow-remote\n"),
        ("2.more", "RESOURCES_D=second"),
        ("1.more", "RESOURCES_D=first"),
    ];
    let shown = "Environment=\"RESOURCES_A=the \\\"unit\\\"!\" RESOURCES_B=unit RESOURCES_EMPTY=x GONE=x\n\
        EnvironmentFiles=@/web.env (ignore_errors=yes)\n\
        EnvironmentFiles=@/missing.env (ignore_errors=yes)\n\
        EnvironmentFiles=@/*.more (ignore_errors=no)\n\
        UnsetEnvironment=GONE\n\
        ExecStart={ path=/usr/bin/nice ; argv[]=/usr/bin/nice /opt/resources-web --c a b $MORE \
        --state=/${RESOURCES_B}/x --label a=1 --label b=2 ; ignore_errors=no ; pid=0 }";
    let (unit, dir) = unit(&files, shown);
    for (name, value) in [
        ("RESOURCES_A", Some("the \"unit\"!")),
        ("RESOURCES_B", Some("file")),
        ("RESOURCES_C", Some("a b")),
        ("RESOURCES_D", Some("second")),
        ("RESOURCES_ALLOW_REMOTE", Some("true")),
        ("RESOURCES_OBSERVER_STATE", Some("/file/x")),
        ("RESOURCES_LABELS", Some("a=1,b=2")),
        ("RESOURCES_EMPTY", None),
        ("GONE", None),
    ] {
        assert_eq!(unit.variable(name), value, "{name}");
    }
    assert_eq!(unit.program(), Path::new("/opt/resources-web"));
    assert_eq!(unit.files(), ["unit", "web.env", "1.more", "2.more"].map(|f| dir.path().join(f)));
    assert!(!format!("{unit:?}").contains("second"));
}

#[test]
fn the_path_of_a_credential_is_the_file_that_is_copied() {
    let files =
        [("unit", "LoadCredential=url:/etc/old\n"), ("a b", "LoadCredential=url:/etc/new\n")];
    let shown = "DropInPaths=\"@/a b\"\n\
        Environment=URL=/run/credentials/resources-web.service/url OTHER=etc/other";
    let (unit, _dir) = unit(&files, shown);
    assert_eq!(unit.path("URL").unwrap(), Path::new("/etc/new"));
    assert_eq!(unit.path("OTHER").unwrap(), Path::new("/etc/other"));
}

#[cfg(target_os = "linux")]
#[test]
fn a_setting_that_was_edited_after_the_start_is_found() {
    use std::io::Read as _;
    use std::process::Stdio;

    let mut command = Command::new("/bin/sh");
    command.args(["-c", "echo; read line"]).stdin(Stdio::piped()).stdout(Stdio::piped());
    let variables =
        [("RESOURCES_A", "1"), ("RESOURCES_B", "1"), ("RESOURCES_C", "1"), ("OWN", "1")];
    let mut process = command.env_clear().envs(variables).spawn().unwrap();
    process.stdout.take().unwrap().read_exact(&mut [0]).unwrap();
    let shown = format!("MainPID={}\nEnvironment=RESOURCES_A=1 RESOURCES_B=2", process.id());
    let (unit, _dir) = unit(&[], &shown);
    assert_eq!(unit.running().unwrap().variable("RESOURCES_B"), Some("1"));
    assert_eq!(unit.changed_since_start(), ["RESOURCES_B", "RESOURCES_C"]);
    process.wait().unwrap();
}

#[test]
fn an_environment_file_is_read_as_systemd_does() {
    let text = "# A=comment\n; it's\n B = two words  \r\nexport C=1\nD='a\n$b' \"c\\\"\\d\"\nE=a\\\nb\\ \n\
                no value\nF=a \"b\" # c\n1G=x\nH=";
    let expected =
        [("B", "two words"), ("D", "a\n$bc\"\\d"), ("E", "ab "), ("F", "a \"b\" # c"), ("H", "")];
    let expected = expected.map(|(name, value)| (name.to_owned(), value.to_owned()));
    assert_eq!(syntax::environment_file(text), expected);
}

#[test]
fn any_text_is_read_and_a_quoted_value_comes_back_whole() {
    let pieces = ["\"", "'", "\\", " ", "\n", "=", "$", "${", "}", "--", "#", "a", "ü", "`", ":"];
    let mut random = fastrand::Rng::with_seed(1);
    for _ in 0..2_000 {
        let text: String = (0..random.usize(..16)).filter_map(|_| random.choice(pieces)).collect();
        fuzz_unit_syntax(&text);
        let escaped = text.replace('\\', "\\\\").replace('"', "\\\"");
        let read = syntax::environment_file(&format!("A=\"{escaped}\"\nB=1"));
        assert_eq!(read, [("A".to_owned(), text.clone()), ("B".to_owned(), "1".to_owned())]);
        assert_eq!(syntax::words(&format!("\"A={escaped}\" B")), [format!("A={text}"), "B".into()]);
    }
}

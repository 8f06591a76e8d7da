use super::*;

#[cfg(target_os = "linux")]
#[test]
fn a_transient_error_is_not_an_invalid_setting() {
    use rustix::io::Errno;

    #[derive(Debug, thiserror::Error)]
    #[error("cannot read the file")]
    struct Unreadable(#[source] io::Error);

    let is_setting = |source: io::Error| {
        let error = Unreadable(source);
        matches!(Failure::caused_by(&error, &error), Failure::Settings(_))
    };
    for passing in [Errno::NOSPC, Errno::DQUOT, Errno::IO, Errno::ROFS, Errno::MFILE] {
        assert!(!is_setting(passing.into()), "{passing}");
    }
    for lasting in [Errno::NOENT, Errno::ACCESS, Errno::ISDIR] {
        assert!(is_setting(lasting.into()), "{lasting}");
    }
    assert!(is_setting(io::ErrorKind::InvalidData.into()));
}

#[test]
fn a_misplaced_url_is_shown_without_its_credentials() {
    let number = clap::Arg::new("number").long("number").value_parser(clap::value_parser!(u8));
    let command = clap::Command::new("tool").arg(number);
    let line = |arguments: &[&str]| {
        let parsed = command.clone().try_get_matches_from([&["tool"][..], arguments].concat());
        let secrets = Secrets::certain(arguments.iter().copied());
        one_line(&secrets.hide(&parsed.unwrap_err().to_string()))
    };
    for password in ["s3cr@t", "s3cr t", "s3'cr/t"] {
        assert_eq!(
            line(&[&format!("amqp://u:{password}@h/%2f")]),
            "unexpected argument 'amqp://***@h/%2f' found (see --help)"
        );
        let line = line(&["--number", &format!("anna:{password}@h:4318")]);
        assert!(line.starts_with("invalid value '***@h:4318' for '--number <number>'"), "{line}");
    }
}

#[test]
fn a_parser_error_becomes_one_line() {
    let text = "error: unexpected argument '--x' found\n\n  tip: a similar argument exists: \
                '--y'\n\nUsage: tool [OPTIONS]\n\nFor more information, try '--help'.\n";
    let line = one_line(text);
    assert_eq!(
        line,
        "unexpected argument '--x' found; a similar argument exists: '--y' (see --help)"
    );
}

#[test]
fn a_misspelt_flag_or_command_is_named_with_the_one_that_was_meant() {
    let count = clap::Arg::new("count").long("count");
    let last = clap::Arg::new("arguments").last(true);
    let listen = clap::Command::new("listen").arg(count).arg(last);
    let command = clap::Command::new("tool").subcommand(listen);
    for (arguments, meant) in
        [(&["tool", "lisen"][..], "'listen'"), (&["tool", "listen", "--cont"], "'--count'")]
    {
        let error = command.clone().try_get_matches_from(arguments).unwrap_err();
        let line = one_line(&error.to_string());
        assert!(line.contains(&format!("exists: {meant} (see")), "{line}");
    }
}

#[test]
fn a_wrong_number_is_refused_in_plain_words() {
    let count = clap::Arg::new("count").value_parser(clap::value_parser!(u16).range(1..=100));
    let command = clap::Command::new("tool").arg(count);
    for (value, words) in [("10k", "in digits only"), ("0", "0 is not from 1 to 100")] {
        let error = command.clone().try_get_matches_from(["tool", value]).unwrap_err();
        let line = one_line(&error.to_string());
        assert!(line.contains(words), "{line}");
    }
}

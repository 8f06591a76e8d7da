use std::net::TcpListener;

use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;

#[test]
fn an_error_about_one_device_affects_no_other() {
    let responses = "BEGIN LIST UPS\nUPS a \"Rack\"\nUPS b \"\"\nEND LIST UPS\nERR DATA-STALE\n\
                   BEGIN LIST VAR b\r\nVAR b ups.status \"OL CHRG\"\r\nEND LIST VAR b\r\n";
    let mut requests = Vec::new();
    let devices = converse(responses.as_bytes(), &mut requests).unwrap();
    assert_eq!(requests, b"LIST UPS\nLIST VAR a\nLIST VAR b\n");
    assert_eq!(devices[0].variables, Err("DATA-STALE".into()));
    assert_eq!(devices[1].variables, Ok(vec![("ups.status".into(), "OL CHRG".into())]));
}

#[test]
fn an_invalid_name_or_value_or_a_missing_response_leaves_the_other_devices() {
    let responses = "BEGIN LIST UPS\nUPS a b \"\"\nUPS c \"\"\nUPS d \"\"\nEND LIST UPS\n\
                   BEGIN LIST VAR c\nVAR c model \"open\nVAR c ups.status \"OB\"\nEND LIST VAR c\n";
    let devices = converse(responses.as_bytes(), io::sink()).unwrap();
    assert_eq!(devices[0].variables, Err("an invalid name".into()));
    assert_eq!(devices[1].variables, Ok(vec![("ups.status".into(), "OB".into())]));
    assert_eq!(devices[2].variables, Err(NO_RESPONSE.into()));
}

#[test]
fn a_response_that_is_not_nut_or_is_truncated_or_endless_is_an_error() {
    for (responses, cause) in [
        ("HTTP/1.1 400 Bad Request\r\n", "not speak the NUT protocol"),
        ("BEGIN LIST UPS\nUPS a \"\"\n", "cut off"),
        ("ERR ACCESS-DENIED\n", "ERR ACCESS-DENIED"),
    ] {
        let error = converse(responses.as_bytes(), io::sink()).unwrap_err().to_string();
        assert!(error.contains(cause), "{error}");
    }
    assert!(converse(io::repeat(b'x'), io::sink()).unwrap_err().to_string().contains("1 MiB"));
}

#[test]
fn a_server_that_never_responds_times_out() {
    let server = TcpListener::bind("127.0.0.1:0").unwrap();
    let error = query(server.local_addr().unwrap(), Duration::from_millis(20)).unwrap_err();
    assert_eq!(error.kind(), io::ErrorKind::TimedOut);
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn an_escaped_value_reads_back(value in r#"[a ü"\\#]{0,8}"#) {
        let escaped = value.replace('\\', r"\\").replace('"', "\\\"");
        prop_assert_eq!(entry(&format!(" name \"{escaped}\"")), Some(("name".into(), value)));
    }

    #[test]
    fn any_names_give_a_valid_list_or_an_error(names in prop::collection::vec("a|.{0,3}", 0..4)) {
        let lines: String = names.iter().map(|name| format!("UPS {name} \"\"\n")).collect();
        let responses = format!("BEGIN LIST UPS\n{lines}END LIST UPS\n{}", "ERR X\n".repeat(4));
        prop_assert!(crate::fuzz::nut(responses.as_bytes()).is_none_or(|it| it.validate().is_ok()));
    }
}

use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};

use super::*;

#[test]
fn a_host_has_labels_and_a_note() {
    let text = "[host.web]\nlabels = { role = \"web\" }\nnote = \"Rack 4\\nAsk Ann\"\n\
                [host.\"db.example.com\"]\nnote = \"old\"";
    let hosts = Hosts::parse("hosts.toml", text).unwrap();
    let labels = |name: &str| hosts.labels(&name.parse().unwrap());
    assert_eq!(labels("web").unwrap().get("role"), Some("web"));
    assert_eq!((labels("db.example.com"), labels("other")), (None, None));
}

#[test]
fn each_error_names_its_line_and_what_is_allowed() {
    let long = format!("[host.a]\nnote = \"{}\"", "ä".repeat(MAX_NOTE + 1));
    for (text, line, wanted) in [
        ("[host.a]\nlabel = {}", 2, "`labels`, `note`"),
        ("[host.a]\ndisplay_name = 'A'", 2, "belongs in the rules file"),
        ("[host.a]\nlabels = { \"a b\" = \"c\" }", 2, "use only letters"),
        ("[host.a]\nnote = \"a\\u0007\"", 2, "remove it"),
        ("[host.\"a b\"]", 1, "host name"),
        ("\n[host.db.example.com]", 2, "write [host.\"db.example.com\"]"),
        ("[hosts.a]", 1, "expected `host`"),
        (&long, 2, "1001 characters; write at most 1000"),
    ] {
        let error = Hosts::parse("h.toml", text).expect_err(text).to_string();
        assert!(error.starts_with(&format!("h.toml, line {line}: ")), "{text}: {error}");
        assert!(error.contains(wanted), "{text}: {error}");
    }
}

proptest! {
    #![proptest_config(Config { cases: 128, rng_seed: RngSeed::Fixed(1), ..Config::default() })]

    #[test]
    fn a_label_is_read_as_written_or_refused_in_one_line(name in "[a-c /é]{0,3}", value in ".{0,6}") {
        let (key, quoted) = (toml::Value::from(&*name), toml::Value::from(&*value));
        match Hosts::parse("h.toml", &format!("[host.a.labels]\n{key} = {quoted}")) {
            Ok(hosts) => {
                let labels = hosts.labels(&"a".parse().unwrap()).unwrap();
                prop_assert_eq!(labels.get(&name), Some(&*value));
            }
            Err(error) => prop_assert_eq!(error.to_string().lines().count(), 1),
        }
    }
}

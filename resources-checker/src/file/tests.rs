use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::{Config, RngSeed};
use resources_service::reload::Source;
use resources_service::test_support::in_time;

use super::*;

const EXAMPLE_FILE: &str = include_str!("../../checks.example.toml");

fn parse(text: &str) -> Result<Vec<Check>, String> {
    ChecksFile
        .parse("checks.toml", text)
        .map(|it| it.enabled)
        .map_err(|failure| failure.to_string())
}

fn one(keys: &str) -> Check {
    parse(&format!("[check.a]\n{keys}")).unwrap().remove(0)
}

#[track_caller]
fn assert_rejected(text: &str, line: usize, words: &str) {
    let error = parse(text).unwrap_err();
    let position = format!("checks.toml, line {line}: ");
    assert!(error.starts_with(&position) && error.contains(words), "{text}\n{error}");
}

#[test]
fn the_example_is_valid_and_has_every_key() {
    assert_eq!(parse(EXAMPLE_FILE).unwrap().len(), 16);
    for key in catalog::all().map(|key| key.name) {
        assert!(EXAMPLE_FILE.contains(&format!("\n{key} = ")), "{key}");
    }
}

#[test]
fn two_lines_are_a_check_with_the_defaults() {
    let check = one("url = 'https://ada:pw@Shop.example.com:443/health?token=1'");
    assert_eq!((&*check.name, &*check.target), ("a", "https://shop.example.com"));
    assert_eq!((check.every, check.timeout, check.retry), (EVERY, TIMEOUT, Some(RETRY)));
    assert_eq!(check.describe(), "GET, expects status 200-299, a valid certificate");
    assert!(!format!("{check:?}").contains("token"));
    assert_eq!(parse("# nothing yet\n"), Ok(Vec::new()));
}

#[test]
fn a_check_overrides_the_defaults_wherever_they_stand() {
    let text = "[check.b]\nurl = 'ping://h'\nevery = '2s'\nretry = '1s'\n\
                [check.a]\nurl = 'ping://10.0.0.1'\n\
                [check.off]\nenabled = false\nurl = { file = '/gone' }\n\
                [default]\nevery = '1m'\nretry = 'off'\nfamily = 'ipv6'";
    let [a, b] = parse(text).unwrap().try_into().unwrap();
    assert_eq!((a.every.as_secs(), a.timeout.as_secs(), a.retry), (60, 10, None));
    assert_eq!((b.every.as_secs(), b.timeout.as_secs()), (2, 2));
    assert_eq!(b.retry, Some(Duration::from_secs(1)));
    assert!(b.describe().ends_with("over IPv6") && !a.describe().contains("IPv6"));
}

#[test]
fn defaults_apply_where_they_fit_and_can_be_turned_off() {
    let defaults = "[default]\nproxy = 'http://u:p%40@p:1'\nsource = '10.0.0.1'\nslow = '1s'\n\
                    failures = 2\ncertificate_days = 9";
    let with_defaults = |keys| one(&format!("{keys}\n{defaults}"));
    let web = with_defaults("url = 'https://h'");
    assert_eq!((web.slow, web.failures), (Some(Duration::from_secs(1)), 2));
    let login = web.probe.route.proxy.as_ref().unwrap().credentials.clone().unwrap();
    assert_eq!((&*login.0, &*login.1), (&b"u"[..], &b"p@"[..]));
    assert!(with_defaults("url = 'ping://h'").probe.route.proxy.is_none());
    let off = "url = 'https://[::1]'\nproxy = 'off'\nslow = 'off'\nfailures = 1\ncertificate_days = 'off'";
    assert_eq!(with_defaults(off), one("url = 'https://[::1]'"));
}

#[test]
fn texts_and_secrets_in_a_list_are_joined() {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, "t0ken\n").unwrap();
    let keys =
        "url = ['https://h/?k=', @]\nheaders.Authorization = ['Bearer ', @]\nbody = [@, \"\\n\"]";
    let keys = keys.replace('@', &format!("{{ file = '{}' }}", file.path().display()));
    let plain =
        "url = 'https://h/?k=t0ken'\nheaders.Authorization = 'Bearer t0ken'\nbody = \"t0ken\\n\"";
    assert_eq!(one(&keys), one(plain));
    let text =
        "[check.a]\nheaders.A = ['x', { file = 'a' }]\nclient_key = 'b'\nproxy = [{ file = 'c' }]";
    assert_eq!(ChecksFile.named_files(text), ["a", "b", "c"].map(Path::new));
}

#[test]
fn a_client_certificate_needs_its_own_key() {
    let dir = tempfile::tempdir().unwrap();
    let [own, other] = [(); 2].map(|()| rcgen::generate_simple_self_signed([]).unwrap());
    let [key, other] = [&own, &other].map(|it| it.signing_key.serialize_pem());
    let files =
        [("both", own.cert.pem() + &key), ("cert", own.cert.pem()), ("key", key), ("other", other)];
    for (name, text) in files {
        std::fs::write(dir.path().join(name), text).unwrap();
    }
    let read = |keys| {
        let text = format!("[check.a]\nurl = 'https://h'\nclient_certificate = {keys}");
        read(&text, dir.path()).map_err(|error| error.reason)
    };
    assert_eq!(read("'both'").unwrap(), read("'cert'\nclient_key = 'key'").unwrap());
    assert!(read("'cert'").unwrap_err().contains("no private key"));
    assert!(read("'cert'\nclient_key = 'other'").unwrap_err().contains("another certificate"));
}

#[test]
fn a_target_has_only_scheme_host_port_and_the_asked_name() {
    for (url, target, name) in [
        (
            " HTTP://Bücher.example:8080/a ",
            "http://xn--bcher-kva.example:8080",
            "xn--bcher-kva.example",
        ),
        ("tls://Mail.example", "tls://mail.example:443", "mail.example"),
        ("tcp://[::1]:22/", "tcp://[::1]:22", "___1_"),
        ("ping://10.0.0.1", "ping://10.0.0.1", "10.0.0.1"),
        ("dns://ns:53/_dmarc.Example.com.", "dns://ns/_dmarc.example.com", "ns"),
        ("dns://ns:5353/10.0.0.1", "dns://ns:5353/10.0.0.1", "ns"),
    ] {
        let check = Check::from_url(url).unwrap();
        assert_eq!((&*check.target, &*check.name), (target, name));
    }
}

#[test]
fn other_spellings_are_read_alike() {
    for (usual, other) in [
        ("every = '1m'", "every = 60"),
        ("retry = 'off'", "retry = false"),
        ("family = 'ipv4'", "family = 'IPv4'"),
        ("verify = false", "verify = 'no'"),
        ("method = 'POST'", "method = 'post'"),
        ("status = ['200-299', 401]", "status = ['2XX', '401']"),
        ("status = 301\nredirects = 0", "status = [301]"),
        ("contains = ['a']", "contains = 'a'"),
        ("json = { 'a.b' = 16 }", "[check.a.json]\na.b = 0x10"),
        ("headers = { Authorization = 'Basic YTpi' }", "user = 'a'\npassword = 'b'"),
        ("json = { 'a.length' = 1 }", "json = { a = { length = 1 } }"),
        ("json = { a = 1 }", "[[check.a.json]]\npath = 'a'\nequals = 1"),
        ("json = [{ path = 'a', above = 1.5 }]", "json = [{ path = 'a', above = '+1.5' }]"),
        ("proxy = 'socks5h://p:1080'", "proxy = 'SOCKS5H://P/'"),
        ("max_body = '1KiB'", "max_body = 1_024"),
    ] {
        let check = |keys| one(&format!("url = 'https://h'\n{keys}"));
        assert_eq!(check(usual), check(other), "{other}");
        assert_ne!(check(usual), check(""), "{usual}");
    }
}

#[test]
fn a_file_is_read_alike_with_a_byte_order_mark_and_any_line_ends() {
    let file = tempfile::NamedTempFile::new().unwrap();
    for end in ["\r\n", "\r"] {
        std::fs::write(&file, format!("\u{feff}{}", EXAMPLE_FILE.replace('\n', end))).unwrap();
        assert_eq!(
            Source::new(file.path()).read(&ChecksFile).ok().map(|it| it.enabled),
            parse(EXAMPLE_FILE).ok()
        );
    }
}

#[test]
fn a_wrong_header_is_refused_with_the_right_one() {
    for (text, line, words) in [
        ("[check.shop.example.com]\nurl = 'ping://h'", 1, "[check.\"shop.example.com\"]"),
        ("[check.api.status]\nurl = 'ping://h'", 1, "[check.\"api.status\"]"),
        ("[check.a]\nurl = 'ping://h'\n[check.a.b]\nurl = 'ping://h'", 3, "[check.\"a.b\"]"),
        ("[[check]]\nurl = 'ping://h'", 1, "each needs a name; write [check.NAME]"),
        ("[[check.a]]\nurl = 'ping://h'", 1, "write [check.a] with single brackets"),
        ("[checks.a]\nurl = 'ping://h'", 1, "unknown table `checks`; write [check.NAME]"),
        ("[defaults]\nevery = 5", 1, "write [default]"),
        ("[check]\nurl = 'ping://h'", 2, "`url` is not inside a check"),
        ("every = 5", 1, "write [default] or [check.NAME] above it"),
        ("[default]\nverify = false", 2, "`verify` belongs below a [check.NAME]"),
        ("\n[check.a]\nevery = 5", 2, "check a has no url"),
        ("[check.'my shop']", 1, "not a valid check name"),
        ("[check.'..']", 1, "not a valid check name"),
        ("[check.a]\nurl = 'ping://h'\n[check.a]", 3, "give each check its own name"),
        ("[check.a]\nurl = 'ping://h'\n[check.A]", 3, "differ only in case"),
        ("[check.a]\nurl = “ping://h”", 2, "write plain quotes"),
    ] {
        assert_rejected(text, line, words);
    }
}

#[test]
fn a_wrong_url_is_refused_without_being_quoted() {
    for (url, words) in [
        ("hidden.example/health", "has no scheme; write https://"),
        ("htps://hidden", "did you mean https://"),
        ("icmp://hidden", "did you mean ping://"),
        ("udp://hidden:1", "unknown; write https://"),
        ("https:///hidden", "has no host"),
        ("https://ada:hidden/x@h", "port is not a number"),
        ("https://hidden host/", "host is not valid"),
        ("https://*.hidden/", "host is not valid"),
        ("tcp://hidden", "port is missing"),
        ("tcp://hidden:0", "port is not a number"),
        ("tcp://h:1/hidden", "takes no credentials, path or query"),
        ("ping://hidden:1", "ping does not use a port"),
        ("ping://::1", "ping://[::1]"),
        ("dns://hidden", "name to look up is missing"),
        ("dns:///hidden", "has no host; write dns://server/name"),
        ("dns://h/hidden?type=MX", "has its own key"),
    ] {
        assert_rejected(&format!("[check.a]\nurl = '{url}'"), 2, words);
        assert!(!Check::from_url(url).unwrap_err().contains("hidden"), "{url}");
    }
}

#[test]
fn a_wrong_key_or_value_is_refused_with_its_line_and_a_remedy() {
    for (url, keys, words) in [
        ("https://h", "timout = 1", "did you mean `timeout`?"),
        ("https://h", "Max-Body = 1", "did you mean `max_body`?"),
        ("https://h", "interval = 1", "did you mean `every`?"),
        ("https://h", "colour = 1", "a check has url, display_name"),
        ("https://h", "count = 1", "does not apply to https:// URLs; remove it, or use ping://"),
        ("tcp://h:1", "verify = false", "https:// or tls://"),
        ("https://h", "every = '500ms'", "write \"1s\" to \"24h\""),
        ("https://h", "every = '25h'", "out of range"),
        ("https://h", "timeout = 5000", "5000 seconds is out of range"),
        ("https://h", "retry = 3", "a time, not a count"),
        ("https://h", "address = '10.0.0.1:443'", "without a port"),
        ("https://10.0.0.1", "family = 'ipv6'", "10.0.0.1 is not an IPv6 address"),
        ("https://h", "status = '299-200'", "write a status"),
        ("https://h", "status = []", "no response passes"),
        ("https://h", "method = 'GTE'", "write one of GET"),
        ("https://h", "method = 'HEAD'\ncontains = 'a'", "has no body"),
        ("https://h", "contains = ''", "the value is empty"),
        ("https://h", "matches = '('", "correct the regular expression"),
        ("https://h", "matches = \"\\d\"", "in single quotes"),
        ("https://h", "json = 'a == 1'", "write a table"),
        ("https://h", "json = { 'a[*]' = 1 }", "is not a valid path"),
        ("https://h", "json = { a = [1] }", "compare with text"),
        ("https://h", "json = [{ above = 1 }]", "needs a `path`"),
        ("https://h", "json = [{ path = 'a' }]", "needs an operator"),
        ("https://h", "json = [{ path = 'a', over = 1 }]", "unknown operator \"over\""),
        ("https://h", "json = [{ path = 'a', above = nan }]", "`above`: write a number"),
        ("https://h", "json = [{ path = 'a', one_of = [] }]", "the list is empty"),
        ("https://h", "json = [{ path = 'a', length = -1 }]", "write a whole number"),
        ("https://h", "json = [{ path = 'a', exists = false, not = 1 }]", "remove one"),
        ("https://h", "slow = 200", "below the timeout of 10s"),
        ("https://h", "failures = 0", "from 1 to 100"),
        ("https://h", "certificate_days = '14d'", "from 1 to 3650"),
        ("https://h", "proxy = 'p:3128'", "not a valid proxy URL"),
        ("https://h", "proxy = 'http://u:1/2@p'", "%-encode"),
        ("https://h", "proxy = 'https://p'", "not supported"),
        ("ping://h", "proxy = 'http://p'", "does not apply"),
        ("tcp://[::1]:1", "source = '10.0.0.1'", "cannot reach a target over IPv6"),
        ("tls://h", "starttls = 'smtp'", "needs a port"),
        ("tls://h:21", "starttls = 'ftp'", "one of smtp, imap, pop3"),
        ("https://h", "client_key = 'key.pem'", "add `client_certificate`"),
        ("https://h", "client_certificate = '-----BEGIN x'", "save this text in a file"),
        ("https://h", "headers = { Accept = ['a', 'b'] }", "write a single string"),
        ("https://h", "headers = ['A: b']", "write a table"),
        ("https://h", "headers = { A = 'b', a = 'c' }", "twice"),
        ("https://h", "headers = { A = \"b\\nC: d\" }", "line break"),
        ("https://h", "headers = { Content-Length = '1' }", "set automatically from `body`"),
        ("https://u:p@h", "headers = { Authorization = 'b' }", "remove one"),
        ("https://u:p@h", "password = 'b'", "the URL already has a password"),
        ("https://h", "password = 'b'", "needs a user"),
        ("https://h", "body = { env = 'NOT_SET_ANYWHERE' }", "NOT_SET_ANYWHERE is not set"),
        ("https://h", "body = { file = 'hunter' }", "file at this relative path"),
        ("https://h", "authority = 'Cargo.toml'", "has no valid certificate"),
        ("https://h", "max_body = 0", "from 1 byte"),
        ("ping://h", "count = 0", "from 1 to 20"),
        ("dns://h/a", "type = 'ANY'", "write one of A, AAAA"),
        ("dns://h/a", "answers = ['::1']", "not a valid A record"),
        ("dns://h/a", "answers = 'mail'\ntype = 'MX'", "10 mail.example.com"),
        ("dns://h/a", "answers = '10.0.0.1'\nrcode = 'NXDOMAIN'", "only a NOERROR response"),
    ] {
        assert_rejected(&format!("[check.a]\nurl = '{url}'\n{keys}"), 3, words);
    }
}

#[test]
fn the_check_after_the_last_that_fits_the_list_is_refused() {
    let checks = |count| (0..count).map(|n| format!("[check.c{n}]\nurl = 'ping://h'\n"));
    let most = List::MAX_CHECKS;
    assert_eq!(parse(&checks(most).collect::<String>()).unwrap().len(), most);
    assert_rejected(&checks(most + 1).collect::<String>(), 2 * most + 1, "more than 1000 checks");
}

#[tokio::test]
async fn named_files_begin_at_the_directory_of_the_file_and_a_change_of_one_changes_the_check() {
    let dir = tempfile::tempdir().unwrap();
    let write = |name, text: &str| std::fs::write(dir.path().join(name), text).unwrap();
    let pem = || rcgen::generate_simple_self_signed([]).unwrap().cert.pem();
    let text = "[default]\nauthority = 'ca.pem'\n\
                [check.file]\nurl = 'https://h'\nheaders.Key.file = 'key'\njson = { file = 'x' }";
    assert_eq!(ChecksFile.named_files(text), [Path::new("ca.pem"), Path::new("key")]);
    write("checks.toml", text);
    write("ca.pem", &pem());
    write("key", "one\n");
    let mut checks = Source::new(dir.path().join("checks.toml")).watch(ChecksFile).unwrap();
    for (name, text) in [("key", "two".to_owned()), ("ca.pem", pem())] {
        let before = checks.borrow_and_update().clone();
        write(name, &text);
        in_time("the reload", checks.wait_for(|now| *now != before)).await.unwrap();
    }
}

proptest! {
    #![proptest_config(Config { cases: 500, rng_seed: RngSeed::Fixed(1), ..Config::default() })]

    #[test]
    fn any_url_is_read_or_refused(
        url in "(https?|tls|tcp|ping|dns|domain|redis)://(u:p@)?([a-cé0-9._%-]{0,6}|\\[::1\\])(:[0-9]{0,3})?(/\\PC{0,4})?",
    ) {
        crate::fuzz::file(&url);
    }

    #[test]
    fn any_proxy_is_read_or_refused_without_its_password(
        proxy in "(http|socks5h?|x)(://|:)[u/@]{0,2}:hunter[#?/%@\\\\]{0,2}@[a-c.é]{0,3}(:[0-9]{0,6})?/?",
    ) {
        let text = format!("[check.a]\nurl = 'https://h'\nproxy = '{proxy}'");
        crate::fuzz::file(&text);
        let shown = format!("{:?} {:?}", parse(&text), proxy::hint(&proxy));
        prop_assert!(!shown.contains("hunter"), "{}", shown);
    }

    #[test]
    fn any_json_condition_is_read_or_refused_and_any_body_is_evaluated(
        operator in select(crate::probe::json::OPERATORS.to_vec()),
        value in r#"-?[0-9]{1,20}(\.[05])?(e[0-9]{1,3})?|true|null|"[a1(é]{0,3}"|\[(1|"a")?\]|\{("a":1|above=1)?\}"#,
    ) {
        let text = format!("[check.a]\nurl = 'https://h'\njson = [{{ path = 'a', {operator} = {value} }}]");
        crate::fuzz::file(&text);
        prop_assert!(parse(&text).err().is_none_or(|error| error.contains("line 3: ")));
        crate::fuzz::any_response(value.as_bytes());
    }

    #[test]
    fn any_value_of_any_key_is_read_or_refused_with_its_line(
        url in select(vec!["https://h", "tls://h:1", "ping://h", "dns://h/a", "domain://h.test"]),
        key in select(catalog::all().map(|key| key.name).skip(1).collect::<Vec<_>>()),
        value in r#"-?[0-9]{1,20}|true|nan|'[a-z0-9é .:$\[\]-]{0,8}'|\[('[a-z0-9-]{0,3}',){0,2}\]|\{'[a-z0-9é.$"\[\]]{0,8}'=(1|'a'|\{\})\}"#,
    ) {
        let text = format!("[check.a]\nurl = '{url}'\n{key} = {value}");
        crate::fuzz::file(&text);
        if let Err(error) = parse(&text) {
            prop_assert!(error.contains("line 3: ") && !error.contains('\n'), "{}", error);
        }
    }
}

#[test]
fn a_check_with_too_many_conditions_is_refused_and_a_stored_one_is_left_out_whole() {
    for (url, key, one) in [
        ("https://h", "matches", "'a'"),
        ("https://h", "json", "{ path = 'a', above = 0 }"),
        ("dns://h/a.test", "includes", "'192.0.2.1'"),
    ] {
        let file = |count| {
            let list = vec![one; count].join(",");
            format!("[check.a]\nurl = '{url}'\n{key} = [{list}]\n[check.b]\nurl = 'ping://h'")
        };
        ChecksFile.parse("c.toml", &file(256)).unwrap();
        let error = ChecksFile.parse("c.toml", &file(25_600)).unwrap_err().to_string();
        assert!(error.contains("limit of 256 conditions"), "{error}");
        let rest =
            resources_service::editing::text_within_limits(&ChecksFile, "c.toml", &file(257));
        let checks = ChecksFile.parse("c.toml", &rest.unwrap()).unwrap();
        assert_eq!(checks.iter().map(|it| &*it.name).collect::<Vec<_>>(), ["b"]);
    }
}

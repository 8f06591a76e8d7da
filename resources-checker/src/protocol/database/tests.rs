//! Tests connection strings and damaged responses. `scripts/testing/test_databases.py` has the tests
//! with real servers.

use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};
use resources_service::editing::Editable as _;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

use crate::probe::budget::Lease;
use crate::probe::tests::any_certificate;
use crate::probe::trace::Trace;
use crate::protocol::postgres::Postgres;
use crate::{Check, ChecksFile, Status};

fn read(url: &str, keys: &str) -> Result<Check, String> {
    let checks = ChecksFile::parse_checks("c.toml", &format!("[check.a]\nurl = '{url}'\n{keys}"));
    checks.map(|mut it| it.enabled.remove(0)).map_err(|error| error.reason())
}

#[test]
fn a_pasted_connection_string_means_the_same_as_its_keys() {
    for (pasted, url, keys) in [
        ("postgresql+psycopg2://u:p%40s%25@h:5432/d", "postgres://u@h/d", "password = 'p@s%'"),
        ("postgres://u@x:1%/#?@:%41@h", "postgres://h", "user = 'u@x'\npassword = '1%/#?@:%41'"),
        ("jdbc:postgresql://h/d?user=u&password=a@+#", "postgres://u@h/d", "password = 'a@+#'"),
        ("postgres://h?sslmode=verify-full&schema=x", "postgres://h", "verify = true"),
        ("mariadb://u:@h?ssl-mode=REQUIRED", "mysql://u@h?tls=true", "verify = false"),
        ("redis://u:@h?ssl=false&ssl_cert_reqs=none", "redis://h", "user = 'u'"),
        ("redis+tls://:p@h?sslmode=prefer&sslsni=1", "rediss://h", "password = 'p'"),
        ("redis-cli --tls -u redis://:p@h", "rediss://h", "password = 'p'"),
        ("DB_URL=\"mysql://u:a\"b@h/d\"", "mysql://u@h/d", "password = 'a\"b'"),
        ("export URL=mysql://u:p@h", "mysql://u@h", "password = 'p'"),
        ("$ psql \"postgres://u:p@h\";", "postgres://u@h", "password = 'p'"),
        ("valkey://secret@h", "redis://h", "password = 'secret'"),
        ("rediss://:p@h?ssl_cert_reqs=none", "rediss://h", "password = 'p'\nverify = false"),
    ] {
        assert_eq!(read(pasted, "").unwrap(), read(url, keys).unwrap(), "{pasted}");
        assert_ne!(read(pasted, ""), read(url, ""), "{pasted}");
    }
}

#[test]
fn an_unclear_connection_string_is_refused_without_being_quoted() {
    for (url, words) in [
        ("postgres://u:12?hidden=x@h", "where the password ends"),
        ("postgres://u:hidden@a,b/d", "write one host"),
        ("mysql://u:hidden@tcp(h:3306)/d", "write one host"),
        ("postgres://h?sslrootcert=/hidden", "name files with `authority`"),
        ("postgres://h?sslmode=hidden", "the TLS mode is unknown"),
        ("postgres://h?host=hidden", "names the server"),
        ("PGSSLMODE=hidden psql 'postgres://h'", "around the URL"),
        ("redis-cli -u redis://h --cacert hidden", "around the URL"),
        ("psql 'postgres://u:hidden@h", "around the URL"),
        ("psql 'postgres://h/d' -c 'hidden'", "around the URL"),
        ("postgres://h?application_name=hidden;sslmode=require", "with `&`"),
        ("postgres://h?password=hidden channel_binding=require", "with `&`"),
        ("mysql://h?charset=hidden?useSSL=true", "with `&`"),
        ("postgres://h?a=hidden,sslmode=require", "with `&`"),
        ("postgres://h?a=hidden%26sslmode=require", "with `&`"),
        ("postgres://h?a=hidden#sslmode=require", "with `&`"),
        ("postgres://h?a=hidden sslmode = require", "with `&`"),
        ("postgres://h?a=hidden;target_session_attrs=standby", "with `&`"),
        ("mysql://h?charset=hidden --ssl-mode REQUIRED", "with `&`"),
        ("postgres://h?gssencmode=hidden", "disable, prefer or require"),
        ("postgres://h?target_session_attrs=hidden", "read-write"),
        ("mysql+ssl://hidden", "the scheme is unknown"),
        ("mysql://hidden%00@h", "NUL"),
        (&format!("redis://:{}@h", "hidden?".repeat(120_000)), "longer than 8 KiB"),
    ] {
        let error = Check::from_url(url).unwrap_err();
        assert!(error.contains(words) && !error.contains("hidden"), "{error}");
    }
    assert!(read("mysql://h?ssl=false", "verify = true").unwrap_err().contains("turns TLS off"));
}

#[test]
fn only_a_bare_check_of_the_mysql_port_has_a_warning() {
    let checks = ["tcp://h:3306", "tcp://h:3307", "mysql://h:3306"].map(|it| read(it, "").unwrap());
    assert_eq!(
        checks.map(|check| ChecksFile::warnings(&crate::Checks {
            enabled: vec![check],
            paused: Vec::new()
        })
        .len()),
        [1, 0, 0]
    );
}

#[tokio::test]
async fn a_stalled_tls_handshake_of_mysql_is_repeated_ever_more_rarely_until_a_restart() {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("mysql://{}?ssl=true", listener.local_addr().unwrap());
    let (check, mut with_tls) = (read(&url, "").unwrap(), Vec::new());
    for id in (10..22).chain([1]) {
        let server = async {
            let (mut stream, _) = listener.accept().await.unwrap();
            let greeting = [&b"\x2f\0\0\0\x0a9\0"[..], &[id, 0, 0, 0], &[0xff; 40]].concat();
            stream.write_all(&greeting).await.unwrap();
            // A request for TLS has 32 bytes, and a login more.
            stream.read_u8().await.unwrap() == 32
        };
        // Dropping the attempt does what its deadline would.
        tokio::select! {
            asks_for_tls = server => with_tls.extend(asks_for_tls.then_some(id)),
            outcome = check.attempt() => panic!("{outcome:?}"),
        }
    }
    assert_eq!(with_tls, [10, 11, 12, 14, 18, 1]);
}

/// What PostgreSQL's client makes of a server that sends `messages`, and whether it has sent the
/// password. The connection counts as TLS.
async fn session(url: &str, messages: &[(u8, &[u8])]) -> (String, bool) {
    let framed = |(tag, body): &(u8, &[u8])| {
        [&[*tag][..], &(body.len() as u32 + 4).to_be_bytes(), body].concat()
    };
    let (check, bytes) =
        (read(url, "").unwrap(), messages.iter().flat_map(framed).collect::<Vec<_>>());
    let mut server = tokio::io::join(&*bytes, Vec::new());
    let trace = &mut Trace::new(check.timeout, Lease::detached().into());
    let (postgres, certificate) = (check.probe.client_as::<Postgres>().unwrap(), any_certificate());
    let result = postgres.session(&mut server, Some(&certificate), true, trace).await;
    let has_sent = server.writer().windows(6).any(|it| it == b"hidden");
    (result.err().unwrap_or(Status::Passed).to_string(), has_sent)
}

#[tokio::test]
async fn a_server_cannot_choose_a_weaker_login_than_the_connection_string_allows() {
    let [plain, scram, bound, signed_in] = [
        &b"\0\0\0\x03"[..],
        b"\0\0\0\x0aSCRAM-SHA-256\0\0",
        b"\0\0\0\x0aSCRAM-SHA-256-PLUS\0\0",
        b"\0\0\0\0",
    ];
    for (query, request, expected) in [
        ("", plain, "passes"),
        ("require_auth=!md5", plain, "passes"),
        ("require_auth=md5,password", plain, "passes"),
        ("require_auth=scram-sha-256", plain, "require_auth"),
        ("require_auth=!password", plain, "require_auth"),
        ("require_auth=!none", signed_in, "require_auth"),
        ("channel_binding=require", plain, "channel_binding"),
        ("channel_binding=required", plain, "channel_binding"),
        ("channelBinding=require", scram, "channel_binding"),
        ("channel_binding=require", signed_in, "channel_binding"),
        ("channel_binding=require", bound, "has not proved"),
    ] {
        let messages = [(b'R', request), (b'R', signed_in), (b'Z', b"I"), (b'Z', b"I")];
        let (status, has_sent) =
            session(&format!("postgres://u:hidden@h?{query}"), &messages).await;
        assert!(status.contains(expected), "{query}: {status}");
        assert_eq!(has_sent, expected == "passes", "{query}");
    }
}

#[tokio::test]
async fn a_poolers_refusal_of_a_login_is_no_downtime() {
    for (login, error, expected) in [
        ("", "CXX000\0M(ENOIDENTIFIER) no tenant", "passes"),
        ("u:p@", "CXX000\0M(EAUTHQUERY) user not found", "cannot run"),
        ("u:p@", "CXX000\0Mpassword authentication failed", "cannot run"),
        ("u:p@", "CXX000\0M(ECIRCUITBREAKER) open", "cannot run"),
        ("u:p@", "C08P01\0Mdatabase \"a\" does not exist", "cannot run"),
        ("u:p@", "C08P01\0Mrole \"u\" is not permitted to log in", "cannot run"),
        ("u:p@", "C08P01\0Mnot allowed", "cannot run"),
        ("u:p@", "C08P01\0Mno pg_hba.conf entry for host", "cannot run"),
        ("u:p@", "C08P01\0Mserver login failed: permission denied for database", "cannot run"),
        ("u:p@", "C08P01\0Mserver login has been failing", "fails: the pooler gets no"),
        ("u:p@", "CXX000\0M(EMAXCONNSESSION) limit", "fails: the server is out of connections"),
        ("u:p@", "C42883\0Mfunction does not exist", "fails"),
    ] {
        let (status, _) =
            session(&format!("postgres://{login}h"), &[(b'E', error.as_bytes())]).await;
        assert!(status.starts_with(expected), "{error}: {status}");
    }
}

#[tokio::test]
async fn a_server_in_another_role_than_the_connection_string_asks_for_is_down() {
    for (role, expected) in [
        ("any", [true, true, true]),
        ("read-write", [true, false, false]),
        ("primary", [true, true, false]),
        ("read-only", [false, true, true]),
        ("standby", [false, false, true]),
    ] {
        let servers = [("off", "off"), ("off", "on"), ("on", "off")];
        for ((standby, read_only), expected) in servers.into_iter().zip(expected) {
            let standby = format!("in_hot_standby\0{standby}\0");
            let read_only = format!("default_transaction_read_only\0{read_only}\0");
            let ready = (b'Z', &b"I"[..]);
            let messages = [(b'S', standby.as_bytes()), (b'S', read_only.as_bytes()), ready, ready];
            let url = format!("postgres://u@h?target_session_attrs={role}");
            let (status, _) = session(&url, &messages).await;
            assert_eq!(status == "passes", expected, "{role}, {standby}, {read_only}: {status}");
        }
    }
}

fn responses() -> Vec<Vec<u8>> {
    let greeting = [&b"\x45\0\0\0\x0a9\0"[..], &[7; 44], b"caching_sha2_password\0"].concat();
    vec![
        b"R\0\0\0\x0c\0\0\0\x05saltR\0\0\0\x08\0\0\0\0Z\0\0\0\x05IE\0\0\0\x0bC57P03\0".to_vec(),
        b"R\0\0\0\x08\0\0\0\x0aR\0\0\0\x12\0\0\0\x0br=a,s=,i=1R\0\0\0\x08\0\0\0\x0c".to_vec(),
        [&greeting[..], b"\x02\0\0\x02\x01\x04\x02\0\0\x04\x01k\x01\0\0\x06\0\x01\0\0\x01\0"]
            .concat(),
        [&greeting[..], b"\x04\0\0\x02\xfea\0n\x03\0\0\x04\xff\x15\x04"].concat(),
        b"-LOADING data\r\n".to_vec(),
    ]
}

proptest! {
    #![proptest_config(Config { cases: 300, rng_seed: RngSeed::Fixed(1), ..Config::default() })]

    #[test]
    fn a_password_is_read_whole_or_refused_and_never_shown(password in "[0-9@:/?#=&;éx]{0,6}%?xyz") {
        let url = format!("mysql://u:{password}@h/d");
        crate::fuzz::file(&url);
        let hint = ChecksFile::hint(&["check", "a", "url"], &url, &serde_json::Value::Null);
        prop_assert!(hint.is_none_or(|it| it.text == "mysql://…@h/d"));
        match read(&url, "") {
            Err(error) => prop_assert!(password.contains('?') && !error.contains("xyz")),
            check => prop_assert_eq!(check, read("mysql://u@h/d", &format!("password = '{password}'"))),
        }
    }

    #[test]
    fn a_damaged_response_breaks_no_client(
        mut bytes in prop::sample::select(responses()),
        changes in prop::collection::vec(any::<(prop::sample::Index, u8)>(), 0..3),
    ) {
        for (at, byte) in changes {
            *at.get_mut(&mut bytes) = byte;
        }
        crate::fuzz::database_response(&bytes);
    }
}

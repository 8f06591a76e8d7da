//! Compares our verdicts with curl's. A target that curl accepts is never down, and a chain that
//! curl rejects never passes.

use std::io::{BufRead as _, BufReader, Write as _};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use resources_service::test_support::skip;

use super::http::gzip;
use super::tls::Party;
use super::*;

fn has(program: &str) -> bool {
    let is_there = Command::new(program).arg("-h").output().is_ok();
    if !is_there {
        skip(&format!("{program} is missing"));
    }
    is_there
}

/// Returns curl's output, if it accepts the target.
async fn curl(url: &str, options: &str, directory: &Path) -> Option<Vec<u8>> {
    let mut curl = Command::new("curl");
    curl.args("-q -sfL --compressed --noproxy * -m 60".split(' ')).args(options.split_whitespace());
    curl.arg(url).current_dir(directory);
    let output = tokio::task::spawn_blocking(move || curl.output()).await.unwrap().unwrap();
    output.status.success().then_some(output.stdout)
}

fn responses() -> Vec<(Vec<u8>, bool)> {
    let with = |headers: &str, body: &[u8]| {
        [format!("HTTP/1.1 200 OK\r\n{headers}\r\n\r\n").as_bytes(), body].concat()
    };
    let chunked = |body: &str| with("Transfer-Encoding: Chunked", body.as_bytes());
    let moved = |to: &[u8]| [b"HTTP/1.1 302 Found\r\nLocation: ", to, b"\r\n\r\n"].concat();
    let deflated = |mut encoder: Box<dyn std::io::Read>| {
        let mut body = Vec::new();
        encoder.read_to_end(&mut body).unwrap();
        with("Content-Encoding: deflate", &body)
    };
    let whole: [&[u8]; 12] = [
        b"HTTP/1.1  200 OK\r\n\r\nfine",
        b"HTTP/1.1 200\r\n\r\nfine",
        b"HTTP/1.1 200OK\r\n\r\nfine",
        b"HTTP/1.1 200 Gr\xfc\xdf\x01\r\n\r\nfine",
        b"HTTP/2 200\r\n\r\nfine",
        b"http/1.0 200 ok\n\nfine",
        b"\r\nHTTP/1.1 200 OK\r\n\r\nfine",
        b"HTTP/1.1 299 Odd\nA: b\r\n\nfine",
        b"HTTP/1.0 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nfine\r\n0\r\n\r\n",
        b"HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Hints\r\nLink: a\r\n\r\nHTTP/1.1 200 OK\r\n\r\nfine",
        b"HTTP/1.1 102 Processing\r\nContent-Length: 1\r\n\r\nHTTP/1.1 200 OK\r\n\r\nfine",
        b"HTTP/1.1 301 Moved\r\nLocation:\r\n /next\r\nContent-Length: 99\r\n\r\n",
    ];
    let working = [
        with(&["Link: </a.js>"; 3000].join("\r\n"), b"fine"),
        with(&format!("A: {}", "a".repeat(90_000)), b"fine"),
        with("A: b\r\n\tc\r\nOdd name : d\r\n: e\r\nF\u{e4}: \u{1}", b"fine"),
        with("Content-Length: 4\r\nContent-Length: 4", b"fine"),
        with("Content-Length: 4, 4", b"fine"),
        with("content-length:004 ", b"fine, and more"),
        with("Content-Length: 1\r\nTransfer-Encoding: chunked", b"4\r\nfine\r\n0\r\n\r\n"),
        with("Transfer-Encoding: identity", b"fine"),
        with("Content-Encoding: UTF-8", b"fine"),
        with("Content-Encoding: X-Gzip", &gzip("fine")),
        with("Content-Encoding: gzip", &[gzip("fi"), gzip("ne"), b"\n".into()].concat()),
        deflated(Box::new(flate2::read::ZlibEncoder::new(&b"fine"[..], Default::default()))),
        deflated(Box::new(flate2::read::DeflateEncoder::new(&b"fine"[..], Default::default()))),
        chunked("2;a=b\r\nfi\r\n0002 \r\nne\r\n0\r\nTrailer: a\r\n\r\n"),
        chunked("4\nfine\n0\n\n"),
        moved(b"/next page?a b"),
        moved(b"/next/men\xfc"),
        moved("/next/men\u{fc}?\u{fc}".as_bytes()),
        moved(b"../next?a=`{|}\"<^>#part"),
    ];
    let broken = [
        Vec::new(),
        b"fine\r\n".into(),
        b"HTTP/1.1 2".into(),
        b"HTTP/1.1 OK\r\n\r\nfine".into(),
        b"HTTP/1.1 100 Continue\r\n\r\n".into(),
        b"HTTP/1.1 500 Oops\r\n\r\nfine".into(),
        b"\0\0\0\x04\0\0\0\0\0".into(),
        with("Content-Length: 5", b"fine"),
        with("Content-Encoding: gzip", b"fine, but not gzip"),
        chunked("4\r\nfine\r\n"),
        chunked("fine\r\n"),
        moved(b"/"),
    ];
    let working = whole.map(Vec::from).into_iter().chain(working).map(|it| (it, true));
    working.chain(broken.map(|it| (it, false))).collect()
}

#[tokio::test]
async fn odd_responses_pass_and_those_that_fail_also_fail_in_curl() {
    if !has("curl") {
        return;
    }
    let mut accepted = 0;
    for (response, works) in responses() {
        let shown = format!("{:.200}", response.escape_ascii().to_string());
        let respond =
            move |it: &str| if it.contains("/next") { ok("fine").into() } else { response.clone() };
        let url = Server::start(None, respond).await.url("http");
        let status = attempt(&url, "contains = 'fine'").await.status;
        assert!(
            if works { status == Status::Passed } else { matches!(status, Status::Failed(_)) },
            "{shown}: {status}"
        );
        let is_accepted =
            curl(&url, "", Path::new("/")).await.is_some_and(|it| it.starts_with(b"fine"));
        assert!(works || !is_accepted, "curl accepts {shown}");
        accepted += usize::from(is_accepted);
    }
    assert!(accepted >= 20, "curl accepts only {accepted}, so the comparison proves little");
}

/// `make NAME ISSUER KEY EXTENSIONS OPTIONS` writes NAME.pem, with the issuer's chain, and
/// NAME.key.
const CERTIFICATES: &str = r#"set -e
    make() {
        openssl req -config /dev/null -new -nodes -newkey $3 -subj /CN=${CN:-$1} -keyout $1.key -out csr
        printf "$4" >ext; signer="-CA $2.pem -CAkey $2.key -set_serial 1"; [ $2 != - ] || signer="-signkey $1.key"
        openssl x509 -req -in csr $signer -days 9 ${4:+-extfile ext} $5 -out $1.pem
        cat $2.pem >$1.chain || cp $1.pem $1.chain
    }
    p='ec -pkeyopt ec_paramgen_curve:P-'; ca='basicConstraints=critical,CA:TRUE\n'; san='subjectAltName=IP:127.0.0.1\n'
    make ca521 root "${p}521" $ca;  make stranger - "${p}521" $ca;  make middle root "${p}256" $ca
    make rsa root rsa:2048 $san;  make small root rsa:1024 $san;  make pss root rsa-pss $san
    make p521 root "${p}521" $san;  make ed25519 root ed25519 $san
    make by521 ca521 "${p}256" $san;  make foreign stranger "${p}256" $san;  make late521 old "${p}521" $san
    make sha512 root "${p}384" $san -sha512;  make sha1 root "${p}256" $san -sha1
    make policy root "${p}256" ${san}certificatePolicies=critical,1.2.3;  make marked root "${p}256" $ca$san
    make other root "${p}256" '';  make other521 ca521 "${p}256" subjectAltName=DNS:other.test
    CN=127.0.0.1
    make named root "${p}256" basicConstraints=CA:FALSE;  make bare root "${p}256" '';  make self - "${p}256" ''
    make deep middle "${p}256" '';  make forged rsa "${p}256" '';  make unknown stranger "${p}256" ''
    make client root "${p}256" extendedKeyUsage=clientAuth;  make overruled root "${p}256" ${ca}subjectAltName=DNS:a
    cat root.pem self.pem >trusted.pem"#;

const CIPHERS: &str = "run: the checker does not support the server's ciphers";

const GROUPS: &str = "run: the checker does not support the server's key exchange";

/// Each server's certificate, its options for `openssl s_server`, and part of the expected status.
const SERVERS: &[(&str, &str, &str)] = &[
    ("rsa", "", "passes"),
    ("rsa", "-tls1_2", "passes"),
    ("rsa", "-verify 1", "passes"),
    ("rsa", "-tls1_2 -verify 1", "passes"),
    ("rsa", "-groups P-384", "passes"),
    ("ed25519", "", "passes"),
    ("named", "", "passes"),
    ("marked", "", "passes"),
    ("bare", "", "passes"),
    ("bare", "-tls1_2", "passes"),
    ("self", "", "passes"),
    ("rsa", "-tls1_2 -cipher AES256-GCM-SHA384", CIPHERS),
    ("rsa", "-tls1_2 -cipher ECDHE-RSA-AES128-SHA", CIPHERS),
    ("rsa", "-groups P-521", GROUPS),
    ("rsa", "-tls1_2 -groups P-521 -cipher ECDHE", GROUPS),
    ("p521", "-tls1_2", "run: the checker does not support the server's key type"),
    ("pss", "-tls1_2", "run: the checker does not support the server's key type"),
    ("p521", "", "run: the checker cannot verify the server's key type"),
    ("pss", "", "run: the checker cannot verify the server's key type"),
    ("by521", "", "run: the checker cannot verify a signature"),
    ("sha512", "", "run: the checker cannot verify a signature"),
    ("policy", "", "run: the checker cannot verify a critical policy"),
    ("deep", "", "run: the checker cannot verify a certificate without subjectAltName"),
    ("rsa", "-Verify 1", "fails: client certificate required"),
    ("rsa", "-tls1_2 -Verify 1", "fails: client certificate required"),
    ("rsa", "-tls1_2 -cipher ECDHE-ECDSA-AES128-SHA", "fails: TLS handshake rejected"),
    ("expired", "-tls1_2 -cipher ECDHE-ECDSA-AES128-SHA", "fails: certificate expired"),
    ("other", "-tls1_2 -cipher ECDHE-ECDSA-AES128-SHA", "fails: certificate is for another name"),
    ("late521", "", "fails: intermediate certificate expired"),
    ("late521", "-tls1_2", "fails: intermediate certificate expired"),
    ("other", "", "fails: certificate is for another name"),
    ("other521", "", "fails: certificate is for another name"),
    ("overruled", "", "fails: certificate is for another name"),
    ("foreign", "", "fails: certificate authority unknown"),
    ("unknown", "", "fails: certificate authority unknown"),
    ("forged", "", "fails: certificate authority unknown"),
    ("client", "", "fails: certificate is not for servers"),
    ("rsa", "-tls1 -cipher ALL:@SECLEVEL=0", "fails: TLS older than 1.2"),
    ("rsa", "-tls1_1 -cipher ECDHE:@SECLEVEL=0", "fails: TLS older than 1.2"),
    ("small", "-cipher ALL:@SECLEVEL=0", "fails: the server's key is too weak"),
    ("sha1", "-cipher ALL:@SECLEVEL=0", "fails: certificate has a wrong or weak"),
];

struct Openssl(Child, String);

impl Openssl {
    fn serve(name: &str, options: &str, directory: &Path) -> Self {
        let files = format!("-cert {name}.pem -key {name}.key -cert_chain {name}.chain");
        let arguments = format!("s_server -accept 127.0.0.1:0 {files} {options}");
        let mut command = Command::new("openssl");
        command.args(arguments.split_whitespace()).current_dir(directory);
        let mut child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .unwrap();
        let mut lines = BufReader::new(child.stdout.as_mut().unwrap()).lines().map(Result::unwrap);
        let url = lines.find_map(|line| Some(format!("https://{}", line.strip_prefix("ACCEPT ")?)));
        Self(child, url.expect(&arguments))
    }
}

impl Drop for Openssl {
    fn drop(&mut self) {
        self.0.kill().and_then(|()| self.0.wait()).unwrap();
    }
}

#[tokio::test]
async fn a_tls_server_is_down_only_if_curl_rejects_it() {
    if !has("curl") || !has("openssl") {
        return;
    }
    let directory = tempfile::tempdir().unwrap();
    let (directory, root) = (directory.path(), Party::new("ca-root", 3000, None));
    root.save(&directory.join("root"));
    Party::new("ca-old", 2010, Some(&root)).save(&directory.join("old"));
    Party::new("127.0.0.1", 2010, Some(&root)).save(&directory.join("expired"));
    std::fs::copy(root.file(), directory.join("expired.chain")).unwrap();
    let made =
        Command::new("sh").args(["-c", CERTIFICATES]).current_dir(directory).output().unwrap();
    assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
    let keys = format!("authority = '{}/trusted.pem'\ntimeout = '30s'", directory.display());
    // Use the security level of Debian and of browsers, regardless of this system's setting.
    let strict = "--cacert trusted.pem --ciphers DEFAULT:@SECLEVEL=2";
    for (name, options, expected) in SERVERS {
        let server = Openssl::serve(name, &format!("-www {options}"), directory);
        let outcome = attempt(&server.1, &keys).await;
        assert!(outcome.status.to_string().contains(expected), "{name} {options}: {outcome:?}");
        let is_accepted = curl(&server.1, strict, directory).await.is_some();
        if matches!(outcome.status, Status::Unknown(_)) && !is_accepted {
            skip(&format!("this build of curl does not support {name} {options} either"));
        } else {
            assert_eq!(is_accepted, !expected.starts_with("fails"), "curl, {name} {options}");
        }
        if expected.contains("older") {
            let status = attempt(&server.1, "verify = false").await.status;
            assert!(
                matches!(status, Status::Unknown(it) if it.as_str().contains("older")),
                "{options}"
            );
        }
        if expected.contains("cannot verify") {
            assert!(outcome.certificate.is_some(), "{name} {options}");
            assert_eq!(attempt(&server.1, "verify = false").await.status, Status::Passed, "{name}");
        }
    }
}

#[tokio::test]
async fn a_server_that_insists_on_renegotiation_is_unknown() {
    if !has("openssl") {
        return;
    }
    let (directory, own) = (tempfile::tempdir().unwrap(), Party::new("127.0.0.1", 3000, None));
    own.save(&directory.path().join("own"));
    std::fs::copy(own.file(), directory.path().join("own.chain")).unwrap();
    let mut server = Openssl::serve("own", "-tls1_2", directory.path());
    let (mut commands, log) = (server.0.stdin.take().unwrap(), server.0.stdout.take().unwrap());
    std::thread::spawn(move || {
        for _ in BufReader::new(log).lines().map_while(Result::ok).filter(|it| it.contains("GET /"))
        {
            commands.write_all(b"r\n").unwrap();
        }
    });
    let status = attempt(&server.1, "verify = false").await.status;
    assert!(
        matches!(&status, Status::Unknown(it) if it.as_str().contains("renegotiation")),
        "{status}"
    );
}

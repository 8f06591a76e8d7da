//! Starts the targets of the checks: nginx with a certificate from a private CA, and a port that
//! never responds.

use std::collections::HashMap;
use std::net::{SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context as _;
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};
use tempfile::TempDir;
use tokio::process::Command;

use crate::http;
use crate::process::Program;

pub(crate) struct Targets {
    _nginx: Program,
    dir: TempDir,
    port: u16,
    /// A listener whose connections are never accepted.
    hanging: TcpListener,
}

impl Targets {
    pub(crate) async fn start() -> anyhow::Result<Self> {
        let dir = tempfile::tempdir()?;
        let write = |name: &str, text: String| std::fs::write(dir.path().join(name), text);
        let (authority, identity) = certificate()?;
        write("authority.pem", authority)?;
        write("server.pem", identity)?;

        let [tls, plain]: [SocketAddr; 2] = [http::free_address()?, http::free_address()?];
        let body = "x".repeat(1_000);
        let temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
            .map(|kind| format!("{kind}_temp_path .;"))
            .concat();
        let config = format!(
            "daemon off; master_process off; pid nginx.pid; error_log stderr;
             events {{ worker_connections 1000; }}
             http {{
               {temporary} log_format times '$msec $uri'; access_log requests.log times;
               server {{
                 listen {plain}; listen {tls} ssl; ssl_protocols TLSv1.2 TLSv1.3;
                 ssl_certificate server.pem; ssl_certificate_key server.pem;
                 return 200 {body};
               }}
             }}"
        );
        write("nginx.conf", config)?;
        let mut command = Command::new("/usr/sbin/nginx");
        command.args(["-e", "stderr", "-c", "nginx.conf", "-p"]).arg(dir.path());
        let nginx = Program::start("nginx", command)?;
        http::ready(plain, "/").await?;
        let hanging = TcpListener::bind("127.0.0.1:0")?;
        Ok(Self { _nginx: nginx, dir, port: tls.port(), hanging })
    }

    pub(crate) fn dir(&self) -> &Path {
        self.dir.path()
    }

    pub(crate) fn ca_file(&self) -> PathBuf {
        self.dir().join("authority.pem")
    }

    pub(crate) fn url(&self, caller: &str, number: u32) -> String {
        format!("https://localhost:{}/{caller}/{number}", self.port)
    }

    pub(crate) fn hanging_url(&self) -> anyhow::Result<String> {
        Ok(format!("https://{}/", self.hanging.local_addr()?))
    }

    /// The times of the requests of `caller`, by path.
    pub(crate) fn requests(&self, caller: &str) -> anyhow::Result<HashMap<String, Vec<Duration>>> {
        let mut requests: HashMap<_, Vec<_>> = HashMap::new();
        for line in std::fs::read_to_string(self.dir().join("requests.log"))?.lines() {
            let (time, path) = line.split_once(" /").context("a line of the log has no path")?;
            if path.starts_with(caller) {
                requests
                    .entry(path.to_owned())
                    .or_default()
                    .push(Duration::from_secs_f64(time.parse()?));
            }
        }
        Ok(requests)
    }
}

/// The PEM texts of a new CA, and of its P-256 certificate for `localhost` with the key.
pub(crate) fn certificate() -> anyhow::Result<(String, String)> {
    let mut ca = CertificateParams::new([])?;
    ca.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    ca.distinguished_name.push(DnType::CommonName, "Benchmark");
    let ca =
        CertifiedIssuer::self_signed(ca, KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?)?;
    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
    let leaf = CertificateParams::new(["localhost".to_owned()])?.signed_by(&key, &ca)?;
    Ok((ca.pem(), leaf.pem() + &key.serialize_pem()))
}

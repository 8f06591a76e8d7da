//! Hands one email to a mail server over SMTP.

use std::fmt;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use lettre::Address;
use lettre::transport::smtp::Error;
use lettre::transport::smtp::authentication::{Credentials, DEFAULT_MECHANISMS, Mechanism};
use lettre::transport::smtp::client::{AsyncSmtpConnection, CertificateStore, TlsParameters};
use lettre::transport::smtp::commands::{Auth, Data, Mail, Rcpt};
use lettre::transport::smtp::extension::{ClientId, MailParameter};
use resources_service::trust::Trust;
use rustls::client::danger::ServerCertVerifier as _;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use serde::Deserialize;
use tokio::net::lookup_host;
use tokio::time::timeout;

use super::error::{about_content, about_greeting, about_login, about_recipient, about_sender};
use crate::notifications::secret::Secrets;
use crate::notifications::sender::{ConnectFailure, FailureKind, SendError, one_line};

/// How much of a response is quoted.
const QUOTED_CHARACTERS: usize = 400;

/// How long to wait for the response to `QUIT`.
const QUIT_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum TlsMode {
    /// The connection begins in plain text, and nothing is sent before TLS is on.
    #[serde(alias = "STARTTLS", alias = "StartTLS")]
    Starttls,
    /// TLS from the first byte.
    #[serde(alias = "ssl", alias = "SSL")]
    Implicit,
    #[serde(alias = "off")]
    None,
}

/// A user with a password or an OAuth 2 token.
pub(super) struct Login {
    credentials: Credentials,
    is_token: bool,
    /// The password or token in each encoding in which it is sent. These are masked in responses,
    /// as a server may echo a command that it does not know.
    secrets: Secrets,
}

impl Login {
    pub(super) fn password(user: &str, password: &str) -> Self {
        Self::new(user, password, false)
    }

    pub(super) fn token(user: &str, token: &str) -> Self {
        Self::new(user, token, true)
    }

    fn new(user: &str, secret: &str, is_token: bool) -> Self {
        let credentials = Credentials::new(user.to_owned(), secret.to_owned());
        let mut secrets = Secrets::default();
        secrets.add(secret);
        for (mechanism, challenge) in [
            (Mechanism::Plain, None),
            (Mechanism::Login, Some("Password")),
            (Mechanism::Xoauth2, None),
        ] {
            if let Ok(response) = mechanism.response(&credentials, challenge) {
                secrets.add_base64(&response);
            }
        }
        Self { credentials, is_token, secrets }
    }

    async fn sign_in(&self, connection: &mut AsyncSmtpConnection) -> Result<(), SendError> {
        if !self.is_token {
            let signing_in = connection.auth(DEFAULT_MECHANISMS, &self.credentials);
            return signing_in.await.map(drop).map_err(about_login);
        }
        if !connection.server_info().supports_auth_mechanism(Mechanism::Xoauth2) {
            let cause = "it offers no XOAUTH2; sign in with user and password";
            return Err(SendError::temporary(FailureKind::Credentials, cause));
        }
        let auth =
            Auth::new(Mechanism::Xoauth2, self.credentials.clone(), None).map_err(about_login)?;
        // Some servers refuse a token by sending a challenge (334), and only give their reason
        // after the client has responded with an empty line.
        if connection.command(auth).await.map_err(about_login)?.has_code(334) {
            connection.command("\r\n").await.map_err(about_login)?;
        }
        Ok(())
    }
}

/// A mail server.
pub(super) struct Server {
    pub(super) name: String,
    port: u16,
    mode: TlsMode,
    /// lettre cannot use our certificate verifier. So these TLS parameters accept any certificate,
    /// as long as the server has its private key, and [`verify`](Self::verify) checks the
    /// certificate before the credentials or the email are sent.
    parameters: TlsParameters,
    trust: Arc<Trust>,
    hello: ClientId,
}

impl fmt::Display for Server {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mode = match self.mode {
            TlsMode::Starttls => "with STARTTLS",
            TlsMode::Implicit => "with TLS",
            TlsMode::None => "without TLS",
        };
        write!(f, "{}:{} {mode}", self.name, self.port)
    }
}

impl Server {
    pub(super) fn new(
        name: &str,
        port: Option<u16>,
        mode: TlsMode,
        hello: Option<String>,
    ) -> Result<Self, Error> {
        let name = name.trim_matches(['[', ']']).to_owned();
        let parameters = TlsParameters::builder(name.clone())
            .certificate_store(CertificateStore::None)
            .dangerous_accept_invalid_certs(true)
            .dangerous_accept_invalid_hostnames(true)
            .build_rustls()?;
        let port = port.unwrap_or(match mode {
            TlsMode::Starttls => 587,
            TlsMode::Implicit => 465,
            TlsMode::None => 25,
        });
        let hello = hello.map_or_else(|| strict_id(ClientId::default()), given_id);
        Ok(Self { name, port, mode, parameters, trust: Trust::shared(), hello })
    }

    /// The text to append to an error if the port is usually for another TLS mode.
    pub(super) const fn tls_mode_hint(&self) -> Option<&'static str> {
        match (self.port, self.mode) {
            (465, TlsMode::Starttls | TlsMode::None) => Some("; port 465 needs tls = \"implicit\""),
            (25 | 587, TlsMode::Implicit) => Some("; this port needs tls = \"starttls\""),
            _ => None,
        }
    }

    /// Sends `message`, and returns the server's response. Secrets are masked in it and in errors.
    pub(super) async fn send(
        &self,
        login: Option<Login>,
        envelope: (&Address, &Address),
        message: &[u8],
        time_limit: Duration,
    ) -> Result<String, SendError> {
        let outcome = self.converse(login.as_ref(), envelope, message, time_limit).await;
        let secrets = login.map(|login| login.secrets).unwrap_or_default();
        let shown = |text: &str| one_line(&secrets.masked(text), QUOTED_CHARACTERS);
        outcome.map(|response| shown(&response)).map_err(|error| {
            let error = SendError { cause: shown(&error.cause), ..error };
            if self.tls_mode_hint().is_some() { blame_tls(error) } else { error }
        })
    }

    async fn converse(
        &self,
        login: Option<&Login>,
        (from, to): (&Address, &Address),
        message: &[u8],
        time_limit: Duration,
    ) -> Result<String, SendError> {
        let sending = async {
            let mut connection = self.connect().await?;
            if let Some(login) = login {
                login.sign_in(&mut connection).await?;
            }
            // The commands are sent one by one, to know whether an error is about the recipient.
            let is_ascii = from.to_string().is_ascii() && to.to_string().is_ascii();
            let parameters = if is_ascii { vec![] } else { vec![MailParameter::SmtpUtfEight] };
            let mail = Mail::new(Some(from.clone()), parameters);
            connection.command(mail).await.map_err(about_sender)?;
            connection.command(Rcpt::new(to.clone(), vec![])).await.map_err(about_recipient)?;
            connection.command(Data).await.map_err(about_sender)?;
            let response = connection.message(message).await.map_err(about_content)?;
            Ok::<_, SendError>((response, connection))
        };
        let (response, mut connection) = timeout(time_limit, sending).await.map_err(|_| {
            let time_limit = humantime::format_duration(time_limit);
            SendError::temporary(
                FailureKind::Timeout,
                format_args!("no response within {time_limit}"),
            )
        })??;
        // The server has accepted the email, whatever it responds to `QUIT`.
        timeout(QUIT_TIMEOUT, connection.quit()).await.ok();
        Ok(format!("{} {}", response.code(), response.first_line().unwrap_or_default()))
    }

    async fn connect(&self) -> Result<AsyncSmtpConnection, SendError> {
        let (addresses, hello) = (self.resolve().await?, &self.hello);
        let tls = (self.mode == TlsMode::Implicit).then(|| self.parameters.clone());
        let connecting =
            AsyncSmtpConnection::connect_tokio1(addresses.as_slice(), None, hello, tls, None);
        let mut connection = connecting.await.map_err(about_greeting)?;
        if self.mode == TlsMode::Starttls {
            let upgraded = connection.starttls(self.parameters.clone(), hello).await;
            // lettre reports a server without STARTTLS as an error of the client.
            upgraded.map_err(|error| match error.is_client() {
                true => blame_tls(about_greeting(error)),
                false => about_greeting(error),
            })?;
        }
        if self.mode != TlsMode::None {
            self.verify(&connection)?;
        }
        Ok(connection)
    }

    /// Looks up the server's addresses. lettre could do that itself, but its error would not tell a
    /// failed lookup from a failed connection.
    async fn resolve(&self) -> Result<Vec<SocketAddr>, SendError> {
        let addresses = lookup_host((&*self.name, self.port)).await.map_err(|error| {
            let kind = FailureKind::Connect(ConnectFailure::Dns);
            SendError::temporary(kind, format_args!("Connection error: {error}"))
        })?;
        Ok(addresses.collect())
    }

    fn verify(&self, connection: &AsyncSmtpConnection) -> Result<(), SendError> {
        use ConnectFailure::{Certificate, Tls};
        let failed = |failure, cause: &dyn fmt::Display| {
            SendError::temporary(FailureKind::MailTls(failure), cause)
        };
        let chain = connection.certificate_chain().map_err(|error| failed(Tls, &error))?;
        let chain: Vec<CertificateDer<'_>> = chain.into_iter().map(Into::into).collect();
        let (leaf, intermediates) =
            chain.split_first().ok_or_else(|| failed(Certificate, &"it has no certificate"))?;
        let name = ServerName::try_from(&*self.name).map_err(|error| failed(Tls, &error))?;
        let verified =
            self.trust.verify_server_cert(leaf, intermediates, &name, &[], UnixTime::now());
        verified.map(drop).map_err(|error| failed(Certificate, &error))
    }
}

/// This host's name for `EHLO`. Strict servers refuse a name without a domain, such as a
/// container's, so such a name is replaced by an IP address.
fn strict_id(id: ClientId) -> ClientId {
    match &id {
        ClientId::Domain(name) if !name.contains('.') => ClientId::Ipv4(Ipv4Addr::LOCALHOST),
        _ => id,
    }
}

fn given_id(name: String) -> ClientId {
    match name.trim_matches(['[', ']']).parse() {
        Ok(IpAddr::V4(address)) => ClientId::Ipv4(address),
        Ok(IpAddr::V6(address)) => ClientId::Ipv6(address),
        Err(_) => ClientId::Domain(name),
    }
}

/// Attributes a connection failure to TLS, unless it has a known cause.
fn blame_tls(mut error: SendError) -> SendError {
    if error.kind == FailureKind::Connect(ConnectFailure::Other) {
        error.kind = FailureKind::Connect(ConnectFailure::Tls);
    }
    error
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_password_or_token_that_the_server_repeats_is_masked_in_every_form() {
        let Login { secrets, .. } = Login::password("monitor", "s3cret");
        let xoauth2 = "dXNlcj1tb25pdG9yAWF1dGg9QmVhcmVyIHMzY3JldAEB";
        for sent in ["AG1vbml0b3IAczNjcmV0", "czNjcmV0", "s3cret", xoauth2] {
            assert_eq!(secrets.masked(&format!("500 unknown: {sent}")), "500 unknown: ***");
        }
        assert!(!secrets.are_in("535 authentication of monitor failed"));
    }

    #[test]
    fn the_greeting_has_a_full_name_or_an_address() {
        let greeting_of = |name: &str| strict_id(ClientId::Domain(name.into())).to_string();
        assert_eq!(greeting_of("3f2a9c01b7de"), "[127.0.0.1]");
        assert_eq!(greeting_of("hub.example.com"), "hub.example.com");
        assert_eq!(given_id("192.0.2.1".into()).to_string(), "[192.0.2.1]");
    }
}

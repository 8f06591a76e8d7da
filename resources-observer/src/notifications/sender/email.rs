//! Sends a notification as an email, separately to each recipient.
//!
//! `smtp` talks to the server, `error` interprets its errors, and `oauth` gets access tokens.

mod error;
mod oauth;
mod smtp;

use std::net::IpAddr;
use std::time::Duration;

use lettre::Message;
use lettre::address::Envelope;
use lettre::message::header::{ContentType, HeaderName, HeaderValue, MIME_VERSION_1_0};
use lettre::message::{Mailbox, Mailboxes};
use resources_core::service::settings_file::SpannedError;
use resources_rules::bounded::DurationWithin;
use serde::Deserialize;
use toml::Spanned;

use self::oauth::{OAuth, OAuthTable};
use self::smtp::{Login, Server, TlsMode};
use super::template::{Escaping, Template};
use super::{FailureKind, MIN_TIMEOUT_MS, Retry, SendError, Sent, one_line};
use crate::notifications::notification::Notification;
use crate::notifications::secret::Hidden;

/// How long the server may take for one recipient by default.
const TIMEOUT: Duration = Duration::from_secs(30);

const MAX_TIMEOUT_MS: u64 = 10 * 60 * 1000;

const SUBJECT: &str = "[resources] {{ subject }}";

const BODY: &str = "{{ text }}\n";

/// The longest subject.
const SUBJECT_CHARACTERS: usize = 200;

/// `type = "email"`, as it is written in a rules file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct EmailTable {
    server: Spanned<String>,
    port: Option<u16>,
    tls: Option<TlsMode>,
    /// This host's name in `EHLO`.
    hello: Option<Spanned<String>>,
    user: Option<Spanned<Hidden>>,
    password: Option<Spanned<Hidden>>,
    oauth: Option<Spanned<OAuthTable>>,
    from: Address,
    to: Spanned<Vec<Address>>,
    subject: Option<Spanned<String>>,
    body: Option<Spanned<String>>,
    timeout: Option<DurationWithin<MIN_TIMEOUT_MS, MAX_TIMEOUT_MS>>,
}

/// An email address, with or without a display name.
#[derive(Deserialize)]
#[serde(try_from = "String")]
struct Address(Mailbox);

impl TryFrom<String> for Address {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        // lettre refuses `_` in a domain, but the name of a local host may have one. So it checks
        // the address with a letter in that place.
        let (user, rest) = text.split_at(text.rfind('@').unwrap_or(text.len()));
        let checked = format!("{user}{}", rest.replace('_', "x"));
        let mut mailbox: Mailbox = checked.parse().map_err(|error| {
            let example = "write ops@example.com or \"Operations <ops@example.com>\"";
            format!("{text:?} is not a valid address ({error}); {example}")
        })?;
        if rest.contains('_') {
            let domain = rest.trim_matches(|c: char| matches!(c, '@' | '>') || c.is_whitespace());
            mailbox.email = lettre::Address::new_dangerous(mailbox.email.user(), domain);
        }
        Ok(Self(mailbox))
    }
}

/// How the sender signs in.
enum Account {
    None,
    Password { user: String, password: Hidden },
    OAuth { user: String, tokens: Box<OAuth> },
}

impl Account {
    async fn login(&self) -> Result<Option<Login>, SendError> {
        Ok(match self {
            Self::None => None,
            Self::Password { user, password } => Some(Login::password(user, password.reveal())),
            Self::OAuth { user, tokens } => Some(Login::token(user, &tokens.token().await?)),
        })
    }
}

/// A channel of the type `email`.
pub(crate) struct Email {
    server: Server,
    account: Account,
    from: Mailbox,
    to: Vec<Mailbox>,
    subject: Template,
    body: Template,
    timeout: Duration,
}

impl Email {
    pub(super) fn new(table: EmailTable) -> Result<Self, SpannedError> {
        let EmailTable {
            server,
            port,
            tls,
            hello,
            user,
            password,
            oauth,
            from,
            to,
            subject,
            body,
            timeout,
        } = table;
        let name = server.get_ref().clone();
        if !is_host(&name) {
            let allowed =
                "server must be a name such as \"smtp.example.com\"; write its port as port = 587";
            return Err(SpannedError::of(&server, allowed));
        }
        if to.get_ref().is_empty() {
            let allowed = "to needs at least one recipient: to = [\"ops@example.com\"]";
            return Err(SpannedError::of(&to, allowed));
        }
        if let Some(hello) = hello.as_ref().filter(|hello| !is_host(hello.get_ref())) {
            return Err(SpannedError::of(
                hello,
                "hello must be a name such as \"monitor.example.com\"",
            ));
        }
        let timeout = timeout.map_or(TIMEOUT, DurationWithin::duration);
        // Port 465 defaults to implicit TLS. With STARTTLS both sides would hang there: the server
        // waits for TLS to begin, and the client for the server's greeting.
        let tls =
            tls.unwrap_or(if port == Some(465) { TlsMode::Implicit } else { TlsMode::Starttls });
        let account = account(tls, user, password, oauth, &from.0)?;
        let server = Server::new(&name, port, tls, hello.map(Spanned::into_inner))
            .map_err(|error| SpannedError::of(&server, format!("server: {error}")))?;
        let mut receivers: Vec<Mailbox> = Vec::new();
        for Address(receiver) in to.into_inner() {
            if receivers.iter().all(|other| other.email != receiver.email) {
                receivers.push(receiver);
            }
        }
        let template = |given: Option<Spanned<String>>, default: &str| {
            let source = given.unwrap_or_else(|| Spanned::new(0..0, default.to_owned()));
            Template::read(&source, Escaping::Plain)
        };
        Ok(Self {
            server,
            account,
            from: from.0,
            to: receivers,
            subject: template(subject, SUBJECT)?,
            body: template(body, BODY)?,
            timeout,
        })
    }

    pub(crate) fn addresses(&self) -> impl Iterator<Item = &str> {
        self.to.iter().map(|one| one.email.as_ref())
    }

    pub(super) fn target(&self) -> String {
        format!("e-mail to {} by {}", self.addresses().collect::<Vec<_>>().join(", "), self.server)
    }

    /// How long one attempt for each recipient may take in total.
    pub(super) fn max_attempt_time(&self) -> Duration {
        let each = match &self.account {
            Account::OAuth { tokens, .. } => self.timeout + tokens.max_request_time(),
            _ => self.timeout,
        };
        each.saturating_mul(u32::try_from(self.to.len()).unwrap_or(u32::MAX))
    }

    /// Sends the email to the recipient with this index.
    pub(super) async fn send(
        &self,
        notification: &Notification,
        receiver: usize,
    ) -> Result<Sent, SendError> {
        let message = self.message(notification)?.formatted();
        let (server, address) = (&self.server.name, &self.to[receiver].email);
        let login = self.account.login().await?;
        match self.server.send(login, (&self.from.email, address), &message, self.timeout).await {
            Ok(response) => Ok(Sent {
                response,
                ..format!("{server} accepted the e-mail for {address}").into()
            }),
            Err(error) => {
                // Get a new token for the next attempt. This one may have been revoked, or lack a
                // permission that was granted since.
                if let Account::OAuth { tokens, .. } = &self.account
                    && error.kind == FailureKind::Credentials
                {
                    tokens.forget().await;
                }
                let (causes, hint) =
                    (&error.cause, self.server.tls_mode_hint().unwrap_or_default());
                // If the channel has only one recipient, even a permanent error is retried, as
                // somebody will probably fix the account. The exception is a refused message that
                // can still be split into smaller ones.
                let can_be_split =
                    error.retry == Retry::WithFewerAlerts && notification.alerts.len() > 1;
                let retry =
                    if self.to.len() == 1 && !can_be_split { Retry::Later } else { error.retry };
                let cause =
                    format!("{server} did not accept the e-mail for {address}: {causes}{hint}");
                Err(SendError { cause, retry, ..error })
            }
        }
    }

    /// If a template fails, people get the default text, with the cause of the failure.
    fn subject_and_body(&self, notification: &Notification) -> (String, String) {
        let subject = self.subject.render(notification);
        let subject_and_body =
            subject.and_then(|subject| Ok((subject, self.body.render(notification)?)));
        subject_and_body.unwrap_or_else(|cause| {
            let channel = &*notification.channel;
            tracing::warn!(
                reaction = channel,
                "notification channel {channel} sends the default text, as \
                                      {cause}"
            );
            let body = format!("{}\n\nThis is the default text, as {cause}\n", notification.text());
            (format!("[resources] {}", notification.subject()), body)
        })
    }

    fn message(&self, notification: &Notification) -> Result<Message, SendError> {
        let (subject, body) = self.subject_and_body(notification);
        let domain = self.from.email.domain();
        let receivers = self.to.iter().map(|receiver| receiver.email.clone()).collect();
        let envelope = Envelope::new(Some(self.from.email.clone()), receivers);
        // The builder parses the sender again, and would refuse `_`. So the real one is set later.
        let mut message = Message::builder()
            .from(lettre::Address::new_dangerous("sender", "localhost").into())
            .envelope(envelope.map_err(SendError::template)?)
            .mailbox(lettre::message::header::To::from(Mailboxes::from_iter(self.to.clone())))
            .subject(one_line(&subject, SUBJECT_CHARACTERS))
            .message_id(Some(format!("<{}@{domain}>", notification.id)))
            .header(MIME_VERSION_1_0)
            .header(ContentType::TEXT_PLAIN)
            .body(body)
            .map_err(SendError::template)?;
        message
            .headers_mut()
            .set(lettre::message::header::From::from(Mailboxes::from(self.from.clone())));
        let mut add = |name: &'static str, value: &str| {
            let name = HeaderName::new_from_ascii_str(name);
            message.headers_mut().insert_raw(HeaderValue::new(name, value.to_owned()));
        };
        // This header suppresses out-of-office replies.
        add("Auto-Submitted", "auto-generated");
        if let Some(trace) = &notification.traceparent {
            add("Traceparent", trace);
        }
        Ok(message)
    }
}

fn is_host(name: &str) -> bool {
    let is_name = !name.is_empty()
        && name
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'-' | b'_'));
    is_name || name.trim_matches(['[', ']']).parse::<IpAddr>().is_ok()
}

fn account(
    tls: TlsMode,
    user: Option<Spanned<Hidden>>,
    password: Option<Spanned<Hidden>>,
    oauth: Option<Spanned<OAuthTable>>,
    from: &Mailbox,
) -> Result<Account, SpannedError> {
    const NEEDS_TLS: &str = "credentials are sent over TLS only; remove them, or tls = \"none\"";
    let name = |user: Spanned<Hidden>| user.get_ref().reveal().to_owned();
    match (user, password, oauth) {
        (None, None, None) => Ok(Account::None),
        (_, Some(password), Some(_)) => {
            Err(SpannedError::of(&password, "oauth replaces password; remove one of them"))
        }
        (_, None, Some(oauth)) if tls == TlsMode::None => Err(SpannedError::of(&oauth, NEEDS_TLS)),
        (user, None, Some(oauth)) => Ok(Account::OAuth {
            user: user.map_or_else(|| from.email.to_string(), name),
            tokens: OAuth::new(oauth.into_inner())?.into(),
        }),
        (Some(user), Some(_), None) if tls == TlsMode::None => {
            Err(SpannedError::of(&user, NEEDS_TLS))
        }
        (Some(user), Some(password), None) => {
            Ok(Account::Password { user: name(user), password: password.into_inner() })
        }
        (Some(one), None, None) | (None, Some(one), None) => {
            Err(SpannedError::of(&one, "set both user and password, or neither"))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn port_465_has_tls_from_the_first_byte() {
        let target = |more: &str| {
            let table =
                format!("server = 'a.example'\nfrom = 'a@b.c'\nto = ['b@b.c', 'b@b.c']\n{more}");
            Email::new(toml::from_str(&table).unwrap()).unwrap().target()
        };
        assert_eq!(target("port = 465"), "e-mail to b@b.c by a.example:465 with TLS");
        assert_eq!(target(""), "e-mail to b@b.c by a.example:587 with STARTTLS");
    }

    #[test]
    fn a_failing_template_falls_back_to_the_default_text() {
        let table = "server = 'a.example'\nfrom = 'a@b.c'\nto = ['b@b.c']\n\
            body = '{{ text * 9999999 if reaction == \"mail\" }}'";
        let email = Email::new(toml::from_str(table).unwrap()).unwrap();
        let notification = Notification::example("mail", 0, None, false);
        let (subject, body) = email.subject_and_body(&notification);
        assert!(subject.ends_with(&notification.subject()), "{subject}");
        assert!(body.starts_with(&notification.text()) && body.contains("4 MiB"), "{body}");
    }

    #[test]
    fn the_domain_of_an_address_may_have_an_underscore() {
        let table = "server = 'a'\nfrom = 'Hub <a_b@my_hub>'\nto = ['b@b.c', 'c@mail_relay.c']";
        let email = Email::new(toml::from_str(table).unwrap()).unwrap();
        let message = email.message(&Notification::example("mail", 0, None, false)).unwrap();
        assert_eq!(message.headers().get_raw("From"), Some("Hub <a_b@my_hub>"));
        assert_eq!(message.headers().get_raw("To"), Some("b@b.c, c@mail_relay.c"));
        assert!(Address::try_from("a@my_hub>".to_owned()).is_err());
    }

    #[test]
    fn the_name_of_a_server_may_have_an_underscore() {
        let table = "server = 'mail_relay'\nfrom = 'a@b.c'\nto = ['b@b.c']";
        let email = Email::new(toml::from_str(table).unwrap()).unwrap();
        assert_eq!(email.target(), "e-mail to b@b.c by mail_relay:587 with STARTTLS");
    }
}

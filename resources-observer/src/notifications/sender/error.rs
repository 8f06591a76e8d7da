//! Describes why an attempt to send a notification failed, and whether to try again.
//!
//! Decisions read [`FailureKind`] and [`Retry`], never the message, so any message can be reworded.

use std::borrow::Cow;
use std::error::Error;
use std::io;
use std::time::Duration;

use reqwest::StatusCode;

/// A failed attempt to send a notification.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{cause}")]
pub(crate) struct SendError {
    pub(crate) kind: FailureKind,
    /// The message for people. It has no secrets, but may quote the server's response.
    pub(crate) cause: String,
    pub(crate) retry: Retry,
    /// What the server's error code means and what to do, in our own words.
    pub(crate) advice: Option<&'static str>,
}

/// The documented errors of a service. Each row has error codes separated by `|`, whether to try
/// again, and the advice. The first row with a code that the server reports applies.
pub(super) type KnownErrors = &'static [(&'static str, Retry, &'static str)];

impl SendError {
    pub(crate) fn temporary(kind: FailureKind, cause: impl ToString) -> Self {
        Self { kind, cause: cause.to_string(), retry: Retry::Later, advice: None }
    }

    pub(crate) fn permanent(kind: FailureKind, cause: impl ToString) -> Self {
        Self { retry: Retry::Never, ..Self::temporary(kind, cause) }
    }

    /// The body of the notification cannot be produced.
    pub(super) fn template(cause: impl ToString) -> Self {
        Self::permanent(FailureKind::Template, cause)
    }

    /// Applies the row of `known` whose code the server has reported, if there is one. A wait that
    /// the server has asked for is kept.
    pub(super) fn explained(self, known: KnownErrors, is_reported: impl Fn(&str) -> bool) -> Self {
        let row = known.iter().find(|(codes, ..)| codes.split('|').any(&is_reported));
        let Some(&(_, retry, advice)) = row else { return self };
        let retry = if retry == Retry::Later && self.is_temporary() { self.retry } else { retry };
        Self { retry, advice: Some(advice), ..self }
    }

    /// The failure and its remedy, without any text from the server's response or certificate.
    ///
    /// This text is used for channels from the dashboard, whose admin chooses which URL the hub
    /// calls. If errors quoted the response, the admin could read every server that the hub can
    /// reach.
    pub(crate) fn short_reason(&self) -> String {
        self.kind.short_reason(self.advice)
    }

    /// Whether the same notification may be accepted later.
    pub(crate) const fn is_temporary(&self) -> bool {
        matches!(self.retry, Retry::Later | Retry::After(_))
    }
}

/// Whether another attempt may succeed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Retry {
    Later,
    /// The receiver has asked for this pause.
    After(Duration),
    /// The notification may be too long, so a part of it may succeed.
    WithFewerAlerts,
    Never,
}

/// What went wrong in an attempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FailureKind {
    /// No connection to the server could be established.
    Connect(ConnectFailure),
    /// TLS could not be set up for a mail server, or its certificate failed our verification.
    MailTls(ConnectFailure),
    /// The connection broke, or the response was not HTTP.
    BrokenConnection,
    /// A server or a program took too long.
    Timeout,
    /// A web server responded with this error status.
    HttpStatus(u16),
    /// A web server responded with a redirect, which is never followed.
    Redirect,
    /// An API responded with an HTML page, such as the sign-in page of a proxy.
    WebPage,
    /// A mail server responded with this error code.
    SmtpStatus(u16),
    /// A mail server or its OAuth provider did not accept the credentials.
    Credentials,
    /// The body of the notification could not be produced.
    Template,
    /// The notification is longer than the service allows.
    TooLong,
    /// A program could not be started, so it has done nothing.
    ProgramStart,
    /// A program ran and failed.
    ProgramExit,
    /// The broker does not permit publishing to the key.
    PublishRefused,
    /// The broker cannot take the message at the moment.
    PublishNotAccepted,
}

impl FailureKind {
    /// The value of `error.type` in traces. These values are part of a released interface, and must
    /// not change.
    pub(super) fn label(self) -> Cow<'static, str> {
        Cow::Borrowed(match self {
            Self::HttpStatus(status) => return format!("http_{status}").into(),
            Self::SmtpStatus(code) => return format!("smtp_{code}").into(),
            Self::Connect(_) => "connect",
            Self::MailTls(_) => "tls",
            Self::BrokenConnection => "broken",
            Self::Timeout => "timeout",
            Self::Redirect => "redirect",
            Self::WebPage => "web_page",
            Self::Credentials => "login",
            Self::Template => "template",
            Self::TooLong => "length",
            Self::ProgramStart => "start",
            Self::ProgramExit => "exit_code",
            Self::PublishRefused => "refused",
            Self::PublishNotAccepted => "not_accepted",
        })
    }

    /// Whether the failure will last until somebody corrects a setting, such as a token or a URL.
    pub(crate) const fn is_misconfiguration(self) -> bool {
        match self {
            Self::HttpStatus(408 | 429) => false,
            Self::HttpStatus(400..=499)
            | Self::Credentials
            | Self::Redirect
            | Self::ProgramStart => true,
            _ => false,
        }
    }

    /// `advice` replaces the general remedy for a server's refusal.
    fn short_reason(self, advice: Option<&str>) -> String {
        let advised = |what: &str, remedy| format!("{what}; {}", advice.unwrap_or(remedy));
        let reason = match self {
            Self::HttpStatus(status) => return describe_http_status(status, advice),
            Self::SmtpStatus(code) => {
                let remedy = "check the sender, the recipients and the credentials";
                return advised(&format!("the mail server responded {code}"), remedy);
            }
            Self::Credentials => {
                return advised("the server refused the credentials", "check user and password");
            }
            Self::Connect(failure) | Self::MailTls(failure) => failure.short_reason(),
            Self::BrokenConnection => {
                "the connection broke, or the response is not HTTP; check the address"
            }
            Self::Timeout => "the server did not respond in time; check the address and the port",
            Self::Redirect => {
                "the server responded with a redirect; use the address that it leads to"
            }
            Self::WebPage => "the server responded with a web page; check the address",
            Self::Template => "the template failed; correct it",
            Self::TooLong => "the notification is too long",
            // These need no text of their own, as the dashboard cannot create channels that fail in
            // these ways.
            Self::ProgramStart
            | Self::ProgramExit
            | Self::PublishRefused
            | Self::PublishNotAccepted => ConnectFailure::Other.short_reason(),
        };
        reason.to_owned()
    }
}

fn describe_http_status(status: u16, advice: Option<&str>) -> String {
    let remedy = advice.unwrap_or(match status {
        401 | 403 => "check the token or key",
        404 | 405 | 410 => "check the address",
        408 | 429 | 500.. => "try again later",
        413 | 414 => "raise the server's limit for the size of a request, or lower list",
        _ => "check the settings",
    });
    let name = StatusCode::from_u16(status).ok().and_then(|status| status.canonical_reason());
    let name = name.map(|name| format!(" {name}")).unwrap_or_default();
    format!("the server responded {status}{name}; {remedy}")
}

/// Why no connection could be established.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ConnectFailure {
    /// The server's name could not be resolved.
    Dns,
    Refused,
    /// The server's certificate is missing or not trusted.
    Certificate,
    /// The TLS handshake failed for another reason.
    Tls,
    Other,
}

impl ConnectFailure {
    /// Classifies `error` by the types in its chain of sources. A failed name lookup has no type
    /// of its own, so the caller must recognize that.
    pub(super) fn of(error: &(dyn Error + 'static)) -> Self {
        let mut chain = std::iter::successors(Some(error), |&error| source_of(error));
        chain.find_map(Self::of_one).unwrap_or(Self::Other)
    }

    fn of_one(error: &(dyn Error + 'static)) -> Option<Self> {
        use rustls::Error::{InvalidCertificate, NoCertificatesPresented};
        if let Some(error) = error.downcast_ref::<rustls::Error>() {
            let is_certificate = matches!(error, InvalidCertificate(_) | NoCertificatesPresented);
            return Some(if is_certificate { Self::Certificate } else { Self::Tls });
        }
        match error.downcast_ref::<io::Error>()?.kind() {
            io::ErrorKind::ConnectionRefused => Some(Self::Refused),
            // The TLS library reports this when the server closes the connection too early.
            io::ErrorKind::UnexpectedEof => Some(Self::Tls),
            _ => None,
        }
    }

    const fn short_reason(self) -> &'static str {
        match self {
            Self::Dns => "the server's name was not found; check the address",
            Self::Refused => "the connection was refused; check the address and the port",
            Self::Certificate => {
                "the hub does not trust the server's certificate; check the name in the address, \
                 or install the server's CA on the hub"
            }
            Self::Tls => "TLS failed; check that the server uses TLS on this port",
            Self::Other => "the hub cannot connect to the server; check the address and the port",
        }
    }
}

/// Like [`Error::source`], but without skipping the error that an [`io::Error`] wraps.
fn source_of<'a>(error: &'a (dyn Error + 'static)) -> Option<&'a (dyn Error + 'static)> {
    match error.downcast_ref::<io::Error>() {
        Some(wrapper) => Some(wrapper.get_ref()?),
        None => error.source(),
    }
}

#[cfg(test)]
mod tests;

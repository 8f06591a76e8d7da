//! Turns a failed TLS handshake into a cause that people can understand.

use std::io::{self, ErrorKind};
use std::sync::atomic::Ordering;

use resources_service::now_ms;
use rustls::{AlertDescription as Alert, CertificateError as Flaw, Error};

use super::verifier::{RecordingVerifier, Seen, Verification};
use crate::outcome::{CauseKind, Status};
use crate::probe::tls_error::{
    CERTIFICATE_REJECTED, CERTIFICATE_REQUIRED, OLD_TLS, connection_status, protocol_status,
    rustls_error,
};
use crate::probe::trace::{Trace, failed, unknown, unsupported};

/// Whether `error` is one of the ways in which servers say that they have no parameters in common
/// with the client. Windows servers say it by resetting the connection.
pub(super) fn may_be_mismatch(error: &io::Error) -> bool {
    matches!(error.kind(), ErrorKind::UnexpectedEof | ErrorKind::ConnectionReset)
        || matches!(
            rustls_error(error),
            Some(Error::AlertReceived(
                Alert::HandshakeFailure | Alert::InsufficientSecurity | Alert::IllegalParameter
            ))
        )
}

/// Finds the cause of a handshake error. Also adds a remedy to `trace`, for `resources check`.
pub(super) fn handshake_status(
    error: &io::Error,
    verifier: &RecordingVerifier,
    trace: &mut Trace,
) -> Status {
    match rustls_error(error) {
        Some(error) => tls_status(error, verifier, trace),
        None if error.kind() == ErrorKind::UnexpectedEof => {
            failed("connection closed in the TLS handshake")
        }
        None => connection_status(error),
    }
}

pub(super) fn tls_status(error: &Error, verifier: &RecordingVerifier, trace: &mut Trace) -> Status {
    match (error, verifier.seen.get()) {
        (Error::InvalidCertificate(flaw), Some(seen)) => {
            let (status, remedy) = certificate_status(flaw, *seen);
            trace.outcome.steps.extend(remedy.map(str::to_owned));
            status
        }
        (Error::InvalidCertificate(_), None) => failed("certificate not valid"),
        (Error::General(need), Some(_)) => unknown(format!(
            "the checker cannot verify {need}; issue another certificate, or set verify = false"
        )),
        (Error::AlertReceived(Alert::HandshakeFailure | Alert::BadCertificate), _)
            if verifier.was_asked_for_identity.load(Ordering::Relaxed) =>
        {
            failed(if verifier.identity.is_some() {
                CERTIFICATE_REJECTED
            } else {
                CERTIFICATE_REQUIRED
            })
        }
        _ => match protocol_status(error) {
            status if status.kind() == Some(CauseKind::OldTls) => old_tls_status(verifier, trace),
            status => status,
        },
    }
}

/// The status for a server with only TLS 1.1 or older. Browsers reject such a server as insecure,
/// so the check fails. With `verify = false` its state is unknown instead.
pub(super) fn old_tls_status(verifier: &RecordingVerifier, trace: &mut Trace) -> Status {
    if verifier.verification < Verification::OwnCa {
        return unsupported(OLD_TLS, "enable TLS 1.2 on the server");
    }
    trace.step("enable TLS 1.2 on the server, or check the port with tcp://");
    failed(OLD_TLS)
}

fn certificate_status(flaw: &Flaw, seen: Seen) -> (Status, Option<&'static str>) {
    const TRUST: Option<&str> = Some("to trust it, set `authority` to the file of its issuer");
    let now_ms = now_ms();
    let (cause, remedy) = match flaw {
        _ if seen.leaf.until_ms < now_ms => ("certificate expired", None),
        _ if seen.leaf.from_ms > now_ms => {
            ("certificate not yet valid", Some("compare the clocks of this host and the issuer"))
        }
        Flaw::Expired | Flaw::ExpiredContext { .. } => {
            let name = seen.earlier.map_or("intermediate certificate", |it| it.name());
            return (failed(format!("{name} expired")), None);
        }
        Flaw::NotValidYet | Flaw::NotValidYetContext { .. } => {
            ("intermediate certificate not yet valid", None)
        }
        Flaw::NotValidForName | Flaw::NotValidForNameContext { .. } => (
            "certificate is for another name",
            Some("use a name of the certificate in the URL, or as `server_name`"),
        ),
        // The chain is trusted, but the handshake's signature is not valid.
        Flaw::ApplicationVerificationFailure => {
            ("the server's key is too weak, or not that of its certificate", None)
        }
        _ if seen.is_self_signed => {
            ("certificate is self-signed", Some("to trust it, set `authority` to a copy of it"))
        }
        Flaw::UnknownIssuer if seen.lacks_authorities => {
            let cause = "this host has no certificate authorities; install ca-certificates, or \
                         set `authority`";
            return (unknown(cause), None);
        }
        Flaw::UnknownIssuer if seen.has_intermediates => ("certificate authority unknown", TRUST),
        Flaw::UnknownIssuer => (
            "intermediate certificate missing, or certificate authority unknown",
            Some(
                "let the server send its full chain, or set `authority` to the file of the issuer",
            ),
        ),
        Flaw::BadSignature => ("certificate has a wrong or weak signature, or a weak key", None),
        Flaw::UnsupportedSignatureAlgorithmContext { .. }
        | Flaw::UnsupportedSignatureAlgorithmForPublicKeyContext { .. } => {
            ("certificate has an unsupported signature algorithm", None)
        }
        Flaw::InvalidPurpose | Flaw::InvalidPurposeContext { .. } => {
            ("certificate is not for servers", None)
        }
        _ => ("certificate not valid", None),
    };
    (failed(cause), remedy)
}

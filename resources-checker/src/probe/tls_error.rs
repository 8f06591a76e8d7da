//! Turns errors of the TLS protocol into causes that people can understand.

use std::io;

use rustls::{AlertDescription as Alert, Error, InvalidMessage, PeerIncompatible, PeerMisbehaved};

use super::trace::{cause, failed, failed_as, unsupported};
use crate::outcome::{CauseKind, Status};

pub(crate) const OLD_TLS: &str = "TLS older than 1.2";
pub(crate) const CERTIFICATE_REQUIRED: &str = "client certificate required";
pub(crate) const CERTIFICATE_REJECTED: &str = "client certificate rejected";

/// Finds the cause of an error on a connection, with or without TLS.
pub(crate) fn connection_status(error: &io::Error) -> Status {
    match (rustls_error(error), error.raw_os_error()) {
        (Some(error), _) => protocol_status(error),
        (None, Some(code)) => cause(io::Error::from_raw_os_error(code)),
        (None, None) => cause(error.kind().into()),
    }
}

pub(crate) fn rustls_error(error: &io::Error) -> Option<&Error> {
    error.get_ref()?.downcast_ref()
}

pub(crate) fn protocol_status(error: &Error) -> Status {
    failed(match error {
        Error::AlertReceived(Alert::ProtocolVersion)
        | Error::PeerIncompatible(
            PeerIncompatible::ServerDoesNotSupportTls12Or13
            | PeerIncompatible::ServerTlsVersionIsDisabledByOurConfig,
        ) => return failed_as(CauseKind::OldTls, OLD_TLS),
        Error::AlertReceived(Alert::CertificateRequired) => CERTIFICATE_REQUIRED,
        Error::AlertReceived(Alert::BadCertificate) => "client certificate required or rejected",
        Error::AlertReceived(
            Alert::UnknownCA
            | Alert::CertificateExpired
            | Alert::CertificateRevoked
            | Alert::CertificateUnknown
            | Alert::UnsupportedCertificate,
        ) => CERTIFICATE_REJECTED,
        Error::AlertReceived(Alert::UnrecognisedName) => {
            "the server has no certificate for the name"
        }
        Error::AlertReceived(Alert::NoApplicationProtocol) => {
            return failed_as(CauseKind::NoProtocol, "the server does not offer HTTP");
        }
        Error::AlertReceived(Alert::HandshakeFailure | Alert::InsufficientSecurity) => {
            "TLS handshake rejected"
        }
        Error::AlertReceived(alert) => return failed(format!("TLS rejected with alert {alert:?}")),
        Error::PeerMisbehaved(PeerMisbehaved::SignedKxWithWrongAlgorithm) => {
            return unsupported(
                "the server's key type with TLS 1.2",
                "enable TLS 1.3 on the server",
            );
        }
        Error::InvalidMessage(InvalidMessage::HandshakePayloadTooLarge) => {
            return unsupported("handshake messages over 64 KiB", "let the server list fewer CAs");
        }
        Error::InvalidMessage(_) => "the port does not speak TLS",
        _ => "TLS failed",
    })
}

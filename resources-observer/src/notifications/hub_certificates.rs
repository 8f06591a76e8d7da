//! Watches whether the hub's certificates are unreadable, expired, about to expire or not yet
//! valid, so that hosts cannot connect.

use std::path::PathBuf;
use std::time::Duration;

use resources_model::{remedy, time_text};
use resources_service::hub_layout::RENEWAL_OVERDUE;
use resources_service::trust::validities_ms;

/// How often the file is read, and so how long a renewal may take to clear the alert.
const READ_EVERY_MS: u64 = 60_000;

/// The directory of the broker's certificate, beside the file. Every hub that has issued
/// certificates has it.
const BROKER_DIR: &str = "broker";

/// What is wrong with the hub's certificates.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct CertificateProblem {
    /// The cause and the remedy.
    pub(super) note: String,
    /// Such as "has expired". `None` while a certificate is only about to expire.
    pub(super) failure: Option<&'static str>,
}

/// Reads the file that lists the certificates that the hub has issued.
#[derive(Debug)]
pub(super) struct HubCertificates {
    file: PathBuf,
    /// Whether this host was ever seen to have issued certificates.
    has_issued: bool,
    read_ms: Option<u64>,
    problem: Option<CertificateProblem>,
}

impl HubCertificates {
    /// The `file` may be missing on a host that has issued no certificates.
    pub(super) fn new(file: impl Into<PathBuf>) -> Self {
        Self { file: file.into(), has_issued: false, read_ms: None, problem: None }
    }

    pub(super) fn problem(&mut self, now_ms: u64) -> Option<&CertificateProblem> {
        if self.read_ms.is_none_or(|read_ms| read_ms.abs_diff(now_ms) >= READ_EVERY_MS) {
            self.read_ms = Some(now_ms);
            self.has_issued |= self.file.exists() || self.file.with_file_name(BROKER_DIR).exists();
            self.problem = self.find_problem(now_ms).filter(|_| self.has_issued);
        }
        self.problem.as_ref()
    }

    fn find_problem(&self, now_ms: u64) -> Option<CertificateProblem> {
        let pem = std::fs::read_to_string(&self.file).unwrap_or_default();
        let all: Vec<_> = validities_ms(pem.as_bytes()).collect();
        let is_whole = all.len() == pem.matches("-----BEGIN").count();
        let date = |at_ms: u64| format!("{:.10}", time_text::in_table(at_ms / 1_000));
        let (failure, cause) = match all.iter().map(|it| it.end).min().filter(|_| is_whole) {
            None => {
                let cause = format!("{} is missing, unreadable or damaged", self.file.display());
                (Some("cannot be read"), cause)
            }
            Some(_) if all.iter().any(|validity| now_ms < validity.start) => {
                let cause = "a certificate is not yet valid by the hub's clock, which may be wrong";
                (Some("is not yet valid"), cause.to_owned())
            }
            Some(end_ms) if end_ms <= now_ms => (
                Some("has expired"),
                format!("it expired on {}, so hosts cannot connect", date(end_ms)),
            ),
            Some(end_ms) if Duration::from_millis(end_ms - now_ms) < RENEWAL_OVERDUE => {
                let stopped = "automatic renewal has stopped, and hosts cannot connect after";
                (None, format!("{stopped} {}", date(end_ms)))
            }
            Some(_) => return None,
        };
        let note = remedy::join(&cause, "run `resources certificate renew` on the hub");
        Some(CertificateProblem { note, failure })
    }
}

#[cfg(test)]
mod tests;

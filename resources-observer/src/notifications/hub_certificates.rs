//! Watches whether the hub's certificates are about to expire or not yet valid, so that hosts
//! cannot connect.

use std::path::PathBuf;
use std::time::{Duration, UNIX_EPOCH};

use resources_service::hub_layout::RENEWAL_OVERDUE;
use resources_service::trust::validities_ms;

/// How often the file is read, and so how long a renewal may take to clear the alert.
const READ_EVERY_MS: u64 = 60_000;

const NOT_YET_VALID: &str = "a certificate is not yet valid by the hub's clock; check the clock, \
                             and run `resources certificate renew` on the hub";

/// Reads the file that lists the certificates that the hub has issued.
#[derive(Debug)]
pub(super) struct HubCertificates {
    file: PathBuf,
    read_ms: Option<u64>,
    problem: Option<String>,
}

impl HubCertificates {
    /// The `file` may be missing, as it is on a host that is not a hub. No problem is reported in
    /// that case.
    pub(super) fn new(file: impl Into<PathBuf>) -> Self {
        Self { file: file.into(), read_ms: None, problem: None }
    }

    /// If a renewal is overdue, says when the first certificate expires and what to do.
    pub(super) fn problem(&mut self, now_ms: u64) -> Option<&str> {
        if self.read_ms.is_none_or(|read_ms| read_ms.abs_diff(now_ms) >= READ_EVERY_MS) {
            self.read_ms = Some(now_ms);
            let pem = std::fs::read(&self.file).unwrap_or_default();
            let is_overdue = |end_ms: &u64| {
                Duration::from_millis(end_ms.saturating_sub(now_ms)) < RENEWAL_OVERDUE
            };
            let first_end_ms = validities_ms(&pem).map(|validity| validity.end).min();
            let is_early = validities_ms(&pem).any(|validity| now_ms < validity.start);
            let early = is_early.then(|| NOT_YET_VALID.to_owned());
            self.problem = early.or_else(|| first_end_ms.filter(is_overdue).map(describe));
        }
        self.problem.as_deref()
    }
}

fn describe(end_ms: u64) -> String {
    let end = humantime::format_rfc3339_seconds(UNIX_EPOCH + Duration::from_millis(end_ms));
    format!(
        "automatic renewal has stopped, and hosts cannot connect after {end:.10}; run `resources \
         certificate renew` on the hub",
        end = end.to_string()
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_certificate_to_expire_is_a_problem_for_its_last_two_weeks_until_it_is_renewed() {
        const DAY_MS: u64 = 24 * 3_600_000;
        const START_OF_2030_MS: u64 = 1_893_456_000_000;
        let expiring = |year| {
            let mut params = rcgen::CertificateParams::new(["hub".to_owned()]).unwrap();
            params.not_after = rcgen::date_time_ymd(year, 1, 1);
            params.self_signed(&rcgen::KeyPair::generate().unwrap()).unwrap().pem()
        };
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("issued.pem");
        let mut certificates = HubCertificates::new(&file);
        assert_eq!(certificates.problem(START_OF_2030_MS), None, "this is no hub");

        std::fs::write(&file, expiring(2031) + &expiring(2030)).unwrap();
        assert_eq!(certificates.problem(START_OF_2030_MS - 15 * DAY_MS), None);
        for now_ms in [START_OF_2030_MS - 13 * DAY_MS, START_OF_2030_MS + DAY_MS] {
            let problem = certificates.problem(now_ms).unwrap();
            assert!(problem.contains("after 2030-01-01; run"), "{problem}");
        }
        std::fs::write(&file, expiring(2031)).unwrap();
        assert_eq!(certificates.problem(START_OF_2030_MS + DAY_MS + READ_EVERY_MS), None);
        assert_eq!(certificates.problem(0), Some(NOT_YET_VALID));
    }
}

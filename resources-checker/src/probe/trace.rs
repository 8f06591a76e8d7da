//! Records an attempt's progress: the times of its phases, its certificate, and its steps, which
//! are the lines that `resources check` prints. The [`Trace`] outlives the attempt, so a timeout
//! loses none of that. This module also has the constructors for failures.

use std::io::{self, ErrorKind};
use std::net::IpAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use resources_model::checks::CERTIFICATE_LEFT_PERCENT;
use resources_service::now_ms;
use rustix::io::Errno;
use tokio::time::Instant;

use super::budget::Lease;
use crate::outcome::{Cause, CauseKind, Certificate, Outcome, Phases, Status};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Phase {
    Lookup,
    Connect,
    Tls,
    Response,
    Transfer,
}

/// Whether an attempt has spent some of its time waiting for that of another check.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Wait {
    No,
    Waited,
    /// It timed out after waiting, and has begun again.
    StartedOver,
}

pub(crate) struct Trace {
    pub(crate) deadline: Instant,
    pub(crate) outcome: Outcome,
    pub(crate) lease: Arc<Lease>,
    /// The status to report if the current phase times out, instead of the default for the phase.
    pub(crate) timeout_status: Option<Status>,
    pub(crate) certificate_days: Option<u16>,
    /// The IP addresses that the attempt last tried to reach.
    pub(crate) called: Vec<IpAddr>,
    /// Set while a TLS 1.2 server is waiting for a renegotiation, which explains any failure.
    pub(crate) is_stalled: Option<Arc<AtomicBool>>,
    /// If this is set, an HTTP attempt leaves the body of its response here.
    pub(crate) download: Option<Vec<u8>>,
    pub(crate) wait: Wait,
    phase: Phase,
    phase_began: Instant,
}

impl Trace {
    pub(crate) fn new(timeout: Duration, lease: Arc<Lease>) -> Self {
        let now = Instant::now();
        let (outcome, phase) = (Status::Passed.into(), Phase::Lookup);
        Self {
            deadline: now + timeout,
            outcome,
            lease,
            timeout_status: None,
            certificate_days: None,
            called: Vec::new(),
            is_stalled: None,
            download: None,
            wait: Wait::No,
            phase,
            phase_began: now,
        }
    }

    /// A separate trace with the same deadline, for an extra connection whose times and steps do
    /// not count.
    pub(crate) fn detached(&self) -> Self {
        Self::new(self.time_left(), Arc::clone(&self.lease))
    }

    /// After a timeout: gives an attempt that has waited its whole `timeout` again, once. Returns
    /// whether it did.
    pub(crate) fn start_over(&mut self, timeout: Duration) -> bool {
        let has_waited = self.wait == Wait::Waited;
        if has_waited {
            let (new, certificate_days) =
                (Self::new(timeout, Arc::clone(&self.lease)), self.certificate_days);
            *self = Self { wait: Wait::StartedOver, certificate_days, ..new };
        }
        has_waited
    }

    pub(crate) fn begin(&mut self, phase: Phase) {
        (self.phase, self.phase_began, self.timeout_status) = (phase, Instant::now(), None);
    }

    /// Completes the current phase, and adds its time.
    pub(crate) fn end(&mut self) {
        let phases = &mut self.outcome.phases;
        let sum = match self.phase {
            Phase::Lookup => &mut phases.lookup,
            Phase::Connect => &mut phases.connect,
            Phase::Tls => &mut phases.tls,
            Phase::Response => &mut phases.response,
            Phase::Transfer => &mut phases.transfer,
        };
        *sum.get_or_insert_default() += self.phase_began.elapsed();
    }

    pub(crate) fn step(&mut self, text: impl Into<String>) {
        self.outcome.steps.push(text.into());
    }

    pub(crate) fn time_left(&self) -> Duration {
        self.deadline.saturating_duration_since(Instant::now())
    }

    /// Records a certificate. Of several, as after a redirect, the one that is closest to its
    /// expiry alert is kept.
    pub(crate) fn see(&mut self, seen: Certificate) {
        let now_ms = now_ms();
        let margin = |it: Certificate| {
            it.expiry(self.certificate_days, now_ms).margin(CERTIFICATE_LEFT_PERCENT)
        };
        if self.outcome.certificate.is_none_or(|known| margin(seen) < margin(known)) {
            self.outcome.certificate = Some(seen);
        }
    }

    pub(crate) fn timed_out(&mut self) -> Status {
        self.timeout_status.take().unwrap_or_else(|| {
            failed(match self.phase {
                Phase::Lookup => "name lookup timed out",
                Phase::Connect => "timed out",
                Phase::Tls => "timed out in the TLS handshake",
                Phase::Response => "timed out waiting for the response",
                Phase::Transfer => "timed out reading the body",
            })
        })
    }

    pub(crate) fn finish(self, mut status: Status) -> Outcome {
        let is_stalled = self.is_stalled.is_some_and(|it| it.load(Ordering::Relaxed));
        if is_stalled && matches!(status, Status::Failed(_)) {
            status = unsupported("TLS renegotiation", "turn it off on the server");
        }
        let Phases { connect, tls, response, transfer, .. } = self.outcome.phases;
        // Report no duration after a timeout, because the sum of the completed phases would look
        // like a fast response.
        let is_measured = !matches!(status, Status::Failed(_) | Status::Unknown(_))
            || (response.is_some() && Instant::now() < self.deadline);
        let phases = [connect, tls, response, transfer].into_iter().flatten();
        let duration = phases.reduce(|sum, phase| sum + phase).filter(|_| is_measured);
        Outcome { status, duration, ..self.outcome }
    }
}

pub(crate) fn failed(cause: impl Into<Cause>) -> Status {
    Status::Failed(cause.into())
}

pub(crate) fn unknown(cause: impl Into<Cause>) -> Status {
    Status::Unknown(cause.into())
}

/// A failure with a `CauseKind`, for failures that other code must recognise.
pub(crate) fn failed_as(kind: CauseKind, text: impl Into<Box<str>>) -> Status {
    failed(Cause::new(kind, text))
}

/// The status if the target refuses the connection, whether it is made directly or by a proxy.
pub(crate) fn refused() -> Status {
    failed_as(CauseKind::Refused, "refused")
}

/// The status if this host cannot open the socket that the check needs.
fn no_local_socket(text: &str) -> Status {
    unknown(Cause::new(CauseKind::LocalSocket, text))
}

/// The status for a server that works, but needs something that the checker does not support.
pub(crate) fn unsupported(need: &str, remedy: &str) -> Status {
    unknown(format!("the checker does not support {need}; {remedy}, or check the port with tcp://"))
}

/// Turns a socket error into a status. It is unknown if this host is to blame, and otherwise
/// failed.
pub(crate) fn cause(error: io::Error) -> Status {
    match Errno::from_io_error(&error) {
        Some(Errno::MFILE | Errno::NFILE) => {
            return unknown("too many open files on this host; raise the checker's limit");
        }
        Some(Errno::NOMEM | Errno::NOBUFS) => return no_local_socket("this host is out of memory"),
        Some(Errno::AFNOSUPPORT | Errno::PROTONOSUPPORT) => {
            return no_local_socket("this host lacks the address family");
        }
        _ => {}
    }
    match error.kind() {
        ErrorKind::AddrNotAvailable | ErrorKind::AddrInUse => {
            no_local_socket("this host has no address or port to call from")
        }
        ErrorKind::ConnectionRefused => refused(),
        ErrorKind::TimedOut => failed("timed out"),
        ErrorKind::HostUnreachable => failed("host unreachable"),
        ErrorKind::NetworkUnreachable | ErrorKind::NetworkDown => {
            failed_as(CauseKind::NetworkUnreachable, "network unreachable")
        }
        ErrorKind::PermissionDenied => failed("blocked by a firewall"),
        ErrorKind::ConnectionReset | ErrorKind::ConnectionAborted | ErrorKind::BrokenPipe => {
            failed_as(CauseKind::ConnectionReset, "connection reset")
        }
        ErrorKind::UnexpectedEof => failed("connection closed"),
        ErrorKind::InvalidData => failed("TLS failed"),
        _ => failed(format!("connection failed: {error}")),
    }
}

//! Makes one attempt at a check's target. The submodules implement each protocol, and record their
//! progress in a [`Trace`].
//!
//! Whether a failed attempt is retried, and when, is decided in the module `schedule`.

pub(crate) mod budget;
pub(crate) mod content;
pub(crate) mod dns;
pub(crate) mod expectation;
pub mod fuzz;
pub(crate) mod http;
mod http1;
pub(crate) mod json;
mod lookup;
mod ping;
pub(crate) mod route;
pub(crate) mod starttls;
pub(crate) mod stream;
pub(crate) mod tls;
mod tls_error;
mod trace;
mod uplink;

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt as _;
use tokio::time::{Instant, timeout_at};

use self::budget::{Budget, Lease, Turn};
use self::route::Route;
use self::trace::Trace;
use crate::outcome::{Outcome, Status};

/// What a check connects to, and what it expects.
#[derive(PartialEq)]
pub(crate) struct Probe {
    pub(crate) route: Route,
    pub(crate) kind: Kind,
    pub(crate) certificate_days: Option<u16>,
    pub(crate) turn: Turn,
}

#[derive(PartialEq)]
pub(crate) enum Kind {
    Http(http::Http),
    Stream(stream::Stream),
    /// A ping check, with the number of pings.
    Ping(u8),
    Dns(Box<dns::Dns>),
}

/// Prints only the description, because the fields contain secrets.
impl fmt::Debug for Probe {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.describe())
    }
}

impl Probe {
    /// Makes one attempt. If `budget` has no room for the response, it waits and starts over. The
    /// wait is not part of `timeout` or of the response time, and ends after `max_wait`.
    pub(crate) async fn attempt(
        &self,
        timeout: Duration,
        max_wait: Duration,
        budget: &'static Budget,
    ) -> Outcome {
        let (until, mut refused) = (Instant::now() + max_wait, None);
        loop {
            let lease = match Lease::take(budget, &self.turn, refused, until).await {
                Ok(lease) => Arc::new(lease),
                Err(status) => return status.into(),
            };
            let outcome = self.call(Trace::new(timeout, Arc::clone(&lease))).await;
            // A reservation is the largest lease of its pool, so each pool refuses at most once.
            refused = lease.end();
            if refused.is_none() {
                return outcome;
            }
        }
    }

    async fn call(&self, mut trace: Trace) -> Outcome {
        trace.certificate_days = self.certificate_days;
        let (route, deadline) = (&self.route, trace.deadline);
        // Box the attempt's large future, so that its memory is allocated only while the attempt
        // runs.
        let attempt = match &self.kind {
            Kind::Http(http) => http.attempt(route, &mut trace).boxed(),
            Kind::Stream(stream) => stream.attempt(route, &mut trace).boxed(),
            Kind::Ping(count) => ping::attempt(*count, route, &mut trace).boxed(),
            Kind::Dns(dns) => dns.attempt(route, &mut trace).boxed(),
        };
        let status = match timeout_at(deadline, attempt).await {
            Ok(result) => result.err().unwrap_or(Status::Passed),
            Err(_) => trace.timed_out(),
        };
        let called = std::mem::take(&mut trace.called);
        uplink::blame_lost_uplink(trace.finish(status), &called)
    }

    pub(crate) fn describe(&self) -> String {
        let mut parts = match &self.kind {
            Kind::Http(http) => http.describe(),
            Kind::Stream(stream) => stream.describe(),
            Kind::Ping(1) => vec!["sends 1 ping, expects a reply".to_owned()],
            Kind::Ping(count) => vec![format!("sends {count} pings, expects a reply")],
            Kind::Dns(dns) => vec![dns.describe()],
        };
        parts.extend(self.route.address.map(|address| format!("at {address}")));
        parts.extend(self.route.family.map(|family| format!("over {family}")));
        parts.extend(self.route.source.map(|source| format!("from {source}")));
        parts.extend(self.route.proxy.as_ref().map(|_| "through a proxy".to_owned()));
        parts.join(", ")
    }
}

#[cfg(test)]
mod tests;

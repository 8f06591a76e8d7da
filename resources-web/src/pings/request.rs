//! Parses a job's ping in the protocol of healthchecks or of Uptime Kuma. It does no I/O. No error
//! quotes the URL, which has the token.

use std::sync::Arc;

use axum::http::StatusCode;
use percent_encoding::percent_decode_str;
use resources_model::jobs::{JobStatus, MAX_RUN_ID, Ping, Signal};
use resources_model::text::utf8_or_latin1;
use ring::digest::{SHA256, digest};

use super::output::BodyEnd;
use crate::alerts::Jobs;
use crate::error::ApiError;

/// The path prefix of each protocol.
pub(crate) const HEALTHCHECKS: &str = "/ping/";
pub(crate) const KUMA: &str = "/api/push/";

/// A ping without its body.
pub(crate) struct PingRequest<'a> {
    pub(crate) job: Arc<JobStatus>,
    pub(crate) is_kuma: bool,
    token: &'a str,
    ping: Ping,
    /// The parameter `msg`, which is the output when there is no body.
    message: String,
}

impl<'a> PingRequest<'a> {
    /// Parses a request whose `path` begins with [`HEALTHCHECKS`] or [`KUMA`].
    pub(crate) fn read(path: &'a str, query: &str, jobs: &Jobs) -> Result<Self, ApiError> {
        let kuma = path.strip_prefix(KUMA);
        let rest = kuma.or_else(|| path.strip_prefix(HEALTHCHECKS)).unwrap_or_default();
        let segments: Vec<&str> = rest.split('/').filter(|segment| !segment.is_empty()).collect();
        let (token, rest) = segments.split_first().ok_or_else(no_job)?;
        let (job, segment) = find(token, rest, jobs)?;
        let value = |wanted: &str| {
            let mut pairs = query.split('&').filter_map(|pair| pair.split_once('='));
            let (_, value) = pairs.find(|(name, value)| *name == wanted && !value.is_empty())?;
            let bytes: Vec<u8> = percent_decode_str(&value.replace('+', " ")).collect();
            Some(utf8_or_latin1(&bytes).into_owned())
        };
        let message = value("msg").unwrap_or_default();
        // Clients of Uptime Kuma report a failure in `status`, and clients of Gatus in `success`.
        let has_failed = value("status").is_some_and(|status| !is_success(&status, kuma.is_some()))
            || value("success").is_some_and(|success| !is_one_of(&success, &["true", "1", "yes"]));
        let signal = match segment.map(signal).transpose()? {
            // A failure in the query overrides a success in the path, because a client may append
            // its own status to any URL that it was given.
            None | Some(Signal::Success) if has_failed => Signal::Failure(None),
            Some(signal) => signal,
            // The backup tool borgmatic announces the start of a backup with `msg=start`.
            None if message == "start" && (kuma.is_some() || value("status").is_some()) => {
                Signal::Start
            }
            None => Signal::Success,
        };
        let run_id = value("rid").map(|id| id.to_lowercase().into_boxed_str());
        if run_id.as_ref().is_some_and(|id| id.len() > MAX_RUN_ID) {
            return Err(ApiError::bad_request(format!(
                "rid has more than {MAX_RUN_ID} characters"
            )));
        }
        // Uptime Kuma's parameter `ping` is a duration in milliseconds. Scripts put all sorts of
        // text into it, so ignore a value that is not a number, as Uptime Kuma does.
        let duration = value("ping").and_then(|ms| ms.split('.').next()?.parse::<u32>().ok());
        let duration_ms = duration.map(u64::from);
        let ping = Ping { job: job.name.clone(), signal, run_id, duration_ms, output: None };
        Ok(Self { job: Arc::clone(job), is_kuma: kuma.is_some(), token, ping, message })
    }

    pub(crate) const fn signal(&self) -> Signal {
        self.ping.signal
    }

    /// Completes the ping with its output: the body, or else the parameter `msg`.
    pub(crate) fn with_body(self, body: BodyEnd, content_type: &[u8]) -> Ping {
        let text = body.into_text(content_type).unwrap_or(self.message);
        Ping { output: super::output::of(&text, self.token), ..self.ping }
    }
}

/// Whether `status` means success. Uptime Kuma accepts only `up`, and an unknown status never
/// counts as success.
fn is_success(status: &str, is_kuma: bool) -> bool {
    if is_kuma { status == "up" } else { is_one_of(status, &["up", "ok", "success", "0", "200"]) }
}

fn is_one_of(text: &str, accepted: &[&str]) -> bool {
    accepted.iter().any(|value| text.eq_ignore_ascii_case(value))
}

fn no_job() -> ApiError {
    ApiError::not_found("no job has this URL; it may have been replaced or removed")
}

/// Finds the job of `token`, and the path segment with its signal. For jobs that share a token, the
/// job's name follows the token.
fn find<'a, 'b>(
    token: &str,
    rest: &[&'b str],
    jobs: &'a Jobs,
) -> Result<(&'a Arc<JobStatus>, Option<&'b str>), ApiError> {
    let token = digest(&SHA256, token.as_bytes());
    let has_token =
        |job: &&Arc<JobStatus>| job.token.is_some_and(|stored| stored == token.as_ref());
    let mut candidates = jobs.values().filter(has_token);
    let (first, is_shared) = (candidates.next().ok_or_else(no_job)?, candidates.next().is_some());
    let named = |name: &str| jobs.get(name).filter(has_token).ok_or_else(no_job);
    let is_signal =
        |segment: &str| signal(segment).is_ok() || segment.bytes().all(|it| it.is_ascii_digit());
    match *rest {
        [] | [_]
            if is_shared
                && rest.iter().all(|segment| is_signal(segment) && named(segment).is_err()) =>
        {
            Err(ApiError::new(
                StatusCode::CONFLICT,
                "several jobs have this token; add /NAME to the URL, or give each its own",
            ))
        }
        [] => Ok((first, None)),
        [segment] if !is_shared && is_signal(segment) => Ok((first, Some(segment))),
        [name] => Ok((named(name)?, None)),
        [name, segment] => Ok((named(name)?, Some(segment))),
        _ => Err(no_job()),
    }
}

fn signal(segment: &str) -> Result<Signal, ApiError> {
    match (segment, segment.parse::<u8>()) {
        ("start", _) => Ok(Signal::Start),
        ("fail", _) => Ok(Signal::Failure(None)),
        ("log", _) => Ok(Signal::Log),
        (_, Ok(0)) => Ok(Signal::Success),
        (_, Ok(status)) => Ok(Signal::Failure(Some(status))),
        _ => Err(ApiError::bad_request(
            "a ping URL may end with /start, /fail, /log or an exit status from 0 to 255",
        )),
    }
}

/// Jobs with these names and tokens, for tests and fuzzing.
pub(crate) fn example_jobs(tokens: &[(&str, &str)]) -> Jobs {
    let job = |(name, token): &(&str, &str)| {
        let token = digest(&SHA256, token.as_bytes());
        let status = serde_json::json!({
            "name": name, "token": token.as_ref(), "post_only": false, "schedule": "",
            "is_paused": false, "verdict": "up", "since_ms": 0,
        });
        Some(((*name).into(), Arc::new(serde_json::from_value(status).ok()?)))
    };
    tokens.iter().filter_map(job).collect()
}

#[cfg(test)]
mod tests;

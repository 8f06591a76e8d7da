//! Reads the last output of a container and of its health check. It is used only with
//! `--failure-logs`.

use resources_model::contract::LogLines;
use serde_json::Value;

use super::api::{self, Api};
use crate::log_text;

/// The maximum number of lines from a health check, which leaves space for the container's own log.
const CHECK_LINES: usize = 4;

/// Reads the log lines. Errors are ignored, since some log drivers cannot be read and the failure
/// must be reported anyway.
pub(super) fn read(api: &mut Api<'_>, id: &str, is_unhealthy: bool) -> LogLines {
    let path = format!("/containers/{id}/logs?stdout=1&stderr=1&tail={}", 2 * LogLines::MAX_COUNT);
    let log = api.request(&path).ok().filter(|it| it.status == 200);
    let mut output = log.map(|it| unframed(&it.body)).unwrap_or_default();
    if is_unhealthy
        && let Ok(response) = api.request(&format!("/containers/{id}/json"))
        && let Ok(Some(container)) = api::content::<Value>(&response)
        && let Some(check) = container["State"]["Health"]["Log"].as_array().and_then(|it| it.last())
    {
        let printed = log_text::tail(check["Output"].as_str().unwrap_or_default().as_bytes());
        for line in printed.lines().iter().rev().take(CHECK_LINES).rev() {
            output.extend(format!("\nhealth check: {line}").bytes());
        }
    }
    log_text::tail(&output)
}

/// Removes the frame headers of a multiplexed log. The log of a container with a terminal has none.
pub(crate) fn unframed(mut rest: &[u8]) -> Vec<u8> {
    let mut output = Vec::new();
    while let [0..=3, 0, 0, 0, a, b, c, d, tail @ ..] = rest {
        let length = (u32::from_be_bytes([*a, *b, *c, *d]) as usize).min(tail.len());
        output.extend(&tail[..length]);
        rest = &tail[length..];
    }
    output.extend(rest);
    output
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn a_log_reads_the_same_with_and_without_frames(text in r"\PC{0,99}", size in 1..40_usize) {
            let frame = |it: &[u8]| [&[2, 0, 0, 0, 0, 0, 0, it.len() as u8], it].concat();
            let framed: Vec<u8> = text.as_bytes().chunks(size).flat_map(frame).collect();
            prop_assert_eq!(unframed(&framed), text.as_bytes());
            prop_assert_eq!(unframed(text.as_bytes()), text.as_bytes());
            prop_assert!(unframed(&framed[..framed.len() / 2]).len() <= framed.len());
        }
    }
}

//! Reads the last output of a container and of its health check. It is used only with
//! `--failure-logs`.

use resources_model::contract::LogLines;
use serde::Deserialize;

use super::api::{self, Api};
use crate::log_text;

/// The maximum number of lines from a health check, which leaves space for the container's own log.
const CHECK_LINES: usize = 4;

/// The path to the health checks' output in the response about a container.
#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Inspected {
    state: State,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct State {
    health: Health,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Health {
    log: Vec<Check>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Check {
    output: String,
}

/// Reads the log lines. Errors are ignored, since some log drivers cannot be read and the failure
/// must be reported anyway.
pub(super) fn read(api: &mut Api<'_>, id: &str, is_unhealthy: bool) -> LogLines {
    let path = format!("logs?stdout=1&stderr=1&tail={}", 2 * LogLines::MAX_COUNT);
    let log = api.detail(id, &path).ok().filter(|it| it.status == 200);
    let mut output = log.map(|it| unframed(&it.body)).unwrap_or_default();
    if is_unhealthy
        && let Ok(response) = api.detail(id, "json")
        && let Ok(Some(container)) = api::content::<Inspected>(&response)
        && let Some(check) = container.state.health.log.last()
    {
        let printed = log_text::tail(check.output.as_bytes());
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

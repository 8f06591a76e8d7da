//! Turns the output of a program into plain log lines.

use resources_model::contract::LogLines;

const ESCAPE: char = '\u{1b}';

/// The last lines of `output`, without colours and other terminal sequences.
pub(crate) fn tail(output: &[u8]) -> LogLines {
    let mut plain = String::new();
    for line in String::from_utf8_lossy(output).lines() {
        // Keep only the text after the last carriage return, as a progress bar overwrites its line.
        let line = line.rsplit('\r').find(|part| !part.is_empty()).unwrap_or_default();
        let mut parts = line.split(ESCAPE);
        plain.extend(parts.next());
        plain.extend(parts.map(after_sequence));
        plain.push('\n');
    }
    LogLines::tail(&plain)
}

/// Skips the terminal sequence at the start of `part`, which is the text after an escape character.
fn after_sequence(part: &str) -> &str {
    let halves = match part.split_at_checked(1) {
        Some(("[", rest)) => rest.split_once(|c| matches!(c, '@'..='~')),
        Some(("]", rest)) => rest.split_once('\u{7}'),
        _ => part.split_once(|c| !matches!(c, ' '..='/')),
    };
    halves.map_or("", |(_, text)| text)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn terminal_sequences_are_removed_whatever_came_before(
            mut output: Vec<u8>,
            word in r"[a-zé\[;0-9]{1,9}",
            code in r"\x1b(\[[0-9;?]{0,9}[mK]|\(B|\]0;title(\x07|\x1b\\))",
        ) {
            output.extend(format!("\n5 %\r{code}{word}{code}\r\n").bytes());
            let log = tail(&output);
            prop_assert_eq!(&**log.lines().last().unwrap(), word);
            prop_assert!(!log.lines().concat().contains(char::is_control));
        }
    }
}

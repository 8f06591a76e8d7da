//! Turns the output of a program into plain log lines.

use resources_model::contract::LogLines;
use resources_model::text::{plain_output, utf8_or_latin1};

/// The last lines of `output`, without colours and other terminal sequences.
pub(crate) fn tail(output: &[u8]) -> LogLines {
    LogLines::tail(&plain_output(&utf8_or_latin1(output)))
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

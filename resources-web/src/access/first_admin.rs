//! The code with which the first admin is added on the page. Reading the server's log proves that
//! somebody runs the server.

use resources_accounts::{Digest, Secret, digest};

/// 80 bits, in hexadecimal digits.
const DIGITS: usize = 20;

const DIGITS_IN_GROUP: usize = 4;

/// A code that the server printed. Only its digest is kept.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Code(Digest);

impl Code {
    /// Makes a code, and returns it with its text, such as `3f9a-07c1-be52-d846-19ab`.
    pub(super) fn random() -> std::io::Result<(Self, String)> {
        let secret = Secret::random()?;
        let digits = &secret.reveal()[..DIGITS];
        let groups = (0..DIGITS).step_by(DIGITS_IN_GROUP);
        let groups: Vec<&str> = groups.map(|at| &digits[at..at + DIGITS_IN_GROUP]).collect();
        Ok((Self(digest(digits)), groups.join("-")))
    }

    /// Whether somebody typed this code, in any case and with any separators.
    pub(crate) fn matches(&self, typed: &str) -> bool {
        let digits: String = typed.chars().filter(char::is_ascii_alphanumeric).collect();
        digest(digits.to_ascii_lowercase()) == self.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_matches_only_its_own_digits() {
        let (code, text) = Code::random().unwrap();
        assert_eq!(text.len(), 24, "{text}");
        for typed in [text.clone(), format!(" {}\n", text.to_uppercase()), text.replace('-', " ")] {
            assert!(code.matches(&typed), "{typed:?}");
        }
        for typed in ["", "----", &text[..23], &format!("{text}0"), &Code::random().unwrap().1] {
            assert!(!code.matches(typed), "{typed:?}");
        }
    }
}

//! The one-time code with which the first admin is added in the dashboard. The server prints it to
//! its log, so knowing it proves access to the server.

use std::fmt;

use resources_accounts::{Secret, digest};

/// The length of the code in hexadecimal digits: 80 bits.
const DIGITS: usize = 20;

const DIGITS_IN_GROUP: usize = 4;

/// The log message that precedes the code.
const BEFORE_CODE: &str = "to add the first admin in the dashboard, use the code ";

/// A code that the server printed. It is displayed as `3f9a-07c1-be52-d846-19ab`.
#[derive(Clone)]
pub(crate) struct FirstAdminCode(Box<str>);

impl FirstAdminCode {
    pub(super) fn random() -> std::io::Result<Self> {
        Ok(Self(Secret::random()?.reveal()[..DIGITS].into()))
    }

    /// The log message that announces this code. [`first_admin_code_in_log`] reads it.
    pub(super) fn log_message(&self) -> String {
        format!("{BEFORE_CODE}{self}")
    }

    /// Whether somebody typed this code, in any case and with any separators.
    pub(crate) fn matches(&self, typed: &str) -> bool {
        let digits: String = typed.chars().filter(char::is_ascii_alphanumeric).collect();
        // Comparing digests takes the same time for every guess.
        digest(digits.to_ascii_lowercase()) == digest(&*self.0)
    }
}

impl fmt::Display for FirstAdminCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let groups = (0..DIGITS).step_by(DIGITS_IN_GROUP);
        let groups: Vec<&str> = groups.map(|at| &self.0[at..at + DIGITS_IN_GROUP]).collect();
        f.write_str(&groups.join("-"))
    }
}

impl fmt::Debug for FirstAdminCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Code").finish_non_exhaustive()
    }
}

/// Returns the first admin's code, if this `line` of the server's log announces it. The all-in-one
/// image repeats the code at the end of its startup log.
pub fn first_admin_code_in_log(line: &str) -> Option<&str> {
    let (_, rest) = line.split_once(BEFORE_CODE)?;
    rest.split(|character: char| !character.is_ascii_hexdigit() && character != '-').next()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_is_found_in_a_log_line_of_either_format() {
        let code = FirstAdminCode::random().unwrap();
        let (message, text) = (code.log_message(), code.to_string());
        for line in [format!("WARN {message}"), format!(r#"{{"message":"{message}","a":1}}"#)] {
            assert_eq!(first_admin_code_in_log(&line), Some(text.as_str()), "{line}");
        }
        assert_eq!(first_admin_code_in_log("WARN the disk is full"), None);
    }

    #[test]
    fn a_code_matches_only_its_own_digits() {
        let code = FirstAdminCode::random().unwrap();
        let (text, other) = (code.to_string(), FirstAdminCode::random().unwrap().to_string());
        assert_eq!(text.len(), 24, "{text}");
        for typed in [text.clone(), format!(" {}\n", text.to_uppercase()), text.replace('-', " ")] {
            assert!(code.matches(&typed), "{typed:?}");
        }
        for typed in ["", "----", &text[..23], &format!("{text}0"), &other] {
            assert!(!code.matches(typed), "{typed:?}");
        }
    }
}

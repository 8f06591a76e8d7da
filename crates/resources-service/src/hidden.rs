//! Reads a secret in a settings file. It may be written inline, or come from an environment
//! variable or another file.

use std::fmt;
use std::path::PathBuf;

use resources_model::text::clean;
use serde::Deserialize;

use super::read_text;

/// The maximum length of a secret.
const MAX_BYTES: usize = 16 * 1024;

/// A secret, such as a token. `Debug` never shows it.
#[derive(Clone, PartialEq, Eq, Deserialize)]
#[serde(try_from = "Origin")]
pub struct Hidden(Box<str>);

impl Hidden {
    /// Reads a secret from the environment variable `name`.
    ///
    /// # Errors
    /// If the variable is not set, empty or too long.
    pub fn of_variable(name: &str) -> Result<Self, String> {
        Origin::Env { env: name.to_owned() }.try_into()
    }

    /// The secret itself, for sending it.
    #[must_use]
    pub fn reveal(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for Hidden {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("***")
    }
}

/// The source of a secret, as it is written in a settings file.
#[derive(Deserialize)]
#[serde(
    untagged,
    deny_unknown_fields,
    expecting = "write a text, { env = \"NAME\" } or { file = \"PATH\" }"
)]
enum Origin {
    Text(String),
    Env { env: String },
    File { file: PathBuf },
}

impl TryFrom<Origin> for Hidden {
    type Error = String;

    fn try_from(origin: Origin) -> Result<Self, String> {
        let (value, source) = match origin {
            // Trim line breaks, because a triple-quoted string usually has a line break before its
            // closing quotes.
            Origin::Text(text) => (text.trim_matches(['\r', '\n']).into(), "the text".to_owned()),
            Origin::Env { env } => {
                let source = variable(&env);
                let value = std::env::var(&env).map_err(|_| {
                    format!("{source} is not set; set it for the service, or name another")
                })?;
                (clean(&value).to_owned(), source)
            }
            Origin::File { file } => {
                // Don't show a relative path: it may be the secret itself, written under the wrong
                // key.
                let source = if file.is_absolute() {
                    format!("file {}", file.display())
                } else {
                    "the file at this relative path".to_owned()
                };
                let value = read_text(&file).map_err(|error| format!("{source}: {error}"))?;
                (clean(&value).to_owned(), source)
            }
        };
        match value.len() {
            0 => Err(format!("{source} is empty")),
            1..=MAX_BYTES => Ok(Self(value.into())),
            _ => Err(format!("{source} has more than {MAX_BYTES} bytes")),
        }
    }
}

/// Describes an environment variable for an error. `name` is shown only if it looks like a variable
/// name, such as `CHAT_URL`, because people also write the secret itself there.
fn variable(name: &str) -> String {
    let is_shown = name.bytes().all(|byte| byte.is_ascii_uppercase() || byte == b'_')
        || name.contains('_')
            && name.bytes().all(|byte| matches!(byte, b'A'..=b'Z' | b'0'..=b'9' | b'_'));
    if is_shown {
        format!("environment variable {name}")
    } else {
        "the environment variable that `env` names".to_owned()
    }
}

#[cfg(test)]
mod tests;

//! Secrets in settings files: written there, or taken from a variable or a file.

use std::fmt;
use std::path::PathBuf;

use resources_model::text::clean;
use serde::Deserialize;

use super::read_text;

/// Longest secret, in bytes.
const MAX_BYTES: usize = 16 * 1024;

/// A value that is sent and never shown.
#[derive(Clone, PartialEq, Eq, Deserialize)]
#[serde(try_from = "Origin")]
pub struct Hidden(Box<str>);

impl Hidden {
    /// The value, for sending it.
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

/// Where a value comes from, as it is written in a settings file.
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
            // A text in three quotes has a line end before the last ones.
            Origin::Text(text) => (text.trim_matches(['\r', '\n']).into(), "the text".to_owned()),
            Origin::Env { env } => {
                let source = variable(&env);
                let value = std::env::var(&env).map_err(|_| {
                    format!("{source} is not set; set it for the service, or name another")
                })?;
                (clean(&value).to_owned(), source)
            }
            Origin::File { file } => {
                // A relative path may be the secret itself, written in the wrong place.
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

impl Hidden {
    /// The value of a variable of the environment.
    ///
    /// # Errors
    /// When it is not set, empty or too long.
    pub fn of_variable(name: &str) -> Result<Self, String> {
        Origin::Env { env: name.to_owned() }.try_into()
    }
}

/// A variable of the environment, for errors. Only what looks like its name is shown, such as
/// `CHAT_URL`: people write the secret itself there, too.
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

//! Parses values that several types of channels take from a rules file, with errors that never
//! quote a secret.

use resources_core::service::settings_file::{SpannedError, TABLE};
use resources_model::serde_error::{without_types, without_value};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use toml::Spanned;
use toml::de::{DeValue, ValueDeserializer};
use url::Url;

use super::secret::Hidden;

/// Converts the parser's error, and removes any text of the file from it, as that may be a secret.
pub(super) fn config_error(mut error: toml::de::Error) -> SpannedError {
    let at = error.span().map(|span| span.start);
    // Remove the input, or the error would show the whole line of the file.
    error.set_input(None);
    let text = error.to_string();
    let reason = text.trim_end().lines().collect::<Vec<_>>().join(", ");
    SpannedError { at, reason: without_types(&without_value(&reason), TABLE) }
}

/// Reads a value of the file as a `T`.
pub(super) fn read<T: DeserializeOwned>(value: Spanned<DeValue<'_>>) -> Result<T, SpannedError> {
    T::deserialize(ValueDeserializer::from(value)).map_err(config_error)
}

/// The address of a web server. It may hold a secret, so no error shows it.
#[derive(Deserialize)]
#[serde(try_from = "Hidden")]
pub(super) struct HttpUrl(pub(super) Url);

impl TryFrom<Hidden> for HttpUrl {
    type Error = String;

    fn try_from(text: Hidden) -> Result<Self, String> {
        let example = "write one such as \"https://chat.example.com/hook\"";
        if text.reveal().contains(char::is_control) {
            return Err(format!(
                "a URL is one line, without line ends, control characters or a byte-order mark; \
                 {example}"
            ));
        }
        let url: Url = text
            .reveal()
            .parse()
            .map_err(|error| format!("this is not a URL ({error}); {example}"))?;
        if matches!(url.scheme(), "http" | "https") && url.has_host() {
            Ok(Self(url))
        } else {
            Err(format!("a URL begins with http:// or https://; {example}"))
        }
    }
}

//! Secrets of reactions: passwords, keys and URLs that are sent and never shown.

mod mask;

pub(super) use resources_core::service::Hidden;

pub(super) use self::mask::{MASK, Secrets, unescaped};

/// `answer` without the secrets of a reaction that has `setting` as its key, template and URL.
#[must_use]
pub fn mask_response(setting: &str, response: &str) -> String {
    let mut secrets = Secrets::default();
    secrets.add_escaped(setting);
    secrets.add_written(setting);
    if let Ok(url) = setting.parse() {
        secrets.add_url(&url);
    }
    secrets.masked(response)
}

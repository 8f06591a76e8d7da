//! Describes and reads the keys that say what a response must contain.

use std::sync::Arc;

use resources_model::text::parse_size;
use resources_service::settings_file::SpannedError;

use super::description::{FIRST, Group, key};
use super::{Keys, conditions};
use crate::probe::content::Content;
use crate::probe::expectation::Pattern;

const MAX_BODY: usize = 1 << 20;
const LARGEST_MAX_BODY: u64 = 64 << 20;

#[rustfmt::skip]
pub(crate) const KEYWORDS: Group = Group { heading: "Keywords in the response", keys: &[
    key("contains", "", "Text that the response must contain. Case matters.")
        .field(FIRST, ["keyword", "Response must contain", ""]),
    key("lacks", "", "Text that it must not contain."),
    key("matches", "", "A regular expression in single quotes, such as `'(?i)version \\d+'`. Character classes and `(?i)` cover only ASCII."),
    key("max_body", "`\"1MiB\"`", "How much of the response is read, up to `64MiB`. Of an audio, video or event stream that is not searched, only the first bytes are."),
] };

pub(crate) fn read(keys: &Keys<'_>) -> Result<Arc<Content>, SpannedError> {
    let texts = |key| keys.read_all(key, |value| value.text().map(Box::from));
    let max_bytes = keys.read("max_body", |value| match parse_size(&value.word())? {
        bytes @ 1..=LARGEST_MAX_BODY => Ok(bytes as usize),
        _ => Err("write a size from 1 byte to \"64MiB\"".to_owned()),
    })?;
    let fields = conditions::read(keys)?;
    conditions::check_count(keys, &["contains", "lacks", "matches"], fields.len())?;
    Ok(Arc::new(Content {
        contains: texts("contains")?.unwrap_or_default(),
        lacks: texts("lacks")?.unwrap_or_default(),
        matches: keys.read_all("matches", |it| Pattern::new(it.text()?))?.unwrap_or_default(),
        fields,
        max_bytes: max_bytes.unwrap_or(MAX_BODY),
    }))
}

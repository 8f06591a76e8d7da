//! Converts a body to UTF-8. As in browsers, its charset comes from its byte order mark, its
//! header, or its markup.

use encoding_rs::{Encoding, WINDOWS_1252};

/// How much of a body is searched for a charset declaration.
const MARKUP_BYTES: usize = 4096;

pub(in crate::probe) fn to_utf8(body: Vec<u8>, content_type: &[u8], is_cut: bool) -> Vec<u8> {
    let is_utf8 = str::from_utf8(&body).err().is_none_or(|it| is_cut && it.error_len().is_none());
    let declared = Encoding::for_bom(&body).map(|(encoding, _)| encoding).or_else(|| {
        let content_type = String::from_utf8_lossy(content_type).to_ascii_lowercase();
        let may_be_markup = content_type.is_empty() || content_type.contains("ml");
        named(&content_type, "charset").or_else(|| may_be_markup.then(|| in_markup(&body))?)
    });
    match declared {
        // Keep a body that is valid UTF-8 even if it is declared as a single-byte charset. Servers
        // declare Latin-1 by default, and real Latin-1 is hardly ever valid UTF-8 by chance.
        _ if is_utf8
            && declared.is_none_or(|it| it.is_single_byte() || it == encoding_rs::UTF_8) =>
        {
            body
        }
        Some(encoding) => encoding.decode(&body).0.into_owned().into_bytes(),
        None => {
            let mut text = String::with_capacity(body.len());
            for chunk in body.utf8_chunks() {
                text.push_str(chunk.valid());
                text.push_str(&WINDOWS_1252.decode_without_bom_handling(chunk.invalid()).0);
            }
            text.into_bytes()
        }
    }
}

fn in_markup(body: &[u8]) -> Option<&'static Encoding> {
    let start = String::from_utf8_lossy(&body[..body.len().min(MARKUP_BYTES)]).to_ascii_lowercase();
    let outside_comments = start.split("<!--").enumerate().filter_map(|(index, part)| {
        if index == 0 { Some(part) } else { Some(part.split_once("-->")?.1) }
    });
    let tags = outside_comments.flat_map(|part| part.split('<').skip(1));
    let declared = tags.filter_map(|tag| tag.split_once('>')).find_map(|(tag, _)| match tag {
        _ if tag.starts_with("meta") => named(tag, "charset"),
        _ if tag.starts_with("?xml") => named(tag, "encoding"),
        _ => None,
    });
    // Markup that can be read as ASCII is not UTF-16, regardless of what it declares.
    declared.map(Encoding::output_encoding)
}

/// The encoding after `key=` in `text`.
fn named(text: &str, key: &str) -> Option<&'static Encoding> {
    let value = text.split_once(key)?.1.trim_start().strip_prefix('=')?;
    let label =
        value.split([' ', '\t', '\r', '\n', '"', '\'', ';', ',', '/']).find(|it| !it.is_empty())?;
    Encoding::for_label_no_replacement(label.as_bytes())
}

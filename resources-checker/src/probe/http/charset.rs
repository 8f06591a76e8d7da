//! Converts a body to UTF-8. As in browsers, its charset comes from its byte order mark, its
//! header, or its markup.

use resources_model::text::charset::{self, Encoding, named};

/// How much of a body is searched for a charset declaration.
const MARKUP_BYTES: usize = 4096;

pub(in crate::probe) fn to_utf8(body: Vec<u8>, content_type: &[u8], is_cut: bool) -> Vec<u8> {
    let may_be_markup =
        content_type.is_empty() || content_type.windows(2).any(|it| it.eq_ignore_ascii_case(b"ml"));
    let declared = charset::declared(&body, content_type)
        .or_else(|| may_be_markup.then(|| in_markup(&body))?);
    charset::to_utf8(body, declared, is_cut)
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

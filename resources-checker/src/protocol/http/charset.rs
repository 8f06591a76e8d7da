//! Converts a body to UTF-8. As in browsers, its charset comes from its byte order mark, its
//! header, or its markup.

use resources_model::text::charset::{self, Encoding, UTF_8, named};

use crate::outcome::Status;
use crate::probe::budget::Lease;
use crate::probe::content::DECODED_FACTOR;

/// How much of a body is searched for a charset declaration.
const MARKUP_BYTES: usize = 4096;

/// `body` must be in `lease`, where the result takes its place.
pub(crate) fn to_utf8(
    mut body: Vec<u8>,
    content_type: &[u8],
    is_cut: bool,
    lease: &Lease,
) -> Result<Vec<u8>, Status> {
    let may_be_markup =
        content_type.is_empty() || content_type.windows(2).any(|it| it.eq_ignore_ascii_case(b"ml"));
    let declared = charset::declared(&body, content_type)
        .or_else(|| may_be_markup.then(|| in_markup(&body))?);
    let (length, error) = (body.len(), str::from_utf8(&body).err());
    if error.is_none_or(|it| is_cut && it.error_len().is_none())
        && declared.is_none_or(|it| it.is_single_byte() || it == UTF_8)
    {
        // This body needs no copy, once a character that the size limit has split is removed.
        body.truncate(error.map_or(length, |it| it.valid_up_to()));
    } else {
        body =
            lease.during(DECODED_FACTOR * length, || charset::to_utf8(body, declared, is_cut))?;
    }
    body.shrink_to_fit();
    lease.remove(length);
    lease.add(body.len()).map(|()| body)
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

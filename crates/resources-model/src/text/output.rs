//! Makes the output of a program readable: a job's output, log lines, or a script's error.

use std::borrow::Cow;

use super::plain_line;

const ESCAPE: char = '\u{1b}';

/// The characters of the bytes 0x80 to 0x9F in Windows-1252. All other bytes are as in Latin-1.
const WINDOWS_1252: &str = "€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8d}Ž\u{8f}\u{90}‘’“”•–—˜™š›œ\u{9d}žŸ";

/// Reads `bytes` as UTF-8, and each byte that is not valid UTF-8 as Windows-1252.
#[must_use]
pub fn utf8_or_latin1(bytes: &[u8]) -> Cow<'_, str> {
    if let Ok(text) = str::from_utf8(bytes) {
        return text.into();
    }
    let character = |&byte: &u8| match byte {
        0x80..=0x9f => WINDOWS_1252.chars().nth(usize::from(byte - 0x80)).unwrap_or(' '),
        _ => char::from(byte),
    };
    let mut text = String::with_capacity(bytes.len());
    for chunk in bytes.utf8_chunks() {
        text.push_str(chunk.valid());
        text.extend(chunk.invalid().iter().map(character));
    }
    text.into()
}

/// The lines of `output` as a terminal leaves them, without colours, other terminal sequences and
/// control characters. Each line ends with a line feed.
#[must_use]
pub fn plain_output(output: &str) -> String {
    let mut plain = String::new();
    for line in output.lines() {
        // Keep only the text after the last carriage return, as a progress bar overwrites its line.
        let mut drawn = line.rsplit('\r').map(without_sequences);
        plain.push_str(&plain_line(&drawn.find(|text| !text.is_empty()).unwrap_or_default()));
        plain.push('\n');
    }
    plain
}

fn without_sequences(text: &str) -> String {
    let mut parts = text.split(ESCAPE);
    parts.next().into_iter().chain(parts.map(after_sequence)).collect()
}

/// Skips the terminal sequence at the start of `part`, which is the text after an escape character.
fn after_sequence(part: &str) -> &str {
    let halves = match part.split_at_checked(1) {
        Some(("[", rest)) => rest.split_once(|c| matches!(c, '@'..='~')),
        Some(("]", rest)) => rest.split_once('\u{7}'),
        _ => part.split_once(|c| !matches!(c, ' '..='/')),
    };
    halves.map_or("", |(_, text)| text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bytes_that_are_not_utf8_are_windows_1252() {
        assert_eq!(utf8_or_latin1(b"Gr\xf6\xdfe \x80 \x9f \xc3\xa9"), "Größe € Ÿ é");
    }

    #[cfg(feature = "charsets")]
    #[test]
    fn every_byte_is_read_as_browsers_read_it() {
        for byte in 0..=u8::MAX {
            let bytes = [byte];
            assert_eq!(utf8_or_latin1(&bytes), encoding_rs::WINDOWS_1252.decode(&bytes).0);
        }
    }

    #[test]
    fn a_colour_that_is_reset_after_a_carriage_return_keeps_its_line() {
        assert_eq!(plain_output("5 %\r\u{1b}[31mfailed\r\u{1b}[0m\r\nend"), "failed\nend\n");
    }
}

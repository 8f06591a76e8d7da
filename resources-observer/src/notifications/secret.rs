//! Masks a channel's secrets in the responses of servers and the output of programs, and leaves the
//! rest of the text readable.

use std::ops::Range;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
pub(super) use resources_core::service::Hidden;
use url::Url;
use url::form_urlencoded::{byte_serialize, parse};

/// The text that replaces a secret.
pub(super) const MASK: &str = "***";

/// The shortest part of a secret that is searched for, in letters and digits.
const MIN_PART_LENGTH: usize = 4;

/// The longest segment of a path that counts as an ordinary word, in letters.
const MAX_WORD_LENGTH: usize = 13;

/// Words from protocols and from the paths of services. They are never masked, as they are not
/// secret and responses use them too.
const COMMON_WORDS: &str = "alert alertmanager alerts application basic bearer channel chat client \
    create enqueue event events false form geniekey gotify hook hooks html incoming integration \
    invoke json manual matrix message messages notification notifications notify ping plain post \
    publish push send sendmessage services text token topic trigger true webhook webhooks workflows";

/// The secrets of one channel. Each is reduced to its letters and digits, as a response may escape
/// the other characters.
#[derive(Clone, Default)]
pub(super) struct Secrets(Vec<Box<str>>);

impl Secrets {
    /// Adds a secret as a whole, and each part of it between spaces or URL delimiters.
    pub(super) fn add(&mut self, secret: &str) {
        let parts = secret.split(|c: char| c.is_whitespace() || "/?&=#:@;,".contains(c));
        // Also add each word without splitting it at URL delimiters, as its parts may be too short
        // to be searched for. An example is the token in `Bearer ab/cdef`.
        let parts = parts.chain(secret.split_whitespace());
        parts.filter(|part| !is_common(part)).for_each(|part| self.add_whole(part));
        self.add_whole(secret);
    }

    fn add_whole(&mut self, secret: &str) {
        for unescapes in [false, true] {
            let letters = Letters::of(secret, unescapes).text;
            if letters.len() >= MIN_PART_LENGTH && !self.0.iter().any(|known| **known == *letters) {
                self.0.push(letters.into());
            }
        }
    }

    /// Adds a value that may be a secret, unless it only has words such as `json` or `true`.
    pub(super) fn add_unless_common(&mut self, value: &str) {
        if !is_common(value) {
            self.add(value);
        }
    }

    /// Adds the Base64 form of a secret, in which credentials are sent.
    pub(super) fn add_base64(&mut self, secret: &str) {
        self.add_whole(&STANDARD.encode(secret));
    }

    /// Adds a secret that a template writes, including its URL-encoded and HTML-escaped forms.
    pub(super) fn add_escaped(&mut self, secret: &str) {
        self.add(secret);
        self.add_whole(&byte_serialize(secret.as_bytes()).collect::<String>());
        self.add_whole(&minijinja::HtmlEscape(secret).to_string());
    }

    pub(super) fn extend(&mut self, other: &Self) {
        self.0.extend_from_slice(&other.0);
    }

    /// Adds the parts of a URL that may be secret: the credentials, the query's values, and the
    /// path. Ordinary words before the path's last segment are masked only as part of the whole
    /// path.
    pub(super) fn add_url(&mut self, url: &Url) {
        let [user, password] = [url.username(), url.password().unwrap_or_default()].map(unescaped);
        if !(user.is_empty() && password.is_empty()) {
            self.add_base64(&format!("{user}:{password}"));
            // Without a password the user is the token.
            self.add(if password.is_empty() { &user } else { &password });
        }
        let path = url.path().trim_matches('/');
        if !is_common(path) {
            self.add_whole(path);
        }
        let mut segments = path.split('/').filter(|segment| !is_common(segment)).peekable();
        while let Some(segment) = segments.next() {
            if segments.peek().is_none() || !is_plain_word(segment) {
                self.add(&unescaped(segment));
            }
        }
        for (name, value) in url.query_pairs() {
            let is_plain = !value.is_empty() && name.split(['_', '-']).all(is_plain_word);
            if !is_plain {
                self.add_unless_common(&name);
            }
            self.add_unless_common(&value);
        }
    }

    /// Adds the words in a template's source that look like secrets: long words with digits, and
    /// words after a name such as `token`. People paste keys there, and servers quote what they
    /// were sent.
    pub(super) fn add_template_literals(&mut self, template: &str) {
        const NAMES: [&str; 5] = ["key", "pass", "secret", "token", "user"];
        let is_in_word = |c: char| c.is_alphanumeric() || "-_".contains(c);
        // Skip the expressions in `{{ }}`, whose words are the names of fields.
        let texts =
            template.split("{{").map(|text| text.split_once("}}").map_or(text, |(_, text)| text));
        for text in texts {
            let mut follows_name = false;
            for word in text.split(|c| !is_in_word(c)).filter(|word| !word.is_empty()) {
                if follows_name || (word.len() >= 8 && word.contains(|c: char| c.is_ascii_digit()))
                {
                    self.add_unless_common(word);
                }
                follows_name = NAMES.iter().any(|name| word.to_lowercase().contains(name));
            }
        }
    }

    #[cfg(test)]
    pub(super) fn are_in(&self, text: &str) -> bool {
        self.masked(text) != text
    }

    /// Replaces each word of `text` that contains a secret by `***`. This also finds a secret that
    /// is escaped, or spread over several words or lines.
    pub(super) fn masked(&self, text: &str) -> String {
        let mut is_secret = vec![false; text.len()];
        for unescapes in [false, true] {
            let letters = Letters::of(text, unescapes);
            for secret in &self.0 {
                for (at, found) in letters.text.match_indices(&**secret) {
                    let (first, last) =
                        (&letters.ranges[at], &letters.ranges[at + found.len() - 1]);
                    is_secret[first.start..last.end].fill(true);
                }
            }
        }
        let mut masked = String::with_capacity(text.len());
        let (mut word_start, mut has_secret) = (0, false);
        for (at, character) in text.char_indices().chain([(text.len(), ' ')]) {
            if is_secret.get(at) == Some(&true) {
                has_secret = true;
            } else if character.is_whitespace() || "\"&=,".contains(character) {
                masked.push_str(if has_secret { MASK } else { &text[word_start..at] });
                masked.push(character);
                (word_start, has_secret) = (at + character.len_utf8(), false);
            }
        }
        // Remove the space that was appended to end the last word.
        masked.pop();
        masked
    }
}

/// Whether `text` consists only of [`COMMON_WORDS`] and API prefixes such as `api/v2`.
fn is_common(text: &str) -> bool {
    let is_listed = |word: &str| {
        word.is_empty()
            || ["api", "v1", "v2", "v3", "1"].contains(&word)
            || COMMON_WORDS.split(' ').any(|common| common.eq_ignore_ascii_case(word))
    };
    text.split(|c: char| !c.is_alphanumeric()).all(is_listed)
}

fn is_plain_word(word: &str) -> bool {
    word.len() <= MAX_WORD_LENGTH && word.bytes().all(|byte| byte.is_ascii_lowercase())
}

/// Decodes the percent escapes, such as `%2F`, in a part of a URL.
pub(super) fn unescaped(part: &str) -> String {
    let field = part.replace('+', "%2B").replace('&', "%26").replace('=', "%3D");
    parse(field.as_bytes()).map(|(name, _)| name).collect()
}

/// The letters and digits of a text, in lower case.
struct Letters {
    text: String,
    /// For each byte of `text`, the bytes of the original that it stands for.
    ranges: Vec<Range<usize>>,
}

impl Letters {
    /// With `unescapes`, an escape counts as the character that it stands for.
    fn of(original: &str, unescapes: bool) -> Self {
        let (mut text, mut ranges, mut at) = (String::new(), Vec::new(), 0);
        while let Some(next) = original[at..].chars().next() {
            let escape = if unescapes { leading_escape(&original[at..]) } else { None };
            let (character, length) = escape.unwrap_or((next, next.len_utf8()));
            if character.is_alphanumeric() {
                text.extend(character.to_lowercase());
                ranges.resize(text.len(), at..at + length);
            }
            at += length;
        }
        Self { text, ranges }
    }
}

/// Decodes a URL, JSON or HTML escape at the start of `text`. Returns its character and length.
fn leading_escape(text: &str) -> Option<(char, usize)> {
    let coded = |digits: &str, radix| char::from_u32(u32::from_str_radix(digits, radix).ok()?);
    match text.as_bytes() {
        [b'%', ..] => {
            let first = u8::from_str_radix(text.get(1..3)?, 16).ok()?;
            let length = 3 * first.leading_ones().max(1) as usize;
            let decoded = unescaped(text.get(..length)?);
            Some((decoded.parse().ok()?, length))
        }
        [b'\\', b'u', ..] => Some((coded(text.get(2..6)?, 16)?, 6)),
        [b'\\', b'n' | b'r' | b't', ..] => Some((' ', 2)),
        [b'&', rest @ ..] => {
            let name = &text[1..=rest.iter().take(8).position(|byte| *byte == b';')?];
            let character = match name.strip_prefix('#') {
                Some(code) => match code.strip_prefix(['x', 'X']) {
                    Some(hex) => coded(hex, 16)?,
                    None => coded(code, 10)?,
                },
                None => ["amp", "apos", "gt", "lt", "quot"].contains(&name).then_some('&')?,
            };
            Some((character, name.len() + 2))
        }
        _ => None,
    }
}

/// For fuzzing: masks `response` like a channel that uses `setting` as its key, its template and
/// its URL.
pub fn mask_response(setting: &str, response: &str) -> String {
    let mut secrets = Secrets::default();
    secrets.add_escaped(setting);
    secrets.add_template_literals(setting);
    if let Ok(url) = setting.parse() {
        secrets.add_url(&url);
    }
    secrets.masked(response)
}

#[cfg(test)]
mod tests;

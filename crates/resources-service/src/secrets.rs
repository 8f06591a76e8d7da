//! Keeps a secret out of errors and logs when somebody typed it into the wrong setting.
//!
//! A secret that is certainly in the wrong setting is rejected before the program starts. Other
//! errors may quote a setting's value, so anything in the settings that looks like a secret is
//! masked in the program's final error line. A value is never rejected just because it looks like a
//! secret, since names and paths can contain hashes too.

use std::path::Path;

use clap::parser::ValueSource;
use clap::{Arg, ArgMatches, Command};

const MASK: &str = "***";

/// The shortest piece of a secret that is hidden when an error quotes it alone.
const MIN_PIECE_BYTES: usize = 4;

const MIN_PASSWORD_BYTES: usize = 8;

/// The shortest run of letters and digits that counts as a token.
const MIN_TOKEN_BYTES: usize = 20;

/// The characters that end the host of a URL.
const URL_REST: [char; 3] = ['/', '?', '#'];

const BROKER_SCHEMES: [&str; 4] = ["amqp", "amqps", "nats", "tls"];

/// The value names of flags that may take a URL with credentials.
const TAKES_URL: [&str; 2] = ["URL", "COMMAND"];

/// The secrets that were found in some setting values, to be hidden in messages.
#[derive(Default)]
#[expect(missing_debug_implementations, reason = "it would show them")]
pub struct Secrets(Vec<String>);

impl Secrets {
    /// Finds the credentials, private keys and tokens in `values`.
    pub fn certain<'a>(values: impl IntoIterator<Item = &'a str>) -> Self {
        Self(values.into_iter().flat_map(secrets_in).map(str::to_owned).collect())
    }

    /// Like [`certain`](Self::certain), but also finds values that look like a password. Names can
    /// look like one too, so use this only for errors about an invalid value.
    pub fn likely<'a>(values: impl IntoIterator<Item = &'a str> + Clone) -> Self {
        let mut secrets = Self::certain(values.clone());
        let passwords = values.into_iter().map(str::trim).filter(|value| is_like_password(value));
        secrets.0.extend(passwords.map(str::to_owned));
        secrets
    }

    /// Masks the secrets in `text`. Their escaped forms and their pieces are masked too, because
    /// errors escape values and split lists.
    pub fn hide(&self, text: &str) -> String {
        let mut text = text.to_owned();
        for secret in &self.0 {
            // The path and query of a URL have the character before them, which stays. Without it
            // they could be a part of our own advice.
            let (start, secret) = secret.split_at(usize::from(secret.starts_with(URL_REST)));
            let escaped = format!("{secret:?}");
            // A short secret could occur by chance inside other words. So replace it only where an
            // `@` follows, as it does after the credentials in a URL.
            let end = if secret.len() < MIN_PASSWORD_BYTES { "@" } else { "" };
            for form in [secret, &escaped[1..escaped.len() - 1]] {
                text = text.replace(&format!("{start}{form}{end}"), &format!("{start}{MASK}{end}"));
            }
            // Don't mask the user name by itself: it is an ordinary word.
            let password = secret.split_once(':').map_or(secret, |(_, password)| password);
            text = without_pieces(&text, password);
        }
        text
    }
}

/// Masks the words of `secret` in `text`. One of only letters may be a word of our own advice, such
/// as `disable`. It is masked only within quotes, or where it stands as a password does in a URL.
fn without_pieces(text: &str, secret: &str) -> String {
    let pieces: Vec<&str> = words(secret).filter(|piece| piece.len() >= MIN_PIECE_BYTES).collect();
    let (mut hidden, mut quote) = (String::new(), None);
    for part in text.split_inclusive(ends_word) {
        let (word, end) = part.split_at(part.trim_end_matches(ends_word).len());
        let is_letters =
            word.len() < MIN_TOKEN_BYTES && word.bytes().all(|it| it.is_ascii_alphabetic());
        let is_quoted = quote.is_some() || hidden.ends_with(':') || end == "@";
        let is_piece = pieces.iter().any(|it| it.eq_ignore_ascii_case(word));
        hidden.extend([if is_piece && (is_quoted || !is_letters) { MASK } else { word }, end]);
        quote = match (quote, end) {
            // A quote that the secret has too may not be the closing one.
            (Some(open), _) => (end != open || secret.contains(open)).then_some(open),
            // After a word, this is an apostrophe.
            (None, "'" | "\"") if word.is_empty() => Some(end),
            (None, _) => None,
        };
    }
    hidden
}

fn ends_word(character: char) -> bool {
    !character.is_alphanumeric()
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(ends_word)
}

fn secrets_in(value: &str) -> Vec<&str> {
    let value = value.trim();
    if value.contains("PRIVATE KEY") {
        return vec![value];
    }
    // A JSON body or a path is no secret, even if it contains a hash.
    if value.starts_with(['{', '[']) || (is_like_path(value) && value.starts_with(['/', '.'])) {
        return Vec::new();
    }
    let mut secrets: Vec<&str> = credentials(value).into_iter().collect();
    if let Some((_, address)) = value.split_once("://") {
        // In a webhook URL, the path and the query act as the password.
        let host_on = address.rsplit('@').next().unwrap_or(address);
        let rest = host_on.find(URL_REST).map(|at| &host_on[at..]);
        secrets.extend(rest.filter(|rest| rest.contains('=') || words(rest).any(is_like_password)));
    }
    // A connection string may also be a list of keys and values.
    let pairs = value.split([' ', ';']).filter_map(|pair| pair.split_once('='));
    let passwords =
        pairs.filter(|(key, it)| key.eq_ignore_ascii_case("password") && !it.is_empty());
    secrets.extend(passwords.map(|(_, password)| password));
    let tokens = value.split(|c: char| ends_word(c) && !"-_+".contains(c));
    secrets.extend(tokens.filter(|word| is_like_token(word)));
    secrets
}

/// The credentials in a URL, even in one that lacks its scheme. An email address has none.
fn credentials(value: &str) -> Option<&str> {
    let (before, host) = value.rsplit_once('@')?;
    let credentials = match before.split_once("://") {
        Some((_, credentials)) => credentials,
        None => {
            let user = before.split(':').next().unwrap_or(before);
            let are_credentials =
                !user.contains('=') && (before.contains(':') || host.contains(':'));
            are_credentials.then_some(before)?
        }
    };
    Some(credentials).filter(|credentials| !credentials.is_empty())
}

fn is_like_token(word: &str) -> bool {
    let has = |kind: fn(&u8) -> bool| word.as_bytes().iter().any(kind);
    let is_mixed = has(u8::is_ascii_uppercase) && has(u8::is_ascii_lowercase);
    // Names consist of short words with separators, so a token needs a long unbroken run. The
    // exceptions are long values in mixed case, and UUIDs, which have only hex digits.
    let is_random = words(word).any(|run| run.len() >= MIN_TOKEN_BYTES)
        || (word.len() >= 32
            && (is_mixed || word.chars().all(|c| c == '-' || c.is_ascii_hexdigit())));
    is_random && has(u8::is_ascii_alphabetic) && (has(u8::is_ascii_digit) || is_mixed)
}

fn is_like_password(value: &str) -> bool {
    let count = |kind: fn(&u8) -> bool| value.bytes().filter(kind).count();
    let kinds = [u8::is_ascii_uppercase, u8::is_ascii_lowercase, u8::is_ascii_digit];
    value.len() >= MIN_PASSWORD_BYTES
        && kinds.into_iter().all(|kind| count(kind) > 0)
        && count(u8::is_ascii_alphabetic) * 2 >= value.len()
        && !value.trim_end_matches('=').contains([' ', '=', '/', ':', '"'])
        && !is_like_path(value)
}

/// Whether `value` begins like a path or ends with a file extension.
fn is_like_path(value: &str) -> bool {
    let is_extension = |(_, end): (&str, &str)| {
        (2..=12).contains(&end.len()) && end.bytes().all(|byte| byte.is_ascii_lowercase())
    };
    let begins_so = ["/", "./", "../", "~/"].iter().any(|start| value.starts_with(start))
        || value.get(1..3) == Some(":\\");
    !value.contains("://") && (begins_so || value.rsplit_once('.').is_some_and(is_extension))
}

/// The values on this process's command line and in its `RESOURCES_` environment variables, to be
/// searched for misplaced secrets. The broker's URL is excluded, because a password belongs there.
/// That password is also often an ordinary word such as `guest`, which would then be masked in
/// every message.
pub(crate) fn given_values() -> Vec<String> {
    let mut values = Vec::new();
    let mut flag = String::new();
    for word in std::env::args_os().skip(1) {
        let mut value = word.to_string_lossy().into_owned();
        if value.starts_with("--") && !value.starts_with("---") {
            let (name, rest) = value.split_once('=').unwrap_or((&value, ""));
            (flag, value) = (name.to_owned(), rest.to_owned());
        }
        if !value.is_empty() && !matches!(&*std::mem::take(&mut flag), "--broker-url" | "--broker")
        {
            values.push(value);
        }
    }
    let variables = std::env::vars_os().filter(|(name, _)| {
        name.to_string_lossy().starts_with("RESOURCES_") && name != "RESOURCES_BROKER_URL"
    });
    let clean = |value: std::ffi::OsString| {
        resources_model::text::clean(&value.to_string_lossy()).to_owned()
    };
    values.extend(variables.map(|(_, value)| clean(value)));
    values
}

/// Makes the help of `command` show environment variables without their values.
pub(crate) fn without_values_in_help(command: Command) -> Command {
    command
        .mut_args(|argument| argument.hide_env_values(true))
        .mut_subcommands(without_values_in_help)
}

/// Checks that no option contains a secret that belongs in another one. Such a secret would become
/// a file name, or be logged.
///
/// # Errors
/// Names the option, never its value.
pub(crate) fn check_options(command: &Command, matches: &ArgMatches) -> Result<(), String> {
    for argument in command.get_arguments() {
        let id = argument.get_id().as_str();
        let (Some(name), Ok(Some(values))) = (argument.get_long(), matches.try_get_raw(id)) else {
            continue;
        };
        let values: Vec<_> = values.map(|value| value.to_string_lossy()).collect();
        let source = matches.value_source(id);
        if source != Some(ValueSource::DefaultValue)
            && let Some(reason) = misplaced_secret(argument, &values.join(","))
        {
            let variable = argument.get_env().map(|name| format!(" ({})", name.display()));
            return Err(format!("--{name}{} {reason}", variable.unwrap_or_default()));
        }
    }
    let inner = matches.subcommand();
    let inner = inner.and_then(|(name, matches)| Some((command.find_subcommand(name)?, matches)));
    inner.map_or(Ok(()), |(command, matches)| check_options(command, matches))
}

fn misplaced_secret(argument: &Arg, value: &str) -> Option<&'static str> {
    let name = argument.get_long().unwrap_or_default();
    let kind = argument.get_value_names().and_then(<[_]>::first).map_or("", |kind| kind.as_str());
    let url = value.split_once("://").filter(|(scheme, _)| {
        !scheme.is_empty() && scheme.chars().all(|c| c.is_ascii_alphanumeric() || c == '+')
    });
    let (scheme, address) = url.unwrap_or_default();
    let is_broker = BROKER_SCHEMES.contains(&scheme);
    // A broker's password may contain an unescaped slash.
    let authority = if is_broker { address } else { address.split('/').next().unwrap_or(address) };
    let has_credentials = authority.contains('@');
    if !["FILE", "PATH", "DIR", "FOLDER"].iter().any(|path| kind.contains(path)) {
        let is_misplaced = has_credentials && !TAKES_URL.contains(&kind);
        return is_misplaced.then_some(
            "has a URL with a secret, which is not shown; the broker URL belongs in --broker-url \
             (RESOURCES_BROKER_URL), and a notification URL in the rules file",
        );
    }
    // An existing file is no secret. If permissions prevent this check, accept a value that looks
    // like a path; the program then reports the permission error itself.
    if Path::new(value).try_exists().unwrap_or_else(|_| is_like_path(value)) {
        return None;
    }
    let lacks_only_scheme = !value.contains(['/', '\\'])
        && credentials(value).is_some_and(|credentials| credentials.contains(':'));
    if has_credentials || lacks_only_scheme || !matches!(scheme, "" | "file") {
        return Some(
            "takes a path, but has a URL, which is not shown; give the path of a file, or move \
             the URL to its own setting, such as --broker-url (RESOURCES_BROKER_URL)",
        );
    }
    // A flag with one of these words in its name takes a file that is only read. That file does not
    // exist, so the program would fail anyway, and rejecting the value does no harm. Other flags
    // may name a file that the program has yet to create.
    let holds_secret = ["password", "token", "key", "url"].iter().any(|word| name.contains(word));
    let is_secret = value.contains("PRIVATE KEY-----")
        // People mistake `--users` for the flag that takes a user's token.
        || name == "users" && !value.contains(['/', '\\', '.']) && is_like_token(value)
        || holds_secret
            && (!is_like_path(value) || credentials(value).is_some() && !value.starts_with('/'));
    is_secret.then_some(
        "names no file that exists; its value is not shown, as it may be a secret: write the \
         secret into a file, and give the path of that file",
    )
}

#[cfg(test)]
mod tests;

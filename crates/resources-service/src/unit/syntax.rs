//! Parses systemd's syntax: properties, environment files and command lines. This module does no
//! I/O.

use std::collections::BTreeMap;
use std::iter::Peekable;
use std::path::PathBuf;
use std::str::Chars;

/// The flags whose environment variable is not named after the flag, each with the name to use
/// instead.
const OTHER_NAMES: [(&str, &str); 2] = [("state", "observer-state"), ("label", "labels")];

/// Splits a list in the output of `systemctl show`, which quotes items with special characters.
pub(super) fn words(list: &str) -> Vec<String> {
    let (mut words, mut word, mut is_quoted) = (Vec::new(), String::new(), false);
    let mut characters = list.chars();
    while let Some(character) = characters.next() {
        match character {
            '"' => is_quoted = !is_quoted,
            ' ' if !is_quoted => words.push(std::mem::take(&mut word)),
            '\\' => word.extend(characters.next().map(|escaped| match escaped {
                'n' => '\n',
                'r' => '\r',
                't' => '\t',
                other => other,
            })),
            other => word.push(other),
        }
    }
    words.push(word);
    words.retain(|word| !word.is_empty());
    words
}

/// Parses the variables of an `EnvironmentFile=`, in order. Like systemd, this skips a line with an
/// invalid name, such as `export NAME=…`.
pub(super) fn environment_file(text: &str) -> Vec<(String, String)> {
    let (mut variables, mut rest) = (Vec::new(), text.chars().peekable());
    loop {
        while rest.next_if(char::is_ascii_whitespace).is_some() {}
        let Some(first) = rest.peek() else { return variables };
        let is_comment = matches!(first, '#' | ';');
        let name: String =
            std::iter::from_fn(|| rest.next_if(|c| *c != '\n' && (is_comment || *c != '=')))
                .collect();
        if rest.next() == Some('=') {
            let (name, value) = (name.trim_end(), value(&mut rest));
            let is_valid = name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
                && name.starts_with(|c: char| !c.is_ascii_digit());
            variables.extend(is_valid.then(|| (name.to_owned(), value)));
        }
    }
}

/// Parses a value up to the end of its line: quoted parts, which may span lines, then an unquoted
/// rest.
fn value(rest: &mut Peekable<Chars<'_>>) -> String {
    let mut value = String::new();
    loop {
        while rest.next_if(|c| matches!(c, ' ' | '\t')).is_some() {}
        let Some(quote) = rest.next_if(|c| matches!(c, '"' | '\'')) else { break };
        while let Some(character) = rest.next().filter(|c| *c != quote) {
            let is_escape = character == '\\' && quote == '"';
            match rest.next_if(|c| is_escape && "\"\\`$\n".contains(*c)) {
                Some('\n') => {}
                escaped => value.push(escaped.unwrap_or(character)),
            }
        }
    }
    let mut end = value.len();
    while let Some(character) = rest.next().filter(|c| !matches!(c, '\n' | '\r')) {
        match character {
            '\\' => value.extend(rest.next().filter(|c| *c != '\n')),
            other => value.push(other),
        }
        if !matches!(character, ' ' | '\t') {
            end = value.len();
        }
    }
    value.truncate(end);
    value
}

/// Applies the `LoadCredential=` lines of a unit file or a drop-in.
pub(super) fn add_credentials(text: &str, credentials: &mut BTreeMap<String, PathBuf>) {
    let settings = text.lines().filter_map(|line| line.split_once('='));
    for (_, value) in settings.filter(|(key, _)| key.trim() == "LoadCredential") {
        match value.trim().split_once(':') {
            Some((name, path)) => drop(credentials.insert(name.to_owned(), path.into())),
            None if value.trim().is_empty() => credentials.clear(),
            None => {}
        }
    }
}

/// The words of the property `ExecStart`, with `variables` filled in.
pub(super) fn command_line(property: &str, variables: &BTreeMap<String, String>) -> Vec<String> {
    let line = property.split_once("argv[]=").map_or("", |(_, line)| line);
    let line = line.split_once(" ; ignore_errors=").map_or(line, |(line, _)| line);
    let value = |name: &str| variables.get(name).map_or("", String::as_str);
    let mut expanded = Vec::new();
    for word in line.split(' ') {
        if let Some(name) = word.strip_prefix('$').filter(|name| !name.starts_with('{')) {
            expanded.extend(words(value(name)));
            continue;
        }
        let (mut whole, mut rest) = (String::new(), word);
        while let Some((before, after)) = rest.split_once("${")
            && let Some((name, after)) = after.split_once('}')
        {
            whole.extend([before, value(name)]);
            rest = after;
        }
        expanded.push(whole + rest);
    }
    expanded
}

/// Converts the flags of a command line to the equivalent environment variables. systemd shows the
/// line without quotes, so a value with spaces looks like several words. Our services take no
/// positional arguments, so all words up to the next flag are one value.
pub(super) fn flags_as_variables(line: &[String]) -> BTreeMap<String, String> {
    let mut variables = BTreeMap::<String, String>::new();
    for words in line.chunk_by(|_, next| !next.starts_with("--")) {
        let text = words.join(" ");
        let Some(flag) = text.strip_prefix("--") else { continue };
        let (flag, value) = flag.split_once(['=', ' ']).unwrap_or((flag, "true"));
        let name =
            OTHER_NAMES.iter().find(|(known, _)| *known == flag).map_or(flag, |(_, name)| name);
        let name = format!("RESOURCES_{}", name.replace('-', "_").to_ascii_uppercase());
        variables
            .entry(name)
            .and_modify(|list| list.extend([",", value]))
            .or_insert_with(|| value.to_owned());
    }
    variables
}

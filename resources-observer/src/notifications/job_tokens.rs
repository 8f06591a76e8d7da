//! Reads the tokens of jobs. They are parsed with the other secrets of a rules file, and kept only
//! as digests.

use std::collections::BTreeMap;

use resources_model::jobs::{TOKEN_LENGTH, TokenDigest};
use ring::digest::{SHA256, digest};
use serde::Deserialize;

use super::secret::Hidden;

/// The token of each job, by the job's name.
pub(super) type JobTokens = BTreeMap<Box<str>, JobTable>;

/// Returns a warning for each token that several jobs share, as after importing a monitor twice. A
/// ping URL with only that token then reaches none of them, which would otherwise go unnoticed.
pub(super) fn shared(tokens: &JobTokens) -> Vec<String> {
    let mut names: BTreeMap<TokenDigest, Vec<&str>> = BTreeMap::new();
    tokens.iter().for_each(|(name, job)| names.entry(job.token.0).or_default().push(name));
    let shared = names.into_values().filter(|names| names.len() > 1);
    let warning = |names: Vec<&str>| {
        let names = names.join(", ");
        format!("the jobs {names} share a token, so only /ping/TOKEN/NAME reaches them")
    };
    shared.map(warning).collect()
}

/// The `token` of a `[job.NAME]`. The table's other keys are alert rules, which are parsed
/// separately.
#[derive(Debug, Deserialize)]
pub(super) struct JobTable {
    pub(super) token: Token,
}

#[derive(Debug, Deserialize)]
#[serde(try_from = "Hidden")]
pub(super) struct Token(pub(super) TokenDigest);

impl TryFrom<Hidden> for Token {
    type Error = String;

    fn try_from(token: Hidden) -> Result<Self, String> {
        let token = token.reveal().as_bytes();
        let is_allowed = |byte: &u8| byte.is_ascii_alphanumeric() || b"-_".contains(byte);
        if !TOKEN_LENGTH.contains(&token.len()) || !token.iter().all(is_allowed) {
            let (min, max) = TOKEN_LENGTH.into_inner();
            return Err(format!(
                "a token is the last part of a ping URL, and has {min} to {max} letters, digits, \
                 '-' and '_'; `uuidgen` makes one"
            ));
        }
        Ok(Self(digest_of(token)))
    }
}

pub(super) fn digest_of(token: impl AsRef<[u8]>) -> TokenDigest {
    let mut bytes = TokenDigest::default();
    bytes.copy_from_slice(digest(&SHA256, token.as_ref()).as_ref());
    bytes
}

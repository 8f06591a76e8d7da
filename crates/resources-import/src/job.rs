//! The steps that all converters of jobs share.

use ring::rand::{SystemRandom, generate};

use crate::draft::Draft;
use crate::entry::Kind;
use crate::value::Value;

impl Draft {
    /// Turns the draft into a job. It gets a new token unless `token` is one that the hub accepts.
    pub(crate) fn job(&mut self, token: Option<Value>) -> Result<(), String> {
        self.kind = Kind::Job;
        let is_valid = |token: &Value| match token {
            Value::Text(text) => {
                (10..=64).contains(&text.len())
                    && text
                        .bytes()
                        .all(|byte| byte.is_ascii_alphanumeric() || b"_-".contains(&byte))
            }
            _ => true,
        };
        if let Some(token) = token.filter(is_valid) {
            self.set("token", token);
            return Ok(());
        }
        let random =
            generate(&SystemRandom::new()).map_err(|_| "the system has no random numbers")?;
        self.set("token", format!("{:032x}", u128::from_le_bytes(random.expose())));
        self.note(
            "it has a new token, because the source has none of 10 to 64 letters, digits, _ and -; \
             give its client the new URL",
        );
        Ok(())
    }
}

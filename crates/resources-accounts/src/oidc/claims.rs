//! Extracts a person's name and groups from the provider's claims. It does no I/O.

use serde::Deserialize;
use serde_json::{Map, Value};

use super::failure::SsoError;

/// The claims of an ID token or of `userinfo`.
#[derive(Debug, Deserialize)]
pub(super) struct Claims(Map<String, Value>);

impl Claims {
    pub(super) fn get(&self, name: &str) -> Option<&Value> {
        self.0.get(name)
    }

    /// Returns a string claim; empty if it is absent or not a string.
    pub(super) fn text(&self, name: &str) -> &str {
        self.get(name).and_then(Value::as_str).unwrap_or_default()
    }

    pub(super) fn subject(&self) -> &str {
        self.text("sub")
    }

    /// Adds the claims of `userinfo`, which replace those of the ID token.
    pub(super) fn add_userinfo(&mut self, userinfo: Self) -> Result<(), SsoError> {
        if userinfo.subject() != self.subject() {
            let problem = "userinfo is about another person than the ID token";
            return Err(SsoError::Invalid(problem.to_owned()));
        }
        // If `userinfo` has another email address, the ID token's `email_verified` does not apply
        // to it.
        if userinfo.get("email").is_some_and(|email| Some(email) != self.get("email")) {
            self.0.remove("email_verified");
        }
        self.0.extend(userinfo.0.into_iter().filter(|(_, value)| !value.is_null()));
        Ok(())
    }

    /// The name to display. Any claim except the subject can be missing.
    pub(super) fn name(&self) -> &str {
        let names = ["preferred_username", "email", "name"].map(|claim| self.text(claim));
        names.into_iter().find(|name| !name.trim().is_empty()).unwrap_or(self.subject())
    }

    /// Explains why `claim` yields no groups, and how to fix that.
    pub(super) fn why_no_groups(&self, claim: &str) -> &'static str {
        if claim == "email" && self.get(claim).is_some() {
            "has an address that is not verified; have the provider send email_verified, or use groups"
        } else if self.get("_claim_names").is_some_and(|names| names.get(claim).is_some()) {
            "is omitted, as Entra ID does with over 200 groups; have it send only the groups that \
             are assigned to the application, or use app roles"
        } else {
            "is absent or cannot be used; check --oidc-groups-claim, --oidc-scopes, and that the \
             provider sends this claim"
        }
    }

    /// Returns the groups in `claim`, which may be a list of strings, one string, or an object with
    /// the groups as keys. `None` if the claim is absent or cannot be used.
    pub(super) fn groups(&self, claim: &str) -> Option<Vec<String>> {
        // Some providers let people enter any email address, so only a verified one can grant a
        // role.
        let is_verified = self.get("email_verified").is_some_and(|it| it == true || it == "true");
        if claim == "email" && !is_verified {
            return None;
        }
        match at(&self.0, claim) {
            Some(Value::Array(all)) => {
                Some(all.iter().filter_map(Value::as_str).map(str::to_owned).collect())
            }
            Some(Value::String(one)) => Some(vec![one.clone()]),
            Some(Value::Object(all)) => Some(all.keys().cloned().collect()),
            _ => None,
        }
    }
}

/// Looks up a dotted `path`. A key may contain dots itself, as URLs and client ids do.
fn at<'a>(object: &'a Map<String, Value>, path: &str) -> Option<&'a Value> {
    let below = |(dot, _): (usize, _)| at(object.get(&path[..dot])?.as_object()?, &path[dot + 1..]);
    object.get(path).or_else(|| path.match_indices('.').find_map(below))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn claims(value: Value) -> Claims {
        serde_json::from_value(value).unwrap()
    }

    #[test]
    fn groups_are_read_in_the_forms_of_the_usual_providers() {
        let all = claims(json!({
            "groups": ["a", 7, "b"], "realm_access": {"roles": ["c"]},
            "https://example.com/roles": "d e", "urn:roles": {"f": {}},
        }));
        assert_eq!(all.groups("groups").unwrap(), ["a", "b"]);
        assert_eq!(all.groups("realm_access.roles").unwrap(), ["c"]);
        assert_eq!(all.groups("https://example.com/roles").unwrap(), ["d e"]);
        assert_eq!(all.groups("urn:roles").unwrap(), ["f"]);
        assert!(all.groups("groups.missing").is_none());
    }

    #[test]
    fn an_address_gives_a_role_only_if_it_is_verified() {
        let mut person = claims(json!({"sub": "1", "email": "a@b.c", "email_verified": true}));
        assert_eq!(person.groups("email").unwrap(), ["a@b.c"]);
        person.add_userinfo(claims(json!({"sub": "1", "email": "boss@b.c"}))).unwrap();
        assert!(person.groups("email").is_none());
        assert_eq!(person.name(), "boss@b.c");
    }

    #[test]
    fn the_spellings_of_providers_are_read_or_explained() {
        let read = |text: &str| serde_json::from_str::<Claims>(text).unwrap();
        assert_eq!(
            read(r#"{"access": {"a.b": {"roles": ["it"]}}}"#).groups("access.a.b.roles").unwrap(),
            ["it"]
        );
        assert_eq!(
            read(r#"{"email": "a@b", "email_verified": "true"}"#).groups("email").unwrap(),
            ["a@b"]
        );
        assert!(read(r#"{"email": "a@b"}"#).why_no_groups("email").contains("not verified"));
        assert!(
            read(r#"{"_claim_names": {"groups": "a"}}"#)
                .why_no_groups("groups")
                .contains("200 groups")
        );
    }
}

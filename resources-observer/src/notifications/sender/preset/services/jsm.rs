//! Sends alerts to Jira Service Management, which has the same API as Opsgenie.

use super::ServiceSpec;

pub(super) const SPEC: ServiceSpec = ServiceSpec {
    default_url: Some("https://api.atlassian.com/jsm/ops/integration"),
    ..super::opsgenie::SPEC
};

#[cfg(test)]
pub(super) fn form() -> super::Form {
    use super::{Field, Form};
    Form::new(
        "Jira Service Management",
        [Field::new("key", "API key", "abcd-1234")
            .hint("In your team’s Operations: Integrations, API.")],
    )
}

//! Joins the cause of a problem and its remedy into one message, and splits such a message again.
//!
//! Several released types and messages have only one string for both, while `resources doctor`
//! reports them in separate fields. Use [`join`] for every message that is split later. Both parts
//! can then be reworded freely, provided that the remedy does not contain the separator.

/// Messages of older services and stored alerts have this separator too, so it cannot change.
const SEPARATOR: &str = "; ";

/// Builds the message `cause; remedy`.
pub fn join(cause: &str, remedy: &str) -> String {
    [cause, SEPARATOR, remedy].concat()
}

/// Splits `message` into its cause and its remedy, if it has one. It splits at the last separator,
/// because a cause may quote the text of another program.
pub fn split(message: &str) -> (&str, Option<&str>) {
    match message.rsplit_once(SEPARATOR) {
        Some((cause, remedy)) => (cause, Some(remedy)),
        None => (message, None),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_joined_message_is_split_into_the_same_parts() {
        for cause in ["the disk is full", "the server reports: no space; code 28"] {
            assert_eq!(split(&join(cause, "free some space")), (cause, Some("free some space")));
        }
    }

    #[test]
    fn a_message_of_an_older_service_is_split() {
        assert_eq!(split("2 GB are free; make room"), ("2 GB are free", Some("make room")));
    }

    #[test]
    fn a_message_without_a_remedy_is_all_cause() {
        assert_eq!(split("low on memory"), ("low on memory", None));
    }
}

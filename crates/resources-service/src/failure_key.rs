//! Recognises a persistent failure whose message differs at each attempt, so that it is logged
//! once.

/// The key that identifies a failure: `message` without the words that contain digits, such as
/// times, ports and ids. A number after "status" or "error" is kept.
pub fn failure_key(message: &str) -> String {
    let mut previous = "";
    let words = message.split(|character: char| !character.is_alphanumeric());
    let is_lasting = |word: &_| {
        let is_code = ["status", "error"].contains(&std::mem::replace(&mut previous, *word));
        is_code || !previous.contains(|character: char| character.is_ascii_digit())
    };
    words.filter(is_lasting).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_and_ids_do_not_make_another_failure() {
        let expired = |now, id| failure_key(&format!("expired: time {now} (UNIX), request {id}"));
        assert_eq!(expired("99", "a1f"), expired("100.5", "07c3"));
        assert_ne!(expired("99", "a1f"), failure_key("not valid yet: time 99 (UNIX), request a1f"));
        assert_ne!(failure_key("it has status 502"), failure_key("it has status 401"));
    }
}

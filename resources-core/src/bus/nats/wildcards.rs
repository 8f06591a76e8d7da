//! Compares and merges NATS subjects with wildcards: `*` matches one word, and a final `>` one or
//! more.

/// Whether some subject matches both patterns. If one is literal, this is whether the other matches
/// it.
pub(super) fn overlap(one: &str, other: &str) -> bool {
    let (mut one, mut other) = (one.split('.'), other.split('.'));
    loop {
        match (one.next(), other.next()) {
            (None, None) | (Some(">"), Some(_)) | (Some(_), Some(">")) => return true,
            (Some(a), Some(b)) if a == b || a == "*" || b == "*" => {}
            _ => return false,
        }
    }
}

/// Whether `wide` matches everything that `narrow` does.
pub(super) fn includes(wide: &str, narrow: &str) -> bool {
    overlap(wide, narrow) && merge(wide, narrow) == wide
}

/// Merges overlapping subjects, because streams and consumers accept no overlaps. The result
/// matches everything that `subjects` match, and possibly more.
pub(super) fn without_overlaps(subjects: impl IntoIterator<Item = String>) -> Vec<String> {
    let mut apart: Vec<String> = Vec::new();
    for mut subject in subjects {
        while let Some(at) = apart.iter().position(|other| overlap(other, &subject)) {
            subject = merge(&apart.swap_remove(at), &subject);
        }
        apart.push(subject);
    }
    apart.sort();
    apart
}

/// The narrowest subject that includes two overlapping ones.
fn merge(one: &str, other: &str) -> String {
    let words = one.split('.').zip(other.split('.')).map(|words| match words {
        (">", _) | (_, ">") => ">",
        (a, b) if a == b => a,
        _ => "*",
    });
    words.collect::<Vec<_>>().join(".")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn subjects_overlap_when_one_subject_matches_both() {
        for (one, other, expected) in [
            ("a.b", "a.b", true),
            ("a.*", "*.b", true),
            ("a.>", "a.b.c", true),
            ("a.>", "a", false),
            ("a.*", "a.b.c", false),
            ("a.b", "a.c", false),
        ] {
            assert_eq!((overlap(one, other), overlap(other, one)), (expected, expected), "{one}");
        }
        assert!(includes("a.>", "a.*.c") && !includes("a.*.c", "a.>") && !includes("a.*", "a.>"));
    }

    #[test]
    fn only_subjects_that_overlap_are_merged() {
        let subjects = ["a.*.c", "x", "a.b.*", "a.q.r", "b.>", "b.c"].map(str::to_owned);
        assert_eq!(without_overlaps(subjects), ["a.*.*", "b.>", "x"]);
    }
}

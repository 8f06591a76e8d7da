//! Suggestions for misspelled words.

/// Finds the word in `known` of which `word` seems to be a misspelling.
pub(super) fn nearest<'a>(word: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let word = word.to_ascii_lowercase();
    let distances = known.into_iter().map(|it| (strsim::damerau_levenshtein(&word, it), it));
    distances.filter(|(distance, it)| *distance <= it.len() / 3).min().map(|(_, it)| it)
}

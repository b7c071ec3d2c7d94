//! Spelling suggestions by edit distance.

/// The word in lower case without underscores, so that `apiKey` equals `api_key`.
pub(super) fn normalize(word: &str) -> String {
    word.replace('_', "").to_lowercase()
}

/// Returns the candidate whose name has the smallest edit distance to `word`. A candidate is
/// ignored if the distance exceeds a third of its name's length, rounded up. The first candidate
/// wins a tie.
pub(super) fn nearest<T: Copy>(
    word: &str,
    candidates: impl IntoIterator<Item = T>,
    name: impl Fn(T) -> &'static str,
) -> Option<T> {
    let word = normalize(word);
    let near = candidates.into_iter().filter_map(|candidate| {
        let name = normalize(name(candidate));
        let distance = edit_distance(&word, &name);
        (distance <= name.len().div_ceil(3)).then_some((distance, candidate))
    });
    near.min_by_key(|(distance, _)| *distance).map(|(_, candidate)| candidate)
}

fn edit_distance(from: &str, to: &str) -> usize {
    let mut row: Vec<usize> = (0..=to.chars().count()).collect();
    for (index, a) in from.chars().enumerate() {
        let mut last = index + 1;
        let mut below = vec![last];
        for (b, &[diagonal, above]) in to.chars().zip(row.array_windows()) {
            last = (diagonal + usize::from(a != b)).min(above + 1).min(last + 1);
            below.push(last);
        }
        row = below;
    }
    row.pop().unwrap_or(0)
}

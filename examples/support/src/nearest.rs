//! Spelling suggestions for unknown names.

/// Returns up to three entries of `names` that are most similar to `name`, best match first.
pub fn nearest<'n>(name: &str, names: impl Iterator<Item = &'n str>) -> Vec<&'n str> {
    let lowercase = name.to_lowercase();
    let mut near: Vec<(f64, &str)> = names
        .map(|known| (strsim::jaro_winkler(&lowercase, &known.to_lowercase()), known))
        .filter(|(similarity, _)| *similarity > 0.8)
        .collect();
    near.sort_by(|(one, a), (other, b)| other.total_cmp(one).then(a.cmp(b)));
    near.into_iter().take(3).map(|(_, known)| known).collect()
}

/// Formats an unknown-name error with suggestions. `what` is the kind of item, such as `message`.
pub fn unknown<'n>(what: &str, name: &str, names: impl Iterator<Item = &'n str>) -> String {
    let nearest = nearest(name, names);
    match nearest.is_empty() {
        true => format!("there is no {what} {name:?}"),
        false => format!("there is no {what} {name:?}; similar names: {}", nearest.join(", ")),
    }
}

#[cfg(test)]
mod tests {
    use super::nearest;

    #[test]
    fn suggests_names_for_typos_but_not_for_unrelated_words() {
        let names = ["FetchRequest", "FetchResponse", "VoteRequest"];
        assert_eq!(nearest("FetchRequst", names.into_iter()).first(), Some(&"FetchRequest"));
        assert_eq!(nearest("fetchrequest", names.into_iter()).first(), Some(&"FetchRequest"));
        assert_eq!(nearest("xyz", names.into_iter()), [] as [&str; 0]);
    }
}

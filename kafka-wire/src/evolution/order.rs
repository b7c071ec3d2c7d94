//! Detects reordered fields.

/// Finds the smallest set of fields that must have moved, and returns their new positions.
/// `old_numbers` holds each field's old index, in the new order.
pub(super) fn moved(old_numbers: &[usize]) -> Vec<usize> {
    // Fields in the longest increasing subsequence count as unmoved. `ends[n]` is the position
    // where the best subsequence of length n + 1 ends.
    let mut ends: Vec<usize> = Vec::new();
    let mut before: Vec<Option<usize>> = Vec::new();
    for (place, number) in old_numbers.iter().enumerate() {
        let length = ends.partition_point(|&end| old_numbers.get(end) < Some(number));
        before.push(length.checked_sub(1).and_then(|length| ends.get(length)).copied());
        match ends.get_mut(length) {
            Some(end) => *end = place,
            None => ends.push(place),
        }
    }
    let mut stays = vec![false; old_numbers.len()];
    let mut next = ends.last().copied();
    while let Some(place) = next {
        if let Some(stays) = stays.get_mut(place) {
            *stays = true;
        }
        next = before.get(place).copied().flatten();
    }
    (0..old_numbers.len()).filter(|&place| stays.get(place) == Some(&false)).collect()
}

/// An index that finds the fields whose order changed relative to a moved field. It stores prefix
/// maximums and suffix minimums so that each search can stop early.
pub(super) struct Inversions<'n> {
    old_numbers: &'n [usize],
    /// For each position, the highest old index at or before that position.
    highest: Vec<usize>,
    /// For each position, the lowest old index at or after that position.
    lowest: Vec<usize>,
}

impl<'n> Inversions<'n> {
    /// Builds the lookup tables. `old_numbers` holds each field's old index, in the new order.
    pub(super) fn new(old_numbers: &'n [usize]) -> Self {
        let running = |pick: fn(usize, usize) -> usize| {
            move |so_far: &mut usize, number: &usize| {
                *so_far = pick(*so_far, *number);
                Some(*so_far)
            }
        };
        let highest = old_numbers.iter().scan(0, running(usize::max)).collect();
        let mut lowest: Vec<usize> =
            old_numbers.iter().rev().scan(usize::MAX, running(usize::min)).collect();
        lowest.reverse();
        Self { old_numbers, highest, lowest }
    }

    /// Returns the positions of the fields whose order relative to the field at `place` changed.
    pub(super) fn of(&self, place: usize) -> impl Iterator<Item = usize> {
        let own = self.old_numbers.get(place);
        let before = (0..place).rev().take_while(move |&other| self.highest.get(other) > own);
        let after = (place + 1..self.old_numbers.len())
            .take_while(move |&other| self.lowest.get(other) < own);
        let is_passed =
            move |&other: &usize| (other < place) == (self.old_numbers.get(other) > own);
        before.chain(after).filter(is_passed)
    }
}

#[cfg(test)]
mod tests {
    use super::{Inversions, moved};

    #[test]
    fn inversions_list_fields_whose_relative_order_changed() {
        let passed = |place| Inversions::new(&[0, 4, 1, 3, 2, 5]).of(place).collect::<Vec<_>>();
        assert_eq!([0, 1, 3, 5].map(passed), [vec![], vec![2, 3, 4], vec![1, 4], vec![]]);
    }

    #[test]
    fn reports_minimal_set_of_moved_fields() {
        assert!(moved(&[0, 1, 2, 3]).is_empty());
        assert_eq!(moved(&[0, 3, 1, 2]), [1]);
        assert_eq!(moved(&[1, 2, 3, 0]), [3]);
        assert_eq!(moved(&[0, 2, 1]), [1]);
        assert!(moved(&[]).is_empty());
        assert_eq!(moved(&[2, 1, 0]), [0, 1]);
    }
}

//! The tags of a struct's fields, each with a number of its own, so that no two errors suggest the same
//! one.

/// What the attributes of a field say about its tag.
#[derive(Clone, Copy)]
pub(crate) struct Given {
    /// The number, even in the wrong syntax.
    pub(crate) number: Option<u32>,
    /// Whether the number is in the right syntax.
    pub(crate) is_right: bool,
}

/// The fields with a tag, by index, and their numbers.
#[derive(Default)]
pub(crate) struct Tags(Vec<(usize, u32)>);

impl Tags {
    /// Gives each field its own number: the written one if no other field has it, or else the lowest
    /// free one. Between fields with the same number, the right syntax counts first, then the order.
    pub(crate) fn of(given: &[(usize, Given)]) -> Self {
        let mut tags: Vec<(usize, u32)> = Vec::new();
        let is_taken = |tags: &[(usize, u32)], number| tags.iter().any(|(_, tag)| *tag == number);
        for is_right in [true, false] {
            for (index, field) in given.iter().filter(|(_, field)| field.is_right == is_right) {
                if let Some(number) = field.number.filter(|number| !is_taken(&tags, *number)) {
                    tags.push((*index, number));
                }
            }
        }
        for (index, _) in given {
            if !tags.iter().any(|(field, _)| field == index) {
                tags.push((*index, lowest_free(&tags)));
            }
        }
        Self(tags)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether another field has a higher tag than the field at `index`.
    pub(super) fn go_on_after(&self, index: usize) -> bool {
        self.meant(index).is_some_and(|own| self.0.iter().any(|(_, tag)| *tag > own))
    }

    pub(super) fn meant(&self, index: usize) -> Option<u32> {
        self.0.iter().find(|(field, _)| *field == index).map(|(_, tag)| *tag)
    }

    /// The tag of the field. A field without a tag gets a free one.
    pub(super) fn suggested(&self, index: Option<usize>) -> u32 {
        index.and_then(|index| self.meant(index)).unwrap_or_else(|| lowest_free(&self.0))
    }
}

fn lowest_free(tags: &[(usize, u32)]) -> u32 {
    (0..).find(|free| tags.iter().all(|(_, tag)| tag != free)).unwrap_or(0)
}

//! Formats points in time.

use std::time::Duration;

use jiff::civil::DateTime;

/// jiff's `Timestamp` ends a day before the year 9999 does, so times are counted from this date.
const EPOCH: DateTime = DateTime::constant(1970, 1, 1, 0, 0, 0, 0);

/// Formats a Unix time as in RFC 3339, with `digits` decimal places. Returns `None` after the year
/// 9999.
pub(crate) fn format(time: Duration, digits: usize) -> Option<String> {
    let time = EPOCH.checked_add(time).ok()?;
    Some(format!("{time:.digits$}Z"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_truncated_and_end_with_the_year_9999() {
        assert_eq!(format(Duration::ZERO, 3).as_deref(), Some("1970-01-01T00:00:00.000Z"));
        let last = Duration::new(253_402_300_799, 999_999_999);
        assert_eq!(format(last, 3).as_deref(), Some("9999-12-31T23:59:59.999Z"));
        assert_eq!(format(last, 6).as_deref(), Some("9999-12-31T23:59:59.999999Z"));
        assert_eq!(format(last + Duration::from_nanos(1), 3), None);
        assert_eq!(format(Duration::MAX, 3), None);
    }
}

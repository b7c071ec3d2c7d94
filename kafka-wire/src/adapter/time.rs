//! Adapters for durations and points in time.

use core::marker::PhantomData;
use core::ops::RangeInclusive;
use core::time::Duration;
#[cfg(feature = "std")]
use std::time::SystemTime;

use super::Adapter;

/// The [`Adapter`] for a [`Duration`] in milliseconds. `with = Millis` is an int32, like most of Kafka's
/// timeouts, and `with = Millis<i64>` is an int64.
///
/// Encoding truncates to whole milliseconds and fails if the integer overflows. Decoding rejects
/// negative numbers. If the protocol uses -1 for "no value", write `none = -1` on an
/// `Option<Duration>`.
///
/// ```
/// use std::time::Duration;
/// use kafka_wire::{KafkaMessage, Millis};
///
/// #[derive(Debug, PartialEq, KafkaMessage)]
/// #[kafka(data, versions = "0", flexible = "none")]
/// struct Timeouts {
///     #[kafka(with = Millis, default = 30_000)]
///     session: Duration,
///     #[kafka(with = Millis, none = -1)]
///     rebalance: Option<Duration>,
/// }
///
/// let timeouts = Timeouts { session: Duration::from_secs(30), rebalance: None };
/// assert_eq!(Timeouts::default(), timeouts);
/// assert_eq!(Timeouts::from_slice(b"\0\0\x75\x30\xff\xff\xff\xff", 0)?, timeouts);
/// # Ok::<(), kafka_wire::DecodeError>(())
/// ```
#[derive(Debug)]
pub struct Millis<Integer = i32>(PhantomData<Integer>);

#[diagnostic::do_not_recommend]
impl<Integer: TryFrom<u128> + TryInto<u64>> Adapter<Duration> for Millis<Integer> {
    type Wire = Integer;

    const RANGE: RangeInclusive<i64> = 0..=i64::MAX;

    #[inline]
    fn to_wire(duration: &Duration) -> Result<Integer, &'static str> {
        Integer::try_from(duration.as_millis()).map_err(|_| "duration is too long for the field")
    }

    #[inline]
    fn from_wire(millis: Integer) -> Result<Duration, &'static str> {
        millis.try_into().map(Duration::from_millis).map_err(|_| "duration is negative")
    }

    #[inline]
    fn placeholder() -> Duration {
        Duration::ZERO
    }
}

/// The [`Adapter`] for a [`SystemTime`] as an int64 of milliseconds since the Unix epoch.
///
/// Encoding truncates to whole milliseconds. Both directions reject a time before the epoch, because
/// Kafka uses negative timestamps as markers. For -1, write `none = -1` on an `Option<SystemTime>`.
#[cfg(feature = "std")]
#[derive(Debug)]
pub struct EpochMillis;

#[cfg(feature = "std")]
#[diagnostic::do_not_recommend]
impl Adapter<SystemTime> for EpochMillis {
    type Wire = i64;

    const RANGE: RangeInclusive<i64> = 0..=i64::MAX;

    #[inline]
    fn to_wire(time: &SystemTime) -> Result<i64, &'static str> {
        let since = time.duration_since(SystemTime::UNIX_EPOCH).map_err(|_| BEFORE_EPOCH)?;
        since.as_millis().try_into().map_err(|_| TOO_LATE)
    }

    #[inline]
    fn from_wire(millis: i64) -> Result<SystemTime, &'static str> {
        let since = Duration::from_millis(millis.try_into().map_err(|_| BEFORE_EPOCH)?);
        SystemTime::UNIX_EPOCH.checked_add(since).ok_or(TOO_LATE)
    }

    #[inline]
    fn placeholder() -> SystemTime {
        SystemTime::UNIX_EPOCH
    }
}

#[cfg(feature = "std")]
const BEFORE_EPOCH: &str = "time is before the Unix epoch";
#[cfg(feature = "std")]
const TOO_LATE: &str = "time is too far in the future";

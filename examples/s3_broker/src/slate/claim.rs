//! Tracks which broker owns the database. SlateDB gives ownership to whichever process opened it
//! last, but the broker requires that an opener with a lower epoch is rejected.
//!
//! Before opening the database, a broker writes a *claim*: the next numbered object in
//! `slatedb/claims/`, which contains the broker's epoch. Claims are never deleted, because a
//! previous owner may resume at any time. To renew its lease, the owner checks that its own claim
//! exists and that the next claim does not.

use futures_util::TryStreamExt;
use futures_util::future::try_join;
use kafka_broker::StoreError;

use crate::bucket::Bucket;

const FOLDER: &str = "slatedb/claims";

#[derive(Clone)]
pub struct Claim {
    bucket: Bucket,
    number: u64,
}

impl Claim {
    pub async fn make(bucket: &Bucket, epoch: u64) -> Result<Self, StoreError> {
        let mut number = numbers(bucket, FOLDER, 0).await?.pop().unwrap_or(0);
        loop {
            if let Some(last) = bucket.get(&name(number)).await?
                && str::from_utf8(&last)?.parse::<u64>()? > epoch
            {
                return Err(StoreError::Fenced);
            }

            let next = name(number + 1);
            if bucket.create(&next, epoch.to_string().into()).await? {
                return Ok(Self { bucket: bucket.clone(), number: number + 1 });
            }
            // A conflict can leave the name free. Do not skip it, because the owner would not see a
            // claim after a gap.
            number += u64::from(bucket.get(&next).await?.is_some());
        }
    }

    /// Checks in one round trip whether this broker still owns the database. Returns `None` if it
    /// does, or the reason why it lost ownership.
    pub async fn loss(&self) -> Result<Option<StoreError>, StoreError> {
        let own = name(self.number);
        let next = name(self.number + 1);
        Ok(match try_join(self.bucket.get(&own), self.bucket.get(&next)).await? {
            (_, Some(_)) => Some(StoreError::Fenced),
            (None, None) => Some(StoreError::failed("the prefix was deleted or restored")),
            (Some(_), None) => None,
        })
    }
}

/// Lists a directory of objects with 20-digit names. Returns the numbers above `after`, sorted.
pub async fn numbers(bucket: &Bucket, directory: &str, after: u64) -> Result<Vec<u64>, StoreError> {
    let offset = bucket.key(&format!("{directory}/{after:020}"));
    let listed = bucket.objects.list_with_offset(Some(&bucket.key(directory)), &offset);
    let listed: Vec<_> = listed.try_collect().await?;

    let names = listed.iter().filter_map(|object| object.location.filename()?.get(..20));
    let mut numbers: Vec<u64> = names.filter_map(|name| name.parse().ok()).collect();
    numbers.retain(|number| *number > after);
    numbers.sort_unstable();
    Ok(numbers)
}

fn name(number: u64) -> String {
    format!("{FOLDER}/{number:020}")
}

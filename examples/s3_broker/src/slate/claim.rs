//! Who owns the database. SlateDB lets the last opener win, but a lower epoch must lose.
//!
//! Each opener first puts the next object in `slatedb/claims/`, with its epoch. Claims are never
//! deleted, because an earlier owner may wake up at any time. To renew its lease, the owner gets its
//! own claim and looks for the next one.

use futures_util::TryStreamExt;
use futures_util::future::try_join;
use kafka_broker::StoreError;

use crate::bucket::Bucket;

const FOLDER: &str = "slatedb/claims";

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
            // A conflict can leave the name free. After a gap, the owner would not see our claim.
            number += u64::from(bucket.get(&next).await?.is_some());
        }
    }

    /// Asks the bucket, in one round trip. Returns why this claim is no longer the last, if so.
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

/// Lists a folder whose objects are named by 20 digits. Returns the numbers above `after`, sorted.
pub async fn numbers(bucket: &Bucket, folder: &str, after: u64) -> Result<Vec<u64>, StoreError> {
    let offset = bucket.key(&format!("{folder}/{after:020}"));
    let listed = bucket.objects.list_with_offset(Some(&bucket.key(folder)), &offset);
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

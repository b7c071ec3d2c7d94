//! Where each leader epoch of a log starts. Only the test cluster has more than one.

/// Each leader epoch that has records, and the present one, with its first offset.
#[derive(Debug)]
pub(crate) struct Epochs(Vec<(i32, i64)>);

impl Epochs {
    pub(super) fn new(epoch: i32) -> Self {
        Self(vec![(epoch, 0)])
    }

    pub(crate) fn present(&self) -> i32 {
        self.0.last().map_or(0, |(epoch, _)| *epoch)
    }

    /// Returns whether `epoch` is a new one.
    pub(super) fn begin(&mut self, epoch: i32, end: i64) -> bool {
        let is_new = epoch > self.present();
        if is_new {
            self.0.retain(|(_, start)| *start < end);
            self.0.push((epoch, end));
        }
        is_new
    }

    /// The newest epoch up to `epoch` that the log has, and the offset after it (KIP-279).
    pub(crate) fn end_of(&self, epoch: i32, end_of_log: i64) -> Option<(i32, i64)> {
        if epoch == self.present() {
            return Some((epoch, end_of_log));
        }
        let (_, end) = self.0.iter().find(|(later, _)| *later > epoch && epoch >= 0)?;
        let found = self.0.iter().rfind(|(earlier, _)| *earlier <= epoch);
        Some((found.map_or(epoch, |(found, _)| *found), *end))
    }

    /// The epoch in which `offset` was or will be written.
    pub(crate) fn at(&self, offset: i64) -> i32 {
        self.0.iter().rfind(|(_, start)| *start <= offset).map_or(-1, |(epoch, _)| *epoch)
    }
}

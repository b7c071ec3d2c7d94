//! Hides secrets in Kafka's JSON.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use serde_json::Value;

use super::{Secrets, search};
use crate::explain::catalogue::Catalogue;
use crate::inspect::{Role, Tree};
use crate::json::{Error, LogRecordJson, Redaction, View};
use crate::options::DecodeOptions;

impl Redaction for Secrets {
    fn hides_any(&self, range: Range<usize>) -> bool {
        self.overlaps(range)
    }
}

impl Secrets {
    /// Returns the message in `tree` as JSON, with [`HIDDEN`](Self::HIDDEN) in place of every value
    /// that contains a secret, and without its unknown tagged fields.
    ///
    /// # Errors
    /// Returns the decode error if the tree has one.
    pub fn json<'a>(&'a self, tree: &Tree<'a>) -> Result<View<'a>, Error> {
        if let Some(error) = tree.error() {
            return Err(error.clone().into());
        }
        let body = tree.nodes().iter().find(|node| matches!(node.role(), Role::Body(_)));
        let body = body.map_or(0..0, |node| node.offset()..node.offset() + node.size());
        View::redacted(tree.schema(), tree.bytes(), body, tree.version().unwrap_or_default(), self)
    }

    /// Replaces every value that contains a secret with [`HIDDEN`](Self::HIDDEN). `json` must be
    /// the JSON form of the message in `tree`.
    pub fn hide_json(&self, tree: &Tree<'_>, json: &mut Value) {
        if self.is_empty() {
            return;
        }
        let mut pointer = String::new();
        // A stack with one entry per JSON Pointer segment. Each entry holds the node's depth and
        // the pointer's length before that segment was added.
        let mut open: Vec<(usize, usize)> = Vec::new();
        for node in tree.nodes() {
            while let Some((_, length)) = open.pop_if(|(depth, _)| *depth >= node.depth()) {
                pointer.truncate(length);
            }
            let step = match node.role() {
                Role::Field(field) => crate::json::key(field),
                Role::Element(_, index) => format!("{index}"),
                _ => continue,
            };
            open.push((node.depth(), pointer.len()));
            pointer.extend(["/", &step]);
            if self.hides(node)
                && let Some(value) = json.pointer_mut(&pointer)
            {
                *value = Self::HIDDEN.into();
            }
        }
    }

    /// Hides the secrets in `record`, which is the [JSON](crate::json::log_record) of this key and value.
    pub fn hide_log_record(
        log: Option<&str>,
        key: Option<&[u8]>,
        value: &[u8],
        record: &mut LogRecordJson,
    ) {
        Catalogue::KAFKA.hide_log_record(log, key, value, record);
    }
}

impl Catalogue {
    /// Same as [`Secrets::hide_log_record`], with this catalogue's schemas.
    pub fn hide_log_record(
        self,
        log: Option<&str>,
        key: Option<&[u8]>,
        value: &[u8],
        record: &mut LogRecordJson,
    ) {
        let secrets = self.secrets_in_record(log, key, value);
        let message = self.log(log, key).and_then(|log| log.value(key, value));
        let message = message.or_else(|| search::message(self, log, key, value));
        if !secrets.is_empty()
            && let (Some(message), Some(json)) = (message, &mut record.value)
        {
            // The tree's offsets start after the prefix.
            let in_tree = |offset: usize| offset.saturating_sub(message.prefix());
            let ranges =
                secrets.ranges.iter().map(|range| in_tree(range.start)..in_tree(range.end));
            let tree = message.tree(&DecodeOptions::new());
            Secrets::new(ranges.collect()).hide_json(&tree, &mut json.value);
            json.unknown_tagged_fields.clear();
        }
    }
}

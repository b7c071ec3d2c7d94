//! Visits names whose entity type depends on another field: resource names, quota entities and
//! coordinator keys.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::ToString;

use super::NameValue;
use super::visit::{Site, Visit};
use crate::base64_uuid::Base64Uuid;
use crate::gateway::GatewayError;
use crate::roles::entities::Class;
use crate::schema::{EntityType, FieldSchema};

impl Visit<'_> {
    /// Visits a name whose entity type comes from a sibling field. Returns the new name if it
    /// changed.
    pub(super) fn typed_name<'a>(
        &mut self,
        text: Cow<'a, str>,
        site: Site<'_, 'a>,
    ) -> Result<Option<NameValue<'a>>, GatewayError> {
        let mut number = |name| self.type_number(site, name);
        let entity = match site.class {
            Class::AclResource(ty) => match number(ty)? {
                2 => EntityType::TopicName,
                3 => EntityType::GroupId,
                5 => EntityType::TransactionalId,
                7 => EntityType::Principal,
                _ => EntityType::ResourceName,
            },
            Class::ConfigResource(ty) => match number(ty)? {
                2 => EntityType::TopicName,
                4 | 8 => return Ok(self.node_as_text(text, site.field)),
                32 => EntityType::GroupId,
                _ => EntityType::ResourceName,
            },
            Class::QuotaEntity => match Self::sibling(site, "EntityType")? {
                Some(NameValue::Text(ty)) if ty == "user" => EntityType::PrincipalName,
                Some(NameValue::Text(ty)) if ty == "ip" => EntityType::ClientHost,
                _ => return Ok(None),
            },
            _ => match number("KeyType")? {
                0 => EntityType::GroupId,
                1 => EntityType::TransactionalId,
                _ => return Ok(self.share_partition(&text, site.field)),
            },
        };
        Ok(self.show(entity, site.field, NameValue::Text(text)))
    }

    /// The number in the sibling field `name`, or 0 if this version does not have the field.
    fn type_number(&mut self, site: Site<'_, '_>, name: &str) -> Result<i64, GatewayError> {
        if let Some((offset, field, number)) = self.last_type
            && offset == site.start.offset()
            && core::ptr::eq(field, site.field)
        {
            return Ok(number);
        }
        let number = match Self::sibling(site, name)? {
            Some(NameValue::Int(number)) => number,
            _ => 0,
        };
        self.last_type = Some((site.start.offset(), site.field, number));
        Ok(number)
    }

    /// Visits a node id stored as a decimal string.
    fn node_as_text<'a>(
        &mut self,
        text: Cow<'a, str>,
        field: &'static FieldSchema,
    ) -> Option<NameValue<'a>> {
        let id: i32 = text.parse().ok()?;
        match self.show(EntityType::BrokerId, field, NameValue::Int(id.into()))? {
            NameValue::Int(id) => Some(NameValue::Text(id.to_string().into())),
            _ => None,
        }
    }

    /// Visits `group:topic id:partition`, the key of a share coordinator.
    fn share_partition<'a>(
        &mut self,
        text: &str,
        field: &'static FieldSchema,
    ) -> Option<NameValue<'a>> {
        let (rest, partition) = text.rsplit_once(':')?;
        let (group, topic) = rest.rsplit_once(':')?;
        let Base64Uuid(id) = topic.parse().ok()?;
        let new_group = self.show(EntityType::GroupId, field, NameValue::Text(group.into()));
        let new_id = self.show(EntityType::TopicId, field, NameValue::Uuid(id));
        if new_group.is_none() && new_id.is_none() {
            return None;
        }
        let group = match &new_group {
            Some(NameValue::Text(group)) => group,
            _ => group,
        };
        let id = match new_id {
            Some(NameValue::Uuid(id)) => id,
            _ => id,
        };
        Some(NameValue::Text(format!("{group}:{}:{partition}", Base64Uuid(id)).into()))
    }
}

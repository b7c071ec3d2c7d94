//! Writes values by their schema.

use super::Scalar;
use crate::codec::{Null, Writer};
use crate::error::{EncodeError, EncodeErrorKind};
use crate::schema::FieldType;

impl Writer {
    /// Writes `value` as type `ty`. A null value may stand for a struct or an array.
    #[inline(always)]
    pub(crate) fn put_scalar(
        &mut self,
        ty: &FieldType,
        null: Null,
        value: Scalar<'_>,
    ) -> Result<(), EncodeError> {
        match (value, ty) {
            (Scalar::Null, _) if null == Null::Never => return Err(EncodeError::unexpected_null()),
            (Scalar::Null, FieldType::Struct(_)) if null == Null::Tagged => self.put_array([0]),
            (Scalar::Null, FieldType::Struct(_)) => self.put_array([0xff]),
            (Scalar::Null, FieldType::String) => self.put_null_str(),
            (Scalar::Null, _) => self.put_null(),
            (Scalar::Bool(value), FieldType::Bool) => self.put_array([u8::from(value)]),
            (Scalar::Int(value), integer) if self.put_int(integer, value) => {}
            (Scalar::Float(value), FieldType::Float64) => self.put_array(value.to_be_bytes()),
            (Scalar::Uuid(value), FieldType::Uuid) => self.put_array(value.into_bytes()),
            (Scalar::Text(text), FieldType::String) => self.put_str(text)?,
            (Scalar::Bytes(bytes), FieldType::Bytes | FieldType::Records) => {
                self.put_length(bytes.len())?;
                self.put_bytes(bytes);
            }
            _ => return Err(EncodeError::wrong_type()),
        }
        Ok(())
    }

    /// Writes the marker that precedes a non-null struct, if the struct is nullable.
    #[inline]
    pub(crate) fn put_presence(&mut self, null: Null) {
        if null != Null::Never {
            self.put_array([1]);
        }
    }
}

#[cfg(feature = "json")]
impl Writer {
    /// Writes what `fields` writes, as a struct of type `schema`.
    pub(crate) fn put_struct(
        &mut self,
        schema: &'static crate::schema::StructSchema,
        fields: &dyn crate::codec::WriteFields<'_>,
    ) -> Result<(), EncodeError> {
        crate::codec::field_writer::write_root(schema, fields, self)
    }

    /// Begins an array whose count is not known yet. Returns the position of its first element.
    #[inline]
    pub(crate) fn begin_array(&mut self) -> usize {
        // Null reserves the space: it is as long as the shortest count.
        self.put_null();
        self.encoded()
    }

    /// Fills in the count of the array whose first element is at `start`.
    #[inline]
    pub(crate) fn end_array(&mut self, start: usize, count: usize) -> Result<(), EncodeError> {
        let Ok(fixed) = i32::try_from(count) else {
            return Err(EncodeError::new(EncodeErrorKind::TooLarge { length: count }));
        };
        if self.is_flexible() {
            return self.end_counted(start, count + 1);
        }
        self.patch(start - size_of::<i32>(), &fixed.to_be_bytes());
        Ok(())
    }
}

impl EncodeError {
    /// The error for a dynamic value that does not match its field.
    #[cold]
    pub(crate) fn wrong_type() -> Self {
        Self::new(EncodeErrorKind::Other("the value does not have the field's type"))
    }
}

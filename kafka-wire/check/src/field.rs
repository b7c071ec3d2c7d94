//! A response field with its path, and assertions on it.
//!
//! An assertion passes if the field is absent from the response's version.

use kafka_wire::ErrorCode;

use crate::stop::fail;
use crate::value::{ToValue, Value};

#[derive(Clone)]
pub(crate) struct Field {
    pub(crate) path: String,
    pub(crate) value: Value,
}

/// Methods that read parts of a response.
impl Field {
    /// The field `name` of this struct.
    pub(crate) fn get(&self, name: &str) -> Self {
        let value = match &self.value {
            Value::Struct(fields) => match fields.iter().find(|(field, _)| *field == name) {
                Some((_, value)) => value.clone(),
                None => panic!("{} has no field {name}", self.path),
            },
            Value::Absent => Value::Absent,
            _ => self.differs("a struct"),
        };
        Self { path: format!("{}.{name}", self.path), value }
    }

    /// Whether the response's version has the field `name`.
    pub(crate) fn has(&self, name: &str) -> bool {
        self.get(name).value != Value::Absent
    }

    /// Follows a dot-separated path of array fields, such as `topics.partitions`, and returns the
    /// element at its end. Fails the check unless each array has exactly one element.
    #[track_caller]
    pub(crate) fn one(&self, path: &str) -> Self {
        let mut field = self.clone();
        for name in path.split('.') {
            field = field.get(name).has_len(1).at(0);
        }
        field
    }

    /// Concatenates the `inner` arrays of all elements of `outer`, such as the partitions of all
    /// topics.
    pub(crate) fn all(&self, outer: &str, inner: &str) -> Self {
        self.get(outer).each(inner).flatten()
    }

    /// The element of this array at `index`.
    #[track_caller]
    pub(crate) fn at(&self, index: usize) -> Self {
        match self.elements().into_iter().nth(index) {
            Some(element) => element,
            None if self.value == Value::Absent => self.clone(),
            None => self.differs(&format!("more than {index} elements")),
        }
    }

    /// Returns the elements of this array. A null array has no elements.
    pub(crate) fn elements(&self) -> Vec<Self> {
        let Value::Array(values) = &self.value else { return Vec::new() };
        let element = |(index, value): (usize, &Value)| Self {
            path: format!("{}[{index}]", self.path),
            value: value.clone(),
        };
        values.iter().enumerate().map(element).collect()
    }

    /// The elements of this array whose field `key` has `value`.
    pub(crate) fn filter(&self, key: &str, value: &dyn ToValue) -> Vec<Self> {
        let value = value.to_value();
        self.elements().into_iter().filter(|each| each.get(key).value == value).collect()
    }

    /// Returns the element of this array whose field `key` equals `value`. Fails the check unless
    /// exactly one element matches.
    #[track_caller]
    pub(crate) fn find(&self, key: &str, value: impl ToValue) -> Self {
        self.count_is(key, &value, 1).swap_remove(0)
    }

    /// Collects the field `name` from each element of this array into a new array.
    pub(crate) fn each(&self, name: &str) -> Self {
        let values = self.elements().iter().map(|each| each.get(name).value).collect();
        Self { path: format!("{}[*].{name}", self.path), value: Value::Array(values) }
    }

    /// Flattens this array of arrays by one level.
    pub(crate) fn flatten(&self) -> Self {
        let values =
            self.elements().iter().flat_map(Self::elements).map(|each| each.value).collect();
        Self { path: self.path.clone(), value: Value::Array(values) }
    }

    /// Returns the integer in the field `name`, or -1 if the response's version does not have that
    /// field.
    pub(crate) fn int(&self, name: &str) -> i64 {
        if let Value::Int(value) = self.get(name).value { value } else { -1 }
    }

    /// Returns the string in the field `name`, or an empty string if the field is null.
    pub(crate) fn text(&self, name: &str) -> String {
        if let Value::Text(text) = self.get(name).value { text } else { String::new() }
    }

    /// Returns the `error_code` field, or `NONE` if this version has no such field.
    pub(crate) fn code(&self) -> ErrorCode {
        if let Value::Code(code) = self.get("error_code").value {
            ErrorCode(code)
        } else {
            ErrorCode::NONE
        }
    }
}

/// Assertions. A failed assertion fails the check.
impl Field {
    #[track_caller]
    pub(crate) fn is(&self, name: &str, expected: impl ToValue) -> Self {
        self.get(name).equals_value(&expected.to_value());
        self.clone()
    }

    #[track_caller]
    pub(crate) fn is_not(&self, name: &str, other: impl ToValue) -> Self {
        let field = self.get(name);
        if field.value != Value::Absent && field.value == other.to_value() {
            field.differs(&format!("anything but {}", field.value));
        }
        self.clone()
    }

    #[track_caller]
    pub(crate) fn at_least(&self, name: &str, min: i64) -> Self {
        if self.has(name) && self.int(name) < min {
            self.get(name).differs(&format!("at least {min}"));
        }
        self.clone()
    }

    #[track_caller]
    pub(crate) fn ok(&self) -> Self {
        self.error(ErrorCode::NONE)
    }

    #[track_caller]
    pub(crate) fn error(&self, code: ErrorCode) -> Self {
        self.is("error_code", code)
    }

    /// Asserts that the error is one of `codes`, for cases where the protocol allows several.
    #[track_caller]
    pub(crate) fn error_in(&self, codes: &[ErrorCode]) -> Self {
        if !codes.contains(&self.code()) {
            let names: Vec<_> = codes.iter().map(|code| code.to_value().to_string()).collect();
            self.get("error_code").differs(&names.join(" or "));
        }
        self.clone()
    }

    /// Asserts that the request failed, for cases where clients do not rely on a specific code.
    #[track_caller]
    pub(crate) fn any_error(&self) -> Self {
        if self.code() == ErrorCode::NONE {
            self.get("error_code").differs("an error");
        }
        self.clone()
    }

    #[track_caller]
    pub(crate) fn equals(&self, expected: impl ToValue) {
        self.equals_value(&expected.to_value());
    }

    /// Asserts that this array has the expected elements, in any order.
    #[track_caller]
    pub(crate) fn equals_unordered(&self, expected: impl ToValue) {
        let sorted = |mut value| {
            if let Value::Array(values) = &mut value {
                values.sort();
            }
            value
        };
        let found = Self { path: self.path.clone(), value: sorted(self.value.clone()) };
        found.equals_value(&sorted(expected.to_value()));
    }

    #[track_caller]
    pub(crate) fn contains(&self, element: impl ToValue) {
        let element = element.to_value();
        if !matches!(&self.value, Value::Array(values) if values.contains(&element)) {
            self.differs(&format!("an array containing {element}"));
        }
    }

    /// Asserts that no element of this array has `value` in its `key` field.
    #[track_caller]
    pub(crate) fn has_none_with(&self, key: &str, value: impl ToValue) {
        self.count_is(key, &value, 0);
    }

    /// Asserts that this array has `expected` elements. Null counts as empty.
    #[track_caller]
    pub(crate) fn has_len(&self, expected: usize) -> Self {
        let found = self.elements().len();
        if found != expected && self.value != Value::Absent {
            fail(format!("{}: expected a length of {expected}, got {found}", self.path));
        }
        self.clone()
    }

    #[track_caller]
    pub(crate) fn differs(&self, expected: &str) -> ! {
        fail(format!("{}: expected {expected}, got {}", self.path, self.value))
    }

    #[track_caller]
    fn equals_value(&self, expected: &Value) {
        if self.value != *expected && self.value != Value::Absent && *expected != Value::Absent {
            self.differs(&expected.to_string());
        }
    }

    #[track_caller]
    fn count_is(&self, key: &str, value: &dyn ToValue, expected: usize) -> Vec<Self> {
        let found = self.filter(key, value);
        if found.len() != expected {
            let path = &self.path;
            let value = value.to_value();
            let count = found.len();
            fail(format!(
                "{path}: expected {expected} element(s) with {key} = {value}, got {count}"
            ));
        }
        found
    }
}

impl ToValue for Field {
    fn to_value(&self) -> Value {
        self.value.clone()
    }
}

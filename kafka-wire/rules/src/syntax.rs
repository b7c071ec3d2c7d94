//! The two ways to write a schema: Rust's attributes and Kafka's JSON.

/// The syntax of a schema.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Syntax {
    /// Rust attributes, such as `#[kafka(versions = "2+")]`.
    Attribute,
    /// Kafka's JSON, such as `"versions": "2+"`.
    Json,
}

macro_rules! keys {
    ($($(#[$doc:meta])* $key:ident $attribute:literal $json:literal;)+) => {
        /// A property of a message, struct or field.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum Key {
            $($(#[$doc])* $key,)+
        }

        impl Key {
            /// The property's name in the given syntax.
            #[must_use]
            #[inline]
            pub const fn name(self, syntax: Syntax) -> &'static str {
                match (self, syntax) {
                    $((Self::$key, Syntax::Attribute) => $attribute, (Self::$key, Syntax::Json) => $json,)+
                }
            }
        }
    };
}

keys! {
    /// The schema's name.
    Name "name" "name";
    /// The message kind. In Rust, each kind is a separate attribute.
    Kind "" "type";
    /// The API key or record type number.
    ApiKey "api_key" "apiKey";
    /// The versions of a message.
    ValidVersions "versions" "validVersions";
    /// The versions of a struct or field.
    Versions "versions" "versions";
    /// The versions with compact lengths and tags.
    Flexible "flexible" "flexibleVersions";
    /// The response to a request.
    Response "response" "response";
    /// The servers that handle a request.
    Listeners "listeners" "listeners";
    /// Whether the highest version may still change.
    LatestVersionUnstable "latest_version_unstable" "latestVersionUnstable";
    /// The header version for each message version.
    HeaderVersions "header_versions" "headerVersions";
    /// The topic whose records contain the message. Kafka's schemas have no such property.
    Log "log" "log";
    /// The type of a field. In Rust, this is the field's declared type rather than an attribute.
    Type "type" "type";
    /// A field's tag number.
    Tag "tagged" "tag";
    /// The versions in which a field is tagged.
    TaggedVersions "tagged_versions" "taggedVersions";
    /// The versions in which a field can be null.
    Nullable "nullable" "nullableVersions";
    /// A field's default value.
    Default "default" "default";
    /// Whether a field is the key of an array's elements.
    MapKey "map_key" "mapKey";
    /// A field's entity type, such as `topicName`.
    Entity "entity" "entityType";
}

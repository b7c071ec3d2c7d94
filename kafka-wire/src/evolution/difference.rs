//! A difference between two schemas, and what it breaks.

use core::fmt;
use core::str::FromStr;

use crate::version::VersionRange;

/// What a change can break. Each level includes the ones before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub enum Level {
    /// The change breaks the binary encoding that programs exchange or store in logs.
    #[default]
    Wire,
    /// The change breaks the message's representation in Kafka's JSON format.
    Json,
    /// The change breaks source code that uses the structs.
    Source,
}

impl Level {
    /// All levels, from least to most strict.
    pub const ALL: [Self; 3] = [Self::Wire, Self::Json, Self::Source];

    /// The level's name: `wire`, `json` or `source`.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Wire => "wire",
            Self::Json => "json",
            Self::Source => "source",
        }
    }
}

impl FromStr for Level {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let level = Self::ALL.into_iter().find(|level| level.as_str() == text);
        level.ok_or("unknown level; expected `wire`, `json` or `source`")
    }
}

/// Which programs a change breaks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Affected {
    /// Readers with the old schema, when the data was written with the new one.
    Old,
    /// Readers with the new schema, when the data was sent or stored with the old one.
    New,
    /// Readers with either schema.
    Both,
}

impl Affected {
    /// The variant's name: `old`, `new` or `both`.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Old => "old",
            Self::New => "new",
            Self::Both => "both",
        }
    }
}

macro_rules! rules {
    ($($(#[$doc:meta])* $variant:ident = $name:literal,)+) => {
        /// The kind of difference.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[non_exhaustive]
        pub enum Rule {
            $($(#[$doc])* $variant,)+
        }

        impl Rule {
            /// All rules.
            pub const ALL: &[Self] = &[$(Self::$variant),+];

            /// The rule's name in files of accepted changes, such as `field-gone`.
            #[must_use]
            pub fn name(self) -> &'static str {
                match self {
                    $(Self::$variant => $name,)+
                }
            }
        }
    };
}

rules! {
    /// The message was removed.
    MessageGone = "message-gone",
    /// The message was added.
    MessageNew = "message-new",
    /// The message was renamed.
    MessageRenamed = "message-renamed",
    /// The message's kind changed.
    Kind = "kind",
    /// The message's API key changed.
    ApiKey = "api-key",
    /// The API key used to belong to a message that was removed.
    ApiKeyReused = "api-key-reused",
    /// The newest versions, or all versions, were removed.
    VersionsGone = "versions-gone",
    /// The oldest versions were removed.
    OldVersionsGone = "old-versions-gone",
    /// Newer versions were added.
    VersionsNew = "versions-new",
    /// Versions were added below the old schema's lowest version.
    OldVersionsBack = "old-versions-back",
    /// Versions became flexible, or stopped being flexible.
    Flexible = "flexible",
    /// The header version changed for some versions.
    Header = "header",
    /// The listeners that handle the request changed.
    Listeners = "listeners",
    /// The newest version became stable, or stopped being stable.
    Stability = "stability",
    /// A field was removed from one or more versions.
    FieldGone = "field-gone",
    /// A field was added to one or more versions.
    FieldNew = "field-new",
    /// A field moved to a different position.
    FieldMoved = "field-moved",
    /// A field was renamed.
    FieldRenamed = "field-renamed",
    /// A field's type changed.
    Type = "type",
    /// A struct was renamed.
    StructRenamed = "struct-renamed",
    /// A field is no longer nullable, or a struct field gained or lost the byte that marks it as
    /// null or present.
    Nullability = "nullability",
    /// A field became nullable.
    NullableNow = "nullable-now",
    /// A field's tag or tagged versions changed.
    Tag = "tag",
    /// A tag used to belong to another field.
    TagReused = "tag-reused",
    /// A field's default changed.
    Default = "default",
    /// The length of a field became compact, or stopped being compact.
    CompactLength = "compact-length",
    /// A field became ignorable, or stopped being ignorable.
    Ignorable = "ignorable",
    /// A field became a map key, or stopped being one.
    MapKey = "map-key",
    /// A field's entity type changed.
    EntityType = "entity-type",
    /// A variant of an integer enum was removed, or its number changed.
    EnumNumber = "enum-number",
    /// A variant was added to an enum.
    VariantNew = "variant-new",
    /// Only one of the schemas lists the variants of a field's enum.
    EnumUnchecked = "enum-unchecked",
}

impl Rule {
    /// The rule with this name.
    #[must_use]
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.iter().find(|rule| rule.name() == name).copied()
    }
}

/// A difference between two schemas.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Difference {
    /// The message's name. If the message was renamed, this is the new name.
    pub message: String,
    /// The field's path using schema names, such as `Topics.Partitions.LeaderEpoch`; empty for a
    /// message-level difference.
    pub field: String,
    /// The affected versions.
    pub versions: VersionRange,
    /// The kind of difference.
    pub rule: Rule,
    /// The lowest level at which the change is breaking; `None` if it is compatible.
    pub breaks: Option<Level>,
    /// Which side the change breaks; [`Affected::Both`] if it is compatible.
    pub affected: Affected,
    /// A description of the change.
    pub text: String,
}

impl Difference {
    /// Whether the change is breaking at `level` or at a lower level.
    #[must_use]
    pub fn is_violation(&self, level: Level) -> bool {
        self.breaks.is_some_and(|breaks| breaks <= level)
    }

    /// The full path, including the message name, such as `FetchRequest.Topics.Partitions`.
    #[must_use]
    pub fn place(&self) -> String {
        match self.field.is_empty() {
            true => self.message.clone(),
            false => format!("{}.{}", self.message, self.field),
        }
    }

    /// Returns the text that identifies this difference in a file of accepted changes, such as
    /// `FetchRequest.MaxBytes default 4-18`.
    #[must_use]
    pub fn key(&self) -> String {
        format!("{} {} {}", self.place(), self.rule.name(), self.versions)
    }
}

impl fmt::Display for Difference {
    /// Formats the difference as one line that ends with the rule's name.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.place())?;
        match self.versions {
            versions if versions.is_empty() => {}
            versions if versions.min() == versions.max() => write!(f, ", version {versions}")?,
            versions => write!(f, ", versions {versions}")?,
        }
        write!(f, ": {}", self.text)?;
        let affected = match self.affected {
            Affected::Old => "programs with the old schema",
            Affected::New => "programs with the new schema",
            Affected::Both => "both sides",
        };
        match self.breaks {
            Some(Level::Wire) => write!(f, "; breaks {affected}")?,
            Some(Level::Json) => write!(f, "; breaks JSON for {affected}")?,
            Some(Level::Source) => f.write_str("; breaks source code")?,
            None => {}
        }
        write!(f, " [{}]", self.rule.name())
    }
}

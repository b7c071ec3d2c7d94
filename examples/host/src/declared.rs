//! The settings and the SASL mechanisms that a program adds to Kafka's.

use std::collections::BTreeMap;
use std::fmt::{self, Display};
use std::str::FromStr;

use kafka_broker::kafka_wire::server::AsyncMechanism;

use crate::Failure;
use crate::sasl::Mechanism;

/// The values of the settings that a [`Program`](crate::Program) has declared.
#[derive(Clone)]
pub struct Settings(pub(crate) BTreeMap<String, String>);

#[derive(Default)]
pub(crate) struct Declared {
    settings: BTreeMap<String, Setting>,
    mechanisms: BTreeMap<String, MakeMechanism>,
}

struct Setting {
    default: String,
    check: Check,
}

type Check = Box<dyn Fn(&str) -> Result<(), String>>;
type MakeMechanism = Box<dyn Fn(&Settings) -> Result<Mechanism, Failure>>;

impl Settings {
    /// The value of a setting as a `T`, such as a `String` or a number.
    ///
    /// # Errors
    /// If the program has not declared the setting, or if its value is no `T`.
    pub fn get<T: FromStr<Err: Display>>(&self, name: &str) -> Result<T, Failure> {
        let value = self.0.get(name);
        let value = value.ok_or_else(|| format!("{name} is not declared; call with_setting"))?;
        value.parse().map_err(|why| format!("invalid {name}: {why}").into())
    }
}

/// Leaves out the values, which may be secret.
impl fmt::Debug for Settings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Settings").field(&self.0.keys()).finish()
    }
}

impl Declared {
    pub(crate) fn add_setting<T, E: Display>(
        &mut self,
        name: &str,
        default: &str,
        check: impl Fn(&str) -> Result<T, E> + 'static,
    ) {
        let check = move |value: &str| check(value).map(drop).map_err(|why| why.to_string());
        let setting = Setting { default: default.into(), check: Box::new(check) };
        self.settings.insert(name.into(), setting);
    }

    pub(crate) fn add_mechanism<M: AsyncMechanism>(
        &mut self,
        name: &str,
        make: impl Fn(&Settings) -> Result<M, Failure> + 'static,
    ) {
        let own_name = name.to_owned();
        let make = move |settings: &Settings| Ok(Mechanism::new(&own_name, make(settings)?));
        self.mechanisms.insert(name.into(), Box::new(make));
    }

    pub(crate) fn has_setting(&self, name: &str) -> bool {
        self.settings.contains_key(name)
    }

    /// Picks the declared settings from all that are `given`, and checks them.
    pub(crate) fn settings(
        &self,
        given: &examples::settings::Settings,
    ) -> Result<Settings, String> {
        let mut values = BTreeMap::new();
        for (name, Setting { default, check }) in &self.settings {
            let value = given.get(name).map(|it| &it.value);
            check(value.unwrap_or(default)).map_err(|why| match value {
                Some(_) => format!("invalid {name}: {why}"),
                None => format!("{name} is missing: {why}"),
            })?;
            values.insert(name.clone(), value.unwrap_or(default).clone());
        }
        Ok(Settings(values))
    }

    pub(crate) fn mechanisms(&self, settings: &Settings) -> Result<Vec<Mechanism>, String> {
        let made = self.mechanisms.iter().map(|(name, make)| {
            make(settings).map_err(|error| format!("the mechanism {name}: {error}"))
        });
        made.collect()
    }
}

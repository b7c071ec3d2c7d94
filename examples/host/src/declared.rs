//! Custom settings and SASL mechanisms that an application declares.

use std::collections::BTreeMap;
use std::fmt::{self, Display};
use std::str::FromStr;

use examples_support::settings::Errors;
use kafka_broker::kafka_wire::server::AsyncMechanism;

use crate::Failure;
use crate::sasl::{CustomMechanisms, Mechanism};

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
    /// Parses the value of a setting as `T`, such as a `String` or a number.
    ///
    /// # Errors
    /// Fails if the setting was not declared, or if its value cannot be parsed as `T`.
    pub fn get<T: FromStr<Err: Display>>(&self, name: &str) -> Result<T, Failure> {
        let value = self.0.get(name);
        let value = value.ok_or_else(|| {
            format!("the setting {name} is not declared; declare it with Program::with_setting")
        })?;
        value.parse().map_err(|why| format!("invalid {name}: {why}").into())
    }
}

/// Omits the values, which may be secret.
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
        let owned_name = name.to_owned();
        let make = move |settings: &Settings| Ok(Mechanism::new(&owned_name, make(settings)?));
        self.mechanisms.insert(name.into(), Box::new(make));
    }

    pub(crate) fn has_setting(&self, name: &str) -> bool {
        self.settings.contains_key(name)
    }

    /// Reads the application's declared settings from `sources` and validates them. If all are
    /// valid, also builds the custom SASL mechanisms. Failures are added to `errors`.
    pub(crate) fn resolve(
        &self,
        sources: &examples_support::settings::Settings,
        errors: &mut Errors,
    ) -> (Settings, CustomMechanisms) {
        let mut settings = Settings(BTreeMap::new());
        let mut is_valid = true;
        for (name, Setting { default, check }) in &self.settings {
            let value = sources.get(name).map(|setting| &setting.value);
            let checked = check(value.unwrap_or(default)).map_err(|why| match value {
                Some(_) => format!("invalid {name}: {why}"),
                None => format!("{name} is missing: {why}"),
            });
            is_valid &= errors.check(checked).is_some();
            settings.0.insert(name.clone(), value.unwrap_or(default).clone());
        }

        let mut mechanisms = CustomMechanisms::new();
        for (name, make) in &self.mechanisms {
            let build = || make(&settings).map_err(|why| format!("SASL mechanism {name}: {why}"));
            mechanisms
                .insert(name.clone(), is_valid.then(build).and_then(|built| errors.check(built)));
        }
        (settings, mechanisms)
    }
}

//! Collects configuration errors, so that one failed startup reports all of them.

use std::fmt::Display;

/// The errors found so far, in order and without duplicates.
#[derive(Debug, Default)]
pub struct Errors(Vec<String>);

impl Errors {
    /// Records an error.
    pub fn push(&mut self, error: impl Display) {
        let error = error.to_string();
        if !self.0.contains(&error) {
            self.0.push(error);
        }
    }

    /// Returns the value of `result`, or records its error.
    pub fn check<T>(&mut self, result: Result<T, impl Display>) -> Option<T> {
        result.map_err(|error| self.push(error)).ok()
    }

    /// Runs `step`, and adds `prefix` to each error that it records. Returns the result of `step`,
    /// or `None` if it recorded an error.
    pub fn scope<T>(
        &mut self,
        prefix: &str,
        step: impl FnOnce(&mut Self) -> Option<T>,
    ) -> Option<T> {
        let mut inner = Self::default();
        let value = step(&mut inner);
        for error in &inner.0 {
            self.push(format_args!("{prefix}{error}"));
        }
        value.filter(|_| inner.0.is_empty())
    }

    /// Finishes validation, and succeeds if no error was recorded.
    ///
    /// # Errors
    /// Returns all recorded errors, one per line.
    pub fn report(self) -> Result<(), String> {
        match &self.0[..] {
            [] => Ok(()),
            [error] => Err(error.clone()),
            errors => {
                Err(format!("{} configuration errors:\n  {}", errors.len(), errors.join("\n  ")))
            }
        }
    }
}

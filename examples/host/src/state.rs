//! What a process is doing, for its probes and for the other process.

use std::fmt;
use std::str::FromStr;

use kafka_broker::Broker;
use tokio::sync::watch;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    Standby,
    Starting,
    Serving,
    /// It has a broker, but that has lost its lease.
    CutOff,
    /// It waits for the last requests, and then gives up its lease.
    Stopping,
    Stopped,
}

/// What one process tells the other. As text, it is the role and the id.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Report {
    pub(crate) role: Role,
    pub(crate) id: u64,
}

/// Clones share it.
#[derive(Clone)]
pub(crate) struct State {
    /// Random. Of two standbys, the one with the lower id starts.
    pub(crate) id: u64,
    now: watch::Sender<(Role, Option<Broker>)>,
}

impl Role {
    pub(crate) const ALL: [Self; 6] =
        [Self::Standby, Self::Starting, Self::Serving, Self::CutOff, Self::Stopping, Self::Stopped];

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Standby => "standby",
            Self::Starting => "starting",
            Self::Serving => "serving",
            Self::CutOff => "cut-off",
            Self::Stopping => "stopping",
            Self::Stopped => "stopped",
        }
    }
}

impl State {
    pub(crate) fn new() -> Self {
        Self { id: fastrand::u64(..), now: watch::Sender::new((Role::Standby, None)) }
    }

    pub(crate) fn set(&self, role: Role, broker: Option<&Broker>) {
        self.now.send_replace((role, broker.cloned()));
    }

    pub(crate) fn broker(&self) -> Option<Broker> {
        self.now.borrow().1.clone()
    }

    pub(crate) fn report(&self) -> Report {
        let role = match self.now.borrow().clone() {
            (Role::Serving, Some(broker)) if !broker.has_lease() => Role::CutOff,
            (role, _) => role,
        };
        Report { role, id: self.id }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.role.name(), self.id)
    }
}

impl FromStr for Report {
    type Err = ();

    /// Skips further words, which a later version may add.
    fn from_str(text: &str) -> Result<Self, ()> {
        let mut words = text.split_whitespace();
        let name = words.next();
        let role = Role::ALL.into_iter().find(|role| Some(role.name()) == name).ok_or(())?;
        Ok(Self { role, id: words.next().and_then(|id| id.parse().ok()).ok_or(())? })
    }
}

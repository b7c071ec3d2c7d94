//! Support for the control server: a second cluster handle, and reset.

use std::sync::Arc;

use super::Cluster;
use crate::cluster_state::ClusterState;
use crate::faults::Fault;
use crate::frames::Frames;
use crate::sockets::{Port, Runtime};
use crate::sync::lock;

impl Cluster {
    /// The URL of the control server, without a final slash; `None` without
    /// [`Builder::control`](crate::Builder::control).
    #[must_use]
    pub fn control_url(&self) -> Option<&str> {
        self.control.as_ref().map(|(url, _)| url.as_str())
    }

    /// Calls `start` to start the control server. `start` receives a second handle to this cluster,
    /// which does not stop the cluster when it is dropped.
    pub(crate) fn with_control(
        self,
        start: impl FnOnce(Self) -> std::io::Result<(String, Runtime)>,
    ) -> std::io::Result<Self> {
        self.interceptor.keep_frames();
        let control = start(Self {
            control: None,
            controls: self.controls.clone(),
            bootstrap_servers: self.bootstrap_servers(),
            interceptor: self.interceptor.clone(),
            ports: Arc::clone(&self.ports),
            crashes: self.crashes.clone(),
            runtime: self.runtime.borrowed(),
            _panic_guard: None,
        })?;
        Ok(Self { control: Some(control), ..self })
    }

    pub(crate) fn cluster_state(&self) -> &ClusterState {
        self.interceptor.cluster_state()
    }

    pub(crate) fn frames(&self) -> Option<&Frames> {
        self.interceptor.frames()
    }

    pub(crate) fn active_faults(&self) -> Vec<Fault> {
        Fault::active(self.interceptor.rules(), &self.runtime.handle)
    }

    /// Resets the cluster to its initial state. Closes all connections, restarts all nodes, and
    /// recreates the initial topics without records. Also clears groups, transactions, faults and
    /// the transcript.
    pub(crate) fn reset(&self) -> Result<(), Box<dyn std::error::Error>> {
        let mut ports = lock(&self.ports);
        ports.iter_mut().for_each(Port::close);
        let emptied = self.call(async {
            for port in ports.iter() {
                self.crashes.forget(port.node.id);
                self.controls.set_running(port.node.id, true).await?;
            }
            self.controls.delete_topics().await?;
            self.cluster_state().create_topics().await.map_err(Box::<dyn std::error::Error>::from)
        });

        self.interceptor.clear();
        ports.iter_mut().try_for_each(|port| port.open(&self.runtime.handle))?;
        emptied
    }
}

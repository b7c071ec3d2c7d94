//! Rejects or rewrites requests, and rewrites responses.

use std::borrow::Cow;
use std::io;
use std::sync::Arc;

use examples_support::address::HostPort;
use kafka_wire::frame::{RequestFrame, ResponseFrame, SIZE_LENGTH};
use kafka_wire::gateway::{GatewayError, NameValue, Named};
use kafka_wire::internal::{request_message, response_message};
use kafka_wire::messages::{
    DescribeClusterResponse, DescribeQuorumResponse, EnvelopeRequest, EnvelopeResponse,
};
use kafka_wire::pairing::Paired;
use kafka_wire::{ApiKey, ApiVersion, DecodeOptions, EntityType, ErrorCode, KafkaMessage, Reader};

use crate::proxy::Result;
use crate::proxy::apis::{Api, Apis, replace_message};
use crate::proxy::cluster::{Cluster, Name};
use crate::proxy::request_log::{Logged, RequestLog};
use crate::proxy::topics::Topics;
use crate::proxy::verify::Verified;

/// The `endpoint_type` of controllers in DescribeCluster (KIP-919).
const CONTROLLERS: i8 = 2;

const MALFORMED_HEADER: &str = "the header of a frame is malformed";

/// The proxy's filtering, rewriting and logging settings, from the command line.
#[derive(Debug)]
pub(crate) struct Rules {
    pub(crate) apis: Arc<Apis>,
    pub(crate) pass_unknown: bool,
    pub(crate) no_controllers: bool,
    pub(crate) topics: Topics,
    pub(crate) refused: Vec<(ApiKey, ErrorCode)>,
    pub(crate) verified: Option<Verified>,
    pub(crate) log: Option<RequestLog>,
}

impl Rules {
    /// The error code to reject this API's requests with, if any.
    fn rejection_code(&self, key: ApiKey) -> Option<ErrorCode> {
        self.refused.iter().find(|(refused, _)| *refused == key).map(|(_, error)| *error)
    }

    /// Whether `--refuse` affects requests of this API. That is the case for the rejected APIs, and
    /// for Envelope, which could carry a request of a rejected API.
    pub(crate) fn guards(&self, key: ApiKey) -> bool {
        self.rejection_code(key).is_some() || key == ApiKey::ENVELOPE && !self.refused.is_empty()
    }
}

/// Applies the rules to the frames of one connection.
#[derive(Debug)]
pub(crate) struct Rewriter {
    pub(crate) cluster: Arc<Cluster>,
    /// Whether the upstream node is a controller.
    pub(crate) is_controller: bool,
}

/// Whether a request is forwarded or rejected.
#[derive(Debug)]
pub(crate) enum Passed {
    /// The request goes to the broker.
    On,
    /// The proxy rejects the request. Holds the error response, or `None` if the request expects no
    /// response.
    Refused(Option<ResponseFrame>),
    /// The proxy rejects the request, but cannot build the error response.
    Unanswerable(GatewayError),
}

impl Rewriter {
    pub(crate) fn request(&self, frame: &mut RequestFrame) -> Result<Passed> {
        let rules = &self.cluster.rules;
        let key = frame.header.request_api_key;
        let version = frame.header.request_api_version;
        if let Some(error) = rules.rejection_code(key) {
            return Ok(rules
                .apis
                .reject(frame, error, None)
                .map_or_else(Passed::Unanswerable, Passed::Refused));
        }
        if key == ApiKey::ENVELOPE
            && rules.guards(key)
            && let Some(response) = self.reject_enveloped(frame)?
        {
            return Ok(Passed::Refused(Some(response)));
        }
        let Some(api) = rules.apis.get(key, version) else {
            return match key {
                _ if rules.pass_unknown => Ok(Passed::On),
                // Do not forward it: the proxy could not decode the response to remove the versions
                // that it does not know. This error makes the client retry with a known version
                // (KIP-511).
                ApiKey::API_VERSIONS => {
                    Ok(Passed::Refused(frame.refuse(ErrorCode::UNSUPPORTED_VERSION, None)?))
                }
                _ => {
                    let name = rules.apis.label(key);
                    Err(format!("unknown request: {name} version {version}").into())
                }
            };
        };
        if let Some(verified) = &rules.verified {
            let message = request_message(frame, api.request).ok_or(MALFORMED_HEADER)?;
            let reencoded = verified.reencode(key, api.request, version, &message);
            replace_message(&mut frame.body, message.len(), reencoded);
        }
        if !rules.topics.is_empty() {
            if let Some(response) = rules.topics.reject_pattern(frame)? {
                return Ok(Passed::Refused(Some(response)));
            }
            let schemas = rules.apis.catalogue.schemas();
            frame.rename_by(schemas, &mut |named| rules.topics.to_cluster(named))?;
        }
        Ok(Passed::On)
    }

    /// Checks the request inside an Envelope. Returns the error response if `--refuse` rejects that
    /// request, and `None` otherwise. Fails if the Envelope cannot be decoded, so that a malformed
    /// Envelope cannot bypass the check.
    fn reject_enveloped(&self, frame: &RequestFrame) -> Result<Option<ResponseFrame>> {
        let data = frame.message::<EnvelopeRequest>()?.request_data.into_exposed();
        let inside = RequestFrame::read(&mut Reader::shared(&data, &DecodeOptions::new()))?;
        let error = match inside.header.request_api_key {
            ApiKey::ENVELOPE => return Err("nested Envelopes are not supported".into()),
            key => self.cluster.rules.rejection_code(key),
        };
        let Some(error) = error else { return Ok(None) };
        let mut response = frame.refuse(error, None)?;
        let inside = self.cluster.rules.apis.reject(&inside, error, None)?;
        if let (Some(envelope), Some(inside)) = (&mut response, inside) {
            wrap(&inside, EnvelopeResponse::default(), envelope)?;
        }
        Ok(response)
    }

    pub(crate) fn response(&self, paired: &mut Paired<Logged>) -> Result<()> {
        let response = &mut paired.response;
        let key = response.api_key;
        let version = response.version;
        let rules = &self.cluster.rules;
        let Some(api) = rules.apis.get(key, version) else { return Ok(()) };
        if let Some(verified) = &rules.verified {
            let message = response_message(response, api.response).ok_or(MALFORMED_HEADER)?;
            let reencoded = verified.reencode(key, api.response, version, &message);
            replace_message(&mut response.body, message.len(), reencoded);
        }

        let Some(mut inside) = paired.enveloped_response()? else {
            return self.rewrite(api, &mut paired.response);
        };
        match rules.apis.get(inside.api_key, inside.version) {
            Some(api) => self.rewrite(api, &mut inside)?,
            None if rules.pass_unknown => return Ok(()),
            None => {
                let name = rules.apis.label(inside.api_key);
                let version = inside.version;
                let error = format!("unknown response in an Envelope: {name} version {version}");
                return Err(error.into());
            }
        }
        wrap(&inside, paired.response.message()?, &mut paired.response)
    }

    fn rewrite(&self, api: Api, response: &mut ResponseFrame) -> Result<()> {
        let rules = &self.cluster.rules;
        let key = response.api_key;
        let version = response.version;
        let controllers = match key {
            ApiKey::API_VERSIONS if rules.pass_unknown => return Ok(()),
            ApiKey::API_VERSIONS => {
                return Ok(response.narrow_versions(|key| rules.apis.versions(key)).map(drop)?);
            }
            ApiKey::DESCRIBE_QUORUM => true,
            ApiKey::DESCRIBE_CLUSTER => {
                response.message::<DescribeClusterResponse>()?.endpoint_type == CONTROLLERS
            }
            // Vote, Fetch and other KRaft responses.
            _ => self.is_controller,
        };
        if controllers && rules.no_controllers {
            remove_nodes(response)?;
        }
        let cluster = &self.cluster;
        let mut addresses =
            Addresses { cluster, key, version, controllers, host: None, error: None };
        let mut has_hidden = false;
        response.rename_by(&[api.response], None, &mut |named| {
            addresses.rewrite(named);
            has_hidden |= rules.topics.to_client(named);
        })?;
        match addresses.error {
            // There is no valid address to advertise, so the client must retry.
            Some(error) => Err(error.into()),
            None if has_hidden => rules.topics.hide(api.response, response),
            None => Ok(()),
        }
    }
}

/// Sets the body of the frame `envelope` to an EnvelopeResponse that carries the response `inside`.
/// The other fields come from `message`.
fn wrap(
    inside: &ResponseFrame,
    message: EnvelopeResponse,
    envelope: &mut ResponseFrame,
) -> Result<()> {
    let response_data = Some(inside.to_bytes()?.slice(SIZE_LENGTH..).into());
    envelope.body = EnvelopeResponse { response_data, ..message }.to_bytes(envelope.version)?;
    Ok(())
}

/// Removes the controllers from a response to DescribeQuorum or DescribeCluster.
fn remove_nodes(response: &mut ResponseFrame) -> Result<()> {
    response.body = match response.api_key {
        ApiKey::DESCRIBE_QUORUM => {
            DescribeQuorumResponse { nodes: Vec::new(), ..response.message()? }
                .to_bytes(response.version)?
        }
        _ => DescribeClusterResponse { brokers: Vec::new(), ..response.message()? }
            .to_bytes(response.version)?,
    };
    Ok(())
}

/// Rewrites the broker addresses in one response.
#[derive(Debug)]
struct Addresses<'a> {
    cluster: &'a Arc<Cluster>,
    key: ApiKey,
    version: ApiVersion,
    /// Whether the addresses in the response belong to controllers. A controller and a broker can
    /// share a node id, but need separate proxy ports.
    controllers: bool,
    /// The most recently visited host field, saved until the visitor reaches the matching port
    /// field.
    host: Option<String>,
    /// The error from opening a broker's listener, if any.
    error: Option<io::Error>,
}

impl Addresses<'_> {
    fn rewrite(&mut self, named: &mut Named<'_>) {
        match (named.entity, &mut named.value) {
            (EntityType::NodeHost, NameValue::Text(host)) => {
                self.host = Some(host.clone().into_owned());
                *host = Cow::Owned(self.cluster.host.clone());
            }
            (EntityType::NodePort, NameValue::Int(port)) => {
                let Some(host) = self.host.take() else { return };
                let Ok(upstream_port) = u16::try_from(*port) else { return };
                let address = HostPort { host, port: upstream_port }.to_string();
                let name = match named.node_id {
                    Some(id) if !self.controllers => Name::Node(id),
                    _ => Name::Address(address.clone()),
                };
                match self.cluster.port(name, address, self.controllers) {
                    Ok(proxy_port) => *port = proxy_port.into(),
                    Err(error) => self.error = Some(error),
                }
                if let Some(verified) = &self.cluster.rules.verified {
                    verified.address(self.key, self.version);
                }
            }
            _ => {}
        }
    }
}

//! Answers ApiVersions.

use super::config::Config;
use super::{Answer, Context, Handle, Reply};
use crate::error_code::ErrorCode;
use crate::messages::{ApiVersionsRequest, ApiVersionsResponse};
use crate::requests::{RequestApi, check_api_versions};
use crate::supported_versions::SupportedVersions;
use crate::version::ApiVersion;

#[diagnostic::do_not_recommend]
impl<H: Send + Sync + 'static> Handle<ApiVersionsRequest> for H {
    async fn handle(
        &self,
        request: ApiVersionsRequest,
        context: &Context,
    ) -> Reply<ApiVersionsResponse> {
        let (config, version) = (&context.session.config, context.version());
        check_api_versions(&request, version, config.identity.as_ref())?;
        Ok(Answer::now(supported(config, version)))
    }
}

fn supported(config: &Config, version: ApiVersion) -> ApiVersionsResponse {
    let mut response = listing(config.routes.iter().map(|route| &route.api), &config.features);
    // Clients that know only older versions reject a feature whose lowest level is 0.
    response.supported_features.retain(|feature| version >= 4 || feature.min_version > 0);
    response
}

/// The response to a version that `api` lacks, to be sent in version 0 (KIP-511).
pub(super) fn unsupported(api: &RequestApi) -> ApiVersionsResponse {
    let error_code = ErrorCode::UNSUPPORTED_VERSION;
    listing([api], &ApiVersionsResponse { error_code, ..ApiVersionsResponse::default() })
}

fn listing<'a>(
    apis: impl IntoIterator<Item = &'a RequestApi>,
    rest: &ApiVersionsResponse,
) -> ApiVersionsResponse {
    let apis: SupportedVersions =
        apis.into_iter().map(|api| (api.api_key, api.advertised())).collect();
    ApiVersionsResponse { api_keys: (&apis).into(), ..rest.clone() }
}

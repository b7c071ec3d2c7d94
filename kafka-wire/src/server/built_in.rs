//! Built-in handlers for ApiVersions, SaslHandshake and SaslAuthenticate.

use super::context::Context;
use super::handle::{Answer, Handle, Reply};
use crate::codec::Codec;
use crate::error_code::ErrorCode;
use crate::message::Response;
use crate::messages::{
    ApiVersionsRequest, ApiVersionsResponse, SaslAuthenticateRequest, SaslAuthenticateResponse,
    SaslHandshakeRequest, SaslHandshakeResponse,
};
use crate::requests::check_api_versions;
use crate::version::ApiVersion;

/// The first ApiVersions version that may list a feature with minimum level 0. Older clients reject
/// such features.
const FEATURES_FROM_LEVEL_0: ApiVersion = 4;

#[diagnostic::do_not_recommend]
impl<H: Send + Sync + 'static> Handle<ApiVersionsRequest> for H {
    async fn handle(
        &self,
        request: ApiVersionsRequest,
        context: &Context,
    ) -> Reply<ApiVersionsResponse> {
        let node = &context.session.node;
        let version = context.version();
        check_api_versions(&request, version, node.identity.as_ref())?;

        let mut response = node.api_versions.clone();
        response
            .supported_features
            .retain(|feature| version >= FEATURES_FROM_LEVEL_0 || feature.min_version > 0);
        Ok(Answer::now(response))
    }
}

#[diagnostic::do_not_recommend]
impl<H: Send + Sync + 'static> Handle<SaslHandshakeRequest> for H {
    async fn handle(
        &self,
        _: SaslHandshakeRequest,
        context: &Context,
    ) -> Reply<SaslHandshakeResponse> {
        exchange(context).await
    }
}

#[diagnostic::do_not_recommend]
impl<H: Send + Sync + 'static> Handle<SaslAuthenticateRequest> for H {
    async fn handle(
        &self,
        _: SaslAuthenticateRequest,
        context: &Context,
    ) -> Reply<SaslAuthenticateResponse> {
        exchange(context).await
    }
}

async fn exchange<R: Response + for<'de> Codec<'de>>(context: &Context) -> Reply<R> {
    let authentication =
        context.session.authentication.as_ref().ok_or(ErrorCode::ILLEGAL_SASL_STATE)?;
    let response = authentication.exchange(&context.frame, context.version()).await;
    Ok(Answer::now(response.ok_or(ErrorCode::ILLEGAL_SASL_STATE)?))
}

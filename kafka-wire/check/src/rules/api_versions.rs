//! ApiVersions.

use super::prelude::*;
use crate::connection::Connection;

rules!(
    /// The response lists ApiVersions itself, with a range that includes the request's version.
    #[api(API_VERSIONS)]
    fn lists_itself(t: &Session) {
        let apis = t.send(api_versions()).ok().get("api_keys");
        apis.find("api_key", ApiKey::API_VERSIONS.0).at_least("max_version", t.version.into());
    }

    /// Each API is listed once, with a range that is not empty.
    #[api(API_VERSIONS)]
    fn each_api_has_one_range(t: &Session) {
        let apis = t.send(api_versions()).ok().get("api_keys");
        for api in apis.elements() {
            apis.find("api_key", api.get("api_key"));
            api.at_least("min_version", 0).at_least("max_version", api.int("min_version"));
        }
    }

    /// All versions of ApiVersions report the same version ranges.
    #[api(API_VERSIONS, "1+")]
    fn ranges_do_not_depend_on_the_version(t: &Session) {
        let oldest = t.send(api_versions().up_to(0)).get("api_keys");
        t.send(api_versions()).ok().get("api_keys").equals_unordered(oldest);
    }

    /// A request in an unknown version gets a version 0 response with UNSUPPORTED_VERSION and the
    /// supported ApiVersions range (KIP-511).
    #[api(API_VERSIONS, "3")]
    fn future_version_is_answered_in_version_0(t: &Session) {
        let response =
            send_future_version(&mut t.connect(&Route::Bootstrap)).error(E::UNSUPPORTED_VERSION);
        let newest = t.target.advertised.get(ApiKey::API_VERSIONS).max();
        response.get("api_keys").find("api_key", ApiKey::API_VERSIONS.0).is("max_version", newest);
    }

    /// After UNSUPPORTED_VERSION, the client can retry on the same connection.
    #[api(API_VERSIONS)]
    fn connection_survives_a_future_version(t: &Session) {
        let mut connection = t.connect(&Route::Bootstrap);
        send_future_version(&mut connection);
        connection.call(&api_versions(), t.version).ok();
    }

    /// A software name with illegal characters gets INVALID_REQUEST (KIP-511).
    #[api(API_VERSIONS, "3+")]
    fn illegal_software_name_is_refused(t: &Session) {
        t.send(api_versions().with("client_software_name", "no spaces!")).error(E::INVALID_REQUEST);
    }

    /// A feature's finalized level is one that the broker supports (KIP-584).
    #[api(API_VERSIONS, "4+")]
    fn finalized_features_are_supported(t: &Session) {
        let response = t.send(api_versions()).ok();
        for feature in response.get("finalized_features").elements() {
            let supported = response.get("supported_features").find("name", feature.get("name"));
            supported.at_least("max_version", feature.int("max_version_level"));
        }
    }
);

/// Sends an ApiVersions request with version 999. The body uses the newest known layout, because a
/// later version would start with the same fields.
fn send_future_version(connection: &mut Connection) -> Field {
    let (mut call, mut frame) =
        connection.frame(&api_versions(), ApiKey::API_VERSIONS.versions().max());
    // The version follows the size and the API's key.
    frame.splice(6..8, 999_i16.to_be_bytes());
    connection.write(&frame);

    call.version = 0;
    connection.finish(call)
}

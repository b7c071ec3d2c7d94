//! Access control. A token authenticates remote clients, and origin headers protect against
//! cross-site request forgery.

use std::net::IpAddr;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use hyper::StatusCode;
use hyper::header::{AUTHORIZATION, HOST, HeaderMap, HeaderName, ORIGIN, REFERER};
use hyper::http::uri::Authority;
use subtle::ConstantTimeEq;

use super::reply::Problem;

const FETCH_SITE: HeaderName = HeaderName::from_static("sec-fetch-site");

pub(super) struct Guard {
    is_loopback: bool,
    /// The hostnames allowed in the `Host` header. Any other name could come from a DNS rebinding
    /// attack.
    names: Vec<String>,
    token: Option<String>,
}

impl Guard {
    /// Creates the guard for a server that listens on `address`. `names` are the hostnames to allow
    /// on a non-loopback address; their ports are ignored.
    pub(super) fn new(
        address: IpAddr,
        names: &[String],
        token: Option<String>,
    ) -> Result<Self, &'static str> {
        let is_loopback = address.is_loopback();
        if token.is_none() && !is_loopback {
            return Err("a non-loopback address needs a token");
        }
        let is_valid =
            |token: &String| !token.is_empty() && token.chars().all(|c| c.is_ascii_graphic());
        if !token.as_ref().is_none_or(is_valid) {
            return Err("the token must be one or more visible ASCII characters");
        }

        let names = names.iter().map(String::as_str).filter(|_| !is_loopback).chain(["localhost"]);
        Ok(Self { is_loopback, names: names.filter_map(host_of).collect(), token })
    }

    pub(super) fn check(&self, headers: &HeaderMap) -> Result<(), Problem> {
        let text =
            |name: HeaderName| headers.get(name).map(|value| value.to_str().unwrap_or_default());
        let forbidden = |text: String| Err(Problem::new(StatusCode::FORBIDDEN, text));

        let host = text(HOST).unwrap_or_default();
        if !host_of(host).is_some_and(|name| self.is_own(&name)) {
            return forbidden(format!("the host {host:?} is foreign; use the server's address"));
        }
        if let Some(origin) =
            text(ORIGIN).filter(|origin| origin.strip_prefix("http://") != Some(host))
        {
            return forbidden(format!("the origin {origin:?} is foreign"));
        }
        // Images and links send no `Origin`. For non-loopback hosts, browsers send only `Referer`.
        let is_own_page = |url: &str| url.starts_with(&format!("http://{host}/"));
        if !matches!(text(FETCH_SITE), None | Some("none" | "same-origin"))
            || !text(REFERER).is_none_or(is_own_page)
        {
            return forbidden(
                "another site has caused this request; enter the URL yourself".into(),
            );
        }

        let Some(token) = &self.token else { return Ok(()) };
        match text(AUTHORIZATION).and_then(token_in) {
            Some(provided) if bool::from(provided.as_bytes().ct_eq(token.as_bytes())) => Ok(()),
            _ => Err(Problem::new(StatusCode::UNAUTHORIZED, "send `Authorization: Bearer TOKEN`")),
        }
    }

    fn is_own(&self, name: &str) -> bool {
        match name.trim_matches(['[', ']']).parse::<IpAddr>() {
            Ok(address) => address.is_loopback() || !self.is_loopback,
            Err(_) => self.names.iter().any(|own_name| own_name == name),
        }
    }
}

/// Returns the host part of `authority`. The port is ignored, because a container's port mapping
/// can change it.
fn host_of(authority: &str) -> Option<String> {
    Some(authority.parse::<Authority>().ok()?.host().to_ascii_lowercase())
}

fn token_in(authorization: &str) -> Option<String> {
    let (scheme, value) = authorization.split_once(' ')?;
    match &*scheme.to_ascii_lowercase() {
        "bearer" => Some(value.into()),
        "basic" => {
            let credentials = String::from_utf8(BASE64_STANDARD.decode(value).ok()?).ok()?;
            Some(credentials.split_once(':')?.1.into())
        }
        _ => None,
    }
}

//! Tests startup on an S3 server that rejects `If-Match`.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use async_trait::async_trait;
use bytes::Bytes;
use http::{Method, Response, StatusCode};
use object_store::ClientOptions;
use object_store::aws::AmazonS3Builder;
use object_store::client::*;
use object_store::path::Path;
use s3_broker::{Options, SlateStore};

/// Responds to the startup probe without any network, and denies the reads that follow it.
#[derive(Debug, Clone)]
struct Server {
    if_match_status: StatusCode,
    has_probe: Arc<AtomicBool>,
}

impl HttpConnector for Server {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(self.clone()))
    }
}

#[async_trait]
impl HttpService for Server {
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let has = |header| request.headers().contains_key(header);
        let status = match *request.method() {
            Method::GET => StatusCode::FORBIDDEN,
            _ if has("if-match") => self.if_match_status,
            _ if has("if-none-match") && self.has_probe.swap(true, Relaxed) => {
                StatusCode::PRECONDITION_FAILED
            }
            _ => StatusCode::OK,
        };
        let body =
            Bytes::from("<DeleteResult><Deleted><Key>probe</Key></Deleted></DeleteResult>").into();
        Ok(Response::builder().status(status).header("etag", "\"1\"").body(body).unwrap())
    }
}

#[tokio::test]
async fn startup_continues_after_a_501_for_if_match_but_not_after_another_error() {
    for (status, expected) in [(501, "403 Forbidden"), (400, "400 Bad Request")] {
        let if_match_status = StatusCode::from_u16(status).unwrap();
        let s3 = AmazonS3Builder::new()
            .with_bucket_name("bucket")
            .with_endpoint("https://127.0.0.1:0")
            .with_access_key_id("key")
            .with_secret_access_key("secret")
            .with_http_connector(Server { if_match_status, has_probe: Arc::default() });
        let opened =
            SlateStore::new(Arc::new(s3.build().unwrap()), Path::default(), Options::default());
        let error = opened.await.unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

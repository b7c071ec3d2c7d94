//! The HTTP client for S3. It limits concurrent requests, and inspects the status codes and headers
//! that `object_store` hides.

use std::sync::{Mutex, Once, PoisonError};
use std::time::{Duration, Instant};

use object_store::client::{
    HttpClient, HttpConnector, HttpError, HttpRequest, HttpResponse, HttpService, ReqwestConnector,
};
use object_store::{ClientConfigKey, ClientOptions};
use reqwest::header::RANGE;
use reqwest::{Method, StatusCode};
use tokio::sync::Semaphore;

use crate::uploads::{PART_BYTES, Uploads, parse_timeout};

/// The maximum number of concurrent range and HEAD requests, since each needs a connection. PUT
/// requests and the lease check are exempt.
const RANGE_READS: usize = 128;
const TIME_BETWEEN_COMPLAINTS: Duration = Duration::from_secs(10);

#[derive(Debug)]
pub struct Connector;

#[derive(Debug)]
struct Client {
    inner: HttpClient,
    range_reads: Semaphore,
    uploads: Uploads,
    last_complaint: Mutex<Option<Instant>>,
    expiry_named: Once,
}

impl HttpConnector for Connector {
    fn connect(&self, options: &ClientOptions) -> object_store::Result<HttpClient> {
        let timeout = options.get_config_value(&ClientConfigKey::Timeout);
        let timeout = timeout.and_then(|text| parse_timeout(&text));
        Ok(HttpClient::new(Client {
            inner: ReqwestConnector::default().connect(options)?,
            range_reads: Semaphore::new(RANGE_READS),
            uploads: Uploads::new(timeout.unwrap_or(Duration::MAX)),
            last_complaint: Mutex::new(None),
            expiry_named: Once::new(),
        }))
    }
}

#[async_trait::async_trait]
impl HttpService for Client {
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let method = request.method().clone();
        let uri = request.uri().clone();
        let mut response = if method == Method::HEAD || request.headers().contains_key(RANGE) {
            let _permit = self.range_reads.acquire().await;
            let (head, body) = self.inner.execute(request).await?.into_parts();
            HttpResponse::from_parts(head, body.bytes().await?.into())
        } else if is_large_table_upload(&request) {
            self.uploads.run(request.body().content_length(), self.inner.execute(request)).await?
        } else {
            self.inner.execute(request).await?
        };

        match response.status() {
            // A 409 asks for a retry. `object_store` would report that the object exists, but it
            // retries a 503.
            StatusCode::CONFLICT if method == Method::PUT => {
                *response.status_mut() = StatusCode::SERVICE_UNAVAILABLE;
            }
            // SlateDB logs a rejected request only after its retries, if at all.
            status @ (StatusCode::BAD_REQUEST
            | StatusCode::UNAUTHORIZED
            | StatusCode::FORBIDDEN)
                if self.should_log_error() =>
            {
                tracing::error!("the bucket rejected {method} {}: {status}", uri.path());
            }
            _ => {}
        }

        if let Some(rule) = response.headers().get("x-amz-expiration") {
            self.expiry_named.call_once(|| {
                tracing::error!(
                    "a lifecycle rule will delete objects that the broker needs ({}); remove it",
                    String::from_utf8_lossy(rule.as_bytes())
                );
            });
        }
        Ok(response)
    }
}

impl Client {
    fn should_log_error(&self) -> bool {
        let mut last = self.last_complaint.lock().unwrap_or_else(PoisonError::into_inner);
        let is_due = last.is_none_or(|last| last.elapsed() >= TIME_BETWEEN_COMPLAINTS);
        if is_due {
            *last = Some(Instant::now());
        }
        is_due
    }
}

/// Whether the request may wait for other uploads. Producers wait for the write-ahead log, so it is
/// exempt, as are the small tables that hold metadata.
fn is_large_table_upload(request: &HttpRequest) -> bool {
    let directory = request.uri().path().rsplit('/').nth(1);
    directory == Some("compacted") && request.body().content_length() >= PART_BYTES / 10
}

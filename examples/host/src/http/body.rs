//! An HTTP response body: either a short string or streamed metrics.

use std::pin::Pin;
use std::task::{Context, Poll, ready};

use hyper::body::{Bytes, Frame, SizeHint};
use tokio::sync::mpsc;

use crate::metrics::Part;

pub(super) enum Body {
    Whole(String),
    Parts(mpsc::Receiver<Part>),
}

impl hyper::body::Body for Body {
    type Data = Bytes;
    type Error = &'static str;

    fn poll_frame(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Self::Error>>> {
        let text = match self.get_mut() {
            Self::Whole(text) if text.is_empty() => return Poll::Ready(None),
            Self::Whole(text) => std::mem::take(text),
            Self::Parts(parts) => match ready!(parts.poll_recv(cx)) {
                Some(Part::Lines(text)) => text,
                Some(Part::End) => return Poll::Ready(None),
                // Aborts the connection, so that the scraper cannot mistake partial output for a
                // full response.
                None => return Poll::Ready(Some(Err("the metrics are incomplete"))),
            },
        };
        Poll::Ready(Some(Ok(Frame::data(text.into()))))
    }

    fn size_hint(&self) -> SizeHint {
        match self {
            Self::Whole(text) => SizeHint::with_exact(text.len() as u64),
            Self::Parts(_) => SizeHint::new(),
        }
    }
}

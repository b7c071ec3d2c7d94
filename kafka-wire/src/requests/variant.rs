//! Traits for the contents of a request enum's variant: either a request or another request enum.

use super::included::NAMELESS;
use super::{Received, RequestApi, RequestCodec, RequestError, Responder};
use crate::api_key::ApiKey;
use crate::codec::Reader;
use crate::error::EncodeError;
use crate::frame::RequestFrame;
use crate::header::RequestHeader;
use crate::message::KafkaMessage;
use crate::schema::MessageSchema;

/// The contents of a request enum's variant: a request or a nested request enum. The derive
/// implements it.
// Generated code accesses a variant's type only through this trait, so that rustc reports a wrong
// type only once.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a request; remove the variant, or make your struct a request: derive `KafkaMessage` (in place of `Default`) with `#[kafka(request, …)]`. If the type is an alias for a `Box`, use `Box<…>` directly",
    label = "not a request"
)]
pub trait Variant<'de>: Sized {
    /// The APIs of an included enum. Empty if this type is a single request.
    const INCLUDED: &'static [RequestApi];

    /// Either `Single` for a request, or `Included` for a request enum. Other traits are
    /// implemented on this marker type, because separate blanket impls for requests and for enums
    /// would overlap.
    #[doc(hidden)]
    type Kind;

    /// The schemas of a request and of its response.
    #[doc(hidden)]
    const SCHEMAS: (&'static MessageSchema, &'static MessageSchema) = (NAMELESS, NAMELESS);

    /// The position of this key among the variant's APIs.
    #[doc(hidden)]
    fn position(api_key: ApiKey) -> Option<usize>;

    /// Decodes the request body and wraps it with `variant`. Building the enum here avoids moving a
    /// large request.
    #[doc(hidden)]
    fn read_variant<R>(
        header: RequestHeader,
        reader: &mut Reader<'de>,
        variant: impl FnOnce(Self) -> R,
    ) -> Result<Received<R>, RequestError>;

    /// Encodes `header` and the request as a frame. Returns `None` for a variant marked
    /// `#[expect(dead_code)]`. This has no `self` receiver, to avoid clashing with a user's method.
    #[doc(hidden)]
    fn write_variant(_: &Self, _: RequestHeader) -> Option<Result<RequestFrame, EncodeError>> {
        None
    }
}

/// The kind of a variant that holds a request.
#[derive(Debug)]
pub enum Single {}

#[diagnostic::do_not_recommend]
impl<'de, M: RequestCodec<'de>> Variant<'de> for M {
    const INCLUDED: &'static [RequestApi] = &[];
    type Kind = Single;
    const SCHEMAS: (&'static MessageSchema, &'static MessageSchema) =
        (M::SCHEMA, <M::Response as KafkaMessage>::SCHEMA);

    #[inline(always)]
    fn position(api_key: ApiKey) -> Option<usize> {
        if api_key.0 == M::API_KEY.0 { Some(0) } else { None }
    }

    #[inline(always)]
    fn read_variant<R>(
        header: RequestHeader,
        reader: &mut Reader<'de>,
        variant: impl FnOnce(Self) -> R,
    ) -> Result<Received<R>, RequestError> {
        let responder = Responder::new(M::API_KEY, &header, reader);
        match M::read(reader, header.request_api_version) {
            Ok(message) => Ok(Received {
                header,
                request: variant(message),
                responder,
                trailing_bytes: reader.remaining(),
            }),
            Err(error) => Err(RequestError::broken(error, Some(header))),
        }
    }

    #[inline]
    fn write_variant(
        request: &Self,
        header: RequestHeader,
    ) -> Option<Result<RequestFrame, EncodeError>> {
        Some(RequestFrame::of(RequestHeader { request_api_key: M::API_KEY, ..header }, request))
    }
}

/// Calls a [`Visitor`] with the type held by each variant of a request enum; `Box<T>` is visited as
/// `T`. The derive implements this for every visitor that accepts all of those types.
pub trait VisitVariants<V> {
    /// Visits the types in the order of the variants. A [fallback](FallbackVisitor) comes last.
    fn visit_variants(visitor: &mut V);
}

/// A visitor for the type `T`. See [`VisitVariants`].
pub trait Visitor<T> {
    /// Called for the variant that holds a `T`.
    fn visit(&mut self);

    /// Called instead of [`visit`](Self::visit) for a variant with `#[kafka(replaces)]`. The
    /// replaced request is not removed from the included enum, so visiting that enum's variants
    /// still finds it.
    fn visit_replacing(&mut self) {
        self.visit();
    }
}

/// A [`Visitor`] that also accepts an enum with a fallback.
#[diagnostic::on_unimplemented(
    message = "a server handles only the requests that its enum lists; remove the variant with `#[kafka(fallback)]`",
    label = "has a fallback"
)]
pub trait FallbackVisitor {
    /// Called for the fallback.
    fn visit(&mut self);
}

//! What a variant of an enum of requests can hold: a request, or another enum.

use super::{Included, Received, RequestApi, RequestCodec, RequestError, Requests};
use crate::api_key::ApiKey;
use crate::codec::Reader;
use crate::header::RequestHeader;
use crate::schema::{MessageKind, MessageSchema, StructSchema};
use crate::version::VersionRange;

/// The schemas of a request and of its response.
type Schemas = (&'static MessageSchema, &'static MessageSchema);

/// A request, or an enum of requests that another enum includes. The derive implements it.
// The expansion reaches a variant's type only through this trait, so that rustc reports a wrong type once.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a request; remove the variant, or, if that is a struct of yours and meant as one, derive `KafkaMessage` (in place of `Default`) with `#[kafka(request, …)]` (if an alias hides a `Box`, spell it out instead)",
    label = "not a request"
)]
pub trait Variant<'de>: Sized {
    /// The APIs of an enum; empty for a request.
    const INCLUDED: &'static [RequestApi] = Self::Kind::INCLUDED;

    /// [`Single`] or [`Included`]. Blanket impls for requests and for enums would overlap, and impls
    /// for these two types do not.
    #[doc(hidden)]
    type Kind: Kind<'de, Self>;

    #[doc(hidden)]
    const SCHEMAS: Schemas = Self::Kind::SCHEMAS;

    /// The position of this key among the variant's APIs.
    #[doc(hidden)]
    #[inline(always)]
    fn position(api_key: ApiKey) -> Option<usize> {
        Self::Kind::position(api_key)
    }

    /// Decodes the message that `header` announces.
    #[doc(hidden)]
    #[inline(always)]
    fn read_variant<R>(
        header: RequestHeader,
        reader: &mut Reader<'de>,
        variant: impl FnOnce(Self) -> R,
    ) -> Result<Received<R>, RequestError> {
        Self::Kind::read_variant(header, reader, variant)
    }
}

#[diagnostic::do_not_recommend]
impl<'de, M: RequestCodec<'de>> Variant<'de> for M {
    type Kind = Single;
}

/// Calls a [`Visitor`] with the type in each variant of an enum of requests, without a `Box` around
/// it. The derive implements it for every visitor that accepts all of these types.
pub trait VisitVariants<V> {
    /// Visits the types in the order of the variants. A [fallback](FallbackVisitor) comes last.
    fn visit_variants(visitor: &mut V);
}

/// Does something for the type `T`. See [`VisitVariants`].
pub trait Visitor<T> {
    /// Called for the variant that holds a `T`.
    fn visit(&mut self);
}

/// A [`Visitor`] that also accepts an enum with a fallback.
#[diagnostic::on_unimplemented(
    message = "a server answers only the requests that its enum lists; remove the variant with `#[kafka(fallback)]`",
    label = "has a fallback"
)]
pub trait FallbackVisitor {
    /// Called for the fallback.
    fn visit(&mut self);
}

/// The hidden items of [`Variant`] for a `T` of one kind.
pub trait Kind<'de, T> {
    const INCLUDED: &'static [RequestApi];
    const SCHEMAS: Schemas;

    fn position(api_key: ApiKey) -> Option<usize>;

    fn read_variant<R>(
        header: RequestHeader,
        reader: &mut Reader<'de>,
        variant: impl FnOnce(T) -> R,
    ) -> Result<Received<R>, RequestError>;
}

/// The kind of a request.
#[derive(Debug)]
pub enum Single {}

impl<'de, M: RequestCodec<'de>> Kind<'de, M> for Single {
    const INCLUDED: &'static [RequestApi] = &[];
    const SCHEMAS: Schemas = M::SCHEMAS;

    #[inline(always)]
    fn position(api_key: ApiKey) -> Option<usize> {
        if api_key.0 == M::API_KEY.0 { Some(0) } else { None }
    }

    #[inline(always)]
    fn read_variant<R>(
        header: RequestHeader,
        reader: &mut Reader<'de>,
        variant: impl FnOnce(M) -> R,
    ) -> Result<Received<R>, RequestError> {
        M::read_variant(header, reader, variant)
    }
}

/// The checks of a variant's own API skip a message without a name.
pub(super) const NAMELESS: &MessageSchema =
    &MessageSchema::new(MessageKind::Data, VersionRange::NONE, StructSchema::EMPTY);

impl<'de, E: Requests<'de>> Kind<'de, E> for Included {
    const INCLUDED: &'static [RequestApi] = E::APIS;
    const SCHEMAS: Schemas = (NAMELESS, NAMELESS);

    #[inline]
    fn position(api_key: ApiKey) -> Option<usize> {
        E::position(api_key)
    }

    #[inline]
    fn read_variant<R>(
        header: RequestHeader,
        reader: &mut Reader<'de>,
        variant: impl FnOnce(E) -> R,
    ) -> Result<Received<R>, RequestError> {
        let Received { header, request, responder, trailing_bytes } =
            E::read_variant(header, reader)?;
        Ok(Received { header, request: variant(request), responder, trailing_bytes })
    }
}

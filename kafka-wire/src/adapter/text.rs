//! Adapters for values that are strings on the wire.

use alloc::boxed::Box;
use alloc::rc::Rc;
use alloc::string::ToString;
use alloc::sync::Arc;
use core::fmt::Display;
use core::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, SocketAddrV4, SocketAddrV6};
use core::str::FromStr;

use super::{Adapter, Specialized};
use crate::codec::{AdapterMethods, KafkaString};
use crate::error::Rejection;

const NOT_VALID: &str = "text is not valid for the field's type";

/// The [`Adapter`] for the standard library's addresses and strings: [`IpAddr`], [`SocketAddr`],
/// their V4 and V6 forms, `Arc<str>`, `Rc<str>` and `Box<str>`. For your own types, use [`Parsed`].
///
/// The placeholder of an address is the unspecified one, such as `0.0.0.0`.
#[derive(Debug)]
pub struct AsString;

macro_rules! addresses {
    ($($address:ty: $what:literal, $unspecified:expr;)+) => {$(
        #[diagnostic::do_not_recommend]
        impl Adapter<$address> for AsString {
            type Wire = KafkaString;

            fn to_wire(address: &$address) -> Result<KafkaString, &'static str> {
                Ok(address.to_string().into())
            }

            fn from_wire(text: KafkaString) -> Result<$address, &'static str> {
                text.parse().map_err(|_| concat!("text is not ", $what))
            }

            fn placeholder() -> $address {
                $unspecified
            }
        }
    )+};
}

addresses! {
    IpAddr: "an IP address", Ipv4Addr::UNSPECIFIED.into();
    Ipv4Addr: "an IPv4 address", Ipv4Addr::UNSPECIFIED;
    Ipv6Addr: "an IPv6 address", Ipv6Addr::UNSPECIFIED;
    SocketAddr: "an IP address with a port", (Ipv4Addr::UNSPECIFIED, 0).into();
    SocketAddrV4: "an IPv4 address with a port", SocketAddrV4::new(Ipv4Addr::UNSPECIFIED, 0);
    SocketAddrV6: "an IPv6 address with a port", SocketAddrV6::new(Ipv6Addr::UNSPECIFIED, 0, 0, 0);
}

macro_rules! strings {
    ($($string:ty)+) => {$(
        #[diagnostic::do_not_recommend]
        impl Adapter<$string> for AsString {
            type Wire = KafkaString;

            fn to_wire(text: &$string) -> Result<KafkaString, &'static str> {
                Ok(text.to_string().into())
            }

            fn from_wire(text: KafkaString) -> Result<$string, &'static str> {
                Ok(text.as_str().into())
            }

            fn placeholder() -> $string {
                "".into()
            }

            /// Includes two reference counts.
            fn memory(text: &KafkaString) -> usize {
                text.len() + 2 * size_of::<usize>()
            }
        }
    )+};
}

strings! { Arc<str> Rc<str> Box<str> }

/// The [`Adapter`] for a type that is a string on the wire, through its [`Display`] and [`FromStr`].
/// The type's `Default` is the placeholder. If the parse error implements `Display`, the field's
/// error includes that text.
#[derive(Debug)]
pub struct Parsed;

impl<T: Display + FromStr + Default> Adapter<T> for Parsed {
    type Wire = KafkaString;

    fn to_wire(value: &T) -> Result<KafkaString, &'static str> {
        Ok(value.to_string().into())
    }

    fn from_wire(text: KafkaString) -> Result<T, &'static str> {
        text.parse().map_err(|_| NOT_VALID)
    }

    fn placeholder() -> T {
        T::default()
    }

    /// Assumes that the value keeps a copy of the text.
    fn memory(text: &KafkaString) -> usize {
        text.len()
    }
}

impl<T: Display + FromStr<Err: Display> + Default> Specialized<'_, T> for Parsed {
    const SPECIALIZED: AdapterMethods<T, KafkaString> = AdapterMethods {
        from_wire: |text| text.parse().map_err(|reason| Rejection::because(NOT_VALID, &reason)),
        ..Self::METHODS
    };
}

//! The client addresses that an ACL applies to.

use std::net::IpAddr;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Hosts {
    All,
    /// A CIDR range: an address and a prefix length.
    Range(IpAddr, u32),
    /// A hostname. Kafka stores hostnames but never resolves them, so this matches no client.
    Nobody,
}

impl Hosts {
    /// Parses `*`, an IP address, a CIDR range such as `10.0.0.0/8`, or a hostname. Returns `None`
    /// for input that Kafka rejects.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let Some((first, bits)) = text.split_once('/') else {
            return match text {
                "" => None,
                "*" => Some(Self::All),
                _ => Some(
                    text.parse()
                        .map_or(Self::Nobody, |address| Self::Range(address, width(address))),
                ),
            };
        };

        let first = first.parse().ok()?;
        let is_number = bits.bytes().all(|byte| byte.is_ascii_digit());
        let bits = bits.parse().ok().filter(|bits| is_number && *bits <= width(first))?;
        Some(Self::Range(first, bits))
    }

    pub(super) fn contains(self, address: IpAddr) -> bool {
        match (self, address) {
            (Self::All, _) => true,
            (Self::Range(IpAddr::V4(first), bits), IpAddr::V4(address)) => {
                (first.to_bits() ^ address.to_bits()).leading_zeros() >= bits
            }
            (Self::Range(IpAddr::V6(first), bits), IpAddr::V6(address)) => {
                (first.to_bits() ^ address.to_bits()).leading_zeros() >= bits
            }
            _ => false,
        }
    }
}

fn width(address: IpAddr) -> u32 {
    if address.is_ipv4() { 32 } else { 128 }
}

//! Parses the headers of packets.

use std::fmt;
use std::net::{IpAddr, SocketAddr};

use etherparse::{EtherType, IpNumber, LaxNetSlice, LaxSlicedPacket, TransportSlice};

/// Maximum nesting of link and tunnel headers around a segment.
const DEEPEST: usize = 4;
/// VXLAN's UDP ports: the IANA port and the Linux default.
const VXLAN: [u16; 2] = [4789, 8472];

/// A pcap link-layer type (`LINKTYPE_*`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Link(pub(crate) u16);

/// The supported link-layer headers.
#[derive(Debug, Clone, Copy)]
enum Header {
    Ethernet,
    Ip,
    /// A four-byte protocol family, as on the loopback interface of BSD and macOS.
    Loopback,
    /// The Linux cooked header, which `tcpdump -i any` writes. Holds the offset of the protocol
    /// field and the length of the header.
    Cooked(usize, usize),
    /// The header of `tcpdump -i any` on macOS.
    Pktap,
    Nflog,
}

impl Link {
    const ETHERNET: Self = Self(1);
    pub(crate) const IP: Self = Self(101);

    fn header(self) -> Option<Header> {
        Some(match self.0 {
            0 | 108 => Header::Loopback,
            1 => Header::Ethernet,
            12 | 14 | 101 | 228 | 229 => Header::Ip,
            113 => Header::Cooked(14, 16),
            276 => Header::Cooked(0, 20),
            149 | 258 => Header::Pktap,
            239 => Header::Nflog,
            _ => return None,
        })
    }

    pub(crate) fn is_read(self) -> bool {
        self.header().is_some()
    }

    /// Detects the link type of a hex-dumped packet by trying each type until one yields a TCP
    /// segment.
    pub(crate) fn of_dump(bytes: &[u8]) -> Option<Self> {
        let links = [1, 101, 113, 276, 258, 239].map(Self).into_iter();
        let is_loopback = matches!(bytes, [2 | 24 | 28 | 30, 0, 0, 0, ..] | [0, 0, 0, 2, ..]);
        links
            .chain(is_loopback.then_some(Self(0)))
            .find(|link| Segment::read(*link, bytes).is_some())
    }
}

impl fmt::Display for Link {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = match self.0 {
            9 | 50 | 51 => " (PPP)",
            10 => " (FDDI)",
            104 => " (Cisco HDLC)",
            105 => " (IEEE 802.11)",
            127 => " (IEEE 802.11 with radiotap)",
            147..=162 => " (private use)",
            189 | 220 | 249 => " (USB)",
            192 => " (PPI)",
            197 => " (ERF)",
            242 => " (IP over InfiniBand)",
            252 => " (Wireshark's exported PDUs)",
            253 => " (netlink)",
            _ => "",
        };
        write!(f, "link type {}{name}", self.0)
    }
}

/// A TCP segment.
#[derive(Debug, Clone)]
pub(crate) struct Segment<'a> {
    pub(super) from: SocketAddr,
    pub(super) to: SocketAddr,
    pub(super) sequence: u32,
    pub(super) syn: bool,
    pub(super) ack: bool,
    pub(super) fin: bool,
    pub(super) rst: bool,
    pub(super) bytes: &'a [u8],
    /// The number of payload bytes that are missing after `bytes`, because the capture truncated
    /// the packet.
    pub(super) lost: usize,
    /// Whether the captured length equals the length in the IP header. With TCP offload, the header
    /// may report a length of zero.
    pub(crate) is_whole: bool,
}

impl<'a> Segment<'a> {
    /// Parses a packet; `None` if it is not TCP, or if its headers are incomplete.
    pub(crate) fn read(mut link: Link, mut bytes: &'a [u8]) -> Option<Self> {
        for _ in 0..DEEPEST {
            let packet = match link.header()? {
                Header::Ethernet => LaxSlicedPacket::from_ethernet(bytes).ok()?,
                Header::Ip => LaxSlicedPacket::from_ip(bytes).ok()?,
                Header::Loopback => LaxSlicedPacket::from_ip(bytes.get(4..)?).ok()?,
                Header::Nflog => LaxSlicedPacket::from_ip(nflog(bytes)?).ok()?,
                Header::Cooked(at, length) => {
                    let protocol = u16::from_be_bytes(*bytes.get(at..)?.first_chunk()?);
                    LaxSlicedPacket::from_ether_type(EtherType(protocol), bytes.get(length..)?)
                }
                Header::Pktap => {
                    let int16 =
                        |at| bytes.get(at..)?.first_chunk().copied().map(u16::from_le_bytes);
                    (link, bytes) = (Link(int16(8)?), bytes.get(usize::from(int16(0)?)..)?);
                    continue;
                }
            };
            let payload = packet.ip_payload()?;
            (link, bytes) = match (&packet.transport, payload.ip_number) {
                (Some(TransportSlice::Udp(udp)), _) if VXLAN.contains(&udp.destination_port()) => {
                    (Link::ETHERNET, udp.payload().get(8..)?)
                }
                (_, IpNumber::IPV4 | IpNumber::IPV6) => (Link::IP, payload.payload),
                _ => return Self::of(&packet),
            };
        }
        None
    }

    fn of(packet: &LaxSlicedPacket<'a>) -> Option<Self> {
        let Some(TransportSlice::Tcp(tcp)) = &packet.transport else { return None };
        let (from, to, start, length): (IpAddr, IpAddr, _, _) = match packet.net.as_ref()? {
            LaxNetSlice::Ipv4(ip) => {
                let ip = ip.header();
                let start = ip.slice().as_ptr();
                let length = ip.total_len();
                (ip.source_addr().into(), ip.destination_addr().into(), start, length)
            }
            LaxNetSlice::Ipv6(ip) => {
                let ip = ip.header();
                let start = ip.slice().as_ptr_range().end;
                let length = ip.payload_length();
                (ip.source_addr().into(), ip.destination_addr().into(), start, length)
            }
            _ => return None,
        };
        let captured = tcp.payload().as_ptr_range().end.addr() - start.addr();
        Some(Self {
            from: SocketAddr::new(from, tcp.source_port()),
            to: SocketAddr::new(to, tcp.destination_port()),
            sequence: tcp.sequence_number(),
            syn: tcp.syn(),
            ack: tcp.ack(),
            fin: tcp.fin(),
            rst: tcp.rst(),
            bytes: tcp.payload(),
            lost: usize::from(length).saturating_sub(captured),
            is_whole: usize::from(length) == captured,
        })
    }
}

/// Finds the IP packet among the attributes of an NFLOG header.
fn nflog(bytes: &[u8]) -> Option<&[u8]> {
    const PAYLOAD: u16 = 9;
    let [2 | 7 | 10, 0, _, _, rest @ ..] = bytes else { return None };
    let mut rest = rest;
    // Attributes use the capturing machine's byte order. Infer it from the first attribute's type,
    // whose high byte is zero.
    let number = if rest.get(2) == Some(&0) { u16::from_be_bytes } else { u16::from_le_bytes };
    loop {
        let (&[a, b, c, d], value) = rest.split_first_chunk()?;
        if number([c, d]) == PAYLOAD {
            return Some(value);
        }
        rest = rest.get(usize::from(number([a, b])).max(4).next_multiple_of(4)..)?;
    }
}

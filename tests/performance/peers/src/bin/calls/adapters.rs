//! Fields with adapters, against the same conversions applied to a struct without them.

use std::collections::BTreeMap;
use std::hint::black_box;
use std::net::IpAddr;
use std::time::Duration;

use ours::{AsMap, AsString, Each, KafkaMessage, KafkaString, Millis};

use peers::row::{Input, Row, SCALES};

const PARTS: &str = "manual conversion";

#[derive(KafkaMessage)]
#[kafka(crate = ours, data, versions = "0", flexible = "0+")]
struct Cluster {
    nodes: Vec<Node>,
    #[kafka(with = AsMap<Limit>)]
    limits: BTreeMap<KafkaString, i64>,
}

#[derive(KafkaMessage)]
#[kafka(crate = ours)]
struct Node {
    #[kafka(with = AsString)]
    address: IpAddr,
    #[kafka(with = Each<Millis>)]
    pauses: Vec<Duration>,
    #[kafka(tagged = 0, with = AsString)]
    gateway: IpAddr,
}

#[derive(KafkaMessage)]
#[kafka(crate = ours, map_entry)]
struct Limit {
    name: KafkaString,
    value: i64,
}

#[derive(KafkaMessage)]
#[kafka(crate = ours, data, versions = "0", flexible = "0+")]
struct PlainCluster {
    nodes: Vec<PlainNode>,
    limits: Vec<Limit>,
}

#[derive(KafkaMessage)]
#[kafka(crate = ours)]
struct PlainNode {
    address: KafkaString,
    pauses: Vec<i32>,
    #[kafka(tagged = 0)]
    gateway: KafkaString,
}

fn to_plain(cluster: &Cluster) -> PlainCluster {
    let node = |node: &Node| PlainNode {
        address: node.address.to_string().into(),
        pauses: node.pauses.iter().map(|pause| pause.as_millis().try_into().unwrap()).collect(),
        gateway: node.gateway.to_string().into(),
    };
    PlainCluster {
        nodes: cluster.nodes.iter().map(node).collect(),
        limits: cluster.limits.iter().map(|(name, value)| (name.clone(), *value).into()).collect(),
    }
}

fn from_plain(plain: PlainCluster) -> Cluster {
    let pause = |millis: i32| Duration::from_millis(millis.try_into().unwrap());
    let node = |node: PlainNode| Node {
        address: node.address.parse().unwrap(),
        pauses: node.pauses.into_iter().map(pause).collect(),
        gateway: node.gateway.parse().unwrap(),
    };
    Cluster {
        nodes: plain.nodes.into_iter().map(node).collect(),
        limits: plain.limits.into_iter().map(Into::into).collect(),
    }
}

fn cluster(nodes: usize) -> Cluster {
    let node = |number: usize| Node {
        address: [10, 4, (number / 256) as u8, number as u8].into(),
        pauses: [100, 500, 2500].map(Duration::from_millis).into(),
        gateway: [10, 4, 0, 1].into(),
    };
    let limit = |number| (format!("tenant-{number}").into(), 1 << 20);
    Cluster { nodes: (0..nodes).map(node).collect(), limits: (0..nodes).map(limit).collect() }
}

pub fn time() {
    for scale in SCALES {
        let cluster = cluster(scale);
        let bytes = cluster.to_bytes(0).unwrap();
        assert_eq!(to_plain(&cluster).to_bytes(0).unwrap(), bytes);
        let input = Input { name: "addresses, durations and a map", scale, bytes: bytes.len() };

        Row::new("adapters, encode", input, || black_box(&cluster).to_bytes(0).unwrap())
            .against(PARTS, || to_plain(black_box(&cluster)).to_bytes(0).unwrap())
            .print();
        Row::new("adapters, decode", input, || Cluster::from_bytes(black_box(&bytes), 0).unwrap())
            .against(PARTS, || from_plain(PlainCluster::from_bytes(black_box(&bytes), 0).unwrap()))
            .print();
    }
}

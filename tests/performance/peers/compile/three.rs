//! Decodes and encodes Produce, Fetch and Metadata: three request|response KEY VERSION

include!(concat!(env!("CARGO_MANIFEST_DIR"), "/src/again.rs"));
include!("main.rs");

main! {
    0 ProduceRequest ProduceResponse
    1 FetchRequest FetchResponse
    3 MetadataRequest MetadataResponse
}

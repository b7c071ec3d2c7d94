//! Decodes and encodes the APIs of a producer and a consumer: client request|response KEY VERSION

include!(concat!(env!("CARGO_MANIFEST_DIR"), "/src/again.rs"));
include!("main.rs");

main! {
    0 ProduceRequest ProduceResponse
    1 FetchRequest FetchResponse
    2 ListOffsetsRequest ListOffsetsResponse
    3 MetadataRequest MetadataResponse
    8 OffsetCommitRequest OffsetCommitResponse
    9 OffsetFetchRequest OffsetFetchResponse
    10 FindCoordinatorRequest FindCoordinatorResponse
    11 JoinGroupRequest JoinGroupResponse
    12 HeartbeatRequest HeartbeatResponse
    13 LeaveGroupRequest LeaveGroupResponse
    14 SyncGroupRequest SyncGroupResponse
    17 SaslHandshakeRequest SaslHandshakeResponse
    18 ApiVersionsRequest ApiVersionsResponse
    22 InitProducerIdRequest InitProducerIdResponse
    23 OffsetForLeaderEpochRequest OffsetForLeaderEpochResponse
    24 AddPartitionsToTxnRequest AddPartitionsToTxnResponse
    25 AddOffsetsToTxnRequest AddOffsetsToTxnResponse
    26 EndTxnRequest EndTxnResponse
    28 TxnOffsetCommitRequest TxnOffsetCommitResponse
    36 SaslAuthenticateRequest SaslAuthenticateResponse
    68 ConsumerGroupHeartbeatRequest ConsumerGroupHeartbeatResponse
}

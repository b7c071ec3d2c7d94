//! Enums of requests.
#![allow(nonstandard_style, unused)]

mod borrowed_request {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochRequest;
    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request<'a> {
        EndQuorumEpoch(&'a EndQuorumEpochRequest),
    }
}

mod request_in_cow {
    use std::borrow::Cow;

    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::FetchRequest;

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request<'a> {
        Fetch(Cow<'a, FetchRequest>),
    }
}

mod enum_of_responses {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::{FetchResponse, VoteResponse};

    #[derive(KafkaMessage)]
    #[kafka(responses)]
    pub enum Response {
        Vote(VoteResponse),
        Fetch(Box<FetchResponse>),
    }

    #[derive(KafkaMessage)]
    pub enum Answer {
        Vote(VoteResponse),
        Fetch(Box<FetchResponse>),
    }
}

mod many_errors_in_one_enum {
    use bytes::Bytes;
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochRequest;
    use kafka_wire::requests::Requests;

    #[derive(Debug, KafkaMessage)]
    #[kafka(requests = true, api_key = 3)]
    pub enum Request {
        #[kafka(versions = "1-0")]
        EndQuorumEpoch(EndQuorumEpochRequest),
        #[kafka(tagged = 0)]
        Vote,
        Fetch(String),
        #[kafka(fallback, versions = "0+")]
        Other(#[kafka(default = 1)] Bytes),
    }

    fn main() {
        let frame = Bytes::from_static(b"\0\0\0\0");
        let received = Request::from_frame(&frame).unwrap();
        match received.request {
            Request::EndQuorumEpoch(request) => drop(received.responder.for_request(&request)),
            other => println!("{other:?} {:?}", Request::APIS),
        }
    }
}

mod fallback_without_field {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochRequest;
    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        EndQuorumEpoch(EndQuorumEpochRequest),
        #[kafka(fallback)]
        Other,
    }
}

mod wrong_fallback_type {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochRequest;
    use bytes::Bytes;

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        EndQuorumEpoch(EndQuorumEpochRequest),
        #[kafka(fallback)]
        Other(Bytes),
    }
}

mod fallback_on_a_request {
    #[allow(unused_imports)]
    use kafka_wire::frame::RequestFrame;
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::FetchRequest;

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        #[kafka(fallback)]
        Fetch(FetchRequest),
        #[kafka(fallback)]
        Other { frame: RequestFrame },
    }
}

mod fallback_that_borrows {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::FetchRequest;

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request<'a> {
        Fetch(FetchRequest),
        #[kafka(fallback)]
        Other(&'a [u8]),
    }

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Twice {
        Fetch(FetchRequest),
        #[kafka(fallback)]
        Other(Vec<u8>),
        #[kafka(fallback)]
        More,
    }
}

mod malformed_fallback_with_path_qualified_type {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::FetchRequest;

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum TwoFields {
        Fetch(FetchRequest),
        #[kafka(fallback)]
        Other(kafka_wire::frame::RequestFrame, i32),
    }

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Named {
        Fetch(FetchRequest),
        #[kafka(fallback)]
        Other { frame: kafka_wire::frame::RequestFrame },
    }

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Boxed {
        Fetch(FetchRequest),
        #[kafka(fallback)]
        Other(Box<kafka_wire::frame::RequestFrame>),
    }

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum OfAnother {
        Fetch(FetchRequest),
        #[kafka(fallback)]
        Other(kafka_wire::frame::ResponseFrame),
    }
}

mod integer_catch_all_without_fallback_attribute {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::FetchRequest;

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        Fetch(FetchRequest),
        Unknown(i16),
    }
}

mod frame_variant_without_fallback_attribute {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochRequest;
    use kafka_wire::frame::RequestFrame;

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        EndQuorumEpoch(EndQuorumEpochRequest),
        Other(RequestFrame),
    }
}

mod variant_with_extra_header_field {
    use kafka_wire::messages::{FetchRequest, HeartbeatRequest};
    use kafka_wire::{KafkaMessage, RequestHeader};

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        Fetch(RequestHeader, FetchRequest),
        Heartbeat(RequestHeader, HeartbeatRequest),
    }
}

mod invalid_attributes_on_variant {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochRequest;
    #[derive(KafkaMessage)]
    #[kafka(requests, versions = "0-1")]
    pub enum Request {
        #[kafka(api_key = 54, version = "0", colour = 3)]
        EndQuorumEpoch(#[kafka(nullable)] EndQuorumEpochRequest),
    }
}

mod requests_attribute_with_value {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochRequest;
    #[derive(KafkaMessage)]
    #[kafka(requests = "0-1")]
    pub enum Request {
        EndQuorumEpoch(EndQuorumEpochRequest),
    }
}

mod request_instead_of_requests_attribute {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochRequest;
    #[derive(KafkaMessage)]
    #[kafka(request)]
    pub enum Request {
        EndQuorumEpoch(EndQuorumEpochRequest),
    }
}

mod misspelled_requests_attribute {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochRequest;
    #[derive(KafkaMessage)]
    #[kafka(reqests)]
    pub enum Request {
        EndQuorumEpoch(EndQuorumEpochRequest),
    }
}

mod named_field_that_borrows {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::FetchRequest;

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request<'a> {
        Fetch { request: &'a FetchRequest },
    }
}

mod no_variant {
    use kafka_wire::KafkaMessage;
    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {}
}

mod integer_instead_of_request {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochRequest;
    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        EndQuorumEpoch(EndQuorumEpochRequest),
        Vote(i32),
    }
}

mod only_unit_variants_with_discriminants {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::{FetchRequest, HeartbeatRequest};

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    #[repr(i16)]
    pub enum Request {
        Fetch = 1,
        Heartbeat = 12,
    }
}

mod requests_attribute_on_struct {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub struct Ledger {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub struct LedgerId(i32);
}

mod requests_attribute_on_integer_enum {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    #[repr(i8)]
    pub enum State {
        Open = 1,
        Closed = 2,
        #[kafka(fallback)]
        Other(i8),
    }
}

mod optional_borrowed_request {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::FetchRequest;

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request<'a> {
        Fetch(Option<&'a FetchRequest>),
    }
}

mod optional_request {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochRequest;
    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        EndQuorumEpoch(Option<EndQuorumEpochRequest>),
    }
}

mod record_variants_without_records_attribute {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::{TopicRecord, UnregisterBrokerRecord};

    #[derive(KafkaMessage)]
    pub enum Record {
        Topic(TopicRecord),
        UnregisterBroker(Box<UnregisterBrokerRecord>),
    }
}

mod request_in_a_variant_with_named_field {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::HeartbeatRequest;

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Served {
        Beat { request: HeartbeatRequest },
    }
}

mod request_in_unsupported_wrapper {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::{
        EndQuorumEpochRequest, LeaveGroupRequest, ListGroupsRequest, MetadataRequest, VoteRequest,
    };

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        Borrowed(&'static EndQuorumEpochRequest),
        Boxed(Box<Box<VoteRequest>>),
        InATuple((MetadataRequest,)),
        InAnArray([LeaveGroupRequest; 2]),
        Fetch(Box<i32>),
        Pair((ListGroupsRequest, i32)),
    }
}

mod response_and_wrapped_requests_as_variants {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::{FetchRequest, FetchResponse, HeartbeatRequest, VoteRequest};

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        Fetched(FetchResponse),
        Fetch(FetchRequest),
        Vote(Box<VoteRequest>),
        MaybeVote(Option<VoteRequest>),
        Beat(&'static HeartbeatRequest),
        Beats(Vec<HeartbeatRequest>),
        Named { vote: VoteRequest },
    }
}

mod response_in_a_variant {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::{FetchResponse, VoteResponse};

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        Vote(VoteResponse),
        Fetch(Box<FetchResponse>),
    }
}

mod request_in_arc {
    use std::sync::Arc;

    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::VoteRequest;

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        Vote(Arc<VoteRequest>),
    }

    #[derive(KafkaMessage)]
    #[kafka(request)]
    pub enum Response {
        Vote(VoteRequest),
    }
}

mod skipped_variant {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::{FetchRequest, VoteRequest};

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        Vote(VoteRequest),
        #[kafka(skip)]
        Fetch(FetchRequest),
    }
}

mod request_with_static_lifetime {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0", flexible = "none", response = PingResponse)]
    pub struct PingRequest<'a> {
        pub name: &'a str,
    }

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0", flexible = "none")]
    pub struct PingResponse {}

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        Ping(PingRequest<'static>),
    }
}

mod text_instead_of_a_request {
    use std::borrow::Cow;
    use std::sync::Arc;

    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::{FetchRequest, ListGroupsRequest as GroupsRequest};
    use kafka_wire::messages::{MetadataRequest as BoxedRequest, VoteRequest as SharedRequest};

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request<'a> {
        Fetch(&'a str),
        Groups(Cow<'a, str>),
        Boxed(Box<str>),
        Shared(Arc<str>),
    }
}

mod two_fallbacks {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochRequest;
    use kafka_wire::frame::RequestFrame;

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        EndQuorumEpoch(EndQuorumEpochRequest),
        #[kafka(fallback)]
        Other(RequestFrame),
        #[kafka(fallback, versions = "1+")]
        Rest(RequestFrame),
    }
}

mod unit_variant_as_catch_all {
    #[allow(unused_imports)]
    use kafka_wire::frame::RequestFrame;
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::HeartbeatRequest;

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        Heartbeat(HeartbeatRequest),
        Unknown,
    }
}

mod variant_with_discriminant {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochRequest;
    #[derive(KafkaMessage)]
    #[kafka(requests)]
    #[repr(i16)]
    pub enum Request {
        EndQuorumEpoch(EndQuorumEpochRequest) = 54,
    }
}

mod variant_with_named_fields {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochRequest;
    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        EndQuorumEpoch { request: EndQuorumEpochRequest },
    }
}

mod variant_with_two_fields {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochRequest;
    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        EndQuorumEpoch(EndQuorumEpochRequest, u32),
    }
}

mod variant_without_a_request {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochRequest;
    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        EndQuorumEpoch(EndQuorumEpochRequest),
        Vote,
    }
}

mod versions_on_field_instead_of_variant {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochRequest;

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        EndQuorumEpoch(#[kafka(versions = "1")] EndQuorumEpochRequest),
    }
}

mod versions_none {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochRequest;
    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        #[kafka(versions = "none")]
        EndQuorumEpoch(EndQuorumEpochRequest),
    }
}

mod versions_on_integer_enum_variant {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum State {
        #[kafka(versions = "0-1")]
        Empty,
        #[kafka(fallback)]
        Other(i8),
    }
}

mod versions_without_quotes {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochRequest;
    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        #[kafka(versions = 0-1)]
        EndQuorumEpoch(EndQuorumEpochRequest),
    }
}

mod missing_requests_attribute_with_integer_fallback {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::VoteRequest;

    #[derive(KafkaMessage)]
    pub enum Request {
        Vote(VoteRequest),
        #[kafka(fallback)]
        Other(i8),
    }
}

mod replaces_attribute_on_fallback {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        #[kafka(fallback, replaces)]
        Other(kafka_wire::frame::RequestFrame),
    }
}

fn main() {}

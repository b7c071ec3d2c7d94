//! Tests that the derive compiles where lints are forbidden, which makes an `#[allow]` an error.

#[forbid(dead_code, unreachable_pub, unused_qualifications)]
mod forbidden {
    use std::time::Duration;

    // Imports make the qualified paths in attributes and generated code unnecessary.
    #[allow(unused_imports)]
    use kafka_wire::{frame::*, requests::*, *};

    const NO_LEADER: i32 = -1;

    #[derive(KafkaMessage)]
    struct BrokerId(i32);

    #[derive(KafkaMessage)]
    #[repr(i8)]
    enum Mode {
        Fast,
        #[kafka(fallback)]
        Other(i8),
    }

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0", flexible = "0+", response = self::Pong, setters)]
    struct PingRequest {
        #[kafka(default = self::NO_LEADER)]
        pub leader: i32,
        #[kafka(with = kafka_wire::Millis)]
        pub(crate) wait: Duration,
        broker: BrokerId,
        mode: Mode,
    }

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0", flexible = "0+")]
    struct Pong;

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    enum Served {
        Ping(PingRequest),
        #[kafka(fallback)]
        Other(RequestFrame),
    }

    #[test]
    fn generated_code_compiles_when_lints_are_forbidden() {
        assert_eq!(PingRequest::default().leader, NO_LEADER);
        assert_eq!(Served::APIS.len(), 1);
    }
}

#[test]
#[deny(unused_qualifications)]
fn an_allow_on_a_field_covers_the_generated_code() {
    #[derive(kafka_wire::KafkaMessage)]
    struct Named {
        #[allow(unused_qualifications)]
        name: std::string::String,
    }

    assert_eq!(Named::default().name, "");
}

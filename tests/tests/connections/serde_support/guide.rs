use kafka_wire::{ErrorCode, KafkaMessage, KafkaString};

#[derive(KafkaMessage, serde::Serialize, serde::Deserialize)]
#[kafka(data, versions = "0", flexible = "0+")]
struct Outcome {
    topic: KafkaString,
    error_code: ErrorCode,
}

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let outcome: Outcome = serde_json::from_str(r#"{"topic": "t", "error_code": 3}"#)?;
    assert_eq!(outcome.to_bytes(0)?, &b"\x02t\0\x03\0"[..]);
    Ok(())
}

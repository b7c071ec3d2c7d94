//! SCRAM (RFC 5802): the four messages of an exchange, on both sides.
//!
//! ```text
//! client first   n,,n=USER,r=CLIENT_NONCE
//! server first   r=NONCE,s=SALT,i=ITERATIONS      NONCE starts with CLIENT_NONCE
//! client final   c=biws,r=NONCE,p=PROOF           biws is "n,," in base64
//! server final   v=SIGNATURE
//! ```

use std::ops::RangeInclusive;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use subtle::{Choice, ConstantTimeEq};

use super::empty::EmptyPasswords;
use super::hash::{ScramHash, random_text};
use super::{ScramCredential, check_identity, wrong_credentials};
use crate::sasl::Rejected;

/// Maximum message size in bytes. It bounds the memory held for an unauthenticated client.
const MESSAGE_LIMIT: usize = 4096;

/// The range of PBKDF2 iteration counts that Kafka allows. Fewer iterations would make a client's
/// proof easy to crack, and more would let a server keep the client busy.
const ITERATIONS: RangeInclusive<u32> = ScramCredential::DEFAULT_ITERATIONS..=16384;

/// Our client's GS2 header: no channel binding and no authorization identity.
const HEADER: &str = "n,,";

/// The parsed SCRAM `client-first-message`.
pub(super) struct ClientFirst<'t> {
    pub(super) user: String,
    header: &'t str,
    /// The message without its header.
    bare: &'t str,
    nonce: &'t str,
}

impl<'t> ClientFirst<'t> {
    pub(super) fn parse(token: &'t [u8]) -> Result<Self, Rejected> {
        let message = text(token)?;
        let mut parts = message.splitn(3, ',');
        // `y` means that the client supports channel binding but thinks that the server does not.
        let (Some("n" | "y"), Some(identity), Some(bare)) =
            (parts.next(), parts.next(), parts.next())
        else {
            return Err(malformed("a header without channel binding"));
        };

        let header = message.strip_suffix(bare).unwrap_or_default();
        let mut attributes = bare.split(',');
        let user = unescape(value(attributes.next(), "n=")?)?;
        let nonce = value(attributes.next(), "r=")?;
        if !nonce.bytes().all(|byte| byte.is_ascii_graphic()) {
            return Err(malformed("a printable nonce"));
        }

        if !identity.is_empty() {
            check_identity(&unescape(value(Some(identity), "a=")?)?, &user)?;
        }
        // Other extensions can be ignored, but this one makes the username a delegation token id
        // (KIP-48).
        if attributes.any(|extension| extension.eq_ignore_ascii_case("tokenauth=true")) {
            return Err(Rejected::new("delegation tokens are not supported"));
        }

        Ok(Self { user, header, bare, nonce })
    }

    /// Builds the `server-first-message` and returns it with the next server state. For an unknown
    /// user (`credential` is `None`), the challenge uses `decoy`, and verification always fails.
    pub(super) fn challenge(
        self,
        hash: ScramHash,
        credential: Option<ScramCredential>,
        decoy: ScramCredential,
    ) -> (String, Challenged) {
        let is_known = Choice::from(u8::from(credential.is_some()));
        let credential = credential.unwrap_or(decoy);

        let nonce = format!("{}{}", self.nonce, random_text());
        let salt = BASE64.encode(credential.salt.expose());
        let message = format!("r={nonce},s={salt},i={}", credential.iterations);

        let state = Challenged {
            hash,
            user: self.user,
            credential,
            is_known,
            binding: BASE64.encode(self.header),
            repeated_nonce: format!("{}{nonce}", self.nonce),
            nonce,
            transcript: format!("{},{message}", self.bare),
        };
        (message, state)
    }
}

/// Server state after sending the challenge: waiting for the client's proof.
pub(super) struct Challenged {
    hash: ScramHash,
    user: String,
    credential: ScramCredential,
    is_known: Choice,
    binding: String,
    nonce: String,
    /// The nonce that librdkafka before 2.6.1 sends: the client nonce followed by the combined
    /// nonce.
    repeated_nonce: String,
    /// The messages exchanged so far. They begin the `AuthMessage` that both sides sign.
    transcript: String,
}

impl Challenged {
    /// Checks the client's final message, and returns the user and the server's final message.
    pub(super) fn verify(
        self,
        token: &[u8],
        empty: &EmptyPasswords,
    ) -> Result<(String, String), Rejected> {
        let (signed, proof) = text(token)?.rsplit_once(',').unwrap_or_default();
        let proof = decode(value(Some(proof), "p=")?)?;
        let mut attributes = signed.split(',');
        if value(attributes.next(), "c=")? != self.binding {
            return Err(malformed(
                "`c=` to match the base64-encoded GS2 header of the client-first message",
            ));
        }
        let nonce = value(attributes.next(), "r=")?;
        if nonce != self.nonce && nonce != self.repeated_nonce {
            return Err(malformed("the server's nonce in `r=`"));
        }

        let transcript = format!("{},{signed}", self.transcript);
        let hash = self.hash;
        let stored_key = self.credential.stored_key.expose();
        let signature = hash.hmac(stored_key, transcript.as_bytes());
        let client_key = xor(&proof, &signature);
        let is_right = hash.digest(&client_key).ct_eq(stored_key) & self.is_known;
        if proof.len() != signature.len()
            || !bool::from(is_right)
            || empty.matches(hash, &self.credential)
        {
            return Err(wrong_credentials(&self.user));
        }

        let signature = hash.hmac(self.credential.server_key.expose(), transcript.as_bytes());
        Ok((self.user, format!("v={}", BASE64.encode(signature))))
    }
}

/// Client state after sending its first message: waiting for the server's challenge.
#[derive(Clone)]
pub(super) struct Started {
    hash: ScramHash,
    bare: String,
    nonce: String,
}

impl Started {
    /// Returns the client's first message, and the state after it.
    pub(super) fn new(hash: ScramHash, user: &str) -> (String, Self) {
        let nonce = random_text();
        let bare = format!("n={},r={nonce}", user.replace('=', "=3D").replace(',', "=2C"));
        (format!("{HEADER}{bare}"), Self { hash, bare, nonce })
    }

    /// Computes the proof for the server's challenge. Returns the `client-final-message` and the
    /// next client state.
    pub(super) fn prove(self, token: &[u8], password: &str) -> Result<(String, Proved), Rejected> {
        let message = text(token)?;
        let mut attributes = message.split(',');
        let nonce = value(attributes.next(), "r=")?;
        if nonce.strip_prefix(&self.nonce).is_none_or(str::is_empty) {
            return Err(malformed("`r=` to be the client nonce followed by a server nonce"));
        }
        let salt = decode(value(attributes.next(), "s=")?)?;
        let iterations = value(attributes.next(), "i=")?.parse().ok();
        let Some(iterations) = iterations.filter(|count| ITERATIONS.contains(count)) else {
            let (min, max) = ITERATIONS.into_inner();
            return Err(malformed(&format!("{min} to {max} iterations")));
        };

        let hash = self.hash;
        let salted = hash.salted_password(password, &salt, iterations);
        let keys = ScramCredential::from_salted_password(hash, &salted, &salt, iterations);

        let signed = format!("c={},r={nonce}", BASE64.encode(HEADER));
        let transcript = format!("{},{message},{signed}", self.bare);
        let sign = |key| hash.hmac(key, transcript.as_bytes());
        let proof = xor(&hash.client_key(&salted), &sign(keys.stored_key.expose()));
        let state = Proved { signature: sign(keys.server_key.expose()) };
        Ok((format!("{signed},p={}", BASE64.encode(proof)), state))
    }
}

/// Client state after sending its proof: waiting for the server's signature.
#[derive(Clone)]
pub(super) struct Proved {
    signature: Vec<u8>,
}

impl Proved {
    /// Checks the server's final message.
    pub(super) fn verify(self, token: &[u8]) -> Result<(), Rejected> {
        let message = text(token)?;
        if let Some(error) = message.strip_prefix("e=") {
            return Err(Rejected::new(format!("the server returned a SCRAM error: {error}")));
        }

        let signature = decode(value(message.split(',').next(), "v=")?)?;
        match signature.ct_eq(&self.signature).into() {
            true => Ok(()),
            false => Err(Rejected::new("invalid SCRAM server signature")),
        }
    }
}

fn text(token: &[u8]) -> Result<&str, Rejected> {
    if token.len() > MESSAGE_LIMIT {
        return Err(malformed(&format!("at most {MESSAGE_LIMIT} bytes")));
    }
    let text = str::from_utf8(token).ok().filter(|text| !text.contains('\0'));
    text.ok_or_else(|| malformed("UTF-8 without NUL"))
}

/// Strips the `key` prefix from an attribute. Fails if the prefix is missing or the value is empty.
fn value<'t>(attribute: Option<&'t str>, key: &str) -> Result<&'t str, Rejected> {
    let value = attribute.and_then(|attribute| attribute.strip_prefix(key));
    value
        .filter(|value| !value.is_empty())
        .ok_or_else(|| malformed(&format!("`{key}` and a value")))
}

fn unescape(name: &str) -> Result<String, Rejected> {
    match name.split('=').skip(1).all(|rest| rest.starts_with("2C") || rest.starts_with("3D")) {
        true => Ok(name.replace("=2C", ",").replace("=3D", "=")),
        false => Err(malformed("every `=` in a username to start the escape `=2C` or `=3D`")),
    }
}

fn decode(base64: &str) -> Result<Vec<u8>, Rejected> {
    BASE64.decode(base64).map_err(|_| malformed("base64"))
}

fn xor(left: &[u8], right: &[u8]) -> Vec<u8> {
    left.iter().zip(right).map(|(left, right)| left ^ right).collect()
}

fn malformed(expected: &str) -> Rejected {
    Rejected::new(format!("malformed SCRAM message; expected {expected}"))
}

//! SCRAM's hash functions (from RustCrypto), nonces and salts.

use hmac::{EagerHash, Hmac, KeyInit, Mac};
use pbkdf2::pbkdf2_hmac_array;
use sha2::{Digest, Sha256, Sha512};

/// The hash function of a SCRAM mechanism.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum ScramHash {
    /// SHA-256, which is mechanism number 1 in Kafka's messages.
    Sha256,
    /// SHA-512, which is mechanism number 2 in Kafka's messages.
    Sha512,
}

impl ScramHash {
    /// Looks up the hash function for the `mechanism` field of AlterUserScramCredentials or
    /// UserScramCredentialRecord. Returns `None` for an unknown value.
    #[must_use]
    pub const fn from_number(number: i8) -> Option<Self> {
        match number {
            1 => Some(Self::Sha256),
            2 => Some(Self::Sha512),
            _ => None,
        }
    }

    /// The value of a `mechanism` field in Kafka's messages.
    #[must_use]
    pub const fn number(self) -> i8 {
        match self {
            Self::Sha256 => 1,
            Self::Sha512 => 2,
        }
    }

    /// Computes the salted password for AlterUserScramCredentials, using PBKDF2 with this hash.
    #[must_use]
    pub fn salted_password(self, password: &str, salt: &[u8], iterations: u32) -> Vec<u8> {
        let password = password.as_bytes();
        match self {
            Self::Sha256 => pbkdf2_hmac_array::<Sha256, 32>(password, salt, iterations).into(),
            Self::Sha512 => pbkdf2_hmac_array::<Sha512, 64>(password, salt, iterations).into(),
        }
    }

    pub(super) fn digest(self, bytes: &[u8]) -> Vec<u8> {
        match self {
            Self::Sha256 => Sha256::digest(bytes).to_vec(),
            Self::Sha512 => Sha512::digest(bytes).to_vec(),
        }
    }

    pub(super) fn hmac(self, key: &[u8], bytes: &[u8]) -> Vec<u8> {
        match self {
            Self::Sha256 => hmac::<Sha256>(key, bytes),
            Self::Sha512 => hmac::<Sha512>(key, bytes),
        }
    }

    pub(super) fn client_key(self, salted_password: &[u8]) -> Vec<u8> {
        self.hmac(salted_password, b"Client Key")
    }
}

fn hmac<H: EagerHash>(key: &[u8], bytes: &[u8]) -> Vec<u8> {
    let mac = Hmac::<H>::new_from_slice(key).expect("HMAC takes keys of any length");
    mac.chain_update(bytes).finalize().into_bytes().to_vec()
}

/// Length of a nonce or salt in base-36 digits: about 129 bits.
const DIGITS: usize = 25;

/// Generates a nonce, salt or secret with the operating system's random number generator.
pub(super) fn random_text() -> String {
    let mut bytes = [0; DIGITS];
    getrandom::fill(&mut bytes).expect("the OS random number generator failed");
    text_of(&bytes)
}

/// Converts random bytes to base-36 digits, the format of Kafka's nonces and salts.
pub(super) fn text_of(random: &[u8]) -> String {
    let digit = |byte: &u8| char::from_digit(u32::from(byte % 36), 36);
    random.iter().take(DIGITS).filter_map(digit).collect()
}

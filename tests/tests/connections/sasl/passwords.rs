//! Tests PLAIN and SCRAM: against each other, against keys from Python's `hashlib`, and against a
//! peer that bends each rule.

use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use hmac::{Hmac, KeyInit, Mac};
use kafka_wire::SecretBytes;
use kafka_wire::messages::UserScramCredentialRecord;
use kafka_wire::sasl::{
    ClientMechanism, Credentials, Login, PasswordMechanism, Passwords, ScramCredential, ScramHash,
    Users,
};
use sha2::{Digest, Sha256};

use super::*;

/// PBKDF2 of `secret` with the salt `pepper` and 4096 iterations.
const SALTED_256: &str = "080ce927c065b5f05223d0f4f9a72ed4e5125cae79d8dda413aabe9e989d1dc2";
const SALTED_512: &str = "f3f94ae74cf24d44c5ce3248b40a2adf20073a83aa23e4c87d12eb0470d01adc\
                          0b7a1d147c99509eac8d9def64f3f2a1892ba1edc79bdd36caca972f36e346ba";
const WRONG: &str = "authentication failed: \"wrong user or password\"";

/// Every user but `nobody` has the password `secret`.
struct Everybody;

impl Credentials for Everybody {
    fn password(&self, user: &str) -> Option<SecretBytes> {
        (user != "nobody").then(|| "secret".into())
    }

    fn scram(&self, user: &str, hash: ScramHash) -> Option<ScramCredential> {
        let salted = if hash == ScramHash::Sha256 { SALTED_256 } else { SALTED_512 };
        let salted = hex::decode(salted).unwrap();
        (user != "nobody")
            .then(|| ScramCredential::from_salted_password(hash, &salted, b"pepper", 4096))
    }

    fn decoy_secret(&self) -> SecretBytes {
        "stored with the users".into()
    }
}

/// A connection to a server, after the handshake.
struct Peer(Server<Passwords>);

impl Peer {
    fn new(passwords: &Passwords, mechanism: PasswordMechanism) -> Self {
        let mut server = Server::new(passwords.clone());
        server.handle_frame(&handshake(mechanism.name(), 0), 0, &mut SendBuffer::new()).unwrap();
        Self(server)
    }

    fn scram() -> Self {
        Self::new(&Passwords::new(Everybody), PasswordMechanism::SCRAM_SHA_256)
    }

    /// The server's token, or its error.
    fn send(&mut self, token: impl AsRef<[u8]>) -> Result<String, String> {
        let mut out = SendBuffer::new();
        let result = self.0.handle_frame(&raw(token.as_ref()), 0, &mut out);
        assert_eq!(self.0.session().is_some(), matches!(result, Ok(ServerEvent::Authenticated)));
        result.map_err(|error| error.to_string())?;
        Ok(String::from_utf8(drain(&mut out)[4..].to_vec()).unwrap())
    }

    /// Runs a whole exchange, and returns the principal.
    fn authenticate(passwords: &Passwords, mut login: Login) -> Result<String, String> {
        let mut peer = Self::new(passwords, login.name().parse().unwrap());
        let mut next = login.step(None).unwrap();
        while let Some(token) = next {
            next = login.step(Some(peer.send(token)?.as_bytes())).unwrap();
        }
        Ok(peer.0.session().unwrap().principal.to_string())
    }

    /// Sends a first message, and returns a final one with a right proof for `start`, in which
    /// `NONCE` stands for the server's nonce.
    fn final_message(&mut self, header: &str, bare: &str, start: &str) -> String {
        let challenge = self.send(format!("{header}{bare}")).unwrap();
        let start = start.replace("NONCE", &challenge.split(',').next().unwrap()[2..]);
        let hmac = |key: &[u8], text: &str| {
            Hmac::<Sha256>::new_from_slice(key).unwrap().chain_update(text).finalize().into_bytes()
        };
        let key = hmac(&hex::decode(SALTED_256).unwrap(), "Client Key");
        let signature = hmac(&Sha256::digest(key), &format!("{bare},{challenge},{start}"));
        let proof: Vec<u8> = key.iter().zip(signature).map(|(a, b)| a ^ b).collect();
        format!("{start},p={}", BASE64.encode(proof))
    }
}

#[test]
fn scram_keys_match_python_hashlib() {
    let credential = Everybody.scram("a", ScramHash::Sha256).unwrap();
    let record = UserScramCredentialRecord {
        stored_key: credential.stored_key,
        server_key: credential.server_key,
        iterations: 4096,
        ..Default::default()
    };
    let ScramCredential { stored_key, server_key, iterations, .. } = (&record).into();
    assert_eq!(
        [hex::encode(stored_key.expose()), hex::encode(server_key.expose())],
        [
            "53ea51002e417cf85fc66db1967b8dbaabae63eacbd2571cebac454bb8f8af63",
            "a5bc8dab912b5e94990a266c9151c4ca0993c3a2cca2edf823eb5288f96217c0"
        ]
    );
    assert_eq!(iterations, 4096);
    assert_eq!(ScramHash::from_number(ScramHash::Sha512.number()), Some(ScramHash::Sha512));
}

#[test]
fn each_mechanism_admits_only_the_right_password() {
    let passwords = Passwords::new(Everybody);
    for mechanism in PasswordMechanism::ALL {
        let authenticate =
            |user, password| Peer::authenticate(&passwords, Login::new(mechanism, user, password));
        assert_eq!(authenticate("a=2C,\u{e9}", "secret").unwrap(), "a=2C,\u{e9}", "{mechanism}");
        assert_eq!(authenticate("alice", "secreT").unwrap_err(), WRONG, "{mechanism}");
        assert_eq!(authenticate("nobody", "secret").unwrap_err(), WRONG, "{mechanism}");
    }
}

#[test]
fn in_memory_users_authenticate_and_debug_hides_passwords() {
    let users = Users::new().with("alice", "hunter2");
    let passwords = Passwords::new(users.clone());
    for mechanism in PasswordMechanism::ALL {
        let login = Login::new(mechanism, "alice", "hunter2");
        assert!(!format!("{login:?} {users:?} {passwords:?}").contains("hunter2"));
        assert_eq!(Peer::authenticate(&passwords, login).unwrap(), "alice");
    }
    assert!(users.password("bob").is_none() && users.scram("bob", ScramHash::Sha256).is_none());
}

#[test]
fn mechanisms_and_session_lifetime_are_configurable() {
    let passwords = Passwords::new(Everybody).with_mechanisms([PasswordMechanism::Plain]);
    assert_eq!(passwords.names(), ["PLAIN"]);
    assert!(passwords.start("SCRAM-SHA-256").is_none());
    assert!("plain".parse::<PasswordMechanism>().is_err());
    for (seconds, end) in [(0, None), (2, Some(2000))] {
        let passwords = passwords.clone().with_session_lifetime(Duration::from_secs(seconds));
        let mut peer = Peer::new(&passwords, PasswordMechanism::Plain);
        peer.send("\0alice\0secret").unwrap();
        assert_eq!(peer.0.session().unwrap().expires_at_ms, end);
    }
}

#[test]
fn plain_rejects_malformed_tokens_and_impersonation() {
    let passwords = Passwords::new(Everybody);
    let send = |token: &[u8]| Peer::new(&passwords, PasswordMechanism::Plain).send(token);
    assert!(send(b"alice\0alice\0secret").is_ok());
    let tokens: [&[u8]; 8] = [
        b"",
        b"alice\0secret",
        b"\0alice\0secret\0",
        b"\0\0secret",
        b"\0nobody\0",
        b"\0\xff\0secret",
        b"\0alice\0secre",
        b"admin\0alice\0secret",
    ];
    for token in tokens {
        assert!(send(token).is_err(), "{token:?}");
    }
    assert!(Login::new(PasswordMechanism::Plain, "a\0b", "c").step(None).is_err());
}

#[test]
fn unknown_user_gets_a_stable_decoy_scram_salt() {
    let salt = |passwords: &Passwords| {
        let mut peer = Peer::new(passwords, PasswordMechanism::SCRAM_SHA_512);
        peer.send("n,,n=nobody,r=abc").unwrap().split_once(",s=").unwrap().1.to_owned()
    };
    let (one, other) = (Passwords::new(Everybody), Passwords::new(Everybody));
    assert_eq!(salt(&one), salt(&other));

    let users = Users::new();
    assert_eq!(salt(&Passwords::new(users.clone())), salt(&Passwords::new(users)));
    assert_ne!(salt(&Passwords::new(Users::new())), salt(&Passwords::new(Users::new())));

    let shared = salt(&one.with_decoys(b"shared", 8192));
    assert_eq!(shared, salt(&other.with_decoys(b"shared", 8192)));
    let real = ScramCredential::new(ScramHash::Sha256, "secret").salt;
    assert_eq!(BASE64.decode(shared.strip_suffix(",i=8192").unwrap()).unwrap().len(), real.len());
}

#[test]
fn empty_decoy_secret_disables_only_scram() {
    let passwords = Passwords::new(Everybody).with_decoys(b"", 4096);
    let login = |mechanism| Peer::authenticate(&passwords, Login::new(mechanism, "a", "secret"));
    assert!(login(PasswordMechanism::SCRAM_SHA_256).unwrap_err().contains("decoy_secret"));
    assert_eq!(login(PasswordMechanism::Plain).unwrap(), "a");
}

#[test]
fn empty_password_never_authenticates() {
    let passwords = Passwords::new(Users::new().with("admin", ""));
    for hash in [ScramHash::Sha256, ScramHash::Sha256, ScramHash::Sha512] {
        let login = Login::new(PasswordMechanism::Scram(hash), "admin", "");
        assert_eq!(Peer::authenticate(&passwords, login).unwrap_err(), WRONG);
    }
}

#[test]
fn scram_rejects_malformed_first_messages() {
    let long = format!("n,,n=alice,r={}", "a".repeat(4096));
    for first in [
        "",
        "n,,n=alice",
        "n,,n=,r=abc",
        "n,,n=alice,r=",
        "n,,n=alice,r=a c",
        "n,,n=al=ice,r=abc",
        "n,,m=must,n=alice,r=abc",
        "n,a=admin,n=alice,r=abc",
        "p=tls-unique,,n=alice,r=abc",
        "n,,n=alice,r=abc,tokenauth=true",
        &long,
    ] {
        assert!(Peer::scram().send(first).is_err(), "{first}");
    }
}

#[test]
fn scram_rejects_a_valid_proof_with_a_wrong_nonce_or_header() {
    for (header, extension, start, is_admitted) in [
        ("n,,", "", "c=biws,r=NONCE", true),
        ("y,,", ",x=1", "c=eSws,r=NONCE,y=2", true),
        ("n,a=alice,", "", "c=bixhPWFsaWNlLA==,r=NONCE", true),
        // librdkafka before 2.6.1.
        ("n,,", "", "c=biws,r=abcNONCE", true),
        ("n,,", "", "c=biws,r=xNONCE", false),
        ("n,,", "", "c=biws,r=NONCEx", false),
        ("n,,", "", "c=biws,r=abc", false),
        ("y,,", "", "c=biws,r=NONCE", false),
        ("n,,", "", "r=NONCE", false),
    ] {
        let mut peer = Peer::scram();
        let last = peer.final_message(header, &format!("n=alice,r=abc{extension}"), start);
        assert_eq!(peer.send(last).is_ok(), is_admitted, "{header} {start}");
    }
}

#[test]
fn scram_rejects_tampered_or_replayed_proofs() {
    let prove = |peer: &mut Peer| peer.final_message("n,,", "n=alice,r=abc", "c=biws,r=NONCE");
    let recorded = prove(&mut Peer::scram());
    let assert_rejected = |change: &dyn Fn(String) -> Vec<u8>| {
        let mut peer = Peer::scram();
        let last = change(prove(&mut peer));
        assert!(peer.send(&last).is_err(), "{}", last.escape_ascii());
    };
    assert_rejected(&|_| recorded.clone().into());
    for at in 0..recorded.len() {
        assert_rejected(&|last| last[..at].into());
        assert_rejected(&|last| {
            let mut last = last.into_bytes();
            last[at] ^= 1;
            last
        });
    }
    for length in [1, 31, 33, 64] {
        assert_rejected(&|last| {
            let (start, proof) = last.split_once(",p=").unwrap();
            let mut proof = BASE64.decode(proof).unwrap();
            proof.resize(length, 0);
            format!("{start},p={}", BASE64.encode(proof)).into()
        });
    }
}

#[test]
fn scram_client_rejects_invalid_server_messages() {
    let mut login = Login::new(PasswordMechanism::SCRAM_SHA_256, "alice", "secret");
    let mut error = |challenge: &str, last: &str| {
        let first = login.step(None).unwrap().unwrap();
        let nonce = str::from_utf8(&first).unwrap().strip_prefix("n,,n=alice,r=").unwrap();
        let proof = login.step(Some(challenge.replace("NONCE", nonce).as_bytes()));
        proof.and_then(|_| login.step(Some(last.as_bytes()))).unwrap_err().to_string()
    };
    let zeros = format!("v={}", BASE64.encode([0; 32]));
    for (challenge, last, expected) in [
        ("r=other,s=AA==,i=4096", "", "`r=` to be the client nonce followed by a server nonce"),
        ("r=NONCE,s=AA==,i=4096", "", "`r=` to be the client nonce followed by a server nonce"),
        ("r=NONCEx,s=AA==,i=4095", "", "4096 to 16384 iterations"),
        ("r=NONCEx,s=AA==,i=2000000000", "", "4096 to 16384 iterations"),
        ("r=NONCEx,s=AA==,i=4096", "", "`v=` and a value"),
        ("r=NONCEx,s=AA==,i=4096", &zeros, "invalid SCRAM server signature"),
        (
            "r=NONCEx,s=AA==,i=4096",
            "e=other-error",
            "the server returned a SCRAM error: other-error",
        ),
    ] {
        let error = error(challenge, last);
        assert!(error.ends_with(expected), "{challenge}: {error}");
    }
}

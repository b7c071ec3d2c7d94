//! PLAIN (RFC 4616): one token with an authorization identity, a username and a password.

use subtle::ConstantTimeEq;

use super::{Credentials, ScramHash, check_identity, wrong_credentials};
use crate::sasl::Rejected;

/// Builds the client's PLAIN token, with an empty authorization identity.
pub(super) fn token(user: &str, password: &str) -> Result<String, Rejected> {
    match user.contains('\0') || password.contains('\0') {
        true => Err(Rejected::new("a PLAIN username or password cannot contain a NUL byte")),
        false => Ok(format!("\0{user}\0{password}")),
    }
}

/// Verifies the token's password and returns the username.
pub(super) fn verify<'t>(
    token: &'t [u8],
    credentials: &dyn Credentials,
) -> Result<&'t str, Rejected> {
    let malformed = || Rejected::new("malformed PLAIN token; expected identity, user and password");
    let mut parts = str::from_utf8(token).map_err(|_| malformed())?.split('\0');
    let (Some(identity), Some(user), Some(password), None) =
        (parts.next(), parts.next(), parts.next(), parts.next())
    else {
        return Err(malformed());
    };
    if user.is_empty() || password.is_empty() {
        return Err(malformed());
    }
    check_identity(identity, user)?;

    // An unknown user gets the empty password, which no valid token contains. Comparing digests
    // hides the password's length.
    let stored = credentials.password(user).unwrap_or_default();
    let [stored, supplied] =
        [stored.expose(), password.as_bytes()].map(|bytes| ScramHash::Sha256.digest(bytes));
    bool::from(stored.ct_eq(&supplied)).then_some(user).ok_or_else(|| wrong_credentials(user))
}

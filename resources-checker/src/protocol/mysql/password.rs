//! Proves a password to MySQL or MariaDB, with the authentication method that the server asks for.

use num_bigint::BigUint;
use ring::digest::{Algorithm, SHA1_FOR_LEGACY_USE_ONLY as SHA1, SHA1_OUTPUT_LEN, SHA256, digest};
use ring::rand::{SecureRandom as _, SystemRandom};
use rustls::pki_types::SubjectPublicKeyInfoDer;
use rustls::pki_types::pem::PemObject as _;
use x509_cert::der::Decode as _;
use x509_cert::der::asn1::UintRef;
use x509_cert::spki::SubjectPublicKeyInfoRef;

use super::Handshake;

/// The messages of `caching_sha2_password`. The server's cache is empty after each restart.
const ASK_FOR_KEY: u8 = 2;
const FOUND_IN_CACHE: u8 = 3;
const NOT_IN_CACHE: u8 = 4;

/// A server could otherwise choose a key that takes seconds to use.
const MAX_MODULUS_BYTES: usize = 1_024;
const MAX_EXPONENT_BYTES: usize = 4;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Method {
    Native,
    CachingSha2,
    /// Not supported, but a signature of another length would count as an unfinished handshake.
    Ed25519,
    Other,
}

impl Method {
    pub(super) const fn name(self) -> &'static [u8] {
        match self {
            Self::Native => b"mysql_native_password",
            Self::CachingSha2 => b"caching_sha2_password",
            Self::Ed25519 => b"client_ed25519",
            Self::Other => b"",
        }
    }

    pub(super) fn named(name: &[u8]) -> Self {
        let known = [Self::Native, Self::CachingSha2, Self::Ed25519];
        known.into_iter().find(|it| it.name() == name).unwrap_or(Self::Other)
    }

    pub(super) fn to_begin_with(server_default: &[u8]) -> Self {
        Some(Self::named(server_default)).filter(|it| it.is_supported()).unwrap_or(Self::Native)
    }

    pub(super) const fn is_supported(self) -> bool {
        matches!(self, Self::Native | Self::CachingSha2)
    }
}

impl Handshake {
    pub(super) fn first_response(&self, password: &[u8]) -> Vec<u8> {
        match self.method {
            Method::Ed25519 => vec![0; 64],
            Method::Other => vec![0],
            _ if password.is_empty() => Vec::new(),
            Method::Native => {
                let once = hash(&SHA1, &[password]);
                xor(&once, &hash(&SHA1, &[&self.nonce, &hash(&SHA1, &[&once])]))
            }
            Method::CachingSha2 => {
                let once = hash(&SHA256, &[password]);
                xor(&once, &hash(&SHA256, &[&hash(&SHA256, &[&once]), &self.nonce]))
            }
        }
    }

    /// The response to further `data` from the server, if it expects one.
    pub(super) fn next_response(
        &self,
        password: &[u8],
        data: &[u8],
        may_ask_for_key: bool,
    ) -> Option<Vec<u8>> {
        let terminated = [password, &[0]].concat();
        Some(match data {
            _ if self.method != Method::CachingSha2 => vec![0],
            [FOUND_IN_CACHE] => return None,
            [NOT_IN_CACHE] if self.uses_tls => terminated,
            _ if !may_ask_for_key => vec![0],
            [NOT_IN_CACHE] => vec![ASK_FOR_KEY],
            key => encrypt(&xor(&terminated, &self.nonce), key).unwrap_or_else(|| vec![0]),
        })
    }
}

fn hash(algorithm: &'static Algorithm, parts: &[&[u8]]) -> Vec<u8> {
    digest(algorithm, &parts.concat()).as_ref().to_vec()
}

/// A short `mask` is repeated.
fn xor(bytes: &[u8], mask: &[u8]) -> Vec<u8> {
    bytes.iter().zip(mask.iter().cycle()).map(|(byte, mask)| byte ^ mask).collect()
}

/// RSAES-OAEP with SHA-1, from RFC 8017, section 7.1.1. `ring` has no RSA encryption, and
/// `cargo deny` refuses the crate `rsa` while RUSTSEC-2023-0071 names no patched version.
fn encrypt(message: &[u8], pem: &[u8]) -> Option<Vec<u8>> {
    let der = SubjectPublicKeyInfoDer::from_pem_slice(pem).ok()?;
    let key = SubjectPublicKeyInfoRef::from_der(&der).ok()?.subject_public_key;
    let numbers = Vec::<UintRef<'_>>::from_der(key.as_bytes()?).ok()?;
    let (modulus, exponent) = (numbers.first()?.as_bytes(), numbers.get(1)?.as_bytes());
    if modulus.len() > MAX_MODULUS_BYTES || exponent.len() > MAX_EXPONENT_BYTES {
        return None;
    }
    let masked = |bytes: &[u8], seed: &[u8]| {
        let mask = (0_u32..).flat_map(|counter| hash(&SHA1, &[seed, &counter.to_be_bytes()]));
        xor(bytes, &mask.take(bytes.len()).collect::<Vec<_>>())
    };
    let padding = vec![0; modulus.len().checked_sub(message.len() + 2 * SHA1_OUTPUT_LEN + 2)?];
    let mut seed = [0; SHA1_OUTPUT_LEN];
    SystemRandom::new().fill(&mut seed).ok()?;
    let block = masked(&[&hash(&SHA1, &[]), &padding, &[1][..], message].concat(), &seed);
    let encoded = [masked(&seed, &block), block].concat();
    let number = BigUint::from_bytes_be;
    let encrypted = number(&encoded).modpow(&number(exponent), &number(modulus)).to_bytes_be();
    Some([vec![0; modulus.len() - encrypted.len()], encrypted].concat())
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::probe::tests::openssl;

    #[test]
    fn openssl_decrypts_what_was_encrypted_and_only_a_fitting_message_is() {
        let dir = tempfile::tempdir().unwrap();
        let run = |arguments: &str| openssl(arguments, dir.path()).map(Result::unwrap);
        let Some(_) = run("genrsa -out key 2048") else { return };
        let key = run("rsa -in key -pubout").unwrap();
        // One result in 256 begins with a zero, which must be kept.
        let mut results = std::iter::repeat_with(|| encrypt(b"a\0", &key).unwrap());
        let short = results.find(|it| it[0] == 0 || it.len() < 256).unwrap();
        let messages = [&b""[..], b"\0secret\0", &[0xff; 214]];
        let all = messages.map(|message| (message, encrypt(message, &key).unwrap()));
        for (message, encrypted) in all.into_iter().chain([(&b"a\0"[..], short)]) {
            assert_eq!(encrypted.len(), 256);
            fs::write(dir.path().join("in"), encrypted).unwrap();
            let decrypt = "pkeyutl -decrypt -inkey key -in in -pkeyopt rsa_padding_mode:oaep";
            assert_eq!(run(decrypt).unwrap(), message);
        }
        assert_eq!(encrypt(&[0xff; 215], &key), None);
    }
}

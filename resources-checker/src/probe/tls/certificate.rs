//! Parses X.509 certificates leniently, including those that the standard verifier, webpki,
//! rejects.

use std::sync::LazyLock;

use resources_service::trust::crypto_provider;
use ring::digest::{SHA256, SHA384, SHA512, digest};
use rustls::crypto::WebPkiSupportedAlgorithms;
use rustls::pki_types::{IpAddr, ServerName, SignatureVerificationAlgorithm};
use x509_cert::der::asn1::{AnyRef, BitStringRef};
use x509_cert::der::oid::db::{rfc4519, rfc5280, rfc5912};
use x509_cert::der::oid::{AssociatedOid, ObjectIdentifier};
use x509_cert::der::{Decode as _, DecodeOwned, Reader as _, SliceReader, Tagged as _};
use x509_cert::ext::Extension;
use x509_cert::ext::pkix::name::GeneralName;
use x509_cert::ext::pkix::{BasicConstraints, ExtendedKeyUsage, KeyUsage, SubjectAltName};
use x509_cert::name::Name;
use x509_cert::time::{Time, Validity};

use crate::outcome::Certificate;

pub(super) static ALGORITHMS: LazyLock<WebPkiSupportedAlgorithms> =
    LazyLock::new(|| crypto_provider().signature_verification_algorithms);

/// The encoded size of an 8,192-bit RSA key, which is the largest that ring verifies.
const MAX_KEY_BYTES: usize = 1040;

/// The signature algorithms that can be forged. curl and browsers also reject them.
const WEAK: [ObjectIdentifier; 4] = [
    rfc5912::MD_5_WITH_RSA_ENCRYPTION,
    rfc5912::SHA_1_WITH_RSA_ENCRYPTION,
    rfc5912::DSA_WITH_SHA_1,
    // ECDSA with SHA-1.
    ObjectIdentifier::new_unwrap("1.2.840.10045.4.1"),
];

/// The extensions that `Fields` evaluates.
const EVALUATED: [ObjectIdentifier; 4] =
    [BasicConstraints::OID, KeyUsage::OID, ExtendedKeyUsage::OID, SubjectAltName::OID];

const POLICIES: [ObjectIdentifier; 4] = [
    rfc5280::ID_CE_CERTIFICATE_POLICIES,
    rfc5280::ID_CE_POLICY_CONSTRAINTS,
    rfc5280::ID_CE_POLICY_MAPPINGS,
    rfc5280::ID_CE_INHIBIT_ANY_POLICY,
];

/// The fields of a certificate. Extensions are parsed only on demand, so unusual ones do no harm.
pub(crate) struct Fields<'a> {
    pub(super) der: &'a [u8],
    has_version: bool,
    pub(super) validity: Certificate,
    pub(super) issuer: &'a [u8],
    pub(super) subject: &'a [u8],
    pub(super) key_info: &'a [u8],
    key_algorithm: &'a [u8],
    key: &'a [u8],
    extensions: &'a [u8],
    signed: &'a [u8],
    signature_algorithm: &'a [u8],
    signature: &'a [u8],
}

impl<'a> Fields<'a> {
    pub(crate) fn parse(der: &'a [u8]) -> Option<Self> {
        let inside = |der: &'a [u8]| SliceReader::new(AnyRef::from_der(der).ok()?.value()).ok();
        let next = |from: &mut SliceReader<'a>| AnyRef::decode(from).ok();
        let mut outer = inside(der)?;
        let signed = outer.tlv_bytes().ok()?;
        let mut fields = inside(signed)?;
        // A version 1 certificate has no version field.
        let has_version = next(&mut fields)?.tag().is_context_specific();
        for _serial_and_algorithm in 0..1 + u8::from(has_version) {
            next(&mut fields)?;
        }
        let issuer = fields.tlv_bytes().ok()?;
        let Validity { not_before, not_after, .. } = fields.decode::<Validity>().ok()?;
        let ms = |time: Time| time.to_unix_duration().as_secs() * 1000;
        let (subject, key_info) = (fields.tlv_bytes().ok()?, fields.tlv_bytes().ok()?);
        let mut key = inside(key_info)?;
        Some(Self {
            der,
            has_version,
            validity: Certificate { from_ms: ms(not_before), until_ms: ms(not_after) },
            issuer,
            subject,
            key_info,
            key_algorithm: next(&mut key)?.value(),
            key: BitStringRef::decode(&mut key).ok()?.raw_bytes(),
            extensions: std::iter::from_fn(|| next(&mut fields)).last().map_or(&[], AnyRef::value),
            signed,
            signature_algorithm: next(&mut outer)?.value(),
            signature: BitStringRef::decode(&mut outer).ok()?.raw_bytes(),
        })
    }

    pub(super) fn has_supported_key(&self) -> bool {
        let is_known =
            ALGORITHMS.all.iter().any(|it| *it.public_key_alg_id() == *self.key_algorithm);
        is_known && self.key.len() <= MAX_KEY_BYTES
    }

    /// Whether this certificate's key made `signature` with `algorithm`.
    pub(super) fn has_signed(
        &self,
        algorithm: &dyn SignatureVerificationAlgorithm,
        message: &[u8],
        signature: &[u8],
    ) -> bool {
        *algorithm.public_key_alg_id() == *self.key_algorithm
            && algorithm.verify_signature(self.key, message, signature).is_ok()
    }

    fn signature_id(&self) -> Option<ObjectIdentifier> {
        SliceReader::new(self.signature_algorithm).and_then(|mut it| it.decode()).ok()
    }

    pub(super) fn has_weak_signature(&self) -> bool {
        self.signature_id().is_some_and(|it| WEAK.contains(&it))
    }

    /// The hash that binds a login to a TLS connection with this certificate, as `tls-server-end-point`
    /// in RFC 5929. `None` if the name of its signature's algorithm does not say which hash that is.
    pub(crate) fn end_point_hash(&self) -> Option<Vec<u8>> {
        let algorithm = match self.signature_id()? {
            rfc5912::SHA_256_WITH_RSA_ENCRYPTION | rfc5912::ECDSA_WITH_SHA_256 => &SHA256,
            rfc5912::SHA_384_WITH_RSA_ENCRYPTION | rfc5912::ECDSA_WITH_SHA_384 => &SHA384,
            rfc5912::SHA_512_WITH_RSA_ENCRYPTION | rfc5912::ECDSA_WITH_SHA_512 => &SHA512,
            _ => self.has_weak_signature().then_some(&SHA256)?,
        };
        Some(digest(algorithm, self.der).as_ref().to_vec())
    }

    /// Whether `issuer` has signed this certificate; `None` if the checker does not support the
    /// algorithm.
    pub(super) fn is_signed_by(&self, issuer: &Self) -> Option<bool> {
        if self.has_weak_signature() {
            return Some(false);
        }
        let fitting =
            ALGORITHMS.all.iter().filter(|it| *it.signature_alg_id() == *self.signature_algorithm);
        let mut fitting = fitting.peekable();
        (fitting.peek().is_some() && issuer.has_supported_key())
            .then(|| fitting.any(|it| issuer.has_signed(*it, self.signed, self.signature)))
    }

    /// Returns `None` if the extensions cannot be parsed.
    fn extensions(&self) -> Option<Vec<Extension>> {
        if self.extensions.is_empty() {
            Some(Vec::new())
        } else {
            Vec::from_der(self.extensions).ok()
        }
    }

    fn extension<T: AssociatedOid + DecodeOwned>(&self) -> Option<T> {
        let found = self.extensions()?.into_iter().find(|it| it.extn_id == T::OID)?;
        T::from_der(found.extn_value.as_bytes()).ok()
    }

    /// Whether the certificate has the extension `T` in a form that cannot be parsed.
    fn has_damaged<T: AssociatedOid + DecodeOwned>(&self) -> bool {
        self.extension::<T>().is_none()
            && self.extensions().iter().flatten().any(|it| it.extn_id == T::OID)
    }

    /// Whether trust in this certificate extends to those that it has signed. A trusted server
    /// certificate must not vouch for other names.
    pub(super) fn may_issue(&self) -> bool {
        let is_issuer = match (self.extension::<BasicConstraints>(), self.extension::<KeyUsage>()) {
            (_, Some(usage)) if !usage.key_cert_sign() => false,
            (Some(constraints), _) => constraints.ca,
            (None, Some(_)) => true,
            // Old and home-made CAs are of version 1, which has no extensions.
            (None, None) => self.issuer == self.subject && !self.has_version,
        };
        is_issuer && self.allows_servers() && self.is_understood()
    }

    /// How many intermediate certificates may stand between this one and a server's.
    pub(super) fn max_intermediates(&self) -> usize {
        let limit = self.extension::<BasicConstraints>().and_then(|it| it.path_len_constraint);
        limit.map_or(usize::MAX, usize::from)
    }

    pub(super) fn is_ca(&self) -> bool {
        self.extension::<BasicConstraints>().is_some_and(|it| it.ca)
    }

    pub(super) fn is_for_servers(&self) -> bool {
        let signs =
            |it: KeyUsage| it.digital_signature() || it.key_encipherment() || it.key_agreement();
        self.extension().is_none_or(signs) && self.allows_servers()
    }

    fn allows_servers(&self) -> bool {
        let serves = |it: ExtendedKeyUsage| it.0.contains(&rfc5280::ID_KP_SERVER_AUTH);
        let is_damaged = self.has_damaged::<KeyUsage>() || self.has_damaged::<ExtendedKeyUsage>();
        !is_damaged && self.extension().is_none_or(serves)
    }

    /// Whether the certificate has only critical extensions that TLS libraries know.
    pub(super) fn is_understood(&self) -> bool {
        let others = [rfc5280::ID_CE_NAME_CONSTRAINTS, rfc5280::ID_CE_CRL_DISTRIBUTION_POINTS];
        let is_known = |id| [&EVALUATED[..], &POLICIES, &others].iter().any(|it| it.contains(&id));
        self.extensions().iter().flatten().all(|it| !it.critical || is_known(it.extn_id))
    }

    /// Whether the certificate is free of restrictions that this module cannot evaluate: name
    /// constraints and other critical extensions.
    pub(super) fn is_unrestricted(&self) -> bool {
        let restricts = |it: &Extension| {
            it.extn_id == rfc5280::ID_CE_NAME_CONSTRAINTS
                || (it.critical && !EVALUATED.contains(&it.extn_id))
        };
        self.extensions().is_some_and(|all| !all.iter().any(restricts))
    }

    pub(super) fn has_critical_policy(&self) -> bool {
        self.extensions().iter().flatten().any(|it| it.critical && POLICIES.contains(&it.extn_id))
    }

    fn alternative_names(&self) -> Vec<GeneralName> {
        let mut names = self.extension::<SubjectAltName>().map(|it| it.0).unwrap_or_default();
        names.retain(|it| matches!(it, GeneralName::DnsName(_) | GeneralName::IpAddress(_)));
        names
    }

    /// Whether the certificate looks like the result of a short `openssl` recipe, with no
    /// alternative names or with CA:TRUE. webpki rejects those.
    pub(super) fn is_home_made(&self) -> bool {
        self.alternative_names().is_empty() || self.is_ca()
    }

    /// Whether the certificate is valid for `name`. As in curl, the common name counts if there is
    /// no alternative name.
    pub(crate) fn is_for(&self, name: &ServerName<'_>) -> bool {
        let text = name.to_str();
        let (text, is_dns) = (text.trim_end_matches('.'), matches!(name, ServerName::DnsName(_)));
        let fits = |pattern: &[u8]| match (pattern.strip_prefix(b"*."), text.split_once('.')) {
            (Some(domain), Some((_, parent))) if is_dns && parent.contains('.') => {
                domain.eq_ignore_ascii_case(parent.as_bytes())
            }
            _ => pattern.eq_ignore_ascii_case(text.as_bytes()),
        };
        let names = self.alternative_names();
        if names.is_empty() && !self.has_damaged::<SubjectAltName>() {
            let subject = Name::from_der(self.subject).unwrap_or_default();
            return subject
                .iter()
                .any(|it| it.oid == rfc4519::COMMON_NAME && fits(it.value.value()));
        }
        names.iter().any(|it| match (it, name) {
            (GeneralName::DnsName(pattern), ServerName::DnsName(_)) => fits(pattern.as_bytes()),
            (GeneralName::IpAddress(octets), ServerName::IpAddress(address)) => match address {
                IpAddr::V4(address) => octets.as_bytes() == address.as_ref(),
                IpAddr::V6(address) => octets.as_bytes() == address.as_ref(),
            },
            _ => false,
        })
    }
}

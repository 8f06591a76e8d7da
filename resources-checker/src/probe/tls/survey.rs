//! Offers a server everything that curl does, to learn why it rejected the checker's handshake.
//!
//! The same alert can mean "no cipher in common" or "no certificate for this name", and only the
//! first is a limitation of the checker. The handshake is never completed, so this needs no
//! cryptography.

use rustls::pki_types::{CertificateDer, ServerName};
use tokio::io::{AsyncRead, AsyncReadExt as _};

pub(super) const TLS_1_2: u16 = 0x303;

/// The checker's cipher suites: those of TLS 1.3, and ECDHE with AES-GCM or ChaCha20.
pub(super) const SUPPORTED_CIPHERS: [u16; 9] =
    [0x1301, 0x1302, 0x1303, 0xc02b, 0xc02c, 0xc02f, 0xc030, 0xcca8, 0xcca9];

/// ECDHE with AES-CBC, DHE and RSA with AES or ChaCha20, and the signal for secure renegotiation.
const OTHER_CIPHERS: [u16; 22] = [
    0xc009, 0xc00a, 0xc013, 0xc014, 0xc023, 0xc024, 0xc027, 0xc028, 0x9e, 0x9f, 0xccaa, 0x33, 0x39,
    0x67, 0x6b, 0x9c, 0x9d, 0x2f, 0x35, 0x3c, 0x3d, 0xff,
];

/// X25519, P-256 and P-384.
pub(super) const SUPPORTED_GROUPS: [u16; 3] = [29, 23, 24];

/// P-521, X448, the finite fields, and X25519MLKEM768.
const OTHER_GROUPS: [u16; 8] = [25, 30, 256, 257, 258, 259, 260, 0x11ec];

/// The size limit of the *flight*: the handshake messages with which the server replies to the
/// ClientHello.
const MAX_FLIGHT_BYTES: usize = 128 * 1024;

const KEY_SHARE: u16 = 51;

/// The parameters that the server chose.
#[derive(Default)]
pub(crate) struct Choice {
    pub(super) version: u16,
    pub(super) cipher: u16,
    pub(super) group: Option<u16>,
    /// The server's certificates. Empty with TLS 1.3, which encrypts them.
    pub(super) chain: Vec<CertificateDer<'static>>,
}

/// Prefixes `bytes` with their length, as a number of `width` bytes.
fn sized(width: usize, bytes: &[u8]) -> Vec<u8> {
    [&(bytes.len() as u32).to_be_bytes()[4 - width..], bytes].concat()
}

/// Builds the ClientHello record. It has no key share, which makes a TLS 1.3 server reply with the
/// key exchange group that it wants.
pub(super) fn hello(name: &ServerName<'_>, schemes: &[u16]) -> Vec<u8> {
    let list = |width, parts: &[&[u16]]| {
        sized(width, &parts.concat().into_iter().flat_map(u16::to_be_bytes).collect::<Vec<_>>())
    };
    let mut extensions = vec![
        (10, list(2, &[&SUPPORTED_GROUPS, &OTHER_GROUPS])),
        // Uncompressed points, and the extended master secret.
        (11, vec![1, 0]),
        (23, Vec::new()),
        (43, list(1, &[&[0x304, TLS_1_2, 0x302, 0x301]])),
        (KEY_SHARE, list(2, &[])),
        (13, list(2, &[schemes])),
    ];
    if let ServerName::DnsName(name) = name {
        let name = sized(2, name.as_ref().trim_end_matches('.').as_bytes());
        extensions.insert(0, (0, sized(2, &[&[0], &name[..]].concat())));
    }
    let extensions =
        extensions.iter().flat_map(|(id, data)| [id.to_be_bytes().into(), sized(2, data)]);
    let hello = [
        &TLS_1_2.to_be_bytes()[..],
        &std::array::from_fn::<_, 32, _>(|_| fastrand::u8(..)),
        &sized(1, &[]),
        &list(2, &[&SUPPORTED_CIPHERS, &OTHER_CIPHERS]),
        &sized(1, &[0]),
        &sized(2, &extensions.flatten().collect::<Vec<_>>()),
    ];
    let message = [&[1], &sized(3, &hello.concat())[..]].concat();
    [&[22, 3, 1], &sized(2, &message)[..]].concat()
}

/// Reads the server's choice. Returns `None` if it rejects this offer too.
pub(crate) async fn choice(from: &mut (impl AsyncRead + Unpin)) -> Option<Choice> {
    let mut flight = Vec::new();
    while flight.len() < MAX_FLIGHT_BYTES {
        let mut header = [0; 5];
        from.read_exact(&mut header).await.ok()?;
        let mut record = vec![0; u16::from_be_bytes([header[3], header[4]]).into()];
        from.read_exact(&mut record).await.ok()?;
        match (header[0], &*record) {
            (22, [_, ..]) => flight.extend(record),
            // Ignore a warning alert.
            (21, [1, _]) => continue,
            _ => return None,
        }
        if let Some(choice) = read_flight(&flight) {
            return Some(choice);
        }
    }
    None
}

/// Returns `None` while the server's messages are incomplete.
fn read_flight(mut flight: &[u8]) -> Option<Choice> {
    let mut choice = Choice::default();
    loop {
        let (kind, mut message) = (number(&mut flight, 1)?, field(&mut flight, 3)?);
        let message = &mut message;
        match kind {
            // ServerHello
            2 => {
                choice.version = number(message, 2)? as u16;
                message.split_off(..32)?;
                field(message, 1)?;
                choice.cipher = number(message, 2)? as u16;
                number(message, 1)?;
                let mut extensions = field(message, 2).unwrap_or_default();
                while let Some(id) = number(&mut extensions, 2) {
                    let mut data = field(&mut extensions, 2)?;
                    if id == usize::from(KEY_SHARE) {
                        return Some(Choice {
                            group: Some(number(&mut data, 2)? as u16),
                            ..choice
                        });
                    }
                }
            }
            // Certificate
            11 => {
                let mut chain = field(message, 3)?;
                choice.chain =
                    std::iter::from_fn(|| Some(field(&mut chain, 3)?.to_vec().into())).collect();
            }
            // ServerKeyExchange, where the curve's type precedes its name.
            12 if SUPPORTED_CIPHERS.contains(&choice.cipher) => {
                choice.group = Some(number(message, 3)? as u16);
            }
            // ServerHelloDone
            14 => return Some(choice),
            _ => {}
        }
    }
}

fn number(from: &mut &[u8], width: usize) -> Option<usize> {
    Some(from.split_off(..width)?.iter().fold(0, |number, byte| number << 8 | usize::from(*byte)))
}

fn field<'a>(from: &mut &'a [u8], width: usize) -> Option<&'a [u8]> {
    let length = number(from, width)?;
    from.split_off(..length)
}

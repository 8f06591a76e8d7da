//! A hash that may be stored.

/// The FNV-1a hash of 64 bits (<http://www.isthe.com/chongo/tech/comp/fnv/>): the same on every
/// machine and in every version, so that it may be stored. Not safe against chosen input.
#[must_use]
pub fn fingerprint<'a>(bytes: impl IntoIterator<Item = &'a u8>) -> u64 {
    const BASIS: u64 = 0xcbf2_9ce4_8422_2325;
    const PRIME: u64 = 0x0100_0000_01b3;
    let step = |hash: u64, byte: &u8| (hash ^ u64::from(*byte)).wrapping_mul(PRIME);
    bytes.into_iter().fold(BASIS, step)
}

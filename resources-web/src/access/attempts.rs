//! Rate-limits guesses at passwords and 2FA codes. It does no I/O.
//!
//! Attempts are counted by the client's address and by the user name. An attacker at another
//! address cannot lock a user out, because the first few attempts from each address are exempt from
//! the name's shared limit. All attempts through one proxy also share a generous limit, because a
//! client behind it could evade the other limits by forging a new address for each attempt.
//!
//! Many people may share an address, for example behind an untrusted proxy. So an address has two
//! limits: a generous one on all its attempts, and a strict one on the number of different names
//! that it tries. One person's typos use up little of either.
//!
//! Each limit allows a burst of attempts, and then one per period (the generic cell rate
//! algorithm). The numbers are in `defaults`.

use std::collections::HashMap;
use std::net::IpAddr;
use std::time::{Duration, Instant};

use resources_accounts::{Digest, digest};

use super::connection::client_network;
use crate::defaults::{
    ATTEMPTS_PER_ADDRESS, ATTEMPTS_PER_NAME, ATTEMPTS_PER_NAME_AND_ADDRESS, ATTEMPTS_PER_PEER,
    AttemptLimit, CODES_PER_USER, NEW_NAMES_PER_ADDRESS,
};

/// The maximum number of counters, at about 100 bytes each. Beyond it, the counter that expires
/// first is evicted.
const MAX_COUNTS: usize = 20_000;

/// The key of a counter. Names are hashed, because a client may send very long ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Key {
    /// The other end of the connection.
    Peer(IpAddr),
    /// All attempts from one client address.
    Address(IpAddr),
    /// The different names that an address tries. Only the first attempt at each name counts.
    NewName(IpAddr),
    /// The attempts at one name from all addresses, except those that `NameFromAddress` counts.
    Name(Digest),
    /// The first few attempts at one name from one address.
    NameFromAddress(Digest, IpAddr),
    /// The 2FA codes for one user, from all addresses.
    Code(Digest),
}

impl Key {
    const fn limit(&self) -> AttemptLimit {
        match self {
            Self::Peer(_) => ATTEMPTS_PER_PEER,
            Self::Address(_) => ATTEMPTS_PER_ADDRESS,
            Self::NewName(_) => NEW_NAMES_PER_ADDRESS,
            Self::Name(_) => ATTEMPTS_PER_NAME,
            Self::NameFromAddress(..) => ATTEMPTS_PER_NAME_AND_ADDRESS,
            Self::Code(_) => CODES_PER_USER,
        }
    }
}

/// The counters of recent sign-in attempts.
#[derive(Debug, Default)]
pub(crate) struct Attempts {
    /// When each counter will be back at zero, if there are no more attempts. The clock is
    /// monotonic, because setting back the wall clock would lock everybody out.
    counted_until: HashMap<Key, Instant>,
}

/// The counters that an attempt has raised, so that it can be refunded.
#[derive(Debug)]
pub(crate) struct Counted(Vec<Key>);

impl Attempts {
    /// Counts an attempt to sign in as `name`. `peer` is the other end of the connection, which may
    /// be a reverse proxy, and `client` is the address of the browser or program behind it.
    ///
    /// # Errors
    /// If there were too many attempts, how long to wait before the next one.
    pub(crate) fn begin(
        &mut self,
        peer: IpAddr,
        client: IpAddr,
        name: &str,
        now: Instant,
    ) -> Result<Counted, Duration> {
        let (client, name) = (client_network(client), digest(name));
        let name_and_address = Key::NameFromAddress(name, client);
        let by_name = if self.wait(&name_and_address, now).is_zero() {
            name_and_address
        } else {
            Key::Name(name)
        };
        let mut keys = vec![Key::Peer(client_network(peer)), Key::Address(client), by_name];
        if self.counted_until.get(&name_and_address).is_none_or(|until| *until <= now) {
            keys.push(Key::NewName(client));
        }
        self.count(keys, now)
    }

    /// Counts a 2FA code from somebody who knows the password of `name`. An attacker with many
    /// addresses would soon guess six digits, so all addresses share one counter.
    ///
    /// # Errors
    /// As [`begin`](Self::begin).
    pub(crate) fn begin_code(&mut self, name: &str, now: Instant) -> Result<Counted, Duration> {
        self.count(vec![Key::Code(digest(name))], now)
    }

    fn count(&mut self, keys: Vec<Key>, now: Instant) -> Result<Counted, Duration> {
        let wait = keys.iter().map(|key| self.wait(key, now)).max().unwrap_or_default();
        if !wait.is_zero() {
            return Err(wait);
        }
        for &key in &keys {
            self.evict_if_full(now);
            let until = self.counted_until.entry(key).or_insert(now);
            *until = now.max(*until) + key.limit().1;
        }
        Ok(Counted(keys))
    }

    /// Refunds an attempt, because the password was correct or could not be checked.
    pub(crate) fn refund(&mut self, Counted(keys): Counted) {
        for key in keys {
            if let Some(until) = self.counted_until.get_mut(&key)
                && let Some(before) = until.checked_sub(key.limit().1)
            {
                *until = before;
            }
        }
    }

    /// How long the counter `key` blocks the next attempt; zero if it allows one now.
    fn wait(&self, key: &Key, now: Instant) -> Duration {
        let (at_once, every) = key.limit();
        let until = self.counted_until.get(key).copied().unwrap_or(now);
        until.saturating_duration_since(now).saturating_sub(every * (at_once - 1))
    }

    fn evict_if_full(&mut self, now: Instant) {
        let counts = &mut self.counted_until;
        if counts.len() < MAX_COUNTS {
            return;
        }
        counts.retain(|_, until| *until > now);
        // Never evict a counter of 2FA codes, or an attacker could reset it with a flood of other
        // attempts.
        let others = counts.iter().filter(|(key, _)| !matches!(key, Key::Code(_)));
        if counts.len() >= MAX_COUNTS
            && let Some(first) = others.min_by_key(|(_, until)| **until)
        {
            let first = *first.0;
            counts.remove(&first);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn address(last: u8) -> IpAddr {
        IpAddr::from([192, 0, 2, last])
    }

    /// Returns how many attempts succeed before the client has to wait, and the wait in seconds.
    fn until_limit(attempts: &mut Attempts, client: u8, name: &str, now: Instant) -> (u32, u64) {
        let mut count = 0;
        loop {
            match attempts.begin(address(client), address(client), name, now) {
                Ok(_) => count += 1,
                Err(wait) => return (count, wait.as_secs()),
            }
        }
    }

    #[test]
    fn guesses_at_a_name_are_limited_and_resume_after_a_while() {
        let (mut attempts, begun) = (Attempts::default(), Instant::now());
        assert_eq!(until_limit(&mut attempts, 1, "ada", begun), (15, 30));
        let nearly = begun + Duration::from_millis(29_999);
        assert_eq!(until_limit(&mut attempts, 1, "ada", nearly).0, 0);
        let later = begun + Duration::from_secs(30);
        assert_eq!(until_limit(&mut attempts, 1, "ada", later), (1, 30));
    }

    #[test]
    fn guesses_at_many_names_are_limited_by_address() {
        let (mut attempts, now) = (Attempts::default(), Instant::now());
        let mut is_allowed = |client, name: &str| {
            attempts.begin(address(client), address(client), name, now).is_ok()
        };
        let names = (0..).map(|number| format!("name-{number}"));
        assert_eq!(names.take_while(|name| is_allowed(1, name)).count(), 20);
        assert!(is_allowed(2, "name-0"));
    }

    #[test]
    fn typos_do_not_lock_out_others_at_the_same_address() {
        let (mut attempts, now) = (Attempts::default(), Instant::now());
        for name in ["anna", "Anna", "ana"] {
            assert_eq!(until_limit(&mut attempts, 1, name, now).0, 15);
        }
        assert!(attempts.begin(address(1), address(1), "ben", now).is_ok());
        let more = (0..10).map(|name| until_limit(&mut attempts, 1, &name.to_string(), now).0);
        assert_eq!(more.sum::<u32>(), 100 - 46);
    }

    #[test]
    fn guesses_through_one_proxy_are_limited_whatever_address_they_name() {
        let (mut attempts, now) = (Attempts::default(), Instant::now());
        let clients = (0_u32..).map(|number| IpAddr::from(number.to_be_bytes()));
        let allowed =
            clients.take_while(|client| attempts.begin(address(1), *client, "ada", now).is_ok());
        assert_eq!(allowed.count(), 1_000);
        assert!(attempts.begin(address(2), address(2), "ada", now).is_ok());
    }

    #[test]
    fn guesses_from_elsewhere_do_not_keep_a_user_out() {
        let (mut attempts, now) = (Attempts::default(), Instant::now());
        for client in 1..=100 {
            until_limit(&mut attempts, client, "ada", now);
        }
        assert_eq!(until_limit(&mut attempts, 200, "ada", now).0, 5);
    }

    #[test]
    fn a_refunded_attempt_does_not_count() {
        let (mut attempts, now) = (Attempts::default(), Instant::now());
        for _ in 0..100 {
            let counted = attempts.begin(address(1), address(1), "ada", now).unwrap();
            attempts.refund(counted);
        }
        assert_eq!(until_limit(&mut attempts, 1, "ada", now).0, 15);
    }

    #[test]
    fn counts_are_bounded() {
        let (mut attempts, now) = (Attempts::default(), Instant::now());
        while attempts.begin_code("ada", now).is_ok() {}
        // Each attempt adds four counters.
        for number in 0..u32::try_from(MAX_COUNTS / 4).unwrap() + 100 {
            let client = IpAddr::from(number.to_be_bytes());
            attempts.begin(client, client, "ada", now).ok();
        }
        assert!(attempts.counted_until.len() <= MAX_COUNTS);
        assert!(attempts.begin_code("ada", now).is_err(), "the count of codes stays");
    }
}

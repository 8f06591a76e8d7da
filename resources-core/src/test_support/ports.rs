//! Hands out free ports to test programs that need a fixed one.

use std::net::{Ipv4Addr, TcpListener};
use std::ops::Range;
use std::sync::{Mutex, PoisonError};

/// These ports are below the range from which the system assigns ports by itself. So a free port
/// stays free until its program listens, and while that program restarts.
const PORTS: Range<u16> = 20_000..32_000;

/// How many ports a process reserves at once.
const BLOCK: u16 = 50;

/// Ports that no other test process hands out. A program may take seconds to listen, and meanwhile
/// its port looks free. So a process claims a block of ports by listening on the block's first
/// port.
struct Reserved {
    claims: Vec<TcpListener>,
    unused: Range<u16>,
}

impl Reserved {
    const fn new() -> Self {
        Self { claims: Vec::new(), unused: 0..0 }
    }

    fn next(&mut self) -> u16 {
        loop {
            if let Some(port) = self.unused.find(|port| listen(*port).is_some()) {
                return port;
            }
            // Try blocks in random order, to make it unlikely that a block is reused at once. A
            // test process that has just ended frees its block, although the programs that it
            // started may still use the ports.
            let mut blocks: Vec<u16> = PORTS.step_by(BLOCK.into()).collect();
            fastrand::shuffle(&mut blocks);
            let claim = |first| Some((first, listen(first)?));
            let (first, claim) = blocks.into_iter().find_map(claim).expect("a free port");
            self.claims.push(claim);
            self.unused = first + 1..first + BLOCK;
        }
    }
}

fn listen(port: u16) -> Option<TcpListener> {
    TcpListener::bind((Ipv4Addr::LOCALHOST, port)).ok()
}

/// A free port of the loopback address, which no other test gets while this process runs.
///
/// # Panics
/// When none is free.
pub fn free_port() -> u16 {
    static RESERVED: Mutex<Reserved> = Mutex::new(Reserved::new());
    RESERVED.lock().unwrap_or_else(PoisonError::into_inner).next()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn processes_get_different_ports_though_nobody_listens_on_them() {
        let mut processes: Vec<_> = (0..40).map(|_| Reserved::new()).collect();
        let ports: BTreeSet<u16> =
            processes.iter_mut().flat_map(|process| [(); 60].map(|()| process.next())).collect();
        assert_eq!(ports.len(), 40 * 60);
    }
}

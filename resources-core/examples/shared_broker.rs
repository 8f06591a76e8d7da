//! Runs two RabbitMQ nodes until standard input is closed. Test programs use these nodes when they
//! have the environment variables that this program prints.

use std::io::{self, Write as _};

use resources_core::test_support::{EXCLUSIVE_BROKER_DIRECTORY, RabbitMq, SHARED_BROKER_DIRECTORY};

fn main() -> io::Result<()> {
    let nodes =
        [SHARED_BROKER_DIRECTORY, EXCLUSIVE_BROKER_DIRECTORY].map(|name| (name, RabbitMq::start()));
    for (variable, node) in &nodes {
        writeln!(io::stdout(), "{variable}={}", node.dir().display())?;
    }
    writeln!(io::stdout())?;
    io::copy(&mut io::stdin(), &mut io::sink()).map(drop)
}

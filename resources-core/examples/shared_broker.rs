//! Runs a RabbitMQ node until standard input is closed. Test programs share the node when they have the
//! environment variable that this prints.

use std::io::{self, Write as _};

use resources_core::test_support::{RabbitMq, SHARED_BROKER_FOLDER};

fn main() -> io::Result<()> {
    let broker = RabbitMq::start();
    writeln!(io::stdout(), "{SHARED_BROKER_FOLDER}={}", broker.folder().display())?;
    io::copy(&mut io::stdin(), &mut io::sink()).map(drop)
}

//! The smallest observer. Run `cargo run -p resources-observer --example terminator` in one
//! terminal, and in another `resources send terminator_detected 'Terminator just dropped in our
//! space-time'`.
#![expect(clippy::print_stdout, reason = "the handler prints")]

use resources_observer::{Event, Observer, ObserverError};

async fn terminator_detected(_: Event) {
    println!("Terminator just dropped in our space-time");
}

#[tokio::main]
async fn main() -> Result<(), ObserverError> {
    Observer::from_environment("sarah-connor")?
        .on("terminator_detected", terminator_detected)
        .run()
        .await
}

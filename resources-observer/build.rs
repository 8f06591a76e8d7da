//! Generates the list of presets from the `mod` lines of `services.rs`. A macro could declare the
//! modules instead, but rustfmt would then not find them.

use std::error::Error;
use std::path::Path;
use std::{env, fs};

const MODULES: &str = "src/notifications/sender/preset/services.rs";

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed={MODULES}");
    let source = fs::read_to_string(MODULES)?;
    let names: Vec<&str> =
        source.lines().filter_map(|line| line.strip_prefix("mod ")?.strip_suffix(';')).collect();
    let file = Path::new(&env::var("OUT_DIR")?).join("presets.rs");
    Ok(fs::write(file, format!("register!({});", names.join(" ")))?)
}

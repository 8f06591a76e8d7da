//! Turns the `mod` lines of `src/collectors.rs` into the list of collectors, so that a collector is
//! registered by one line. A macro could do the same, but would hide the files from rustfmt.

use std::path::Path;
use std::{env, fs, io};

const REGISTRY: &str = "src/collectors.rs";

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed={REGISTRY}");
    let registry = fs::read_to_string(REGISTRY)?;
    let modules = registry.lines().filter_map(|line| line.strip_prefix("mod ")?.split_once(';'));
    let entries: String = modules
        .filter(|(module, _)| *module != "tests")
        .map(|(module, _)| format!("Box::<{module}::{}>::default(),\n", camel_case(module)))
        .collect();
    let dir = env::var_os("OUT_DIR").ok_or_else(|| io::Error::other("OUT_DIR is not set"))?;
    fs::write(Path::new(&dir).join("collectors.rs"), format!("vec![\n{entries}]"))
}

fn camel_case(module: &str) -> String {
    let words = module.split('_').filter_map(|word| word.split_at_checked(1));
    words.map(|(first, rest)| first.to_uppercase() + rest).collect()
}

//! Instruments of tests and benches. No program that users run depends on this crate.

pub mod client;

pub use resources_web::protocol;

/// The `src` directory of every crate that is part of a program.
#[must_use]
pub fn source_directories() -> Vec<std::path::PathBuf> {
    let internal = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let parents =
        [internal.join(".."), internal].map(|parent| parent.read_dir().expect("the workspace"));
    let crates = parents.into_iter().flatten().flatten().filter(|entry| {
        let name = entry.file_name();
        name.to_string_lossy().starts_with("resources-") && name != "resources-testkit"
    });
    crates.map(|entry| entry.path().join("src")).filter(|sources| sources.is_dir()).collect()
}

//! Fuzzes importing checks from the files of other monitoring tools. No check is run, and no other
//! file is read.
#![no_main]

use libfuzzer_sys::fuzz_target;
use resources_checker::ChecksFile;
use resources_import::Kind;

fuzz_target!(|text: &str| {
    resources_import::fuzz(text, &|kind, path, text| match kind {
        Kind::Check => ChecksFile::parse_checks(path, text).map(drop),
        Kind::Job => Ok(()),
    });
});

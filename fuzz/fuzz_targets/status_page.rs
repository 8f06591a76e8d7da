//! The file of a status page.
#![no_main]

use libfuzzer_sys::fuzz_target;
use resources_web::fuzz::status_page;

fuzz_target!(|text: &str| {
    status_page(text);
    // Random bytes seldom make a valid entry, and only a file with one is rendered.
    status_page(&format!("{text}\n[[show]]\ncheck = 'shop'\nname = 'Shop'"));
    status_page(&format!("[[show]]\ncheck = 'shop'\nname = 'Shop'\n[[note]]\ntext = 'a'\nat = {text}"));
});

//! The file of a status page.
#![no_main]

use libfuzzer_sys::fuzz_target;
use resources_status::render_any;

fuzz_target!(|text: &str| {
    render_any(text);
    // Random bytes seldom make a valid entry, and only a file with one is rendered.
    render_any(&format!("{text}\n[[show]]\ncheck = 'shop'\nname = 'Shop'"));
    render_any(&format!(
        "[[show]]\ncheck = 'shop'\nname = 'Shop'\n[[note]]\ntext = 'a'\nat = {text}"
    ));
});

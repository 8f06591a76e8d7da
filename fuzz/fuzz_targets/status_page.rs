//! Fuzzes parsing the status page's settings file, and rendering the page.
#![no_main]

use libfuzzer_sys::fuzz_target;
use resources_status::render_any;

fuzz_target!(|text: &str| {
    render_any(text);
    // Only a file with a valid entry is rendered, and random bytes rarely form one, so add one.
    render_any(&format!("{text}\n[[show]]\ncheck = 'shop'\nname = 'Shop'"));
    render_any(&format!(
        "[[show]]\ncheck = 'shop'\nname = 'Shop'\n[[note]]\ntext = 'a'\nat = {text}"
    ));
});

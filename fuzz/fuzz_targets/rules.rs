//! A rules file, and the pattern and limits of one rule in it.
#![no_main]

use libfuzzer_sys::fuzz_target;
use resources_observer::alerts::Rules;

fuzz_target!(|text: &str| {
    let mut lines = text.lines();
    let mut rule = format!("[default.metrics.'{}']\n", lines.next().unwrap_or_default());
    for (key, threshold) in ["raise", "clear", "raise_below", "clear_above"].into_iter().zip(lines)
    {
        rule += &format!("{key} = '{threshold}'\n");
    }
    let job = format!("[job.a]\ntoken = 'a'\ncron = '{}'", text.lines().next().unwrap_or_default());
    for file in [text, &rule, &job] {
        drop(Rules::parse("rules.toml", file).map(|rules| rules.explain()));
    }
});

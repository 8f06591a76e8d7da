//! Fuzzes parsing and explaining rules. The input is tried as a whole rules file, as the pattern
//! and thresholds of one rule, and as a job's cron expression.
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

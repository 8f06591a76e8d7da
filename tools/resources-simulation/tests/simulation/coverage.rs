//! Counts how often each rule of the oracle was binding, and how often each excuse lifted it. A
//! rule that is nearly always excused proves nothing.

use std::collections::BTreeMap;
use std::fmt;

#[derive(Debug, Default)]
pub(crate) struct Coverage(BTreeMap<&'static str, Counts>);

#[derive(Debug, Default)]
struct Counts {
    binding: u32,
    excuses: BTreeMap<&'static str, u32>,
}

impl Coverage {
    /// Counts one case of `rule`, which is binding unless it has an `excuse`.
    pub(crate) fn count(&mut self, rule: &'static str, excuse: Option<&'static str>) {
        let counts = self.0.entry(rule).or_default();
        *excuse.map_or(&mut counts.binding, |it| counts.excuses.entry(it).or_default()) += 1;
    }

    pub(crate) fn add(&mut self, other: Self) {
        for (rule, other) in other.0 {
            let counts = self.0.entry(rule).or_default();
            counts.binding += other.binding;
            for (excuse, count) in other.excuses {
                *counts.excuses.entry(excuse).or_default() += count;
            }
        }
    }

    /// In how many of its cases `rule` was binding, in percent and rounded down. Cases with an
    /// excuse in `ignored` are left out.
    pub(crate) fn percentage(&self, rule: &str, ignored: &[&str]) -> u32 {
        let Some(Counts { binding, excuses }) = self.0.get(rule) else { return 0 };
        let counted = excuses.iter().filter(|(excuse, _)| !ignored.contains(excuse));
        binding * 100 / (binding + counted.map(|(_, count)| count).sum::<u32>()).max(1)
    }
}

impl fmt::Display for Coverage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "binding         excused")?;
        for (rule, Counts { binding, excuses }) in &self.0 {
            writeln!(f, "{binding:>7} {:>3} %  {rule}", self.percentage(rule, &[]))?;
            for (excuse, count) in excuses {
                writeln!(f, "{count:>23}  {excuse}")?;
            }
        }
        Ok(())
    }
}

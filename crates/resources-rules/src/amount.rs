//! Figures with their units, for people.

use resources_model::text::number;

/// `1.5 GB` of the unit `B`, and likewise `B/s`. Others have two decimals, and small ones more.
pub fn amount(value: f64, unit: &str) -> String {
    if !matches!(unit, "B" | "B/s") {
        return format!("{} {unit}", number(value, 2)).trim_end().to_owned();
    }
    let prefixes = [(1e12, "T"), (1e9, "G"), (1e6, "M"), (1e3, "k")];
    let (size, prefix) =
        prefixes.into_iter().find(|(size, _)| value.abs() >= *size).unwrap_or((1.0, ""));
    format!("{} {prefix}{unit}", number(value / size, 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bytes_have_a_prefix_and_other_units_none() {
        assert_eq!(amount(1_540_000_000.0, "B"), "1.54 GB");
        assert_eq!(amount(0.004, "s"), "0.004 s");
        assert_eq!(amount(1e8, "B/s"), "100 MB/s");
        assert_eq!(amount(12.0, "B/s"), "12 B/s");
        assert_eq!(amount(25_000.0, "jobs"), "25000 jobs");
        assert_eq!(amount(-2.345_6, ""), "-2.35");
    }
}

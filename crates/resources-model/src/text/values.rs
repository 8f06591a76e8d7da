//! Parses durations, sizes, percentages, switches and addresses in settings. It accepts the
//! spellings that people know from other programs.

use std::net::{Ipv4Addr, SocketAddr};
use std::time::Duration;

use super::Word;

/// Reads a duration such as `500ms`, `1m 30s`, `2 Hours` or `PT5M`; a bare number counts seconds.
///
/// # Errors
/// Shows examples of valid durations.
pub fn parse_duration(text: &str) -> Result<Duration, String> {
    let seconds = text.trim().parse::<f64>().ok();
    if let Some(seconds) = seconds.filter(|seconds| seconds.is_finite() && *seconds >= 0.0) {
        return Duration::try_from_secs_f64(seconds).map_err(|_| format!("{text:?} is too long"));
    }
    let normalized = from_iso(text.trim()).unwrap_or_else(|| text.replace(", ", " "));
    // Reject `M`, which is a month in some programs and a minute in others.
    if normalized.split(|c: char| !c.is_alphabetic()).any(|unit| unit == "M") {
        return Err(format!("{text:?} has the unknown unit M; a minute is 1m, a month 30d"));
    }
    humantime::parse_duration(&normalized.to_lowercase()).map_err(|error| match error {
        humantime::DurationError::NumberOverflow => format!("{text:?} is too long or too exact"),
        _ => invalid_value(text, "duration", "500ms, 2s, 1m 30s, 1h or 30d"),
    })
}

/// Rewrites an ISO 8601 duration for humantime: `P1DT30M` becomes `1D 30m`.
fn from_iso(text: &str) -> Option<String> {
    let rest = text.strip_prefix('P').filter(|rest| rest.ends_with(char::is_alphabetic))?;
    let (days, time) = rest.split_once('T').unwrap_or((rest, ""));
    Some(format!("{} {}", days.replace('M', "months"), time.to_lowercase()))
}

/// Reads a size such as `64MiB`, `64Mi` or `0.5G`, in upper or lower case; a bare number counts
/// bytes. `M` is `MiB`, and `MB` a million bytes.
///
/// # Errors
/// Shows examples of valid sizes.
pub fn parse_size(text: &str) -> Result<u64, String> {
    let bytes = with_unit(text).and_then(|(number, unit)| {
        let unit = unit.to_ascii_lowercase();
        let factor = match unit.strip_suffix('b') {
            Some(prefix) => factor(prefix),
            None if unit.len() == 1 => factor(&format!("{unit}i")),
            None => factor(&unit),
        };
        // Reject sizes from 2^53 on, which a float cannot represent exactly.
        Some((number * factor?).round()).filter(|bytes| *bytes < 2_f64.powi(53))
    });
    let bytes =
        bytes.ok_or_else(|| invalid_value(text, "size", "67108864, 512KiB, 64MiB or 0.5GiB"))?;
    Ok(bytes as u64)
}

/// Reads traffic such as `100MB/s`, `100MiB/s` or `800Mbit/s`, in bytes per second.
///
/// # Errors
/// Shows examples of valid rates. A bare number and `Mb/s` are errors, because they could mean bits
/// or bytes.
pub fn parse_traffic(text: &str) -> Result<f64, String> {
    let bytes = with_unit(text).and_then(|(number, unit)| {
        let lower = unit.to_ascii_lowercase();
        let per_second = ["/s", "/sec", "/second", "ps"];
        let amount = per_second.iter().find_map(|end| lower.strip_suffix(end)).unwrap_or(&lower);
        let before = |ends: [&str; 2]| ends.iter().find_map(|end| amount.strip_suffix(end));
        let has_time = amount.len() < lower.len();
        let (prefix, bits) = if let Some(prefix) = before(["bit", "bits"]) {
            (prefix, 1.0)
        } else if let Some(prefix) = before(["byte", "bytes"]).filter(|_| has_time) {
            (prefix, 8.0)
        } else {
            let prefix = amount.strip_suffix('b').filter(|_| has_time)?;
            let rest = &unit[prefix.len()..];
            (prefix, if rest.starts_with('B') { 8.0 } else { (rest == "bps").then_some(1.0)? })
        };
        Some(number * factor(prefix)? * bits / 8.0).filter(|bytes| bytes.is_finite())
    });
    let examples = "bytes as in \"100MB/s\", or bits as in \"800Mbit/s\"";
    bytes.ok_or_else(|| invalid_value(text, "traffic rate", examples))
}

/// The factor of a prefix in lower case: 1000 for `k`, 1024 for `ki`.
fn factor(prefix: &str) -> Option<f64> {
    if prefix.is_empty() {
        return Some(1.0);
    }
    let (letter, base) = prefix.strip_suffix('i').map_or((prefix, 1e3), |letter| (letter, 1024.0));
    let power = ["k", "m", "g", "t"].into_iter().zip(1..).find(|(known, _)| *known == letter)?.1;
    Some(f64::powi(base, power))
}

/// Reads a percentage from 0 to 100, with or without `%`.
///
/// # Errors
/// Shows an example of a valid percentage.
pub fn parse_percentage(text: &str) -> Result<f64, String> {
    let number =
        with_unit(text).filter(|(number, unit)| *number <= 100.0 && ["", "%"].contains(unit));
    let examples = "a percentage from 0 to 100, such as 75";
    number.map(|(number, _)| number).ok_or_else(|| invalid_value(text, "percentage", examples))
}

/// Splits `text` into a finite number of at least 0 and the unit after it.
fn with_unit(text: &str) -> Option<(f64, &str)> {
    let text = text.trim();
    let number = text.trim_end_matches(|c: char| c.is_ascii_alphabetic() || "/%".contains(c));
    let value = number.trim_end().parse::<f64>().ok();
    Some((value.filter(|value| value.is_finite() && *value >= 0.0)?, &text[number.len()..]))
}

/// The words that turn a switch off.
pub const OFF_WORDS: [&str; 9] = ["off", "none", "no", "false", "disabled", "null", "0", "n", "f"];

/// Reads `true` or `false`, or a word for them such as `on` or `No`.
///
/// # Errors
/// If `text` is no such word.
pub fn parse_switch(text: &str) -> Result<bool, String> {
    match (text.to_ascii_lowercase().as_str(), Word::of(text)) {
        // Reject `default`, because a switch's default could be either value.
        ("default", _) => None,
        ("y" | "t", _) | (_, Some(Word::On)) => Some(true),
        (word, _) if OFF_WORDS.contains(&word) => Some(false),
        _ => None,
    }
    .ok_or_else(|| "write true or false".to_owned())
}

/// Reads a listen address: an IP address and a port. `localhost:8888` and `8888` mean the loopback
/// address, and `:8888` and `*:8888` mean all IPv4 addresses.
///
/// # Errors
/// Shows examples of valid addresses, with `usual_port`.
pub fn parse_listen_address(text: &str, usual_port: u16) -> Result<SocketAddr, String> {
    let (host, port) = text.rsplit_once(':').unwrap_or(("localhost", text));
    let address = match host.to_ascii_lowercase().as_str() {
        "localhost" => port.parse().ok().map(|port| (Ipv4Addr::LOCALHOST, port).into()),
        "" | "*" => port.parse().ok().map(|port| (Ipv4Addr::UNSPECIFIED, port).into()),
        _ => text.parse().ok(),
    };
    address.ok_or_else(|| {
        format!(
            "write an IP address and a port, such as 127.0.0.1:{usual_port} or [::1]:{usual_port}"
        )
    })
}

/// The error message for a `text` that is not a valid `thing`. A comma in a number gets its own
/// message, because `1,500` could be 1.5 or 1500.
fn invalid_value(text: &str, thing: &str, examples: &str) -> String {
    let is_in_number = |three: &[u8]| matches!(three, [b'0'..=b'9', b',', b'0'..=b'9']);
    if text.as_bytes().windows(3).any(is_in_number) {
        return format!("{text:?} has a comma; write decimals with a point, and thousands without");
    }
    format!("{text:?} is not a valid {thing}; write {examples}")
}

#[cfg(test)]
mod tests;

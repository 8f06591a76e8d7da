//! Renders the uptime bars of an entry as inline SVG.

use resources_model::uptime::Times;

use super::Escaped;
use crate::model::{StatusPage, StatusUptime};

const HEIGHT: u64 = 32;

/// The distance from one bar to the next, including a gap of 2.
const PITCH: usize = 10;

pub(super) fn drawing(page: &StatusPage, uptime: &StatusUptime) -> String {
    let (length, times) = (page.length_in_sentence(uptime.length_ms), page.parts(&uptime.total));
    let mut svg = format!(
        r#"<svg class="bars" role="img" aria-label="{}" viewBox="1 0 {} {HEIGHT}" preserveAspectRatio="none">"#,
        Escaped(&page.language.fill("bars", &[("length", &length), ("times", &times)])),
        (uptime.bars.len() * PITCH).saturating_sub(2),
    );
    for (index, (from_ms, times)) in uptime.bars.iter().enumerate() {
        let from = page.formatted(*from_ms, "day_of_month", "%H:%M");
        let title = page.language.fill("bar", &[("time", &from), ("times", &page.parts(times))]);
        svg += &format!("<g><title>{}</title>", Escaped(&title));
        let (x, mut y) = (index * PITCH + 1, 0);
        for (class, height) in heights(times).into_iter().filter(|(_, height)| *height > 0) {
            svg += &format!(r#"<path class="{class}" d="M{x} {y}h{}v{height}H{x}"/>"#, PITCH - 2);
            y += height;
        }
        svg += "</g>";
    }
    svg + "</svg>"
}

/// Returns the CSS class and the height of each segment of a bar, from the top. Each state with any
/// time gets a minimum height, which is largest for an outage.
pub(super) fn heights(times: &Times) -> [(&'static str, u64); 4] {
    let parts = [
        ("unknown", times.unknown_ms, 1),
        ("maintenance", times.maintenance_ms, 3),
        ("up", times.up_ms, 2),
        ("down", times.down_ms, 7),
    ];
    let whole_ms: u64 = parts.iter().map(|(_, ms, _)| ms).sum();
    let mut heights = parts.map(|(class, ms, min)| {
        (class, if ms == 0 { 0 } else { (ms * HEIGHT / whole_ms).max(min) })
    });
    let sum: u64 = heights.iter().map(|(_, height)| height).sum();
    // Rounding and the minimum heights make the sum differ from `HEIGHT`, so adjust the largest
    // segment. On a tie the first one is adjusted, so a bar without any recorded time is drawn
    // entirely as unknown.
    if let Some((_, largest)) = heights.iter_mut().rev().max_by_key(|(_, height)| *height) {
        *largest = *largest + HEIGHT - sum;
    }
    heights
}

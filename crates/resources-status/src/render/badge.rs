//! Renders the SVG badges that other sites can embed. `model.rs` decides the state that a badge
//! shows, and `cache.rs` holds the rendered badges.

use resources_model::uptime::Period;

use super::{Escaped, describe};
use crate::model::{StatusEntry, StatusPage, StatusState};

/// The space on each side of a text, in pixels.
const PADDING: usize = 7;

/// Renders the badge with the state of the whole page.
pub(crate) fn overall(page: &StatusPage) -> String {
    let is_partial = page.monitored().any(|entry| entry.state != page.state);
    match page.state {
        StatusState::Down if is_partial => {
            draw(&page.title, page.language.phrase("partly_down"), page.state)
        }
        StatusState::Unknown if is_partial => {
            draw(&page.title, page.language.phrase("partly_unknown"), page.state)
        }
        state => draw_state(page, &page.title, state),
    }
}

pub(crate) fn state(page: &StatusPage, entry: &StatusEntry) -> String {
    if entry.is_paused {
        return draw(&entry.name, &page.language.phrase("paused").to_lowercase(), entry.state);
    }
    draw_state(page, &entry.name, entry.state)
}

fn draw_state(page: &StatusPage, label: &str, state: StatusState) -> String {
    let key = if page.has_results { describe::state(state) } else { "no_news" };
    draw(label, &page.language.phrase(key).to_lowercase(), state)
}

/// Renders the status page's uptime badge. Its colour shows the current state, not the percentage.
pub(crate) fn uptime(page: &StatusPage, entry: &StatusEntry, period: Period) -> String {
    let label = format!("{}, {}", entry.name, page.length(period.length_ms()));
    match entry.uptime_in(period).and_then(|uptime| uptime.total.rounded_percent()) {
        _ if !page.has_results => draw_state(page, &label, StatusState::Unknown),
        None => draw_state(page, &label, StatusState::Unknown),
        // The colour shows the current state, so that a good month does not hide an outage.
        percent => draw(&label, &page.percent(percent), entry.state),
    }
}

/// Draws a status page badge as SVG, and chooses its colour from `state`.
fn draw(label: &str, text: &str, state: StatusState) -> String {
    let colour = match state {
        StatusState::Up => "#1a7340",
        StatusState::Degraded | StatusState::Maintenance => "#8a5a00",
        StatusState::Unknown => "#667178",
        StatusState::Down => "#b3261e",
    };
    let (label_width, text_width) = (width(label), width(text));
    let (left, right) = (label_width + 2 * PADDING, text_width + 2 * PADDING);
    let (whole, text_x) = (left + right, left + PADDING);
    let (label, text) = (Escaped(label), Escaped(text));
    format!(
        r##"<svg xmlns="http://www.w3.org/2000/svg" width="{whole}" height="20" role="img" aria-label="{label}: {text}"><title>{label}: {text}</title><rect width="{whole}" height="20" rx="4" fill="{colour}"/><path d="M4 0H{left}V20H4a4 4 0 0 1-4-4V4a4 4 0 0 1 4-4" fill="#2f383d"/><g fill="#fff" font-family="Verdana,DejaVu Sans,sans-serif" font-size="11"><text x="{PADDING}" y="14" textLength="{label_width}" lengthAdjust="spacingAndGlyphs">{label}</text><text x="{text_x}" y="14" textLength="{text_width}" lengthAdjust="spacingAndGlyphs">{text}</text></g></svg>"##
    )
}

/// Estimates the width of `text` in pixels. The browser stretches the text to fit it.
fn width(text: &str) -> usize {
    let of = |character| match character {
        'i' | 'j' | 'l' => 3,
        'f' | 'r' | 't' | 'I' | ' ' | '\u{a0}' | '.' | ',' | ':' | '-' => 4,
        'm' | 'w' | 'M' | 'W' | '%' | '\u{2e80}'.. => 11,
        'A'..='Z' => 8,
        _ => 7,
    };
    text.chars().map(of).sum()
}

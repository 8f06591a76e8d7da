//! The page in a browser, with a thousand hosts through the whole pipeline and with ten thousand.
//!
//! From sample to pixel: the CPU of eight more hosts encodes the number of the sample, and the time runs to
//! the frame after it is in the table. Coalescing runs from a bare consumer of the stream to the page. Long
//! tasks count by their CPU time, as the programs share the machine. The heap is read after a garbage
//! collection; the table has the means of the first and the last fifth of the time.

mod browser;
mod fleet;
mod probes;
mod ten_thousand;
mod thousand;
mod waits;
mod wire;

use crate::context::Context;
use crate::report::{Report, say};
use browser::Browser;

/// A thousand hosts: first paint, and from sample to pixel.
pub(crate) async fn measure(context: &Context, report: &mut Report) -> anyhow::Result<()> {
    let Some(browser) = browser() else { return Ok(()) };
    thousand::measure(context, &browser, report).await
}

/// Ten thousand hosts: bytes on the wire, and the main thread of the page.
pub(crate) async fn measure_large(context: &Context, report: &mut Report) -> anyhow::Result<()> {
    let Some(browser) = browser() else { return Ok(()) };
    ten_thousand::measure(context, &browser, report).await
}

/// Ten thousand hosts for ten minutes: the page's memory.
pub(crate) async fn measure_memory(context: &Context, report: &mut Report) -> anyhow::Result<()> {
    let Some(browser) = browser() else { return Ok(()) };
    ten_thousand::memory(context, &browser, report).await
}

/// `None` when the packages that control a browser are not installed.
fn browser() -> Option<Browser> {
    let browser = Browser::find();
    if browser.is_none() {
        say("  skipped: no static/node_modules; run `npm ci` in static/");
    }
    browser
}

//! Measures the dashboard in a browser: with a thousand hosts through the whole pipeline, and with
//! ten thousand hosts.
//!
//! For the time from sample to pixel, eight extra hosts encode each sample's number in their CPU
//! usage. The time runs until the first frame after that value is in the table. Long tasks are
//! counted by their CPU time, as the programs share the hardware. The heap is read after a garbage
//! collection, and the table has its means over the first and the last fifth of the run.

mod browser;
mod fleet;
mod probes;
mod ten_thousand;
mod thousand;
mod wire;

use crate::context::Context;
use crate::report::{Report, say};
use browser::Browser;

/// Measures the first paint, and the time from sample to pixel, with a thousand hosts.
pub(crate) async fn measure(context: &Context, report: &mut Report) -> anyhow::Result<()> {
    let Some(browser) = browser() else { return Ok(()) };
    thousand::measure(context, &browser, report).await
}

/// Measures the bytes on the wire, and the load of the main thread, with ten thousand hosts.
pub(crate) async fn measure_large(context: &Context, report: &mut Report) -> anyhow::Result<()> {
    let Some(browser) = browser() else { return Ok(()) };
    ten_thousand::measure(context, &browser, report).await
}

/// Measures the dashboard's memory over ten minutes, with ten thousand hosts.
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

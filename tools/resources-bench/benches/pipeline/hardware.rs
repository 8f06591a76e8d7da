//! Describes the commit, the hardware and the software of a run, for the results page.

use std::path::Path;
use std::process::Command;

use resources_core::test_support::RabbitMq;

/// The files that can change a result. The results page itself is not among them.
const CODE: [&str; 3] = ["--", ":/", ":(top,exclude)*.md"];

/// Returns a Markdown list that describes a run of the `programs` in that directory.
pub(crate) fn describe(broker: &RabbitMq, programs: &Path) -> String {
    let git = |arguments: &[&str]| output("git", &[arguments, &CODE].concat());
    let commit = git(&["log", "-1", "--format=`%h` of %cs"]).unwrap_or_else(|| "unknown".into());
    let changes = git(&["status", "--porcelain"]).map_or("", |_| ", with uncommitted changes");
    let libraries = output("ldd", &[&programs.join("resources-tracker").to_string_lossy()]);
    let linking = if libraries.is_some_and(|libraries| libraries.contains("libc.so")) {
        "linked to glibc, so larger than the static ones of the packages"
    } else {
        "static, as in the packages"
    };
    let lines = [
        format!("- Commit: {commit}{changes}"),
        format!(
            "- Machine: {}, {} cores, {} of memory, Linux {}",
            field("/proc/cpuinfo", "model name").unwrap_or_else(|| "unknown processor".to_owned()),
            std::thread::available_parallelism().map_or(0, std::num::NonZero::get),
            memory().unwrap_or_else(|| "an unknown amount".to_owned()),
            output("uname", &["-r"]).unwrap_or_default(),
        ),
        format!(
            "- Software: RabbitMQ {}, {}, {}",
            broker.ctl(&["version"]).trim(),
            output("nats-server", &["--version"]).unwrap_or_default().replace(": v", " "),
            output("rustc", &["--version"]).unwrap_or_default(),
        ),
        format!("- Tracker, inspector and checker: {linking}"),
    ];
    lines.join("\n")
}

fn field(path: &str, name: &str) -> Option<String> {
    let text = std::fs::read_to_string(path).ok()?;
    let (_, value) = text.lines().find(|line| line.starts_with(name))?.split_once(':')?;
    Some(value.trim().to_owned())
}

fn memory() -> Option<String> {
    let value = field("/proc/meminfo", "MemTotal")?;
    let kibibytes: u64 = value.strip_suffix(" kB")?.parse().ok()?;
    Some(format!("{} GiB", (kibibytes + 524_288) / 1_048_576))
}

fn output(program: &str, arguments: &[&str]) -> Option<String> {
    let output = Command::new(program).args(arguments).output().ok()?;
    let text = String::from_utf8(output.stdout).ok()?;
    (output.status.success() && !text.trim().is_empty()).then(|| text.trim().to_owned())
}

//! Implements `resources listen`, which prints messages or runs a program for each.

mod action;
mod format;
mod incoming;
mod key_pattern;

use std::ffi::OsString;
use std::io::Write as _;
use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use resources_core::bus::BusArgs;
use resources_core::service::{Failure, parse_duration};
use resources_model::contract::Kind;
use resources_model::quantity::counted;
use resources_observer::filter::Filter;
use tokio_util::sync::CancellationToken;

use self::action::{Action, Outcome};
use self::format::Format;
use self::incoming::{Incoming, PREFETCH, PREFETCH_FOR_PROGRAM, sources};
use self::key_pattern::{KeyPattern, kind_of_all};
use crate::broker::{self, Broker, closed};

/// Print messages as they arrive, or run a program for each.
///
/// Each line is {"topic": …, "timestamp_ms": …, "trace_id": …, "body": …}; a body that is not JSON
/// is a string. Other subscribers still get every message. A line on standard error says when
/// listening has begun.
#[derive(Debug, Args)]
pub(crate) struct ListenArgs {
    /// The routing keys to listen to, such as `#.alert`.
    ///
    /// A key consists of words separated by dots. `*` matches one word and `#` any number of words,
    /// so `#.analysis` matches the analyses of every host. Within a word, `*` matches any text:
    /// `web-*.alert`. Quote patterns, because the shell interprets `*` and `#`.
    #[arg(value_name = "PATTERN", required = true)]
    patterns: Vec<KeyPattern>,

    /// Only messages that match this filter, such as `level=HIGH|MEDIUM host=web-* percentage>=90`.
    ///
    /// All terms must match. The operators are = != < <= > >=. Use dots for nested fields; `key` is
    /// the routing key.
    #[arg(long = "where", value_name = "FILTER")]
    filter: Option<String>,

    /// Start with the messages published this long ago, then continue with new ones.
    ///
    /// This works only for messages that a stream stores: patterns that end in a kind such as
    /// `.analysis` or `.alert`.
    #[arg(long, value_name = "DURATION", value_parser = parse_duration)]
    since: Option<Duration>,

    /// The output format.
    #[arg(long, value_enum, value_name = "FORMAT", default_value_t = Format::Json)]
    format: Format,

    /// Run this program for each message instead of printing it.
    ///
    /// It runs without a shell, for one message at a time, with the arguments after `--`. It gets
    /// the message as a line of JSON on standard input, and in RESOURCES_KEY, RESOURCES_HOST,
    /// RESOURCES_TIMESTAMP_MS and TRACEPARENT. The exit code is 1 if any run failed.
    #[arg(long, value_name = "PROGRAM", conflicts_with = "format")]
    exec: Option<PathBuf>,

    /// Arguments for the `--exec` program.
    #[arg(last = true, value_name = "ARGUMENT", requires = "exec")]
    exec_arguments: Vec<OsString>,

    /// How long the program may run for one message before it is killed and counts as failed. At
    /// most 14m, because a broker may wait only half an hour for an acknowledgement.
    #[arg(long, value_name = "DURATION", default_value = "30s", value_parser = parse_exec_timeout, requires = "exec")]
    exec_timeout: Duration,

    /// Exit after this many messages that match `--where`.
    #[arg(long, value_name = "COUNT", value_parser = clap::value_parser!(u64).range(1..))]
    count: Option<u64>,

    /// Exit after this time; with `--count`, the exit code is 1 if fewer messages arrived.
    #[arg(long = "for", value_name = "DURATION", value_parser = parse_duration)]
    duration: Option<Duration>,

    #[command(flatten)]
    bus: BusArgs,
}

/// The highest allowed `--exec-timeout`. The broker drops a consumer that leaves a message
/// unacknowledged for 30 minutes. A message may have to wait while the program handles one from
/// another stream, and then needs its own turn. So twice this timeout must be below 30 minutes.
const MAX_EXEC_TIMEOUT: Duration = Duration::from_secs(14 * 60);

fn parse_exec_timeout(text: &str) -> Result<Duration, String> {
    match parse_duration(text)? {
        limit if limit > MAX_EXEC_TIMEOUT => Err("at most 14m".to_owned()),
        limit => Ok(limit),
    }
}

pub(crate) async fn run(args: ListenArgs, stop: CancellationToken) -> Result<(), Failure> {
    let patterns: Vec<_> = args.patterns.iter().map(ToString::to_string).collect();
    let sources = sources(&args.patterns, args.since).map_err(Failure::settings)?;
    let filter = args.filter.map(|text| read_filter(&text, kind_of_all(&args.patterns)));
    let filter = filter.transpose().map_err(Failure::settings)?.unwrap_or_default();
    let (mut action, prefetch) = match &args.exec {
        Some(path) => {
            let program = Action::program(path, args.exec_arguments, args.exec_timeout);
            (program.map_err(Failure::settings)?, PREFETCH_FOR_PROGRAM)
        }
        None => (Action::Print(args.format), PREFETCH),
    };
    let broker = Broker::open(broker::config(&args.bus)?);
    let mut incoming = Incoming::new(&broker.bus, sources, args.patterns, filter, prefetch);
    let (mut listening, mut passed) = (false, 0);
    let work = async {
        if !incoming.ready().await {
            return Err(closed());
        }
        listening = true;
        // Keep listening even if standard error is closed.
        let _written =
            writeln!(std::io::stderr(), "listening to {} on {}", patterns.join(", "), broker.url);
        let outcome = process(&mut incoming, &mut action, args.count, &mut passed).await;
        incoming.flush().await;
        outcome
    };
    let duration = args.duration.unwrap_or_default();
    let outcome = tokio::select! {
        outcome = work => outcome,
        () = tokio::time::sleep(duration), if args.duration.is_some() => match args.count {
            _ if !listening => Err(broker.unreachable(duration)),
            None => Ok(()),
            Some(count) => Err(failure!(
                "only {passed} of {} arrived within {duration:?}", counted(count, "message")
            )),
        },
        failure = broker.refused() => Err(failure),
        () = stop.cancelled() => Ok(()),
    };
    broker.close().await;
    outcome.and_then(|()| action.finish().map_err(Failure::failed))
}

/// Processes up to `count` messages, and ends early if the output is closed. Each message is
/// finished before the next is received, so any backlog stays at the broker, which limits it.
async fn process(
    incoming: &mut Incoming,
    action: &mut Action,
    count: Option<u64>,
    passed: &mut u64,
) -> Result<(), Failure> {
    while count.is_none_or(|count| *passed < count) {
        let delivery = incoming.next().await.ok_or_else(closed)?;
        match action.process(&delivery).await {
            Ok(Outcome::Processed) => *passed += 1,
            Ok(Outcome::ReaderGone) => break,
            Err(error) => return Err(failure!("cannot print: {error}")),
        }
        incoming.acknowledge(&delivery).await;
    }
    Ok(())
}

fn read_filter(text: &str, kind: Option<Kind>) -> Result<Filter, String> {
    if kind == Some(Kind::Alert) {
        return Filter::for_alerts(text);
    }
    let filter = text.parse::<Filter>().map_err(|error| error.to_string())?;
    kind.map_or(Ok(()), |kind| filter.check_for(kind)).map(|()| filter)
}

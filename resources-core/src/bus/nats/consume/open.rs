//! Opens the consumers for a subscription's source, and after a reconnect resumes where the reader
//! was.

use crate::bus::nats::connection::Connection;
use crate::bus::nats::consumers::{self, ANALYZERS, REJECTED_READERS};
use crate::bus::nats::listener::Listener;
use crate::bus::nats::live::Live;
use crate::bus::nats::pull::Pull;
use crate::bus::nats::rewind;
use crate::bus::nats::stream::{self, Begin};
use crate::bus::nats::subjects::{Stream, consumer_name};
use crate::bus::session::SessionError;
use crate::bus::{ListenerName, Pattern, Position, Source, Start};

/// Opens a subscription's source for each session, that is, for each new connection.
#[derive(Debug)]
pub(super) struct Opener {
    pub(super) source: Source,
    prefetch: usize,
    /// Where the first session began in a stream. Later sessions begin there too until a message is
    /// read. Resolving a start such as `Start::Next` again would skip the messages that were
    /// published in between.
    first_begin: Option<Begin>,
    /// Whether a subscription to patterns was opened before, so that this is a reconnect.
    has_opened: bool,
}

/// The sources from which one session receives.
#[derive(Debug, Default)]
pub(super) struct Opened {
    pub(super) pulls: Vec<Pull>,
    /// Messages as they are published, without a stream. They go directly to the reader, unless
    /// there is a named `listener`. In that case they are copied into the stream of events, from
    /// which the listener reads them.
    pub(super) live: Live,
    pub(super) listener: Option<Listener>,
}

impl Opener {
    pub(super) const fn new(source: Source, prefetch: usize) -> Self {
        Self { source, prefetch, first_begin: None, has_opened: false }
    }

    /// `position` is the last stream message that was read in the previous session.
    pub(super) async fn open(
        &mut self,
        connection: &Connection,
        position: Option<Position>,
    ) -> Result<Opened, SessionError> {
        if let Some(position) = position {
            self.source.set_start(Start::After(position));
        }
        let pull = match self.source.clone() {
            Source::Measures => self.queue(connection, Stream::MEASURES, ANALYZERS).await?,
            Source::Rejected => self.queue(connection, Stream::REJECTED, REJECTED_READERS).await?,
            Source::Analyses(start) => self.stream(connection, Stream::ANALYSES, start).await?,
            Source::Alerts(start) => self.stream(connection, Stream::ALERTS, start).await?,
            Source::Named { name, patterns } => {
                return self.named(connection, &name, &patterns).await;
            }
            Source::Patterns(patterns) => return self.unnamed(connection, &patterns).await,
        };
        Ok(Opened { pulls: vec![pull], ..Opened::default() })
    }

    async fn queue(
        &self,
        connection: &Connection,
        stream: Stream,
        consumer: &str,
    ) -> Result<Pull, SessionError> {
        let stream = stream.name(connection.names());
        consumers::declare(connection, &stream, consumer).await?;
        rewind::repair(connection, &stream, consumer).await?;
        consumers::reject_unreadable(connection, &stream).await?;
        Pull::open(connection, stream, consumer.to_owned(), self.prefetch).await
    }

    async fn stream(
        &mut self,
        connection: &Connection,
        stream: Stream,
        start: Start,
    ) -> Result<Pull, SessionError> {
        let name = stream.name(connection.names());
        let now = stream::locate(connection, &name, self.source.purpose(), start).await?;
        let begin = match (start, self.first_begin, now) {
            (Start::After(_), ..) => now,
            // The stream has become shorter, so it was created again.
            (_, Some(Begin::Sequence(first)), Begin::Sequence(now)) if now < first => Begin::First,
            _ => *self.first_begin.get_or_insert(now),
        };
        if begin == Begin::First {
            self.source.set_start(Start::First);
            self.first_begin = None;
        }
        stream::open(connection, name, begin, self.prefetch).await
    }

    async fn named(
        &self,
        connection: &Connection,
        name: &ListenerName,
        patterns: &[Pattern],
    ) -> Result<Opened, SessionError> {
        let names = connection.names();
        let (listener, streams) = Listener::declare(connection, name, patterns).await?;
        consumers::reject_unreadable(connection, &Stream::Events.name(names)).await?;
        let mut pulls = Vec::new();
        for stream in streams {
            pulls.push(Pull::open(connection, stream, consumer_name(name), self.prefetch).await?);
        }
        let subjects = listener.subjects_to_copy(names).into_iter().collect();
        let live = Live::shared(connection, &names.on(name), subjects, listener.patterns()).await?;
        Ok(Opened { pulls, live, listener: Some(listener) })
    }

    async fn unnamed(
        &mut self,
        connection: &Connection,
        patterns: &[Pattern],
    ) -> Result<Opened, SessionError> {
        let live = Live::open(connection, patterns).await?;
        if std::mem::replace(&mut self.has_opened, true) {
            tracing::warn!("messages for this listener that came while its link was down are lost");
        }
        Ok(Opened { live, ..Opened::default() })
    }
}

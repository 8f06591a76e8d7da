//! Keeps the most recent messages that are broadcast to all browsers, numbered in order.
//!
//! Each browser's session reads this journal at its own pace. Its *cursor* is the number of the
//! last message that it has read. When the journal is full, the oldest messages are dropped.

use std::collections::VecDeque;

use tokio::time::Instant;

use super::message::SharedMessage;

/// The maximum number of messages. With the default `--push-interval` there are about a dozen
/// messages a second, so this many cover far more time than a browser is allowed to fall behind.
/// The limit matters only with an interval near 0, when every change is sent as a message of its
/// own.
const MAX_MESSAGES: usize = 1024;

/// The maximum size of the journal, which all browsers share: enough for about 15 s of messages
/// with ten thousand hosts.
const MAX_BYTES: usize = 8 << 20;

/// The last messages in order.
#[derive(Debug)]
pub(super) struct Journal {
    max_messages: usize,
    messages: VecDeque<Sent>,
    bytes: usize,
    /// How many messages there have been, including dropped ones.
    end: u64,
}

/// A message, and when it was appended.
#[derive(Debug)]
struct Sent {
    message: SharedMessage,
    pushed_at: Instant,
}

/// The next message for a reader.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum Next {
    /// The next message.
    Message(SharedMessage),
    /// The reader has read the whole journal.
    NotYet,
    /// The message was dropped or is too old, because the reader was too slow.
    Lost,
}

impl Default for Journal {
    fn default() -> Self {
        Self { max_messages: MAX_MESSAGES, messages: VecDeque::new(), bytes: 0, end: 0 }
    }
}

impl Journal {
    /// Changes how many messages it keeps.
    #[cfg(test)]
    pub(super) const fn keep(&mut self, max_messages: usize) {
        self.max_messages = max_messages;
    }

    /// Appends a message, and returns the new end.
    pub(super) fn push(&mut self, message: SharedMessage) -> u64 {
        self.bytes += message.bytes();
        self.messages.push_back(Sent { message, pushed_at: Instant::now() });
        self.end += 1;
        // Always keep the newest message, even if it alone exceeds `MAX_BYTES`. Otherwise even a
        // reader that is up to date would miss it.
        while self.messages.len() > 1
            && (self.messages.len() > self.max_messages || self.bytes > MAX_BYTES)
        {
            self.bytes -= self.messages.pop_front().map_or(0, |gone| gone.message.bytes());
        }
        self.end
    }

    /// The position after the last message, which is the number of messages so far.
    pub(super) const fn end(&self) -> u64 {
        self.end
    }

    /// The number of the next message. Numbers count from 1.
    pub(super) const fn next_number(&self) -> u64 {
        self.end + 1
    }

    /// The message that follows the first `cursor` messages. A message appended before `since`
    /// counts as lost.
    pub(super) fn next(&self, cursor: u64, since: Option<Instant>) -> Next {
        if cursor >= self.end {
            return Next::NotYet;
        }
        // Find the message by its distance from the end, because the oldest messages may have been
        // dropped from the front.
        let from_end = usize::try_from(self.end - cursor).unwrap_or(usize::MAX);
        match self.messages.len().checked_sub(from_end).and_then(|i| self.messages.get(i)) {
            Some(sent) if since.is_none_or(|since| sent.pushed_at >= since) => {
                Next::Message(sent.message.clone())
            }
            Some(_) | None => Next::Lost,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn messages_are_read_by_position() {
        let mut journal = Journal::default();
        assert_eq!(journal.next(0, None), Next::NotYet);
        journal.push(SharedMessage::plain("a"));
        journal.push(SharedMessage::plain("b"));
        assert_eq!(journal.next(0, None), Next::Message(SharedMessage::plain("a")));
        assert_eq!(journal.next(1, None), Next::Message(SharedMessage::plain("b")));
        assert_eq!(journal.next(2, None), Next::NotYet);
    }

    #[tokio::test(start_paused = true)]
    async fn a_message_older_than_asked_for_counts_as_lost() {
        let mut journal = Journal::default();
        journal.push(SharedMessage::plain("a"));
        tokio::time::advance(Duration::from_millis(1)).await;
        let since = Some(Instant::now());
        journal.push(SharedMessage::plain("b"));
        assert_eq!(journal.next(0, since), Next::Lost);
        assert_eq!(journal.next(1, since), Next::Message(SharedMessage::plain("b")));
        assert_eq!(journal.next(2, since), Next::NotYet);
        assert_eq!(journal.next(0, None), Next::Message(SharedMessage::plain("a")));
    }

    #[test]
    fn the_oldest_are_dropped_above_the_bound_of_messages() {
        let mut journal = Journal::default();
        for number in 0..=MAX_MESSAGES {
            journal.push(SharedMessage::plain(&number.to_string()));
        }
        assert_eq!(journal.next(0, None), Next::Lost);
        assert_eq!(journal.next(1, None), Next::Message(SharedMessage::plain("1")));
        assert_eq!(journal.messages.len(), MAX_MESSAGES);
    }

    #[test]
    fn the_oldest_are_dropped_above_the_bound_of_bytes_but_never_the_newest() {
        let mut journal = Journal::default();
        let half = "x".repeat(MAX_BYTES / 2 + 1);
        journal.push(SharedMessage::plain(&half));
        journal.push(SharedMessage::plain(&half));
        assert_eq!(journal.next(0, None), Next::Lost);
        assert!(journal.bytes <= MAX_BYTES);
        journal.push(SharedMessage::plain(&"x".repeat(MAX_BYTES * 2)));
        assert_eq!(journal.next(1, None), Next::Lost);
        assert!(matches!(journal.next(2, None), Next::Message(_)));
    }
}

-- The last message read from the stream of alerts, and since when alerts are sent. One row.
CREATE TABLE place (
    id INTEGER PRIMARY KEY CHECK (id = 1),
    offset INTEGER,
    fingerprint INTEGER,
    since_ms INTEGER NOT NULL
);

-- Alerts that are raised, or whose end is not sent yet, as JSON.
CREATE TABLE episodes (
    id TEXT PRIMARY KEY,
    state BLOB NOT NULL
) WITHOUT ROWID;

-- The alerts that were cleared last, in order.
CREATE TABLE cleared (
    number INTEGER PRIMARY KEY AUTOINCREMENT,
    id TEXT NOT NULL
);

-- Silences, as JSON.
CREATE TABLE silences (
    id TEXT PRIMARY KEY,
    state BLOB NOT NULL
) WITHOUT ROWID;

-- The outbox and the status of each receiver, as JSON.
CREATE TABLE outboxes (
    reaction TEXT PRIMARY KEY,
    state BLOB NOT NULL
) WITHOUT ROWID;

-- Version 1 had other tables; what they held is read from the streams again.
DROP TABLE IF EXISTS fleet;
DROP TABLE IF EXISTS hosts;
DROP TABLE IF EXISTS alerts;

-- The state of the fleet as a whole, as JSON, and the last message of the stream that was evaluated. One row.
CREATE TABLE fleet (
    id INTEGER PRIMARY KEY CHECK (id = 1),
    offset INTEGER,
    fingerprint INTEGER,
    state BLOB NOT NULL
);

-- The state of each host, as JSON.
CREATE TABLE hosts (
    name TEXT PRIMARY KEY,
    state BLOB NOT NULL
) WITHOUT ROWID;

-- Alerts that the broker has not confirmed, in order. Numbers are not reused.
CREATE TABLE alerts (
    number INTEGER PRIMARY KEY AUTOINCREMENT,
    host TEXT NOT NULL,
    body BLOB NOT NULL,
    timestamp_ms INTEGER NOT NULL,
    trace TEXT,
    -- The id of the alert, when this is a reminder of it.
    reminds_of TEXT
);
CREATE INDEX reminders ON alerts (reminds_of) WHERE reminds_of IS NOT NULL;

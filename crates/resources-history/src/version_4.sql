-- The details that explain an alert, as JSON.
ALTER TABLE alert ADD COLUMN details BLOB;

-- The rules of hosts as the observer reported them. Most hosts share one text.
CREATE TABLE rules (
    id INTEGER PRIMARY KEY,
    text BLOB NOT NULL UNIQUE  -- JSON
) STRICT;

CREATE TABLE host_rules (
    host TEXT PRIMARY KEY,
    rules_id INTEGER NOT NULL,
    timestamp_ms INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

-- The last value of each custom metric, with its unit. After a restart the server shows it until
-- the script runs again.
CREATE TABLE figure (
    host_id INTEGER NOT NULL,
    name TEXT NOT NULL,
    timestamp_ms INTEGER NOT NULL,
    value REAL NOT NULL,
    unit TEXT,
    PRIMARY KEY (host_id, name)
) STRICT, WITHOUT ROWID;

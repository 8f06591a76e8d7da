-- Uptime. `spans.rs` explains the next two tables; their times are by the clock of the host.

-- A time in which a host has samples without a gap.
CREATE TABLE host_span (
    host_id INTEGER NOT NULL,
    from_ms INTEGER NOT NULL,
    until_ms INTEGER NOT NULL,
    hold_ms INTEGER NOT NULL,  -- a sample up to this long after the end continues it
    booted_ms INTEGER,         -- according to its first sample
    is_open INTEGER NOT NULL,  -- whether it goes on until the host's row in `latest`
    PRIMARY KEY (host_id, from_ms)
) STRICT, WITHOUT ROWID;

INSERT INTO host_span SELECT host_id, timestamp_ms, timestamp_ms, 5000, NULL, 0 FROM latest;

-- A time in which a check has one vote at one location.
CREATE TABLE check_span (
    host_id INTEGER NOT NULL,
    name TEXT NOT NULL,         -- empty for a time in which all checks of the location fail
    since_ms INTEGER NOT NULL,  -- of the item in its lists
    vote INTEGER NOT NULL,      -- 0 unknown, 1 up, 2 down, 3 cut off
    from_ms INTEGER NOT NULL,   -- since_ms, but not before the boot
    first_ms INTEGER NOT NULL,  -- of its first list
    last_ms INTEGER NOT NULL,   -- of its last list
    stale_ms INTEGER NOT NULL,  -- when that list became stale
    cause TEXT,                 -- in its first list
    PRIMARY KEY (host_id, name, since_ms, vote)
) STRICT, WITHOUT ROWID;

CREATE INDEX check_span_by_name ON check_span (name, host_id);

-- Cleared alerts of the kinds `silent` and `stopped`. They are copied here because the table
-- `alert` evicts old rows.
CREATE TABLE absence (
    host TEXT NOT NULL,
    until_ms INTEGER NOT NULL,
    from_ms INTEGER NOT NULL,
    is_stopped INTEGER NOT NULL,
    PRIMARY KEY (host, until_ms, from_ms)
) STRICT, WITHOUT ROWID;

CREATE INDEX absence_by_time ON absence (until_ms);

-- How many locations must agree on each check, as the observer last reported it.
CREATE TABLE check_rules (
    only INTEGER PRIMARY KEY CHECK (only = 1),
    rules BLOB NOT NULL  -- JSON
) STRICT;

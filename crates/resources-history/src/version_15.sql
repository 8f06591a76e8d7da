-- Each time zone that the observer has reported, with the time from which it applied.
CREATE TABLE time_zones (
    only INTEGER PRIMARY KEY CHECK (only = 1),
    names BLOB NOT NULL  -- JSON
) STRICT;

-- Keep every removal of a name, as each may be that of another host.
ALTER TABLE removed RENAME TO last_removed;

CREATE TABLE removed (
    host TEXT NOT NULL,
    until_ms INTEGER NOT NULL,  -- samples until then do not bring it back
    successor TEXT,             -- they count for this host; null when it was not renamed
    named_ms INTEGER,           -- since when the host has been sending as its successor
    PRIMARY KEY (host, until_ms)
) STRICT, WITHOUT ROWID;

INSERT INTO removed SELECT host, until_ms, successor, NULL FROM last_removed;
DROP TABLE last_removed;

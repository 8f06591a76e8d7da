-- The unit of a custom metric or of a list's column, and the period of the list. The name of a
-- series implies neither, and hosts may differ in both.
CREATE TABLE series (
    host_id INTEGER NOT NULL,
    resource_id INTEGER NOT NULL,
    timestamp_ms INTEGER NOT NULL,  -- of the sample that had this unit and period
    unit TEXT NOT NULL,             -- empty for a plain number
    every_ms INTEGER,
    PRIMARY KEY (host_id, resource_id)
) STRICT, WITHOUT ROWID;

INSERT INTO series (host_id, resource_id, timestamp_ms, unit)
SELECT host_id, resource.id, timestamp_ms, coalesce(unit, '')
FROM figure JOIN resource ON resource.name = 'figure:' || figure.name;

-- The newest list of each kind. After a restart the server shows it until the next one arrives.
CREATE TABLE list (
    host_id INTEGER NOT NULL,
    kind TEXT NOT NULL,
    timestamp_ms INTEGER NOT NULL,
    stale_ms INTEGER NOT NULL,      -- when it becomes stale, or when it ended
    body BLOB NOT NULL,             -- JSON
    UNIQUE (host_id, kind)
) STRICT;

-- The last sample of each host that had values left out, for each reason.
CREATE TABLE skipped (
    host_id INTEGER NOT NULL,
    is_too_large INTEGER NOT NULL,  -- otherwise there were too many series
    timestamp_ms INTEGER NOT NULL,
    resource TEXT NOT NULL,         -- the name of the first
    count INTEGER NOT NULL,
    PRIMARY KEY (host_id, is_too_large)
) STRICT, WITHOUT ROWID;

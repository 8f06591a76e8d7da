-- Values move from the tables `rollup_*` into blocks. The server migrates them while it runs.

-- The buckets of one series in one span of time. `block.rs` defines the encoding.
CREATE TABLE block (
    width_s INTEGER NOT NULL,  -- of the buckets; 0 for raw samples, -1 for those that alerts keep
    start_s INTEGER NOT NULL,
    host_id INTEGER NOT NULL,
    resource_id INTEGER NOT NULL,
    data BLOB NOT NULL
) STRICT;

-- Ordered by time first, so that expired blocks are adjacent.
CREATE UNIQUE INDEX block_key ON block (width_s, start_s, host_id, resource_id);

-- Samples that are not in blocks yet, one row for each batch, host and hour. `fresh.rs` defines the
-- encoding.
CREATE TABLE fresh (
    host_id INTEGER NOT NULL,
    hour_s INTEGER NOT NULL,
    data BLOB NOT NULL
) STRICT;

CREATE INDEX fresh_key ON fresh (host_id, hour_s);

-- The series that have values in those two tables.
CREATE TABLE host_series (
    host_id INTEGER NOT NULL,
    resource_id INTEGER NOT NULL,
    hour_s INTEGER NOT NULL,  -- of its newest value
    PRIMARY KEY (host_id, resource_id)
) STRICT, WITHOUT ROWID;

CREATE INDEX host_series_by_resource ON host_series (resource_id);

-- The number of the last batch that was written.
CREATE TABLE batch (
    only INTEGER PRIMARY KEY CHECK (only = 1),
    number INTEGER NOT NULL
) STRICT;

-- The bytes in use in each of the last hours.
CREATE TABLE size (
    hour_s INTEGER PRIMARY KEY,
    bytes INTEGER NOT NULL
) STRICT;

-- The last sample of each host that had values left out.
DROP TABLE skipped;
CREATE TABLE skipped (
    host_id INTEGER PRIMARY KEY,
    timestamp_ms INTEGER NOT NULL,
    resource TEXT NOT NULL,  -- the name of the first
    count INTEGER NOT NULL
) STRICT;

-- Before this time the file had an older format, which stored no raw samples.
CREATE TABLE raw_since (
    only INTEGER PRIMARY KEY CHECK (only = 1),
    since_s INTEGER NOT NULL
) STRICT;


-- Version 1 of the file format. `database.rs` lists the scripts of the later versions, of which
-- version 8 replaces the tables `rollup_*` with compressed blocks.
--
-- Times are Unix seconds or milliseconds, UTC, by the clock of the host. The values in `rollup_*`
-- are rounded hundredths, which are small and exact: 37.5 % is 3750.

CREATE TABLE host (
    id INTEGER PRIMARY KEY,
    name TEXT NOT NULL UNIQUE
) STRICT;

-- docs/reference/metrics.md has the names of series and their units.
CREATE TABLE resource (
    id INTEGER PRIMARY KEY,
    name TEXT NOT NULL UNIQUE
) STRICT;

-- One row for each host, resource and bucket with at least one sample; a gap has no row.
CREATE TABLE rollup_10s (
    host_id INTEGER NOT NULL,
    resource_id INTEGER NOT NULL,
    bucket_s INTEGER NOT NULL,  -- start of the bucket
    minimum INTEGER NOT NULL,
    maximum INTEGER NOT NULL,
    total INTEGER NOT NULL,     -- of all samples; the average is total / samples
    samples INTEGER NOT NULL,
    PRIMARY KEY (host_id, resource_id, bucket_s)
) STRICT, WITHOUT ROWID;

CREATE TABLE rollup_1m (
    host_id INTEGER NOT NULL,
    resource_id INTEGER NOT NULL,
    bucket_s INTEGER NOT NULL,
    minimum INTEGER NOT NULL,
    maximum INTEGER NOT NULL,
    total INTEGER NOT NULL,
    samples INTEGER NOT NULL,
    PRIMARY KEY (host_id, resource_id, bucket_s)
) STRICT, WITHOUT ROWID;

CREATE TABLE rollup_1h (
    host_id INTEGER NOT NULL,
    resource_id INTEGER NOT NULL,
    bucket_s INTEGER NOT NULL,
    minimum INTEGER NOT NULL,
    maximum INTEGER NOT NULL,
    total INTEGER NOT NULL,
    samples INTEGER NOT NULL,
    PRIMARY KEY (host_id, resource_id, bucket_s)
) STRICT, WITHOUT ROWID;

-- The runs of each tracker, and the ranges of their sequence numbers that are stored. A sample
-- whose sequence number is in a range is a duplicate, and does not count again.
CREATE TABLE run (
    id INTEGER PRIMARY KEY,
    host_id INTEGER NOT NULL,
    name TEXT NOT NULL,
    seen_ms INTEGER NOT NULL,   -- when its last sample was written, by the server's clock
    UNIQUE (host_id, name)
) STRICT;

CREATE TABLE taken (
    run_id INTEGER NOT NULL,
    first INTEGER NOT NULL,
    last INTEGER NOT NULL,      -- inclusive
    PRIMARY KEY (run_id, first)
) STRICT, WITHOUT ROWID;

-- The last message of the stream that is in the tables above; at most one row.
CREATE TABLE position (
    only INTEGER PRIMARY KEY CHECK (only = 1),
    stream_offset INTEGER NOT NULL,
    fingerprint INTEGER NOT NULL
) STRICT;

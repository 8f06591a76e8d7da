-- The steady clock that decides which rows have expired, as JSON. It ignores jumps of the system
-- clock.
CREATE TABLE clock (
    only INTEGER PRIMARY KEY CHECK (only = 1),
    state BLOB NOT NULL
) STRICT;

-- How far each tier was evicted to free disk space.
CREATE TABLE deleted (
    width_s INTEGER PRIMARY KEY,  -- of the buckets of the tier
    before_s INTEGER NOT NULL
) STRICT;

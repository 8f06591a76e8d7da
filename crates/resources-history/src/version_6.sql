-- The time by which old rows are deleted, as JSON. It follows no jump of the server's clock.
CREATE TABLE clock (
    only INTEGER PRIMARY KEY CHECK (only = 1),
    state BLOB NOT NULL
) STRICT;

-- How far each tier was deleted to make room on the disk.
CREATE TABLE deleted (
    width_s INTEGER PRIMARY KEY,  -- of the buckets of the tier
    before_s INTEGER NOT NULL
) STRICT;

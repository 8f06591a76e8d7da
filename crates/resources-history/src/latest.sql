-- The last analysis of each host, as it arrived. At startup the server uses it to show hosts that
-- are offline.

CREATE TABLE latest (
    host_id INTEGER PRIMARY KEY,
    timestamp_ms INTEGER NOT NULL,  -- of the sample, by the host's clock
    body BLOB NOT NULL
) STRICT;

-- The last analysis of each host that has its labels and system facts, which a tracker sends about
-- once a minute.
CREATE TABLE facts (
    host_id INTEGER PRIMARY KEY,
    timestamp_ms INTEGER NOT NULL,
    body BLOB NOT NULL
) STRICT;

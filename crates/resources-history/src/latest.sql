-- The last analysis of each host as it arrived. A server that starts shows the hosts that were silent
-- before with it.

CREATE TABLE latest (
    host_id INTEGER PRIMARY KEY,
    timestamp_ms INTEGER NOT NULL,  -- of the sample, by the host's clock
    body BLOB NOT NULL
) STRICT;

-- The last one of each host that has labels and the like: a tracker sends them about once a minute.
CREATE TABLE facts (
    host_id INTEGER PRIMARY KEY,
    timestamp_ms INTEGER NOT NULL,
    body BLOB NOT NULL
) STRICT;

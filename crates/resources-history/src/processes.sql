-- The busiest processes of each host: for every five minutes, those of the sample with the highest
-- CPU usage.

CREATE TABLE processes (
    host_id INTEGER NOT NULL,
    bucket_s INTEGER NOT NULL,      -- start of the five minutes
    timestamp_ms INTEGER NOT NULL,  -- of the sample, by the host's clock
    cpu INTEGER NOT NULL,           -- of the host, in hundredths of a percent
    list TEXT NOT NULL,             -- JSON: [[pid, name, CPU percentage, memory in bytes], …]
    UNIQUE (host_id, bucket_s)
) STRICT;

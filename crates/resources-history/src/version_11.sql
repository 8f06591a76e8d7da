-- Each job, as the observer last reported it.
CREATE TABLE job (
    name TEXT PRIMARY KEY,
    status BLOB NOT NULL  -- JSON
) STRICT, WITHOUT ROWID;

CREATE TABLE job_run (
    name TEXT NOT NULL,
    at_ms INTEGER NOT NULL,
    is_log INTEGER NOT NULL,
    run BLOB NOT NULL,  -- JSON, without the output
    output TEXT,
    PRIMARY KEY (name, at_ms)
) STRICT;

-- A verdict holds until the next one begins, and at most until `until_ms`.
CREATE TABLE job_span (
    name TEXT NOT NULL,
    since_ms INTEGER NOT NULL,
    until_ms INTEGER,
    is_up INTEGER,  -- NULL while it is unknown
    cause TEXT,
    PRIMARY KEY (name, since_ms)
) STRICT, WITHOUT ROWID;

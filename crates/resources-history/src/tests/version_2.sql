-- A file of version 2: its tables as that version made them, with a little data in each.

PRAGMA page_size = 1024;
PRAGMA auto_vacuum = INCREMENTAL;
PRAGMA application_id = 0x52737263;
PRAGMA user_version = 2;

CREATE TABLE host (
    id INTEGER PRIMARY KEY,
    name TEXT NOT NULL UNIQUE
) STRICT;

CREATE TABLE resource (
    id INTEGER PRIMARY KEY,
    name TEXT NOT NULL UNIQUE
) STRICT;

CREATE TABLE rollup_10s (
    host_id INTEGER NOT NULL,
    resource_id INTEGER NOT NULL,
    bucket_s INTEGER NOT NULL,
    minimum INTEGER NOT NULL,
    maximum INTEGER NOT NULL,
    total INTEGER NOT NULL,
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

CREATE TABLE run (
    id INTEGER PRIMARY KEY,
    host_id INTEGER NOT NULL,
    name TEXT NOT NULL,
    seen_ms INTEGER NOT NULL,
    UNIQUE (host_id, name)
) STRICT;

CREATE TABLE taken (
    run_id INTEGER NOT NULL,
    first INTEGER NOT NULL,
    last INTEGER NOT NULL,
    PRIMARY KEY (run_id, first)
) STRICT, WITHOUT ROWID;

CREATE TABLE position (
    only INTEGER PRIMARY KEY CHECK (only = 1),
    stream_offset INTEGER NOT NULL,
    fingerprint INTEGER NOT NULL
) STRICT;

CREATE TABLE alert (
    id TEXT PRIMARY KEY,
    host TEXT NOT NULL,
    resource TEXT,
    kind TEXT NOT NULL,
    level TEXT,
    percentage REAL,
    since_ms INTEGER NOT NULL,
    timestamp_ms INTEGER NOT NULL,
    cleared_ms INTEGER,
    repeats INTEGER,
    acknowledged_by TEXT,
    acknowledged_ms INTEGER,
    acknowledged_note TEXT
) STRICT, WITHOUT ROWID;

CREATE INDEX alert_by_time ON alert (cleared_ms, id);
CREATE INDEX alert_by_host ON alert (host, cleared_ms, id);

CREATE TABLE silence (
    id TEXT PRIMARY KEY,
    host TEXT NOT NULL,
    resource TEXT,
    kind TEXT,
    from_ms INTEGER NOT NULL,
    until_ms INTEGER NOT NULL,
    asked_by TEXT NOT NULL,
    reason TEXT,
    timestamp_ms INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE TABLE alert_position (
    only INTEGER PRIMARY KEY CHECK (only = 1),
    stream_offset INTEGER NOT NULL,
    fingerprint INTEGER NOT NULL
) STRICT;

INSERT INTO host VALUES (1, 'web-1.example.com'), (2, 'db-1');
INSERT INTO resource VALUES (1, 'cpu'), (2, 'disk:/mnt/Büro 1');
INSERT INTO rollup_10s VALUES
    (1, 1, 1767225600, 1000, 9000, 12000, 3),
    (1, 1, 1767225610, 2000, 2000, 2000, 1),
    (2, 2, 1767225600, 8000, 8000, 8000, 1);
INSERT INTO rollup_1m VALUES
    (1, 1, 1767225600, 1000, 9000, 14000, 4),
    (2, 2, 1767225600, 8000, 8000, 8000, 1);
INSERT INTO rollup_1h VALUES
    (1, 1, 1767225600, 1000, 9000, 14000, 4),
    (2, 2, 1767225600, 8000, 8000, 8000, 1);
INSERT INTO run VALUES (1, 1, 'run-1', 1767225610000), (2, 2, 'run-1', 1767225600000);
INSERT INTO taken VALUES (1, 0, 2), (1, 4, 4), (2, 0, 0);
INSERT INTO position VALUES (1, 17, -2608098588633488618);

INSERT INTO alert VALUES
    ('raised', 'db-1', 'disk:/mnt/Büro 1', 'level', 'HIGH', 80.0, 1767225600000, 1767225600000,
        NULL, 2, NULL, NULL, NULL),
    ('cleared', 'web-1.example.com', NULL, 'silent', NULL, NULL, 1767225600000, 1767225660000,
        1767225660000, NULL, 'Ada', 1767225630000, 'It restarts.');
INSERT INTO silence VALUES
    ('silence', 'db-1', NULL, 'level', 1767225600000, 253402300799999, 'Ada', 'The backup runs.',
        1767225600000);
INSERT INTO alert_position VALUES (1, 2, -2094908687773577596);

-- The alert's fields of the same names, as JSON.
ALTER TABLE alert ADD COLUMN item BLOB;
ALTER TABLE alert ADD COLUMN progress BLOB;
ALTER TABLE alert ADD COLUMN log_lines BLOB;

-- The ended episodes of an alert that stayed open between them.
CREATE TABLE alert_episode (
    id TEXT NOT NULL,
    from_ms INTEGER NOT NULL,
    until_ms INTEGER NOT NULL,
    PRIMARY KEY (id, until_ms)
) STRICT, WITHOUT ROWID;

-- Which channel was sent which message of an alert.
CREATE TABLE alert_delivery (
    id TEXT NOT NULL,
    at_ms INTEGER NOT NULL,
    delivery BLOB NOT NULL,  -- JSON
    PRIMARY KEY (id, at_ms, delivery)
) STRICT, WITHOUT ROWID;

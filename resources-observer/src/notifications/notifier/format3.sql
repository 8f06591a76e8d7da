-- The alerts of each host that ended without resolving their incidents, as JSON.
CREATE TABLE incidents (
    host TEXT PRIMARY KEY,
    state BLOB NOT NULL
) WITHOUT ROWID;

-- The notifier's alerts about the hub, its queue for the broker and its summaries, as JSON. One row.
CREATE TABLE own_alerts (
    id INTEGER PRIMARY KEY CHECK (id = 1),
    state BLOB NOT NULL
);

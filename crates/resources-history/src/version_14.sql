-- How many locations had to agree on a check, until an edit changed that.
CREATE TABLE former_quorum (
    name TEXT NOT NULL,
    until_ms INTEGER NOT NULL,
    needed INTEGER,  -- NULL for a majority
    PRIMARY KEY (name, until_ms)
) STRICT, WITHOUT ROWID;

-- A missing row now means that no observer has reported its rules. Before, it also meant no rules.
INSERT OR IGNORE INTO check_rules SELECT 1, CAST('[]' AS BLOB) FROM alert_position;

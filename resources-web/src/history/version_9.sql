-- How many places must agree on checks, as the observer last said it.
CREATE TABLE check_rules (
    only INTEGER PRIMARY KEY CHECK (only = 1),
    rules BLOB NOT NULL  -- JSON
) STRICT;

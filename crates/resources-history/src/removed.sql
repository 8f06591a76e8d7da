-- Hosts that were removed or renamed. Their earlier samples may still arrive.

CREATE TABLE removed (
    host TEXT PRIMARY KEY,
    until_ms INTEGER NOT NULL,  -- samples until then do not bring it back
    successor TEXT              -- they count for this host; null when it was not renamed
) STRICT, WITHOUT ROWID;

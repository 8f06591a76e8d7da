-- Records when raw samples begin in a file from a format that stored none: just after its last
-- write. A file without hosts gets no row.
REPLACE INTO raw_since
SELECT 1, coalesce((SELECT max(seen_ms) / 1000 + 1 FROM run), unixepoch()) FROM host LIMIT 1;

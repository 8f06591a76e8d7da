REPLACE INTO raw_since
SELECT 1, coalesce((SELECT max(seen_ms) / 1000 + 1 FROM run), unixepoch()) FROM host LIMIT 1;


-- Adds repeating silences, and maintenance, which is kept for as long as uptime.
ALTER TABLE silence ADD COLUMN repeat BLOB;  -- JSON
ALTER TABLE silence ADD COLUMN maintenance INTEGER NOT NULL DEFAULT 0;
ALTER TABLE silence ADD COLUMN notice TEXT;
-- The current name of the host under maintenance; null for other silences, and when it was removed.
ALTER TABLE silence ADD COLUMN maintained_host TEXT;

-- Whether the silence has ended for good, so that a clock that is set back does not resume it.
ALTER TABLE silence ADD COLUMN is_over INTEGER NOT NULL DEFAULT 0;

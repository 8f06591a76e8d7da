-- Identifies the silences that were created together.
ALTER TABLE silence ADD COLUMN batch TEXT;

-- The id of the silence of a group of checks, if the row is its copy for one of them.
ALTER TABLE silence ADD COLUMN copy_of TEXT;

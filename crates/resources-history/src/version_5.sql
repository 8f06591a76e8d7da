-- The cause of an alert in words, where no metric explains it.
ALTER TABLE alert ADD COLUMN note TEXT;

-- Why an alert ended. Null while it is raised, and for alerts that ended in an older format.
ALTER TABLE alert ADD COLUMN reason TEXT;

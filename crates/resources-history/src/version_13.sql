-- The only status page that shows the notice of a maintenance.
ALTER TABLE silence ADD COLUMN status_page TEXT;

-- Failures before a check's first success are no outage. The checks in this table are exempt, as an
-- earlier version has already reported their outages.
CREATE TABLE established_check (
    name TEXT PRIMARY KEY
) STRICT, WITHOUT ROWID;

INSERT INTO established_check SELECT DISTINCT name FROM check_span;

-- The mean of a metric of a host in each hour of the last weeks, for the rule `unusual`.
CREATE TABLE hours (
    host TEXT NOT NULL,
    figure TEXT NOT NULL,
    hour INTEGER NOT NULL,  -- since the Unix epoch
    mean REAL NOT NULL,
    PRIMARY KEY (host, figure, hour)
) WITHOUT ROWID;

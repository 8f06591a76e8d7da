CREATE TABLE account (
    name TEXT PRIMARY KEY,
    -- user, link or token
    kind TEXT NOT NULL,
    role TEXT NOT NULL,
    -- Of a user: the Argon2 hash of the password.
    password TEXT,
    -- Of a link or a token: the SHA-256 of its secret.
    secret BLOB UNIQUE,
    created_ms INTEGER NOT NULL,
    -- Every link has an end.
    ends_ms INTEGER
) STRICT;

-- Browsers that are signed in. The id is the SHA-256 of what their cookie holds.
CREATE TABLE session (
    id BLOB PRIMARY KEY,
    account TEXT NOT NULL REFERENCES account ON DELETE CASCADE,
    begun_ms INTEGER NOT NULL,
    ends_ms INTEGER NOT NULL
) STRICT;

CREATE INDEX session_by_account ON session (account);

CREATE TABLE account (
    name TEXT PRIMARY KEY,
    -- user, link or token
    kind TEXT NOT NULL,
    role TEXT NOT NULL,
    -- The Argon2 hash of the password, for a user.
    password TEXT,
    -- The SHA-256 of the secret, for an access link or a token.
    secret BLOB UNIQUE,
    created_ms INTEGER NOT NULL,
    -- When the account expires. Every access link does.
    ends_ms INTEGER
) STRICT;

-- Browsers that are signed in. The id is the SHA-256 of the secret in their cookie.
CREATE TABLE session (
    id BLOB PRIMARY KEY,
    account TEXT NOT NULL REFERENCES account ON DELETE CASCADE,
    begun_ms INTEGER NOT NULL,
    ends_ms INTEGER NOT NULL
) STRICT;

CREATE INDEX session_by_account ON session (account);

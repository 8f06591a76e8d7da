-- For an account of the kind `sso`: the OpenID Connect provider, and its id for the person.
ALTER TABLE account ADD COLUMN issuer TEXT;
ALTER TABLE account ADD COLUMN subject TEXT;
CREATE UNIQUE INDEX account_by_subject ON account (issuer, subject);

-- The second factor of a user. It is in the same row as the password, so that a repair never
-- salvages the password without it.
ALTER TABLE account ADD COLUMN totp_key BLOB;
-- The time step of the last code that was used. Codes up to it are refused.
ALTER TABLE account ADD COLUMN totp_step INTEGER;
-- The SHA-256 of each unused recovery code, one after the other.
ALTER TABLE account ADD COLUMN recovery_codes BLOB;

-- The account that created this link or token in the dashboard. The link or token is revoked when
-- its creator is removed, and never has a higher role than its creator.
ALTER TABLE account ADD COLUMN made_by TEXT REFERENCES account ON DELETE CASCADE;

-- The log of changes to accounts.
CREATE TABLE change (
    id INTEGER PRIMARY KEY,
    at_ms INTEGER NOT NULL,
    editor TEXT NOT NULL,
    account TEXT NOT NULL,
    summary TEXT NOT NULL,
    -- How it is undone: `remove`, `restore` or the former role. NULL when it cannot be undone.
    undo TEXT
) STRICT;

CREATE INDEX change_by_account ON change (account);

-- Removed users, while the removal can be undone.
CREATE TABLE removed (
    change INTEGER NOT NULL,
    name TEXT NOT NULL,
    kind TEXT NOT NULL,
    role TEXT NOT NULL,
    password TEXT,
    secret BLOB,
    created_ms INTEGER NOT NULL,
    ends_ms INTEGER,
    totp_key BLOB,
    totp_step INTEGER,
    recovery_codes BLOB,
    made_by TEXT
) STRICT;

-- Of the kind `sso`: the OpenID Connect provider, and its id for the person.
ALTER TABLE account ADD COLUMN issuer TEXT;
ALTER TABLE account ADD COLUMN subject TEXT;
CREATE UNIQUE INDEX account_by_subject ON account (issuer, subject);

-- The second factor of a user. It is in the row of the password, so that a repair never saves the
-- password without it.
ALTER TABLE account ADD COLUMN totp_key BLOB;
-- The time step of the last code that was used. Codes up to it are refused.
ALTER TABLE account ADD COLUMN totp_step INTEGER;
-- The SHA-256 of each unused recovery code, one after the other.
ALTER TABLE account ADD COLUMN recovery_codes BLOB;

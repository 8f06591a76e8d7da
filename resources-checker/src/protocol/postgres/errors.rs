//! Gives the errors of poolers the codes that PostgreSQL has for the same problems. PgBouncer reports
//! all of them as 08P01, and Supabase and Neon as XX000, so only their fixed English messages tell
//! them apart.

/// Stands for a command that PgBouncer's own database does not have.
pub(super) const SUCCESS: &str = "00000";

/// Parts of messages, each with its code. The first that fits applies.
const POOLER_ERRORS: [(&str, &str); 24] = [
    ("no more connections", "53300"),
    ("connections exceeded", "53300"),
    ("EMAXCONN", "53300"),
    ("query_wait_timeout", "08006"),
    ("cannot connect to server", "08006"),
    ("authentication failed", "28P01"),
    ("authentication failures", "28P01"),
    ("no such user", "28000"),
    ("user not found", "28000"),
    ("login rejected", "28000"),
    ("not permitted to log in", "28000"),
    ("no authentication method", "28000"),
    ("SSL required", "28000"),
    ("connection is insecure", "28000"),
    ("ENOIDENTIFIER", "28000"),
    ("ENOTFOUND", "28000"),
    ("EADDRNOTALLOWED", "28000"),
    ("no such database", "3D000"),
    ("does not exist", "3D000"),
    ("permission denied for database", "42501"),
    ("no pg_hba.conf entry", "42501"),
    ("not allowed", "42501"),
    // This may quote the database's error, which then decides.
    ("server login", "08006"),
    ("use SHOW HELP", SUCCESS),
];

pub(super) struct ServerError {
    /// The SQLSTATE.
    pub(super) code: String,
    pub(super) is_from_pooler: bool,
}

impl ServerError {
    /// `fields` is the body of the message `ErrorResponse`.
    pub(super) fn parse(fields: &[u8]) -> Self {
        let fields = String::from_utf8_lossy(fields);
        let field =
            |kind| fields.split('\0').find_map(|it| it.strip_prefix(kind)).unwrap_or_default();
        let known = POOLER_ERRORS.iter().find(|it| field('M').contains(it.0));
        let known = known.filter(|_| matches!(field('C'), "08P01" | "XX000"));
        Self {
            code: known.map_or(field('C'), |it| it.1).to_owned(),
            is_from_pooler: known.is_some(),
        }
    }
}

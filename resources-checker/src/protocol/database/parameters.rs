//! Reads the parameters of a connection string for libpq, MySQL, JDBC, Prisma or a Redis client.
//!
//! A string never gets less protection than its own client gives it. Where clients differ about a
//! string, the stricter one decides. Parameters that only tune a driver are ignored.

use url::Url;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::protocol) enum TlsMode {
    Off,
    IfOffered,
    Required,
    /// The check's own CAs vouch for a certificate whatever its name is.
    VerifiedCa,
    Verified,
}

/// Each parameter's name and value, in lower case and without separators.
#[derive(Debug)]
pub(in crate::protocol) struct Parameters(Vec<[String; 2]>);

impl Parameters {
    pub(in crate::protocol) fn of(url: &Url) -> Self {
        let plain = |text: &str| text.to_lowercase().replace(['-', '_', ' '], "");
        Self(url.query_pairs().map(|(name, value)| [plain(&name), plain(&value)]).collect())
    }

    pub(in crate::protocol) fn values(&self, name: &str) -> impl Iterator<Item = &str> {
        self.0.iter().filter(move |it| it[0] == name).map(|it| &*it[1])
    }

    pub(in crate::protocol) fn has(&self, name: &str, value: &str) -> bool {
        self.values(name).any(|it| it == value)
    }

    /// The mode that the parameters ask for. `default` is that of the URL's scheme; if it verifies,
    /// only a parameter that accepts any certificate changes it.
    pub(super) fn tls_mode(&self, default: TlsMode) -> Result<TlsMode, &'static str> {
        use TlsMode::{IfOffered, Off, Required, Verified, VerifiedCa};
        let (mut named, mut switches, mut floor) = (None, Vec::new(), None);
        let mut accepts_any = false;
        for [name, value] in &self.0 {
            let is_unverified = matches!(
                &**value,
                "noverify" | "skipverify" | "trust" | r#"{"rejectunauthorized":false}"#
            );
            let mode = || match &**value {
                "disable" | "disabled" | "false" | "0" => Ok(Off),
                "allow" | "prefer" | "preferred" => Ok(IfOffered),
                "true" | "1" if matches!(&**name, "ssl" | "tls") => Ok(Verified),
                "true" if name == "usessl" && self.has("requiressl", "false") => Ok(IfOffered),
                "require" | "required" | "true" | "1" => Ok(Required),
                "verifyca" => Ok(VerifiedCa),
                "verifyfull" | "verifyidentity" | r#"{"rejectunauthorized":true}"# => Ok(Verified),
                _ if is_unverified => Ok(Required),
                _ => Err("the TLS mode is unknown; write sslmode=disable, require or verify-full"),
            };
            match (&**name, &**value) {
                // This only says that TLS is not required.
                ("requiressl", "false" | "0") => {}
                ("sslmode", _) => named = named.max(Some(mode()?)),
                ("ssl" | "tls" | "usessl" | "requiressl", _) => switches.push(mode()?),
                ("sslrootcert", "system")
                | ("sslaccept", "strict")
                | ("sslcertreqs", "required" | "certrequired") => floor = Some(Verified),
                ("verifyservercertificate", "true") => floor = floor.max(Some(VerifiedCa)),
                // Kerberos proves who the server is. Without it, a certificate has to.
                ("gssencmode", "require") => {
                    switches.push(Required);
                    floor = Some(Verified);
                }
                ("gssencmode", "disable" | "prefer" | "allow") => continue,
                ("gssencmode", _) => return Err("gssencmode is disable, prefer or require"),
                (
                    "targetsessionattrs",
                    "any" | "readwrite" | "readonly" | "primary" | "standby" | "preferstandby",
                ) => continue,
                ("targetsessionattrs", _) => {
                    return Err("target_session_attrs is any, read-write, read-only, primary, \
                                standby or prefer-standby");
                }
                ("sslaccept", "acceptinvalidcerts") | ("sslcertreqs", "none" | "certnone") => {
                    (floor, accepts_any) = (floor.max(Some(Required)), true);
                }
                ("host" | "hostaddr" | "port" | "socket" | "unixsocket", _) => {
                    return Err(
                        "a parameter names the server; write its host and port before the database",
                    );
                }
                (
                    "sslnegotiation" | "sslsni" | "sslcompression" | "tlsversion" | "tlsversions",
                    _,
                ) => {}
                // Ignoring any other could skip a verification that was asked for.
                _ if name.starts_with("ssl") || name.starts_with("tls") => {
                    return Err("a parameter for TLS is not supported; remove it, and name files \
                                with `authority`, `client_certificate` and `client_key`");
                }
                _ => continue,
            }
            accepts_any |= is_unverified;
        }
        let switched = if switches.contains(&Off) { Some(Off) } else { switches.into_iter().max() };
        // `sslmode` wins over the older switches, but in libpq `ssl=true` can still require TLS.
        let is_required = self.has("ssl", "true") || self.has("gssencmode", "require");
        Ok(match named.or(switched).map(|it| if is_required { it.max(Required) } else { it }) {
            _ if default == Verified && !accepts_any => Verified,
            Some(Off) if default != Verified => Off,
            asked => asked.max(floor).unwrap_or(default),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::TlsMode::*;
    use super::*;

    #[test]
    fn no_parameter_takes_away_protection_that_a_client_would_give() {
        for (query, default, expected) in [
            ("useSSL=true&requireSSL=false", IfOffered, IfOffered),
            ("useSSL=true&requireSSL=true", IfOffered, Required),
            ("useSSL=true&verifyServerCertificate=true", IfOffered, VerifiedCa),
            ("useSSL=false&verifyServerCertificate=true", IfOffered, Off),
            ("requiressl=0", IfOffered, IfOffered),
            ("sslMode=REQUIRED&useSSL=false", IfOffered, Required),
            ("sslMode=DISABLED&useSSL=true", IfOffered, Off),
            ("ssl=false&sslmode=verify-full", IfOffered, Verified),
            ("ssl=true&sslmode=require", IfOffered, Required),
            ("sslmode=disable&ssl=true", IfOffered, Required),
            ("sslmode=disable&sslmode=require", IfOffered, Required),
            ("sslmode=require&sslaccept=strict", IfOffered, Verified),
            ("ssl-mode=VERIFY_CA", IfOffered, VerifiedCa),
            ("gssencmode=require", IfOffered, Verified),
            ("gssencmode=require&sslmode=disable", IfOffered, Verified),
            ("ssl=false&gssEncMode=require", IfOffered, Verified),
            ("password=trust", Verified, Verified),
            ("sslmode=require", Verified, Verified),
            ("ssl=false", Verified, Verified),
            ("ssl=false&ssl_cert_reqs=none", Verified, Required),
            ("tls=skip-verify", Verified, Required),
        ] {
            let parameters = Parameters::of(&format!("db://h?{query}").parse().unwrap());
            assert_eq!(parameters.tls_mode(default), Ok(expected), "{query}");
        }
    }
}

//! Implements `resources certificate`, which lists, renews and extends the certificates that the
//! hub's CA issues.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use resources_core::service::Failure;

use crate::hub::address;
use crate::hub::certificate_authority::{
    BROKER_CERTIFICATE, Certificate, CertificateAuthority, TLS_DIR, certificates,
};
use crate::hub::credentials::reload_nats;
use crate::hub::renewal::{Renew, renew};
use crate::output::{print, time};

/// List, renew and extend the hub's certificates.
///
/// Certificates are renewed automatically, and the services load new ones without a restart.
#[derive(Debug, Args)]
pub(crate) struct CertificateArgs {
    /// The directory with the hub's certificates.
    #[arg(long = "folder", global = true, value_name = "PATH", default_value = TLS_DIR)]
    tls_dir: PathBuf,

    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// List the certificates, with their names and expiry dates.
    List,

    /// Renew all certificates. Creates the certificate authority and the broker's certificate if
    /// they do not exist.
    Renew {
        /// Renew only certificates that are missing, are not yet valid, expire within 30 days or
        /// lack an address of this hub.
        #[arg(long)]
        due: bool,
    },

    /// Add a hostname or an IP address by which other hosts reach this hub.
    Add {
        #[arg(value_name = "NAME", required = true, value_parser = address::parse)]
        names: Vec<String>,

        /// The certificate's directory: the broker's, or a new one such as `page`.
        #[arg(long = "for", value_name = "DIR", default_value = BROKER_CERTIFICATE, value_parser = parse_dir_name)]
        name: String,
    },
}

fn parse_dir_name(text: &str) -> Result<String, &'static str> {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
    if !text.is_empty() && text.bytes().all(is_plain) {
        Ok(text.to_owned())
    } else {
        Err("use letters, digits, '-' and '_'")
    }
}

pub(crate) async fn run(args: &CertificateArgs) -> Result<(), Failure> {
    act(args)?;
    match args.action {
        Action::List => Ok(()),
        // Make NATS reload its certificate even if none was renewed now, because the reload after
        // the last renewal may have failed.
        Action::Renew { .. } | Action::Add { .. } => {
            if let Some(reason) = reload_nats(&args.tls_dir).await? {
                tracing::warn!(
                    "NATS cannot be reached, so it reads its certificate at its next start or reload: \
                     {reason}"
                );
            }
            Ok(())
        }
    }
}

fn act(args: &CertificateArgs) -> Result<(), Failure> {
    match &args.action {
        // Unlike the other actions, this one does not create a CA.
        Action::List => print(&table(&certificates(&args.tls_dir)?)),
        Action::Renew { due } => {
            let renewed = renew(&args.tls_dir, if *due { Renew::Due } else { Renew::All })?;
            print(&if renewed.is_empty() {
                "no certificate is due for renewal\n".to_owned()
            } else {
                table(&renewed)
            })
        }
        Action::Add { names, name } => {
            let authority = CertificateAuthority::open(&args.tls_dir)?;
            let mut certificate = authority.certificate(name)?;
            names.iter().try_for_each(|name| certificate.add(name.clone()))?;
            authority.renew(&mut certificate)?;
            print(&table(&[certificate]))
        }
    }
}

fn table(certificates: &[Certificate]) -> String {
    let width = certificates.iter().map(|one| one.name().len()).max().unwrap_or(0).max(4);
    let mut text = format!("{:width$}  {:20}  names\n", "for", "until");
    for certificate in certificates {
        let names: Vec<_> = certificate.names.iter().map(String::as_str).collect();
        let until = time(certificate.validity_ms.as_ref().map(|validity| validity.end));
        text += &format!("{:width$}  {until:20}  {}\n", certificate.name(), names.join(", "));
    }
    text
}

use url::Host;

#[derive(PartialEq)]
pub(crate) struct Proxy {
    pub(crate) protocol: Protocol,
    pub(crate) host: Host,
    pub(crate) port: u16,
    pub(crate) login: Option<Login>,
}

/// A user and a password.
pub(crate) type Login = (Box<[u8]>, Box<[u8]>);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Protocol {
    Http,
    /// SOCKS5, where this host looks up the target's name.
    Socks5,
    /// SOCKS5, where the proxy looks up the target's name.
    Socks5h,
}

//! The limit on open files.

/// Raises the limit on open files as far as needed and allowed. Each hanging attempt holds up to
/// two descriptors, and the usual limit is 1,024.
pub fn allow_open_files() {
    #[cfg(unix)]
    {
        use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
        /// macOS rejects a higher limit.
        const WANTED: u64 = 10_240;
        let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
        let wanted = maximum.map_or(WANTED, |maximum| maximum.min(WANTED));
        if current.is_some_and(|current| current < wanted)
            && let Err(error) =
                setrlimit(Resource::Nofile, Rlimit { current: Some(wanted), maximum })
        {
            tracing::warn!("cannot raise the limit on open files to {wanted}: {error}");
        }
    }
}

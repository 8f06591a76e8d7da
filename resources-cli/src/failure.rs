//! Defines the macros with which commands create their errors. Both take the arguments of
//! [`format!`], and `main` prints the resulting message as one line.

/// Creates a `Failure` for something that went wrong at run time. The exit code is 1.
macro_rules! failure {
    ($($message:tt)+) => {
        ::resources_core::service::Failure::Failed(format!($($message)+))
    };
}

/// Creates a `Failure` for an invalid flag, configuration or input, which a person must correct.
/// The exit code is 2.
macro_rules! settings_failure {
    ($($message:tt)+) => {
        ::resources_core::service::Failure::Settings(format!($($message)+))
    };
}

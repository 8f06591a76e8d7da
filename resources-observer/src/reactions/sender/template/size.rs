//! Ends a template that makes too much text, before that text is in memory.

use std::{fmt, io};

use minijinja::value::{Rest, Value, ValueOrKwargs};
use minijinja::{Environment, Error, ErrorKind, State, Template, filters};

/// Longest text a template may make, in bytes.
const MAX_BYTES: usize = 1 << 20;

/// Most that a template writes in all. Text of a macro or a `set` block is written more than once.
const MAX_WRITTEN_BYTES: usize = 8 * MAX_BYTES;

fn too_much() -> Error {
    Error::new(ErrorKind::InvalidOperation, "it makes more than 1 MiB of text; make it shorter")
}

/// Takes [`MAX_BYTES`], then fails.
struct Output(Vec<u8>);

impl io::Write for Output {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.0.len() + bytes.len() > MAX_BYTES {
            return Err(io::ErrorKind::FileTooLarge.into());
        }
        self.0.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

pub(super) fn render(template: &Template<'_, '_>, context: Value) -> Result<String, Error> {
    let mut output = Output(Vec::new());
    match template.render_captured_to(context, &mut output).map(drop) {
        Ok(()) => Ok(String::from_utf8_lossy(&output.0).into_owned()),
        Err(error) if error.kind() == ErrorKind::WriteFailure => Err(too_much()),
        Err(error) => Err(error),
    }
}

/// Counts bytes without keeping them, and fails beyond [`MAX_WRITTEN_BYTES`].
#[derive(Default)]
struct Counter(usize);

impl fmt::Write for Counter {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.0 += text.len();
        if self.0 > MAX_WRITTEN_BYTES { Err(fmt::Error) } else { Ok(()) }
    }
}

impl Counter {
    fn add(&mut self, value: &Value) -> Result<usize, Error> {
        fmt::write(self, format_args!("{value}")).map_err(|_| too_much())?;
        Ok(self.0)
    }
}

/// Counts a value that is about to be written, also to a variable, which [`render`] does not see.
pub(super) fn count_written(state: &mut State<'_, '_>, value: &Value) -> Result<(), Error> {
    state.get_or_insert_extension_with(Counter::default).add(value).map(drop)
}

/// Replaces the filters that multiply text by ones that first estimate the size of their result.
pub(super) fn bound_filters(environment: &mut Environment<'static>) {
    type Growth = fn(&[Value]) -> Option<usize>;
    let join: Growth =
        |values| Some(values.first()?.len()?.saturating_mul(values.get(1)?.as_str()?.len()));
    let replace: Growth = |values| {
        let text = |index: usize| values.get(index).and_then(Value::as_str);
        Some(text(0)?.matches(text(1)?).count().saturating_mul(text(2)?.len()))
    };
    let indent: Growth = |values| {
        let width = values.get(1)?;
        let width = width.as_usize().or_else(|| width.get_attr("width").ok()?.as_usize())?;
        Some(values.first()?.as_str()?.lines().count().max(1).saturating_mul(width))
    };
    for (name, filter, growth) in [
        ("join", Value::from_function(filters::join), join),
        ("replace", Value::from_function(filters::replace), replace),
        ("indent", Value::from_function(filters::indent), indent),
    ] {
        let bounded = move |state: &mut State<'_, '_>, values: Rest<ValueOrKwargs>| {
            let values = values.into_values();
            let size = values.first().map_or(Ok(0), |value| Counter::default().add(value))?;
            if growth(&values).unwrap_or_default() > MAX_WRITTEN_BYTES - size {
                return Err(too_much());
            }
            filter.call(state, &values)
        };
        environment.add_filter(name, bounded);
    }
}

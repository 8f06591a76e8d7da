//! Measures the values of a running template, and ends it before they take too much memory.
//!
//! The module `limits` inserts calls to the filters of this module around the instructions of the
//! compiled template.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use minijinja::tests::is_sameas;
use minijinja::value::{Rest, Value, ValueKind, ValueOrKwargs};
use minijinja::{Environment, Error, ErrorKind, State, filters, functions};

/// The longest text that a template may produce.
pub(super) const MAX_TEXT_BYTES: usize = 1 << 20;

/// The most that one instruction may read or create. A thousand alerts take about a quarter of it.
const MAX_VALUE_BYTES: usize = 4 << 20;

/// The most that a template may write in total. This is more than its final text, as the text of a
/// macro or a `set` block is written more than once.
const MAX_WRITTEN_BYTES: usize = 8 << 20;

/// The most that all strings in use, and all lists ever created, may take together.
const MAX_RETAINED_BYTES: usize = 64 << 20;

/// The assumed size of an item of a list or map, apart from its text.
const ITEM_BYTES: usize = 16;

/// The assumed size of each list or map that is created. Counting it limits the number of objects,
/// and so also how deeply Jinja's `namespace()` objects can be nested. [`walk`] alone cannot
/// enforce that, as a namespace can be changed after it was stored in another.
const OBJECT_BYTES: usize = 512;

/// Shorter strings and the closures of macros do not count towards [`MAX_RETAINED_BYTES`]. The limit
/// on the number of checks bounds them, at a few hundred MiB.
const LONG_TEXT_BYTES: usize = 256;

const MAX_DEPTH: usize = 64;

/// The maximum number of checks. Most steps of a template need two, and a million steps are enough
/// for a thousand alerts.
const MAX_CHECKS: usize = 2_000_000;

/// The time limit for rendering. The limit on steps is not enough, as one step may read megabytes.
const RENDER_TIMEOUT: Duration = Duration::from_secs(5);

/// The filters that check the operands of an instruction, and return them for `UnpackList`.
pub(super) const OPERANDS: &str = "__operands";
pub(super) const JOINED: &str = "__joined";
pub(super) const SUMMANDS: &str = "__summands";
pub(super) const FACTORS: &str = "__factors";
pub(super) const STORED: &str = "__stored";

/// The filters that count one value, and return it.
pub(super) const RESULT: &str = "__result";
pub(super) const WRITTEN: &str = "__written";

/// The source of every error that ends a template for its use of memory or time.
#[derive(Debug, thiserror::Error)]
#[error("the template has exceeded its budget")]
pub(super) struct OverBudget;

fn refused(cause: &'static str) -> Error {
    Error::new(ErrorKind::InvalidOperation, cause)
}

fn over_budget(cause: &'static str) -> Error {
    refused(cause).with_source(OverBudget)
}

pub(super) fn too_much() -> Error {
    over_budget("it produces more than 1 MiB of text; make it shorter")
}

fn too_long() -> Error {
    over_budget("it runs for too long; make its loops shorter")
}

fn within_value_limit(bytes: usize) -> Result<usize, Error> {
    if bytes > MAX_VALUE_BYTES {
        return Err(over_budget("it uses a value of more than 4 MiB; make it shorter"));
    }
    Ok(bytes)
}

/// The CPU time of the current thread. Each rendering has a thread of its own, so this is the time
/// that the template has used.
#[cfg(unix)]
fn thread_cpu_time() -> Duration {
    use rustix::time::{ClockId, clock_gettime};
    clock_gettime(ClockId::ThreadCPUTime).try_into().unwrap_or(Duration::MAX)
}

#[cfg(not(unix))]
const fn thread_cpu_time() -> Duration {
    Duration::MAX
}

/// What one rendering of a template has used.
struct Meter {
    begun: Instant,
    checks: usize,
    written_bytes: usize,
    /// How much filters have added during the current instruction. `map` calls a filter for each
    /// item.
    growth_bytes: usize,
    /// The long strings that were seen, by address. A string that only this map refers to is no
    /// longer in use.
    texts: HashMap<usize, Arc<str>>,
    text_bytes: usize,
    list_bytes: usize,
}

impl Meter {
    fn of<'a>(state: &'a mut State<'_, '_>) -> Result<&'a mut Self, Error> {
        let meter = state.get_or_insert_extension_with(|| Self {
            begun: Instant::now(),
            checks: 0,
            written_bytes: 0,
            growth_bytes: 0,
            texts: HashMap::new(),
            text_bytes: 0,
            list_bytes: 0,
        });
        meter.checks += 1;
        // Both the elapsed time and the CPU time must exceed the limit, so that no notification is
        // lost just because the host has stalled.
        let is_over = meter.begun.elapsed() > RENDER_TIMEOUT && thread_cpu_time() > RENDER_TIMEOUT;
        if is_over || meter.checks > MAX_CHECKS { Err(too_long()) } else { Ok(meter) }
    }

    fn operands(&mut self, values: &[Value]) -> Result<usize, Error> {
        self.growth_bytes = 0;
        values.iter().try_fold(0, |before, value| walk(value, before, 0, &mut |_| Ok(())))
    }

    /// Checks the operands of `+`. Only their lengths count, as adding lists reads none of their
    /// items.
    fn summands(&mut self, values: &[Value]) -> Result<usize, Error> {
        within_value_limit(values.iter().map(length_bytes).sum())
    }

    fn factors(&mut self, values: &[Value]) -> Result<usize, Error> {
        let times = values.iter().filter_map(Value::as_usize).max().unwrap_or(0);
        within_value_limit(self.summands(values)?.saturating_mul(times))
    }

    /// Refuses to store a namespace in itself, as it would never be freed.
    fn stored(&mut self, values: &[Value]) -> Result<usize, Error> {
        let [value, namespace] = values else { return Ok(0) };
        walk(value, 0, 0, &mut |part| {
            if part.kind() == ValueKind::Map && is_sameas(part, namespace) {
                return Err(refused("it stores a namespace in itself; store a copy of its fields"));
            }
            Ok(())
        })
    }

    fn result(&mut self, value: &Value) -> Result<(), Error> {
        self.list_bytes += value.as_object().map_or(0, |_| OBJECT_BYTES);
        match value.kind() {
            // An iterable is not measured here, as it creates its items only when they are read.
            ValueKind::Iterable => return Ok(()),
            ValueKind::Seq => self.list_bytes += length_bytes(value),
            _ => {}
        }
        walk(value, 0, 0, &mut |part| {
            let is_long = part.as_str().is_some_and(|text| text.len() >= LONG_TEXT_BYTES);
            if is_long && let Some(text) = part.to_str() {
                self.texts.entry(text.as_ptr().addr()).or_insert_with(|| {
                    self.text_bytes += text.len();
                    text
                });
            }
            Ok(())
        })?;
        if self.text_bytes + self.list_bytes > MAX_RETAINED_BYTES {
            self.texts.retain(|_, text| Arc::strong_count(text) > 1);
            self.text_bytes = self.texts.values().map(|text| text.len()).sum();
        }
        if self.text_bytes + self.list_bytes > MAX_RETAINED_BYTES {
            return Err(over_budget("it creates over 64 MiB of lists and strings; create fewer"));
        }
        Ok(())
    }

    fn written(&mut self, value: &Value) -> Result<(), Error> {
        self.written_bytes += walk(value, 0, 0, &mut |_| Ok(()))?;
        if self.written_bytes > MAX_WRITTEN_BYTES {
            return Err(over_budget(
                "it writes more than 8 MiB with its macros and blocks; write less",
            ));
        }
        Ok(())
    }
}

/// Calls `visit` with `value` and all its parts, and returns their size plus `before`. A part
/// counts each time it occurs, as it would in the rendered text.
fn walk(
    value: &Value,
    before: usize,
    depth: usize,
    visit: &mut dyn FnMut(&Value) -> Result<(), Error>,
) -> Result<usize, Error> {
    if depth > MAX_DEPTH {
        return Err(refused("its lists or maps are nested too deeply; make them flatter"));
    }
    visit(value)?;
    let bytes = within_value_limit(before + value.as_str().map_or(0, str::len))?;
    let Some(object) = value.as_object() else { return Ok(bytes) };
    let mut add = |bytes, part: Value| walk(&part, bytes + ITEM_BYTES, depth + 1, visit);
    if value.kind() == ValueKind::Map {
        let pairs = object.try_iter_pairs().into_iter().flatten();
        pairs.flat_map(<[Value; 2]>::from).try_fold(bytes, &mut add)
    } else {
        object.try_iter().into_iter().flatten().try_fold(bytes, &mut add)
    }
}

/// The size of `value`, or a size beyond every limit if it is too large to measure.
fn size(value: &Value) -> usize {
    walk(value, 0, 0, &mut |_| Ok(())).unwrap_or(MAX_RETAINED_BYTES)
}

/// The size of a string, or of a list without the contents of its items.
fn length_bytes(value: &Value) -> usize {
    match (value.as_str(), value.len()) {
        (Some(text), _) => text.len(),
        (None, Some(items)) => items.saturating_mul(ITEM_BYTES).min(MAX_RETAINED_BYTES),
        (None, None) => size(value),
    }
}

/// Adds the checking filters. Also wraps each built-in filter that can multiply its input, so that
/// the size of its result is estimated first.
pub(super) fn add_filters(environment: &mut Environment<'static>) {
    type Check = fn(&mut Meter, &[Value]) -> Result<usize, Error>;
    type Count = fn(&mut Meter, &Value) -> Result<(), Error>;
    for (name, check) in [
        (OPERANDS, Meter::operands as Check),
        (JOINED, Meter::operands),
        (SUMMANDS, Meter::summands),
        (FACTORS, Meter::factors),
        (STORED, Meter::stored),
    ] {
        let filter = move |state: &mut State<'_, '_>, values: Rest<ValueOrKwargs>| {
            let mut values = values.into_values();
            check(Meter::of(state)?, &values)?;
            if matches!(name, JOINED | SUMMANDS | FACTORS) {
                values.iter_mut().for_each(make_plain);
            }
            // Reverse the operands to restore their order, as `UnpackList` leaves the first item on
            // top of the stack.
            values.reverse();
            Ok::<_, Error>(Value::from(values))
        };
        environment.add_filter(name, filter);
    }
    for (name, count) in [(RESULT, Meter::result as Count), (WRITTEN, Meter::written)] {
        let filter = move |state: &mut State<'_, '_>, values: Rest<ValueOrKwargs>| {
            let value = values.into_values().pop().unwrap_or_default();
            count(Meter::of(state)?, &value).map(|()| value)
        };
        environment.add_filter(name, filter);
    }
    for (name, filter) in [
        ("batch", Value::from_function(filters::batch)),
        ("datetimeformat", Value::from_function(super::datetimeformat)),
        ("format", Value::from_function(filters::format)),
        ("indent", Value::from_function(filters::indent)),
        ("join", Value::from_function(filters::join)),
        ("list", Value::from_function(filters::list)),
        ("map", Value::from_function(filters::map)),
        ("replace", Value::from_function(filters::replace)),
        ("slice", Value::from_function(filters::slice)),
        ("sort", Value::from_function(filters::sort)),
        ("tojson", Value::from_function(filters::tojson)),
    ] {
        let bounded = move |state: &mut State<'_, '_>, values: Rest<ValueOrKwargs>| {
            let (values, meter) = (values.into_values(), Meter::of(state)?);
            let added =
                growth(name, &values).unwrap_or(0).saturating_add(characters(name, &values));
            meter.growth_bytes = within_value_limit(meter.growth_bytes.saturating_add(added))?;
            filter.call(state, &values)
        };
        environment.add_filter(name, bounded);
    }
    environment.add_function("debug", debug);
}

/// Removes the mark that a string is escaped already, as the result of a macro is. Otherwise `~` and
/// `+` would escape their other operand by itself, which for JSON puts quotes inside the text.
fn make_plain(value: &mut Value) {
    if value.is_safe()
        && let Some(text) = value.to_str()
    {
        *value = Value::from(text);
    }
}

/// Wraps MiniJinja's `debug`. Without arguments it prints all variables, so their size is checked
/// here first.
fn debug(state: &mut State<'_, '_>, arguments: Rest<Value>) -> Result<String, Error> {
    if arguments.is_empty() {
        let names = state.known_variables();
        let variables: Vec<_> = names.iter().filter_map(|name| state.lookup(name)).collect();
        Meter::of(state)?.operands(&variables)?;
    }
    Ok(functions::debug(state, arguments))
}

/// The memory that `filter` needs if it makes an item of each character of a string.
fn characters(filter: &str, values: &[Value]) -> usize {
    let makes_items = matches!(filter, "batch" | "list" | "map" | "slice" | "sort");
    let text = values.first().and_then(Value::as_str).filter(|_| makes_items);
    text.map_or(0, |text| text.len() * ITEM_BYTES)
}

/// Estimates how many bytes `filter` adds to its input; `None` if it lacks the argument that would
/// make it grow.
fn growth(filter: &str, values: &[Value]) -> Option<usize> {
    let (input, arguments) = values.split_first()?;
    let (times, bytes) = match filter {
        "batch" => (largest_number(arguments)?, arguments.get(1).map(|_| ITEM_BYTES)?),
        "slice" => (largest_number(arguments)?, ITEM_BYTES),
        "indent" => (input.to_string().lines().count().max(1), largest_number(arguments)?),
        "tojson" => (largest_number(arguments)?, size(input).div_ceil(ITEM_BYTES)),
        "join" => (length_items(input), size(arguments.first()?)),
        "replace" => {
            let matches = input.to_string().matches(&arguments.first()?.to_string()).count();
            (matches, size(arguments.get(1)?))
        }
        // A field of a time is at most 255 characters wide.
        "datetimeformat" => (arguments.first()?.as_str()?.matches('%').count(), 255),
        "format" => return Some(format_growth(input.as_str()?, arguments)),
        _ => return None,
    };
    Some(times.saturating_mul(bytes))
}

fn length_items(value: &Value) -> usize {
    value.len().unwrap_or_else(|| value.try_iter().map_or(0, Iterator::count))
}

/// The largest number among `arguments`, including keyword arguments.
fn largest_number(arguments: &[Value]) -> Option<usize> {
    let maps = arguments.iter().filter_map(|value| value.as_object()?.try_iter_pairs());
    let named = maps.flatten().map(|(_, value)| value);
    arguments.iter().cloned().chain(named).filter_map(|value| value.as_usize()).max()
}

/// Estimates the growth of a `format` filter: its widths and precisions, and the values of
/// `%(name)s`, which may be repeated.
fn format_growth(format: &str, arguments: &[Value]) -> usize {
    let field_bytes = |field: &str| {
        let (value_bytes, rest) = match field.strip_prefix('(').and_then(|it| it.split_once(')')) {
            Some((name, rest)) => {
                let value = arguments.first().and_then(|values| values.get_attr(name).ok());
                (value.as_ref().map_or(0, size), rest)
            }
            None => (0, field),
        };
        let numbers = rest.split(char::is_alphabetic).next().unwrap_or_default();
        let numbers = numbers.split(|c: char| !c.is_ascii_digit()).filter_map(|it| it.parse().ok());
        numbers.fold(value_bytes, usize::saturating_add)
    };
    let mut bytes = 0_usize;
    for field in format.replace("%%", "").split('%').skip(1) {
        bytes = bytes.saturating_add(field_bytes(field));
        if bytes > MAX_VALUE_BYTES {
            break;
        }
    }
    bytes
}

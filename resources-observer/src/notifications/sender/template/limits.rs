//! Runs a template within limits of memory and time.
//!
//! MiniJinja's own limit, fuel, is one budget for steps and copied bytes. An amount that lets a
//! template collect a thousand alerts in a string would also let it hold gigabytes. So this module
//! rewrites the compiled template: every instruction that reads or creates whole values gets a
//! check from [`meter`] before and after it, and every repetition is counted.

use std::borrow::Cow;
use std::collections::HashSet;
use std::thread;

use minijinja::machinery::{
    CodeGenerator, Instruction, Instructions, Token, eval, make_string_output, parse, tokenize,
};
use minijinja::syntax::SyntaxConfig;
use minijinja::{AutoEscape, Environment, Error, ErrorKind, Value};
use resources_model::limit;

use super::NAME;
use super::meter::{self, MAX_TEXT_BYTES, too_much};

/// The maximum number of tokens in a template: names, operators and pieces of text. It also limits
/// the depth, as MiniJinja limits that of brackets and blocks, but not that of `a ~ b ~ c ~ …`.
pub(super) const MAX_TOKENS: usize = 4_000;

/// MiniJinja compiles templates and frees nested values recursively, so it needs a large stack.
/// Only the part in use takes memory.
const STACK_BYTES: usize = 128 << 20;

/// The cache slot that makes MiniJinja look a filter up by its name each time.
const NOT_CACHED: u8 = u8::MAX;

/// An environment for [`render`]. It holds no templates, so that nothing can be included: an
/// included template would run without the checks.
pub(super) fn environment() -> Environment<'static> {
    let mut environment = Environment::new();
    meter::add_filters(&mut environment);
    environment
}

/// Rewrites `source` so that MiniJinja's compiler cannot evaluate a constant product such as
/// `['x'] * 99999999`, which it would do without our limits. A filter is inserted before the `*`, so
/// that the product is only computed at run time, where it is checked.
pub(super) fn without_constant_products(source: &str) -> String {
    let (mut text, mut copied, mut may_be_constant) = (String::new(), 0, false);
    // Syntax errors are ignored here, as the parser reports them later.
    for (token, span) in tokenize(source, false, SyntaxConfig::default()).map_while(Result::ok) {
        if may_be_constant && matches!(token, Token::Mul) {
            let at = span.start_offset as usize;
            text.extend([&source[copied..at], "|", meter::RESULT]);
            copied = at;
        }
        may_be_constant = matches!(
            token,
            Token::Str(_)
                | Token::String(_)
                | Token::Int(_)
                | Token::Int128(_)
                | Token::Float(_)
                | Token::ParenClose
                | Token::BracketClose
        );
    }
    text + &source[copied..]
}

/// The variables that `source` reads. `with_fields` gives paths such as `secrets.key`.
pub(super) fn variables(source: &str, with_fields: bool) -> Result<HashSet<String>, Error> {
    on_large_stack(source, || {
        let environment = Environment::empty();
        Ok(environment.template_from_named_str(NAME, source)?.undeclared_variables(with_fields))
    })
}

/// Renders `source`, which [`without_constant_products`] must have prepared.
pub(super) fn render(
    environment: &Environment<'_>,
    source: &str,
    escape: AutoEscape,
    context: Value,
) -> Result<String, Error> {
    on_large_stack(source, || run(environment, source, escape, context))
}

/// Runs `work`, which compiles `source`, unless that is too long. It runs on a separate thread, so
/// that a panic in MiniJinja becomes an error.
fn on_large_stack<T: Send>(
    source: &str,
    work: impl FnOnce() -> Result<T, Error> + Send,
) -> Result<T, Error> {
    let failed = |cause: Cow<'static, str>| Error::new(ErrorKind::InvalidOperation, cause);
    if tokenize(source, false, SyntaxConfig::default())
        .map_while(Result::ok)
        .nth(MAX_TOKENS)
        .is_some()
    {
        return Err(failed(limit::exceeded("it", MAX_TOKENS, "tokens", "make it shorter").into()));
    }
    thread::scope(|scope| {
        let thread = thread::Builder::new().name(NAME.to_owned()).stack_size(STACK_BYTES);
        thread
            .spawn_scoped(scope, work)
            .map_err(|error| failed(format!("no thread can be started for it: {error}").into()))?
            .join()
            .map_err(|_| {
                failed("the template engine failed on it; try writing it differently".into())
            })?
    })
}

fn run(
    environment: &Environment<'_>,
    source: &str,
    escape: AutoEscape,
    context: Value,
) -> Result<String, Error> {
    let mut generator = CodeGenerator::new(NAME, source);
    generator.compile_stmt(&parse(source, NAME, SyntaxConfig::default())?);
    let (mut program, mut blocks) = generator.finish();
    blocks.values_mut().chain([&mut program]).for_each(add_meters);
    let mut text = String::new();
    eval(environment, &program, context, &blocks, &mut make_string_output(&mut text), escape)?;
    if text.len() > MAX_TEXT_BYTES { Err(too_much()) } else { Ok(text) }
}

/// Replaces each instruction that needs checks by a jump to a checked version, which is appended to
/// the program. Inserting the checks in place would move the targets of other jumps.
fn add_meters(program: &mut Instructions<'_>) {
    let end = program.add(Instruction::Jump(u32::MAX));
    for at in 0..end {
        let Some(steps) = program.get(at).and_then(measured) else { continue };
        let line = program.get_line(at).and_then(|line| line.try_into().ok()).unwrap_or(1);
        let steps = steps.into_iter().chain([Instruction::Jump(at + 1)]);
        let indexes: Vec<u32> = steps.map(|step| program.add_with_line(step, line)).collect();
        if let Some(original) = program.get_mut(at) {
            *original = Instruction::Jump(indexes[0]);
        }
    }
}

/// `instruction` with its checks; `None` when it needs none.
fn measured<'a>(instruction: &Instruction<'a>) -> Option<Vec<Instruction<'a>>> {
    use Instruction as I;
    use meter::{FACTORS, JOINED, OPERANDS, RESULT, STORED, SUMMANDS, WRITTEN};

    let filter = |name, count| I::ApplyFilter(name, Some(count), NOT_CACHED);
    let after_writing = |text: &str| {
        vec![I::LoadConst(text.into()), filter(WRITTEN, 1), I::DiscardTop, instruction.clone()]
    };
    let (check, operands) = match *instruction {
        I::Emit => return Some(vec![filter(WRITTEN, 1), I::Emit]),
        I::EmitRaw(text) => return Some(after_writing(text)),
        // A loop or a block may have no other check in it, and a macro's closure keeps a copy of
        // each variable that is read or set, until the rendering ends.
        I::Iterate(_) | I::CallBlock(_) | I::Enclose(_) | I::StoreLocal(_) => {
            return Some(after_writing(""));
        }
        I::SetAttr(name) => {
            return Some(vec![filter(STORED, 2), I::UnpackList(2), I::SetAttr(name)]);
        }
        I::UnpackLists(count) => {
            let check = filter(OPERANDS, count.try_into().ok()?);
            return Some(vec![check, I::UnpackList(count), I::UnpackLists(count)]);
        }
        I::ApplyFilter(RESULT | "length" | "count", ..) => return None,
        I::Add => (SUMMANDS, 2),
        I::Mul => (FACTORS, 2),
        I::StringConcat => (JOINED, 2),
        I::In | I::CompareAndPreserve(_) => (OPERANDS, 2),
        I::PerformTest(_, Some(count @ 2..), _) => (OPERANDS, count),
        // A call without a count of arguments, as with `*args`, follows an `UnpackLists`, whose
        // check above has already covered the arguments.
        I::ApplyFilter(_, count, _)
        | I::CallFunction(_, count)
        | I::CallMethod(_, count)
        | I::CallObject(count) => (OPERANDS, count.unwrap_or(0)),
        I::Slice | I::BuildList(_) | I::BuildTuple(_) | I::BuildMap(_) => (OPERANDS, 0),
        _ => return None,
    };
    let before = [filter(check, operands), I::UnpackList(operands.into())];
    let before = before.into_iter().filter(|_| operands > 0);
    Some(before.chain([instruction.clone(), filter(RESULT, 1)]).collect())
}

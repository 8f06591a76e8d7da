/**
 * Neutralises Unicode direction marks where text enters the dashboard. Otherwise a mark in the name
 * of a process would reverse the numbers that follow the name.
 */

/** Unicode's `Bidi_Control`. */
const MARKS = '\u061c\u200e\u200f\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069';
const MARK = /\p{Bidi_Control}/gu;

/**
 * Each mark is replaced by an invisible stand-in that has no direction, from a range that Unicode
 * reserves for such characters. Marks cannot simply be deleted: the dashboard needs the exact name
 * (of a mount point, for example) to request history and silence alerts, and two names could become
 * equal.
 */
const FIRST_STAND_IN = 0xe0010;
const STAND_IN = /[\u{e0010}-\u{e001b}]/gu;
const ENCODED_STAND_IN = /%F3%A0%80%9[0-9AB]/g;

/** Matches a mark or its JSON escape. It also consumes `\\`, which does not begin an escape. */
const MARK_IN_JSON = /\p{Bidi_Control}|\\\\|\\u(061c|200[ef]|202[a-e]|206[6-9])/giu;

const standInFor = (mark: string) => String.fromCodePoint(FIRST_STAND_IN + MARKS.indexOf(mark));

/** Replaces the marks in a name with their stand-ins. */
export const neutraliseMarks = (text: string): string => text.replace(MARK, standInFor);

/** Removes the marks from typed or pasted text, where they have no meaning. */
export const withoutMarks = (text: string): string => text.replace(MARK, '');

/** Parses the server's JSON, and replaces the marks in all strings with their stand-ins. */
export function parseJson(json: string): unknown {
  return JSON.parse(
    json.replace(MARK_IN_JSON, (found, code?: string) =>
      neutraliseMarks(code === undefined ? found : String.fromCharCode(parseInt(code, 16))),
    ),
  );
}

/**
 * Turns stand-ins back into marks in a request's URL or body, so that the server knows the names.
 */
export function restoreMarks(text: string): string {
  const markOf = (standIn: string) => MARKS.charAt((standIn.codePointAt(0) ?? 0) - FIRST_STAND_IN);
  return text
    .replace(STAND_IN, markOf)
    .replace(ENCODED_STAND_IN, (code) => encodeURIComponent(markOf(decodeURIComponent(code))));
}

/**
 * Removes marks from an input field while the user types. Register it before the field's handlers.
 */
export function cleanField({ target }: Event): void {
  // A password is never displayed, and must stay exactly as it was set.
  if (!(target instanceof HTMLInputElement) || target.type === 'password') return;
  const { value, selectionStart } = target;
  if (withoutMarks(value) === value) return;
  target.value = withoutMarks(value);
  const caret = withoutMarks(value.slice(0, selectionStart ?? undefined)).length;
  target.setSelectionRange(caret, caret);
}

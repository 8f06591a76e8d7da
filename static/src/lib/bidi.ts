/**
 * Takes the effect from characters that change the direction of text, where text enters the page.
 * One of them in the name of a process would otherwise reverse the figures behind it.
 */

/** Unicode's `Bidi_Control`. */
const MARKS = '\u061c\u200e\u200f\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069';
const MARK = /\p{Bidi_Control}/gu;

/**
 * Each mark has an invisible stand-in without a direction, from a range that Unicode reserves for
 * such characters. Deleting marks would change names, such as that of a mount point, by which the
 * page asks for history and silences alerts, and could make two of them equal.
 */
const FIRST_STAND_IN = 0xe0010;
const STAND_IN = /[\u{e0010}-\u{e001b}]/gu;
const ENCODED_STAND_IN = /%F3%A0%80%9[0-9AB]/g;

/** A mark or its escape in JSON. An escaped backslash is matched, too, as it begins no escape. */
const MARK_IN_JSON = /\p{Bidi_Control}|\\\\|\\u(061c|200[ef]|202[a-e]|206[6-9])/giu;

const standInFor = (mark: string) => String.fromCodePoint(FIRST_STAND_IN + MARKS.indexOf(mark));

/** A name from elsewhere, with stand-ins for its marks. */
export const neutraliseMarks = (text: string): string => text.replace(MARK, standInFor);

/** Text that somebody typed or pasted, in which marks mean nothing. */
export const withoutMarks = (text: string): string => text.replace(MARK, '');

/** Reads JSON of the server, with stand-ins for the marks in all its texts. */
export function parseJson(json: string): unknown {
  return JSON.parse(
    json.replace(MARK_IN_JSON, (found, code?: string) =>
      neutraliseMarks(code === undefined ? found : String.fromCharCode(parseInt(code, 16))),
    ),
  );
}

/** The address or the body of a request, with names as the server knows them. */
export function restoreMarks(text: string): string {
  const markOf = (standIn: string) => MARKS.charAt((standIn.codePointAt(0) ?? 0) - FIRST_STAND_IN);
  return text
    .replace(STAND_IN, markOf)
    .replace(ENCODED_STAND_IN, (code) => encodeURIComponent(markOf(decodeURIComponent(code))));
}

/** Removes marks from a field as they are entered; listen with it before the field's own handlers. */
export function cleanField({ target }: Event): void {
  // Nobody sees a password, and it has to stay as it was set.
  if (!(target instanceof HTMLInputElement) || target.type === 'password') return;
  const { value, selectionStart } = target;
  if (withoutMarks(value) === value) return;
  target.value = withoutMarks(value);
  const caret = withoutMarks(value.slice(0, selectionStart ?? undefined)).length;
  target.setSelectionRange(caret, caret);
}

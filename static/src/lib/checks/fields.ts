/**
 * Describes the types and fields of the check form. The JSON files are generated from
 * `resources-checker/src/protocol`.
 */

import described from './keys.json';
import protocols from './protocols.json';

export const PROTOCOLS = protocols;
/** The first scheme of a protocol, such as `http`. */
export type CheckKind = string;

export const protocolOf = (kind: CheckKind) => PROTOCOLS.find((one) => one.kind === kind);

export interface FormField {
  readonly key: string;
  readonly kinds: readonly CheckKind[];
  readonly section: 'top' | 'first' | 'options' | 'request';
  readonly input:
    | 'text'
    | 'keyword' // keeps its spaces
    | 'list' // separated by commas
    | 'lines' // a list, one item in each line
    | 'date'
    | 'choice'
    | 'switch'
    | 'conditions'
    | 'password'
    | 'url' // a secret that is shown unless it has credentials
    | 'headers'
    | 'body'
    | 'escaped'; // accepts the escapes \r and \n
  readonly label: string;
  readonly hint: string;
  readonly default: string;
  readonly choices?: readonly string[];
  readonly is_secret: boolean;
  /** Whether stored secrets must be entered again when this field changes. */
  readonly is_address: boolean;
}

export const FIELDS = described.flatMap(({ field, ...key }) =>
  field ? { ...key, ...field } : [],
) as readonly FormField[];

export const fits = (key: string, kind: CheckKind): boolean =>
  described.some((one) => one.key === key && one.kinds.includes(kind));

export const isNarrow = ({ input }: FormField): boolean => ['text', 'list', 'date'].includes(input);

/**
 * The fields of a section. Among the options, narrow fields come first so that they share rows, and
 * conditions come last.
 */
export function fieldsOf(section: FormField['section'], kind: CheckKind): FormField[] {
  const rank = (field: FormField) =>
    section !== 'options' || isNarrow(field) ? 0 : field.input === 'conditions' ? 2 : 1;
  const fields = FIELDS.filter((field) => field.section === section && field.kinds.includes(kind));
  return fields.sort((a, b) => rank(a) - rank(b));
}

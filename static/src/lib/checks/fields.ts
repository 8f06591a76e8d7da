/**
 * Describes the fields of the check form. `keys.json` is generated from
 * `resources-checker/src/file/catalog.rs`.
 */

import described from './keys.json';

export const KINDS = ['http', 'tls', 'tcp', 'ping', 'dns'] as const;
export type CheckKind = (typeof KINDS)[number];

export interface FormField {
  readonly key: string;
  readonly section: 'top' | 'options' | 'request';
  readonly input:
    | 'text'
    | 'keyword' // keeps its spaces
    | 'list' // separated by commas
    | 'lines' // a list, one item in each line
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

export const FIELDS = described.flatMap(({ key, is_address, field }) =>
  field ? { key, is_address, ...field } : [],
) as readonly FormField[];

export const fits = (key: string, kind: CheckKind): boolean =>
  described.some((one) => one.key === key && one.kinds.includes(kind));

export const isNarrow = ({ input }: FormField): boolean => ['text', 'list'].includes(input);

/**
 * The fields of a section. Among the options, narrow fields come first so that they share rows, and
 * conditions come last.
 */
export function fieldsOf(section: FormField['section'], kind: CheckKind): FormField[] {
  const rank = (field: FormField) =>
    section !== 'options' || isNarrow(field) ? 0 : field.input === 'conditions' ? 2 : 1;
  const fields = FIELDS.filter((field) => field.section === section && fits(field.key, kind));
  return fields.sort((a, b) => rank(a) - rank(b));
}

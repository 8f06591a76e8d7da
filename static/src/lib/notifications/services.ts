/**
 * Lists the services that a channel can notify. `make reference` generates `services.json` from the
 * observer's presets.
 */

import services from './services.json';

export interface ServiceField {
  readonly key: string;
  readonly label: string;
  /** An example value. Its type also says whether the key takes a text, a number or a list. */
  readonly example: string | number | readonly string[];
  readonly hint?: string;
  readonly secret?: boolean;
  readonly optional?: boolean;
  /** Whether the field is shown under "More options". */
  readonly rare?: boolean;
  readonly choices?: readonly string[];
}

export interface Service {
  readonly type: string;
  readonly name: string;
  /** Whether it can receive summary reports. */
  readonly takes_summary: boolean;
  readonly fields: readonly ServiceField[];
}

export const SERVICES: readonly Service[] = services;

/** The service of a channel type. A type without a form, such as `exec`, has no fields. */
export const serviceOf = (type: string): Service =>
  SERVICES.find((one) => one.type === type.toLowerCase()) ?? {
    type,
    name: type,
    takes_summary: true,
    fields: [],
  };

/** The services that can be notified. `make reference` generates the list from the observer’s presets. */

import services from './services.json';

export interface ServiceField {
  readonly key: string;
  readonly label: string;
  /** A good value, which also says whether the key takes a text, a number or a list. */
  readonly example: string | number | readonly string[];
  readonly hint?: string;
  readonly secret?: boolean;
  readonly optional?: boolean;
  /** It stands under "More". */
  readonly rare?: boolean;
  readonly choices?: readonly string[];
}

export interface Service {
  readonly type: string;
  readonly name: string;
  readonly fields: readonly ServiceField[];
}

export const SERVICES: readonly Service[] = services;

/** A type without a form, such as `exec`, has no fields. */
export const serviceOf = (type: string): Service =>
  SERVICES.find((one) => one.type === type.toLowerCase()) ?? { type, name: type, fields: [] };

/** Services that open an incident for each message take only alerts. */
export const takesSummary = ({ type }: Service): boolean =>
  !['pagerduty', 'opsgenie', 'jsm', 'alertmanager'].includes(type);

/**
 * Holds each part of the settings as reactive state, and saves, tests and undoes changes.
 *
 * A part is one area of the settings, such as the alert rules or the checks. Each has two files:
 * the operator's hand-written file (`own`), and the file that the dashboard writes (`page`).
 */

import { untrack } from 'svelte';
import type {
  Change,
  Edit,
  PartSettings,
  SettingsPart,
  ThresholdTarget,
  TrialResult,
} from '../generated';
import { failure } from '../messages/settings';
import { RequestError, send } from '../request';
import { announce } from './saved';
import { valueAt, type Path, type SettingsTable } from './values';

/** Where a value comes from: the dashboard's file (`page`), the operator's file, or the default. */
export type ValueSource = 'page' | 'file' | 'default';

/** How many forms are open. */
let forms = 0;

export class Part {
  readonly name: SettingsPart;
  /** `undefined` until it has loaded. */
  state: PartSettings | undefined = $state.raw();
  /** Why the settings could not be loaded. */
  problem = $state('');
  /** The revision from which the open form took its values. */
  #seen: number | undefined;
  #loads = 0;

  constructor(name: SettingsPart) {
    this.name = name;
  }

  /** Whether the operator has locked editing in the dashboard. */
  get isLocked(): boolean {
    return this.state?.editing === 'locked';
  }

  /** The value in the dashboard's file, or else in the operator's file. */
  value(path: Path): unknown {
    return valueAt(this.state?.page, path) ?? valueAt(this.state?.own, path);
  }

  source(path: Path): ValueSource {
    if (valueAt(this.state?.page, path) !== undefined) return 'page';
    return valueAt(this.state?.own, path) === undefined ? 'default' : 'file';
  }

  async load(): Promise<void> {
    this.#loads += 1;
    const load = this.#loads;
    try {
      const state = await send<PartSettings>('GET', `settings/${this.name}`);
      if (load !== this.#loads && this.state !== undefined) return;
      this.state = state;
      this.problem = '';
      if (forms > 0) this.#seen ??= state.revision;
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      this.problem = failure(error);
    }
  }

  /** Resolves when the edits are active and `state` includes them. Throws `RequestError`. */
  async change(edits: readonly Edit[]): Promise<Change> {
    const seen = this.#seen ?? this.state?.revision;
    const change = await this.#changing<Change>('changes', { seen, edits });
    announce(() => this.undo(change.id), change.warnings);
    return change;
  }

  /** Saves a threshold. Returns `undefined` when there was nothing to change. */
  async changeThreshold(
    target: ThresholdTarget,
    values: SettingsTable | null,
  ): Promise<Change | undefined> {
    const body = { seen: this.#seen ?? this.state?.revision, target, values };
    return (await this.#changing<{ change?: Change }>('threshold', body)).change;
  }

  undo(id: number): Promise<Change> {
    return this.#changing(`changes/${id}/undo`);
  }

  /** Tests the channel `name` with `edits` applied, without saving them. Throws `RequestError`. */
  trial(name: string, edits: readonly Edit[] = []): Promise<TrialResult> {
    return send('POST', `settings/${this.name}/trial`, { name, edits });
  }

  /** Remembers the current revision when a form opens, and forgets it when no form is open. */
  pinRevision(): void {
    this.#seen = forms > 0 ? (this.#seen ?? untrack(() => this.state?.revision)) : undefined;
  }

  async #changing<T>(path: string, body?: unknown): Promise<T> {
    const catchUp = () => {
      this.#seen = undefined;
      return this.load();
    };
    try {
      const change = await send<T>('POST', `settings/${this.name}/${path}`, body);
      await catchUp();
      return change;
    } catch (error) {
      // Somebody else has changed the settings. Load the new revision: the user now sees the
      // conflict, so a second attempt is allowed to overwrite the other change.
      if (error instanceof RequestError && error.status === 409) await catchUp();
      throw error;
    }
  }
}

export const PARTS: Readonly<Record<SettingsPart, Part>> = {
  rules: new Part('rules'),
  levels: new Part('levels'),
  checks: new Part('checks'),
  hosts: new Part('hosts'),
  status: new Part('status'),
};

/** Returns a part of the settings, and starts to reload it. Call it once, during setup. */
export function settingsOf(name: SettingsPart): Part {
  void PARTS[name].load();
  return PARTS[name];
}

/**
 * Pins all parts' revisions until the returned function is called. While a form is open, another
 * user's change then causes a conflict, even if the settings are reloaded meanwhile.
 */
export function pinRevisions(): () => void {
  const count = (step: number) => {
    forms += step;
    for (const part of Object.values(PARTS)) part.pinRevision();
  };
  count(1);
  return () => {
    count(-1);
  };
}

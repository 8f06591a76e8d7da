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
import { hasKeys, isSame, rebased, valueAt, type Path, type SettingsTable } from './values';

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
  /** The newest revision that the user of the open form knows about. */
  #seen: number | undefined;
  /** The dashboard's file from which the open form took its values. */
  #opened: unknown;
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
      this.pinRevision();
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      this.problem = failure(error);
    }
  }

  /** Resolves when the edits are active and `state` includes them. Throws `RequestError`. */
  async change(edits: readonly Edit[]): Promise<Change> {
    const change = await this.#save(edits);
    announce(() => this.undo(change.id), change.warnings);
    return change;
  }

  /** Saves `edits` together with the edits of another part: both or neither, with one undo. */
  async changeWith(edits: readonly Edit[], other: Part, more: readonly Edit[]): Promise<Change> {
    if (edits.length === 0) return other.change(more);
    if (more.length === 0) return this.change(edits);
    const first = await this.#save(edits);
    const undo = () => this.undo(first.id).then(() => other.load());
    const second = await other.#save(more, [this.name, first.id]).catch(async (error: unknown) => {
      await undo();
      throw error;
    });
    const warnings = [first, second].flatMap((change) => change.warnings?.[0] ?? []);
    announce(undo, warnings.length > 0 ? [warnings.join('; ')] : []);
    return first;
  }

  #save(edits: readonly Edit[], belongs_to?: [SettingsPart, number]): Promise<Change> {
    const seen = this.#seen ?? this.state?.revision;
    return this.#changing('changes', { seen, edits: this.#rebased(edits), belongs_to });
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

  /** Tests a channel or check with `edits` applied, without saving them. Throws `RequestError`. */
  trial(name: string, edits: readonly Edit[] = []): Promise<TrialResult> {
    return send('POST', `settings/${this.name}/trial`, { name, edits: this.#rebased(edits) });
  }

  /** Remembers the current revision when a form opens, and forgets it when no form is open. */
  pinRevision(): void {
    const state = untrack(() => this.state);
    this.#seen = forms > 0 ? (this.#seen ?? state?.revision) : undefined;
    this.#opened = forms > 0 ? (this.#opened ?? state?.page) : undefined;
  }

  /**
   * A form saves a whole table, such as a check. Keys that the user has not changed get their newest
   * values, so that saving again after a conflict keeps what somebody else has changed. A table
   * without keys is removed.
   */
  #rebased(edits: readonly Edit[]): Edit[] {
    const [opened, newest] = [this.#opened ?? this.state?.page, this.state?.page];
    return edits.map((edit) => {
      if ('entry' in edit || !hasKeys(edit.value)) return edit;
      const value = rebased(valueAt(opened, edit.path), edit.value, valueAt(newest, edit.path));
      return { ...edit, value: isSame(value, {}) ? null : (value ?? null) };
    });
  }

  async #changing<T>(path: string, body?: unknown): Promise<T> {
    const catchUp = () => {
      this.#seen = undefined;
      return this.load();
    };
    try {
      const change = await send<T>('POST', `settings/${this.name}/${path}`, body);
      this.#opened = undefined;
      await catchUp();
      return change;
    } catch (error) {
      // Somebody else has changed the settings. Load the new revision: the user now sees the
      // conflict, so a second attempt is allowed.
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

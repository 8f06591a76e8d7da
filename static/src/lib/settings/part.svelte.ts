/** The settings of each part as reactive state, and the ways to change them. */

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

/** Where a value comes from. */
export type ValueSource = 'page' | 'file' | 'default';

/** How many forms are open. */
let forms = 0;

export class Part {
  readonly name: SettingsPart;
  /** `undefined` until it is read. */
  state: PartSettings | undefined = $state.raw();
  /** Why it could not be read. */
  problem = $state('');
  /** The revision from which the open form took its values. */
  #seen: number | undefined;
  #loads = 0;

  constructor(name: SettingsPart) {
    this.name = name;
  }

  /** Whether an operator has forbidden changes on the page. */
  get isLocked(): boolean {
    return this.state?.editing === 'locked';
  }

  /** The page's value, or else that of the operator's file. */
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

  /** Resolves when the edits are in force and `state` has them. Throws `RequestError`. */
  async change(edits: readonly Edit[]): Promise<Change> {
    const seen = this.#seen ?? this.state?.revision;
    const change = await this.#changing<Change>('changes', { seen, edits });
    announce(() => this.undo(change.id), change.warnings);
    return change;
  }

  /** `undefined` when there was nothing to change. */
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

  /** Tests `name` as it would be with `edits`. Throws `RequestError`. */
  trial(name: string, edits: readonly Edit[] = []): Promise<TrialResult> {
    return send('POST', `settings/${this.name}/trial`, { name, edits });
  }

  /** Notes the revision that a form begins with; without a form forgets it. */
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
      // They were told of the other change, and may now save over it.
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

/** The settings of a part, which are read again now. Call it once, when a component is set up. */
export function settingsOf(name: SettingsPart): Part {
  void PARTS[name].load();
  return PARTS[name];
}

/** While a form is open, what others change is a conflict, even if it is read meanwhile. */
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

/** A request of a form, and the field at which its refusal is shown. */

import { getContext, setContext } from 'svelte';
import { SvelteSet } from 'svelte/reactivity';
import { failure } from '../messages/settings';
import { RequestError } from '../request';
import { isWithin, type Path } from './values';

/** A mistake that the form finds itself. */
export const validationError = (field: Path, message: string): RequestError =>
  new RequestError(message, 400, message, { field });

export class Form {
  isBusy = $state(false);
  error: RequestError | undefined = $state.raw();
  readonly #fields = new SvelteSet<Path>();

  /** Returns whether `work` succeeded; otherwise its `RequestError` is shown. */
  async run(work: () => unknown): Promise<boolean> {
    if (this.isBusy) return false;
    this.isBusy = true;
    this.error = undefined;
    try {
      await work();
      return true;
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      this.error = error;
      return false;
    } finally {
      this.isBusy = false;
    }
  }

  /** Notes that a field shows the refusals at `path`, until the result is called. */
  add(path: Path): () => void {
    this.#fields.add(path);
    return () => {
      this.#fields.delete(path);
    };
  }

  problemAt(path: Path): string {
    return this.error && isWithin(this.error.field, path) ? failure(this.error) : '';
  }

  /** The refusal that no field shows. */
  get problem(): string {
    const isShown = [...this.#fields].some((path) => this.problemAt(path) !== '');
    return this.error && !isShown ? failure(this.error) : '';
  }
}

/** Gives `form` to the fields below the calling component. */
export const provideForm = (form: Form): Form => setContext(Form, form);

export const surroundingForm = (): Form | undefined => getContext(Form);

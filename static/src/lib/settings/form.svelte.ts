/** Runs a form's request, and shows its error beside the field that caused it. */

import { getContext, setContext } from 'svelte';
import { SvelteSet } from 'svelte/reactivity';
import { failure } from '../messages/settings';
import { RequestError } from '../request';
import { isWithin, type Path } from './values';

/** Builds an error for input that the form rejects itself. */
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

  /** Registers a field that shows the errors at `path`. Returns a function that unregisters it. */
  add(path: Path): () => void {
    this.#fields.add(path);
    return () => {
      this.#fields.delete(path);
    };
  }

  problemAt(path: Path): string {
    return this.error && isWithin(this.error.field, path) ? failure(this.error) : '';
  }

  /** The message of an error that no field shows; otherwise empty. */
  get problem(): string {
    const isShown = [...this.#fields].some((path) => this.problemAt(path) !== '');
    return this.error && !isShown ? failure(this.error) : '';
  }
}

/** Provides `form` to the fields inside the calling component, as Svelte context. */
export const provideForm = (form: Form): Form => setContext(Form, form);

export const surroundingForm = (): Form | undefined => getContext(Form);

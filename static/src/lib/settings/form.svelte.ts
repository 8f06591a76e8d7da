/** Runs a form's request, and shows its error beside the field that caused it. */

import { SvelteSet } from 'svelte/reactivity';
import { failure, forForm } from '../messages/settings';
import { RequestError } from '../request';
import { isWithin, type Path } from './values';

/** Builds an error for input that the form rejects itself. */
export const validationError = (field: Path, message: string): RequestError =>
  new RequestError(message, 400, message, { field });

interface FormField {
  readonly path: Path;
  readonly label: string;
}

export class Form {
  isBusy = $state(false);
  error: RequestError | undefined = $state.raw();
  readonly #fields = new SvelteSet<FormField>();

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

  /** Registers a field that shows the errors at its path. Returns a function that removes it. */
  add(field: FormField): () => void {
    this.#fields.add(field);
    return () => {
      this.#fields.delete(field);
    };
  }

  problemAt(path: Path): string {
    return this.error && isWithin(this.error.field, path) ? this.#message(this.error, path) : '';
  }

  /** The message of an error that no field shows; otherwise empty. */
  get problem(): string {
    const isShown = [...this.#fields].some(({ path }) => this.problemAt(path) !== '');
    return this.error && !isShown ? this.#message(this.error, []) : '';
  }

  /** The error as it is shown at the field `at`, with labels in place of the settings' keys. */
  #message({ status, serverMessage: text }: RequestError, at: Path): string {
    const labels = [...this.#fields].map(({ path, label }) => [path.at(-1) ?? '', label] as const);
    return failure({ status, serverMessage: text && forForm(text, labels, at.at(-1)) });
  }
}

/**
 * Passes a form to its fields, as Svelte context. This module is separate from `Form`, because the
 * first view has fields but no `Form`, and so does not load its code.
 */

import { getContext, setContext } from 'svelte';
import type { Form } from './form.svelte';

const KEY = Symbol('form');

/** Provides `form` to the fields inside the calling component. */
export const provideForm = (form: Form): Form => setContext(KEY, form);

export const surroundingForm = (): Form | undefined => getContext(KEY);

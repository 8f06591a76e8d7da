/** Shows the toast at the bottom of the dashboard that confirms the last change. */

import { mount, unmount } from 'svelte';
import Saved from '../../components/settings/Saved.svelte';
import { SAVED } from '../messages/settings';
import { Form } from './form.svelte';

let shown: ReturnType<typeof mount> | undefined;

function close(): void {
  if (shown !== undefined) void unmount(shown);
  shown = undefined;
}

function show(text: string, undo?: () => Promise<unknown>, isBrief = false): void {
  close();
  shown = mount(Saved, {
    target: document.querySelector('main') ?? document.body,
    props: { text, undo, isBrief, close },
  });
}

/** Says that a change is saved, and offers to `undo` it. */
export function announce(undo?: () => Promise<unknown>, warnings: readonly string[] = []): void {
  show(SAVED.text(warnings), undo);
}

/** Says for a few seconds that an action succeeded. */
export function confirm(text: string): void {
  show(text, undefined, true);
}

/** Runs the request of a control that has no form. The toast shows its error. */
export async function attempt(work: () => unknown): Promise<void> {
  const form = new Form();
  if (!(await form.run(work))) show(form.problem);
}

/** The note at the bottom of the page about the last change. */

import { mount, unmount } from 'svelte';
import Saved from '../../components/settings/Saved.svelte';

let shown: ReturnType<typeof mount> | undefined;

function close(): void {
  if (shown !== undefined) void unmount(shown);
  shown = undefined;
}

/** Says that a change is in force, and offers to `undo` it. */
export function announce(undo?: () => Promise<unknown>, warnings: readonly string[] = []): void {
  close();
  shown = mount(Saved, {
    target: document.querySelector('main') ?? document.body,
    props: { undo, warnings, close },
  });
}

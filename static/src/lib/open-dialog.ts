/** Opens a dialog that outlives the row, chart or menu from which it was opened. */

import { mount, unmount, type Component } from 'svelte';

let isOpen = false;

type DialogComponent<Props> = Component<Props & { closed: (isDone?: boolean) => void }>;

/**
 * Opens the dialog, unless another is open. Resolves when it closes, to whether it was submitted.
 */
export async function openDialog<Props extends object>(
  Shown: DialogComponent<Props>,
  props: Props,
): Promise<boolean> {
  if (isOpen) return false;
  isOpen = true;
  try {
    return await openDialogOnTop(Shown, props);
  } finally {
    isOpen = false;
  }
}

/** Like `openDialog`, but covers a dialog that is already open. */
export async function openDialogOnTop<Props extends object>(
  Shown: DialogComponent<Props>,
  props: Props,
): Promise<boolean> {
  const target = document.body.appendChild(document.createElement('div'));
  const close = () => target.querySelector('dialog')?.close();
  addEventListener('hashchange', close);
  try {
    return await new Promise<boolean>((resolve) => {
      const closed = (isDone = false) => {
        void unmount(shown);
        resolve(isDone);
      };
      const shown = mount(Shown, { target, props: { ...props, closed } });
    });
  } finally {
    removeEventListener('hashchange', close);
    target.remove();
  }
}

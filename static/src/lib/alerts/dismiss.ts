import { mount, unmount } from 'svelte';

let isOpen = false;

/** Asks whether to stop alerting on a missing item or an unknown list. The dialog outlives the alert's row. */
export async function openDismissDialog(host: string, resource: string): Promise<void> {
  const { default: Dialog } = await import('../../components/alerts/DismissDialog.svelte');
  if (isOpen) return;
  isOpen = true;
  const closed = () => {
    isOpen = false;
    void unmount(dialog);
  };
  const dialog = mount(Dialog, { target: document.body, props: { host, resource, closed } });
}

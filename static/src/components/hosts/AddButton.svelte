<!-- This button opens the dialog that adds a host. -->
<script lang="ts">
  import { ADD_HOST } from '../../lib/messages/app';
  import Icon from '../../ui/Icon.svelte';

  /** `isShort` leaves only the icon on a phone. */
  const { isQuiet = false, isShort = false }: { isQuiet?: boolean; isShort?: boolean } = $props();

  async function add() {
    await (await import('./dialogs')).openInstallDialog();
    // Adding a host can change the view and replace this button. If so, focus the new button.
    if (document.activeElement !== document.body) return;
    document.querySelector<HTMLElement>('[data-adds-machine]')?.focus();
  }
</script>

<button
  type="button"
  class={['screen-only', { primary: !isQuiet }]}
  aria-label={ADD_HOST.heading}
  data-adds-machine
  onclick={add}
>
  <Icon name="add" /><span class={{ 'not-on-phone': isShort }}>{ADD_HOST.heading}</span>
</button>

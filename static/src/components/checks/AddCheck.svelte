<!--
  This button opens the dialog that adds a check on the hub. It appears only after the parent has
  loaded the settings part `checks`.
-->
<script lang="ts">
  import { CHECK_FORM } from '../../lib/messages/check-form';
  import { openDialog } from '../../lib/open-dialog';
  import { PARTS } from '../../lib/settings/part.svelte';
  import Icon from '../../ui/Icon.svelte';
  import { ensureAdmin } from '../settings/first-admin';
  import CheckDialog from './CheckDialog.svelte';

  /** `added` receives the name of the check, unless the user has left the view by then. */
  const { added }: { added?: (name: string) => void } = $props();

  /** The dialog outlives this button, which an empty list removes when the first check arrives. */
  async function add() {
    const [done, view] = [added, location.hash];
    if (!(await ensureAdmin())) return;
    const names: string[] = [];
    await openDialog(CheckDialog, { stored: (name: string) => names.push(name) });
    const [name] = names;
    if (name !== undefined && location.hash === view) done?.(name);
  }
</script>

{#if PARTS.checks.state !== undefined && !PARTS.checks.isLocked}
  <button type="button" class="primary screen-only" onclick={add}>
    <span class="cluster not-on-phone"><Icon name="add" /></span>{CHECK_FORM.add}
  </button>
{/if}

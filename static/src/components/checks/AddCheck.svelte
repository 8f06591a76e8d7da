<!--
  This button opens the dialog that adds a check on the hub. It appears only after the parent has
  loaded the settings part `checks`.
-->
<script lang="ts">
  import { CHECK_FORM } from '../../lib/messages/check-form';
  import { PARTS } from '../../lib/settings/part.svelte';
  import Icon from '../../ui/Icon.svelte';
  import CheckDialog from './CheckDialog.svelte';

  const { added }: { added?: (name: string) => void } = $props();

  let isOpen = $state(false);
</script>

{#if PARTS.checks.state !== undefined && !PARTS.checks.isLocked}
  <button type="button" class="primary screen-only" onclick={() => (isOpen = true)}>
    <span class="cluster not-on-phone"><Icon name="add" /></span>{CHECK_FORM.add}
  </button>
{/if}
{#if isOpen}
  <CheckDialog
    closed={(name: string | undefined) => {
      isOpen = false;
      if (name !== undefined) added?.(name);
    }}
  />
{/if}

<!-- The button that adds a check on the hub. -->
<script lang="ts">
  import { settingsOf } from '../../lib/settings/part.svelte';
  import { CHECK_FORM } from '../../lib/words/check-form';
  import CheckDialog from './CheckDialog.svelte';

  interface Props {
    /** The names of the checks of all places. */
    others: readonly string[];
    added?: (name: string) => void;
  }
  const { others, added }: Props = $props();

  const part = settingsOf('checks');
  let isOpen = $state(false);
</script>

{#if part.state !== undefined && !part.isLocked}
  <button type="button" class="primary" onclick={() => (isOpen = true)}>{CHECK_FORM.add}</button>
{/if}
{#if isOpen}
  <CheckDialog
    {part}
    {others}
    closed={(name: string | undefined) => {
      isOpen = false;
      if (name !== undefined) added?.(name);
    }}
  />
{/if}

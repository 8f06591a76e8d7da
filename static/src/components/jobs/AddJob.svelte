<!-- This button opens the dialog that adds a job. Parents show it only to those who can be admin. -->
<script lang="ts">
  import { JOB_FORM } from '../../lib/messages/jobs';
  import { settingsOf } from '../../lib/settings/part.svelte';
  import Icon from '../../ui/Icon.svelte';
  import { ensureAdmin } from '../settings/first-admin';
  import { openNewJob } from './dialogs';

  /** `added` receives the name of the job's check, unless the user has left the view by then. */
  const { added }: { added?: (name: string) => void } = $props();

  const part = settingsOf('rules');

  async function add() {
    const [done, view] = [added, location.hash];
    if (!(await ensureAdmin())) return;
    const name = await openNewJob();
    if (name !== undefined && location.hash === view) done?.(name);
  }
</script>

{#if part.state !== undefined && !part.isLocked}
  <button type="button" class="screen-only" onclick={add}>
    <span class="cluster not-on-phone"><Icon name="add" /></span>{JOB_FORM.add}
  </button>
{/if}

<!--
  This component shows the dialog that acknowledges alerts or the one that silences them, depending
  on `action`.
-->
<script lang="ts">
  import type { AlertAction } from '../../lib/alerts/actions';
  import { acknowledge } from '../../lib/alerts/api';
  import type { AlertEntry } from '../../lib/generated';
  import { ACKNOWLEDGE, alertsName, EDIT_NOTE } from '../../lib/messages/alert-actions';
  import BatchDialog from './BatchDialog.svelte';
  import SilenceDialog from './SilenceDialog.svelte';

  const { action, closed }: { action: AlertAction; closed: (isDone: boolean) => void } = $props();

  const { alerts } = $derived(action);
  /** Acknowledging a single alert again edits the note of its acknowledgement. */
  const acknowledgement = $derived(alerts.length === 1 ? alerts[0]?.acknowledged : undefined);
</script>

{#if action.kind === 'acknowledge'}
  <BatchDialog
    messages={acknowledgement ? EDIT_NOTE : ACKNOWLEDGE}
    about={alertsName(alerts)}
    note={acknowledgement?.note ?? ''}
    needsName
    subjects={() => alerts}
    send={({ id }: AlertEntry, by: string, note: string | undefined) => acknowledge(id, by, note)}
    {closed}
  />
{:else}
  <SilenceDialog {action} {closed} />
{/if}

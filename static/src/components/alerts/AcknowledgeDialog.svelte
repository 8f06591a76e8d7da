<!-- Acknowledges alerts, or edits the note of an acknowledged one. -->
<script lang="ts">
  import { acknowledge } from '../../lib/alerts/api';
  import type { AlertEntry } from '../../lib/generated';
  import { ACKNOWLEDGE, alertsName, EDIT_NOTE } from '../../lib/words/alert-actions';
  import BatchDialog from './BatchDialog.svelte';

  interface Props {
    alerts: readonly AlertEntry[];
    closed: (isDone: boolean) => void;
  }
  const { alerts, closed }: Props = $props();

  const earlier = $derived(alerts.length === 1 ? alerts[0]?.acknowledged : undefined);
</script>

<BatchDialog
  words={earlier ? EDIT_NOTE : ACKNOWLEDGE}
  about={alertsName(alerts)}
  note={earlier?.note ?? ''}
  needsName
  subjects={() => alerts}
  send={({ id }: AlertEntry, by: string, note: string | undefined) => acknowledge(id, by, note)}
  {closed}
/>

<!-- The thresholds that raise alerts, and the levels that colour resources. -->
<script lang="ts">
  import type { ThresholdTarget as Target } from '../../lib/generated';
  import { openThresholdForm } from '../../lib/limits/open';
  import { manualLink } from '../../lib/manual/link';
  import { openDialog } from '../../lib/open-dialog';
  import EntryList from '../limits/EntryList.svelte';
  import LevelForm from '../limits/LevelForm.svelte';

  const editThreshold = (target?: Target) =>
    openThresholdForm(
      target ? { metrics: [target.metric], scope: target.scope, isFixed: true } : { metrics: [] },
    );
</script>

<EntryList topic="rules" manual={manualLink('alerts', 'change-a-threshold')} edit={editThreshold} />
<EntryList topic="levels" edit={(fixed?: Target) => openDialog(LevelForm, { fixed })} />

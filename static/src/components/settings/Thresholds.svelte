<!--
  This settings tab lists the thresholds and the offline alerts, and the levels, which only describe
  usage.
-->
<script lang="ts">
  import type { ThresholdTarget as Target } from '../../lib/generated';
  import { manualLink } from '../../lib/manual/link';
  import { openDialog } from '../../lib/open-dialog';
  import { openThresholdForm } from '../../lib/thresholds/open';
  import EntryList from '../thresholds/EntryList.svelte';
  import LevelForm from '../thresholds/LevelForm.svelte';
  import OfflineList from '../thresholds/OfflineList.svelte';

  const editThreshold = (target?: Target) =>
    openThresholdForm(
      target ? { metrics: [target.metric], scope: target.scope, isFixed: true } : { metrics: [] },
    );
</script>

<EntryList topic="rules" manual={manualLink('alerts', 'change-a-threshold')} edit={editThreshold} />
<OfflineList />
<EntryList topic="levels" edit={(fixed?: Target) => openDialog(LevelForm, { fixed })} />

<!-- This component shows the uptime during one period as a row of bars. -->
<script lang="ts">
  import type { RecordedUptime } from '../../lib/checks/uptime';
  import { clock } from '../../lib/clock.svelte';
  import type { Times } from '../../lib/generated';
  import { barsLabel, barTime, summary } from '../../lib/messages/uptime';
  import Bars from './Bars.svelte';

  const { uptime, title }: { uptime: RecordedUptime; title: string } = $props();
</script>

<Bars
  items={uptime.bars}
  slots={uptime.bars.length}
  label={barsLabel(title, uptime.period)}
  summary={summary(uptime.total)}
  timesOf={(times: Times) => times}
  read={(times: Times, index: number) => [
    barTime(uptime, index, clock.serverNowMs),
    summary(times),
  ]}
/>

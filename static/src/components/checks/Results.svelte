<!-- This strip shows the latest results of a check as bars, with the newest at the right. -->
<script lang="ts">
  import { wholly } from '../../lib/checks/uptime';
  import { clock } from '../../lib/clock.svelte';
  import * as format from '../../lib/format';
  import type { CheckResult } from '../../lib/generated';
  import { RESULTS } from '../../lib/messages/checks';
  import Bars from '../uptime/Bars.svelte';

  interface Props {
    title: string;
    results: readonly CheckResult[];
    slots: number;
  }
  const { title, results, slots }: Props = $props();
</script>

<Bars
  items={results}
  {slots}
  label={RESULTS.label(title)}
  summary={RESULTS.all(results)}
  timesOf={({ verdict }: CheckResult) => wholly(verdict)}
  read={(result: CheckResult) => [
    format.recentTime(result.at_ms, clock.serverNowMs),
    RESULTS.one(result),
  ]}
/>

<!-- This dialog offers the CSV files of the Checks view. -->
<script lang="ts">
  import { CHECK, jobOf } from '../../lib/alerts/kinds';
  import { exportRequests } from '../../lib/charts/export';
  import { HOUR_MS } from '../../lib/charts/range';
  import { clock } from '../../lib/clock.svelte';
  import type { CsvFile } from '../../lib/csv';
  import type { Period } from '../../lib/generated';
  import { ALL } from '../../lib/messages/checks';
  import { CSV } from '../../lib/messages/common';
  import Dialog from '../../ui/Dialog.svelte';
  import CsvButton from '../CsvButton.svelte';
  import Reports from '../uptime/Reports.svelte';

  interface Props {
    /** The listed checks, of which the first `shownCount` are shown. */
    names: string[];
    shownCount: number;
    /** `undefined` if history is off. */
    period: Period | undefined;
    closed: () => void;
  }
  const { names, shownCount, period, closed }: Props = $props();

  const timed = $derived(names.slice(0, shownCount).filter((name) => jobOf(name) === undefined));

  const file = (): CsvFile => ({ name: 'checks', requests: [['checks', { period }]], rows: names });

  /** Exports the last day's response times of the shown checks. A check's page has other ranges. */
  function responseTimes(): CsvFile {
    const metrics = timed.map((name) => `${CHECK}:${name}:duration`);
    const span = { fromMs: clock.serverNowMs - 24 * HOUR_MS, toMs: clock.serverNowMs };
    const requests = exportRequests(undefined, metrics, span, { tier: '1m', stepMs: 60_000 });
    return { name: 'response-times', requests };
  }
</script>

<Dialog heading={ALL.download} {closed}>
  <div>
    <CsvButton what={ALL.list} text={CSV.entry(ALL.list)} {file} />
    {#if period && timed.length > 0}
      <CsvButton
        what={ALL.responseTimes}
        text={CSV.entry(ALL.responseTimes)}
        file={responseTimes}
      />
    {/if}
    {#if period}<Reports {period} isShort />{/if}
  </div>
</Dialog>

<style>
  div {
    display: grid;
    justify-items: start;
  }
</style>

<!--
  This report shows the uptime of one check or host: the percentage for each period, the bars of the
  selected period, the months, and the outages.
-->
<script lang="ts">
  import { LiveLoader } from '../../lib/checks/live-loader.svelte';
  import {
    recorded,
    timeIn,
    uptimePath,
    upToNow,
    wholly,
    type UptimeSubject,
  } from '../../lib/checks/uptime';
  import { clock } from '../../lib/clock.svelte';
  import { checkTitle, hostTitle } from '../../lib/fleet/display-names.svelte';
  import * as format from '../../lib/format';
  import type { Uptime } from '../../lib/generated';
  import { connection } from '../../lib/live/connection.svelte';
  import * as messages from '../../lib/messages/uptime';
  import { route } from '../../lib/route.svelte';
  import Menu from '../../ui/Menu.svelte';
  import HistoryNotice from '../HistoryNotice.svelte';
  import BarShapes from './BarShapes.svelte';
  import Months from './Months.svelte';
  import Outages from './Outages.svelte';
  import Reports from './Reports.svelte';
  import UptimeBars from './UptimeBars.svelte';

  interface Props {
    subject: UptimeSubject;
    /** The uptime is reloaded immediately when this value changes. */
    condition: unknown;
  }
  const { subject, condition }: Props = $props();

  const hasHistory = $derived(connection.history?.state !== 'off');
  const title = $derived('check' in subject ? checkTitle(subject.check) : hostTitle(subject.host));
  const report = new LiveLoader<Uptime>(
    () => (hasHistory ? uptimePath(subject) : undefined),
    () => condition,
  );
  const periods = $derived(report.response ? recorded(report.response) : []);
  const shown = $derived(
    periods.find(({ period }) => period === (route.query.period ?? '24h')) ?? periods.at(-1),
  );

  export const uptime = (): Uptime | undefined => report.response;
</script>

<section class="card stack" data-uptime>
  <div class="cluster">
    <h3 title={messages.MEANING}>{messages.HEADING}</h3>
    {#if shown}
      {#if periods.length === 1}<b data-period={shown.period}>
          {messages.percent(shown.total)}
        </b><small>{messages.coverage(shown.total)}</small>{/if}
      {#if report.response?.outages.length === 0}<span class="soft">
          {messages.OUTAGES.none}
        </span>{/if}
      <div class="end">
        <Menu label={messages.CSV.menu}><Reports period={shown.period} {subject} /></Menu>
      </div>
    {/if}
  </div>
  {#if report.problem && !report.isMissing}
    <HistoryNotice message={messages.failed(report.problem.serverMessage)} />
  {/if}
  {#if periods.length > 1}
    <div class="segmented" role="group" aria-label={messages.PERIODS_LABEL}>
      {#each periods as uptime (uptime.period)}
        <button
          type="button"
          data-period={uptime.period}
          aria-pressed={uptime === shown}
          onclick={() => {
            route.change({ period: uptime.period }, 'replace');
          }}
        >
          <small>{messages.periodName(uptime)}</small>
          <b>{messages.percent(uptime.total)}</b>
          <small>{messages.coverage(uptime.total)}</small>
        </button>
      {/each}
    </div>
  {/if}
  {#if shown && report.response}
    {const total = $derived(upToNow(report.response, shown, clock.serverNowMs))}
    <div>
      <UptimeBars uptime={shown} {title} />
      <small class="cluster" aria-hidden="true">
        {messages.ago(shown, clock.serverNowMs)}<span class="end">{messages.NOW}</span>
      </small>
    </div>
    <p class="cluster" title={messages.MEANING}>
      {#each messages.NAMED_PARTS.filter((part) => timeIn(shown.total, part) > 0) as part (part)}
        <span class="key">
          <i><BarShapes bars={[wholly(part)]} slots={1} /></i>
          {messages.PART_NAMES[part]}
          {format.length(timeIn(total, part))}
        </span>
      {/each}
    </p>
    {#if report.response.months.length}<Months uptime={report.response} {subject} />{/if}
  {:else if !hasHistory}
    <p class="soft">{messages.NO_HISTORY}</p>
  {:else if !report.problem || report.isMissing}
    <p class="soft">{report.isLoading ? messages.LOADING : messages.NO_RECORD}</p>
  {/if}
</section>
{#if report.response?.outages.length}<Outages uptime={report.response} />{/if}

<style>
  button {
    flex: 1 1 0;
    flex-direction: column;
    gap: 0;
    justify-content: start;
    padding: var(--gap-small) 0.2rem;
    white-space: normal;
  }

  b {
    color: var(--ink);

    @media (width > 40rem) {
      font-size: var(--text-large);
    }
  }

  .key {
    margin-right: var(--gap-small);
  }

  i {
    display: inline-block;
    width: 0.5rem;
    height: 1rem;
  }
</style>

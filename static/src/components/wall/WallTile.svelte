<!-- This tile shows one host on the wall display, with its status, its usage and three metrics. -->
<script lang="ts">
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { alertLevelOf } from '../../lib/alerts/colour';
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import { levelOfNumber } from '../../lib/fleet/levels';
  import { drawnStatus } from '../../lib/fleet/status';
  import * as format from '../../lib/format';
  import { alerts as countOfAlerts, silenceMark } from '../../lib/messages/alerts';
  import { STATUS_NAMES } from '../../lib/messages/common';
  import { METRIC_NAMES } from '../../lib/messages/wall';
  import Meter from '../Meter.svelte';
  import UsageLevel from '../UsageLevel.svelte';

  interface Props {
    host: string;
    /** The server's current time. The metrics are read again whenever it changes. */
    nowMs: number;
  }
  const { host, nowMs }: Props = $props();

  const shown = $derived.by(() => {
    const index = fleet.indexOf(host) ?? -1;
    const { columns } = fleet.store;
    const freshness = fleet.store.freshness(index, nowMs);
    const status = fleet.store.status(index, nowMs);
    const rank = (name: keyof typeof METRIC_NAMES) => columns[`${name}Level`][index] ?? NaN;
    // Show swap instead of memory if its level is higher, so that the cause of the usage is
    // visible.
    const names = [
      'cpu',
      rank('swap') > (rank('memory') || 0) ? 'swap' : 'memory',
      'disk',
    ] as const;
    const count = alerts.countOf(host);
    const age = format.age(nowMs - (columns.receivedMs[index] ?? nowMs));
    const notes = [freshness !== 'fresh' && age, count > 0 && countOfAlerts(count)];
    const levelOf = (number?: number) =>
      freshness === 'fresh' ? levelOfNumber(number) : undefined;
    return {
      status: drawnStatus(status, alerts.isQuiet(host)),
      silence: silenceMark(alerts.silencesOf(host)),
      text: [STATUS_NAMES[status], ...notes].filter(Boolean).join(' · '),
      level: levelOf(columns.level[index]),
      metrics: names.map((name) => ({
        name,
        percentage: columns[name][index] ?? NaN,
        level: levelOf(rank(name)),
        alertLevel: alertLevelOf(alerts.of(host), name === 'disk' ? 'disk:' : name),
      })),
    };
  });
</script>

<li data-host={host} data-status={shown.status} style:--letters={hostTitle(host).length}>
  <div class="tile">
    <h3 title={hostTitle(host)}><bdi>{hostTitle(host)}</bdi></h3>
    <p><span>{shown.text}</span><UsageLevel level={shown.level} /></p>
    {#if shown.silence}<small>{shown.silence}</small>{/if}
    {#each shown.metrics as { name, percentage, level, alertLevel }, i (i)}
      <div class={{ stale: level === undefined }} data-alert-level={alertLevel}>
        <b>{format.wholePercentage(percentage)}</b>
        <Meter {percentage} {level} {alertLevel} />
        {METRIC_NAMES[name]}
      </div>
    {/each}
  </div>
</li>

<style>
  li {
    container-type: size;
    overflow: hidden;
    background: var(--surface);
    border: 0.1em solid var(--line);
    border-radius: 0.4em;
  }

  [data-status='ok'] {
    --state: var(--good);
  }

  [data-status='paused'],
  [data-status='off'],
  [data-status='unknown'] {
    background: none;
    border-color: var(--ink-soft);
  }

  [data-status='warning'] {
    --state: var(--medium);
    background: var(--medium-soft);
    border-color: var(--chart-medium);
  }

  [data-status='critical'],
  [data-status='offline'] {
    --state: var(--high);
    border-color: var(--high);
  }

  [data-status='offline'],
  [data-status='critical'] {
    background: var(--high-soft);
  }

  [data-status='offline'],
  [data-status='unknown'] {
    border-style: dashed;
  }

  .tile {
    position: relative;
    display: grid;
    grid-template-columns: repeat(3, minmax(0, 1fr));
    gap: 0 0.7em;
    align-content: center;
    height: 100%;
    padding-inline: 0.8em;
    font-size: min(5.6cqw, 11cqh);
    line-height: 1.2;
    color: var(--ink-soft);
  }

  /* The silence mark sits in the tile's corner, where it covers none of the status text. */
  small {
    position: absolute;
    inset: 0 0 auto auto;
    padding-inline: 0.6em;
    font-size: 0.7em;
    font-weight: 600;
    color: var(--ground);
    background: var(--ink-soft);
    border-bottom-left-radius: 0.4em;
  }

  :is(h3, p) {
    grid-column: 1 / -1;
  }

  :is(h3, span) {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  /* A long name shrinks before it is truncated. */
  h3 {
    font-size: clamp(0.95em, 140cqw / var(--letters), 1.8em);
    line-height: min(12cqw, 24cqh);
    color: var(--ink);
  }

  p {
    display: flex;
    gap: 0.5em;
    justify-content: space-between;
    margin-bottom: 0.3em;
  }

  span {
    font-weight: 600;
    color: var(--state);
  }

  b {
    display: block;
    font-size: 1.65em;
    line-height: 1.2;
    letter-spacing: -0.04em;
    color: var(--ink);
  }

  [data-alert-level='MEDIUM'] b {
    color: var(--medium);
  }

  [data-alert-level='HIGH'] b {
    color: var(--high);
  }

  .stale b {
    font-weight: 400;
    color: var(--ink-soft);
  }

  .tile :global(.track) {
    height: 0.3em;
    margin-bottom: 0.15em;
  }
</style>

<!-- This tile shows one host on the wall display, with its name, its state and three metrics. -->
<script lang="ts">
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { isDormant } from '../../lib/alerts/recurrence';
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import { stateOf } from '../../lib/fleet/host-state';
  import { levelOfNumber } from '../../lib/fleet/levels';
  import * as format from '../../lib/format';
  import { alerts as countOfAlerts, silenceMark } from '../../lib/messages/alerts';
  import { FRESHNESS_NAMES, STATE_NAMES } from '../../lib/messages/common';
  import { METRIC_NAMES } from '../../lib/messages/wall';
  import Meter from '../Meter.svelte';

  interface Props {
    host: string;
    hasOpenAlert: boolean;
    /** The server's current time. The metrics are read again whenever it changes. */
    nowMs: number;
  }
  const { host, hasOpenAlert, nowMs }: Props = $props();

  const shown = $derived.by(() => {
    const index = fleet.indexOf(host) ?? -1;
    const { columns } = fleet.store;
    const freshness = fleet.store.freshness(index, nowMs);
    const grade = fleet.store.grade(index, nowMs);
    const rank = (name: keyof typeof METRIC_NAMES) => columns[`${name}Level`][index] ?? NaN;
    // Show swap instead of memory if its level is higher, so that the cause of the state is
    // visible.
    const names = [
      'cpu',
      rank('swap') > (rank('memory') || 0) ? 'swap' : 'memory',
      'disk',
    ] as const;
    const count = alerts.countOf(host);
    const age = format.age(nowMs - (columns.receivedMs[index] ?? nowMs));
    const level = STATE_NAMES[stateOf(fleet.store, index, grade, () => alerts.of(host))];
    const text = freshness === 'fresh' ? level : `${FRESHNESS_NAMES[freshness]} ${age}`;
    const silence = silenceMark(alerts.silencesOf(host));
    return {
      state: grade,
      silence,
      // A silenced alert still marks the tile: a silence stops notifications, not the problem.
      isAlerted:
        hasOpenAlert || (count > alerts.of(host).filter(isDormant).length && silence !== ''),
      text: count > 0 ? `${text} · ${countOfAlerts(count)}` : text,
      metrics: names.map((name) => ({
        name,
        percentage: columns[name][index] ?? NaN,
        level: freshness === 'fresh' ? levelOfNumber(rank(name)) : ('UNKNOWN' as const),
      })),
    };
  });
</script>

<li
  data-host={host}
  data-state={shown.state}
  class:alerted={shown.isAlerted}
  style:--letters={hostTitle(host).length}
>
  <div class="tile">
    <h3><bdi>{hostTitle(host)}</bdi></h3>
    <p>{shown.text}</p>
    {#if shown.silence}<small>{shown.silence}</small>{/if}
    {#each shown.metrics as { name, percentage, level }, i (i)}
      {@const text = format.wholePercentage(percentage)}
      <div data-level={level}>
        <b style:--characters={text.length}>{text}</b>
        <Meter {percentage} {level} />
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

  [data-state='LOW'] {
    --state: var(--good);
  }

  [data-state='UNKNOWN'] {
    background: none;
    border-color: var(--ink-soft);
  }

  [data-state='MEDIUM'] {
    --state: var(--medium);
    background: var(--medium-soft);
    border-color: var(--chart-medium);
  }

  .alerted,
  [data-state='HIGH'],
  [data-state='OFFLINE'] {
    --state: var(--high);
    border-color: var(--high);
  }

  [data-state='OFFLINE'],
  [data-state='HIGH'] {
    background: var(--high-soft);
  }

  [data-state='OFFLINE'],
  [data-state='UNKNOWN'] {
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

  h3,
  p {
    grid-column: 1 / -1;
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
    margin-bottom: 0.3em;
    font-weight: 600;
    color: var(--state);
  }

  p::first-letter {
    text-transform: uppercase;
  }

  /* A small percentage has more digits, so its font shrinks while the line keeps its height. */
  b {
    --size: min(1.65, 7.2 / var(--characters));
    display: block;
    font-size: calc(var(--size) * 1em);
    line-height: calc(2 / var(--size));
    letter-spacing: -0.04em;
    color: var(--ink);
  }

  [data-level='MEDIUM'] b {
    color: var(--medium);
  }

  [data-level='HIGH'] b {
    color: var(--high);
  }

  [data-level='UNKNOWN'] b {
    font-weight: 400;
    color: var(--ink-soft);
  }

  .tile :global(.track) {
    height: 0.3em;
    margin-bottom: 0.15em;
  }
</style>

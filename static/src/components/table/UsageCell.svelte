<!-- This is the content of a host table's cell for CPU, memory, swap or disk: value, level and bar. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import type { AlertLevel } from '../../lib/alerts/colour';
  import type { Info, Level } from '../../lib/generated';
  import * as messages from '../../lib/messages/table';
  import Shape from '../../ui/Shape.svelte';
  import Meter from '../Meter.svelte';
  import UsageLevel from '../UsageLevel.svelte';

  interface Props {
    info: Info;
    series: string;
    percentage: number;
    level: Level | undefined;
    alertLevel: AlertLevel | undefined;
    /** The value. */
    children: Snippet;
  }
  const { info, series, percentage, level, alertLevel, children }: Props = $props();

  const threshold = $derived(
    info.thresholds?.[['cpu', 'memory', 'disk:'].indexOf(series)] ?? undefined,
  );
  const isPending = $derived(
    alerts.pendingOf(info.host).some(({ resource }) => resource.replace(/:.*/s, ':') === series),
  );
</script>

<div title={threshold === undefined ? undefined : messages.thresholdNote(threshold, isPending)}>
  <p>
    {@render children()}
    {#if series === 'memory' && info.memory_total_bytes !== undefined}
      <small class="total">{messages.totalNote(info.memory_total_bytes)}</small>
    {/if}
    {#if alertLevel ?? isPending}<Shape
        tone={alertLevel === 'HIGH' ? 'bad' : 'warning'}
        isColoured
      />{/if}
    {#if series === 'cpu' || level !== 'LOW'}<small class="level">
        <UsageLevel {level} />
      </small>{/if}
  </p>
  <Meter {percentage} {level} {alertLevel} {threshold} {isPending} />
</div>

<style>
  div {
    --meter-height: 0.875rem;
    container-type: inline-size;

    @media (width <= 40rem) {
      --meter-height: 0.5rem;
    }
  }

  p {
    display: flex;
    gap: 0.3em;
    align-items: baseline;
    margin-bottom: 0.15rem;
  }

  .level {
    margin-left: 0.3em;
  }

  @container (width < 13rem) {
    .total {
      display: none;
    }
  }

  @container (width < 8rem) {
    .level {
      margin: 0;
    }
  }
</style>

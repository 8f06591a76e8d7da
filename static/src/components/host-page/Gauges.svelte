<!-- These gauges on a host's page show the main metrics of the latest sample. -->
<script lang="ts">
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import type { Detail } from '../../lib/fleet/detail';
  import { coresOf, gaugesOf } from '../../lib/host-page/gauges';
  import { LEVEL_NAMES } from '../../lib/messages/common';
  import * as messages from '../../lib/messages/host-page';
  import Shape from '../../ui/Shape.svelte';
  import { GRADE_TONES } from '../../ui/tone';
  import Meter from '../Meter.svelte';

  const { detail, isFresh }: { detail: Detail; isFresh: boolean } = $props();

  const gauges = $derived(
    gaugesOf(
      detail.analysis,
      coresOf(detail),
      detail.shared_load,
      alerts.of(detail.analysis.host),
      detail.thresholds,
    ),
  );
</script>

{#if gauges.length > 0}
  <section class="card" class:soft={!isFresh}>
    <h3 class:unseen={isFresh}>{isFresh ? messages.NOW : messages.LAST_KNOWN_VALUES}</h3>
    <dl>
      {#each gauges as { id, name, value, note, filled, level, reason } (id)}
        {@const raised = level === 'MEDIUM' || level === 'HIGH' ? level : undefined}
        <div data-gauge={id} data-level={level}>
          <dt title={name}>{name}</dt>
          <dd>
            <strong>{value}</strong>
            {#if raised}
              <Shape tone={GRADE_TONES[raised]} isColoured={isFresh} />
              <span class="unseen">{LEVEL_NAMES[raised]}</span>
            {/if}
          </dd>
          <dd class="bar">
            {#if filled !== undefined}
              <Meter percentage={filled} level={isFresh ? (level ?? 'LOW') : 'UNKNOWN'} />
            {/if}
          </dd>
          <dd class="note">
            <small>{note}</small>
            {#if raised}<small class="reason">{reason ?? messages.GAUGES.alert}</small>{/if}
          </dd>
        </div>
      {/each}
    </dl>
  </section>
{/if}

<style>
  dl {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(8rem, 1fr));
    gap: var(--gap) 1.5rem;
    break-inside: avoid;
  }

  div {
    max-width: 16rem;
  }

  dt {
    overflow: hidden;
    font-size: var(--text-small);
    font-weight: 550;
    color: var(--ink-soft);
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  strong {
    font-size: var(--text-title);
    line-height: 1.25;
    letter-spacing: -0.02em;
  }

  .bar {
    height: 4px;
    margin-top: 0.2rem;
  }

  .reason {
    display: block;
    font-weight: 550;
  }

  @media (width <= 40rem) {
    dl {
      grid-template-columns: repeat(2, minmax(0, 1fr));
      gap: var(--gap) 1.25rem;
      line-height: 1.2;
    }

    /* Name and value share a line. */
    div {
      display: grid;
      grid-template-columns: minmax(0, 1fr) auto;
      gap: 0.1rem 0.3rem;
      align-content: start;
      align-items: baseline;
    }

    strong {
      font-size: var(--text);
    }

    .bar,
    .note {
      grid-column: 1 / -1;
    }

    /* A network rate is too long to share a line with its name. */
    [data-gauge='network'] dt {
      grid-column: 1 / -1;
    }

    .bar:empty {
      display: none;
    }
  }
</style>

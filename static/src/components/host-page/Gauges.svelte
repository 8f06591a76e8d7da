<!-- These gauges on a host's page show the main metrics of the latest sample. -->
<script lang="ts">
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { thresholdsOf } from '../../lib/charts/thresholds';
  import { clock } from '../../lib/clock.svelte';
  import type { Detail } from '../../lib/fleet/detail';
  import type { DiskForecast, RuleText } from '../../lib/generated';
  import { coresOf, gaugesOf } from '../../lib/host-page/gauges';
  import * as messages from '../../lib/messages/host-page';
  import Shape from '../../ui/Shape.svelte';
  import Meter from '../Meter.svelte';
  import UsageLevel from '../UsageLevel.svelte';

  interface Props {
    detail: Detail;
    isFresh: boolean;
    rules: readonly RuleText[];
    /** The disk that will be full first. */
    forecast: DiskForecast | undefined;
  }
  const { detail, isFresh, rules, forecast }: Props = $props();

  const { host } = $derived(detail.analysis);

  function thresholdOf(resource = ''): number | undefined {
    const active = { rules, levelThresholds: detail.thresholds ?? [], cores: 1, duplicates: [] };
    return thresholdsOf(resource, active).find(({ isBelow }) => !isBelow)?.value;
  }

  const pending = $derived(isFresh ? alerts.pendingOf(host) : []);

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
  <section class={['card', { soft: !isFresh }]}>
    <h3 class={{ unseen: isFresh }}>{isFresh ? messages.NOW : messages.LAST_KNOWN_VALUES}</h3>
    <dl>
      {#each gauges as { id, resource, name, value, note, filled, level, alert, reason } (id)}
        <div data-gauge={id} data-level={alert ?? level}>
          <dt title={name}>{name}</dt>
          <dd class="value">
            <strong>{value}</strong>
            {#if alert}
              <Shape tone={alert === 'HIGH' ? 'bad' : 'warning'} isColoured={isFresh} />
              <span class="unseen">{messages.GAUGES.alert}</span>
            {:else if level}
              <small title={reason}><UsageLevel {level} /></small>
            {/if}
          </dd>
          <dd class="bar">
            {#if filled !== undefined}
              <Meter
                percentage={filled}
                threshold={thresholdOf(resource)}
                isPending={pending.some((one) => one.resource === resource)}
                {...isFresh && {
                  level: resource ? (level ?? 'LOW') : undefined,
                  alertLevel: alert,
                }}
              />
            {/if}
          </dd>
          <dd><small>{note}</small></dd>
        </div>
      {/each}
    </dl>
    {#if forecast}<p class="soft small">{messages.firstFull(forecast)}</p>{/if}
    {#each pending as { resource, due_ms } (resource)}
      <p class="callout">
        {messages.pendingAlert(resource, due_ms, clock.serverNowMs)}
      </p>
    {/each}
  </section>
{/if}

<style>
  h3 {
    margin-bottom: var(--gap-small);
    font-size: var(--text);
  }

  dl {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(6.5rem, 1fr));
    gap: var(--gap) 1.5rem;
    break-inside: avoid;
  }

  div {
    max-width: 16rem;
  }

  p {
    margin-top: var(--gap);
    overflow-wrap: anywhere;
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

  .value {
    display: flex;
    flex-wrap: wrap;
    gap: 0 0.4rem;
    align-items: baseline;
  }

  .bar {
    --meter-height: 0.5rem;
    height: var(--meter-height);
    margin-block: 0.2rem;
  }

  @media (width <= 40rem) {
    .bar {
      margin-block: 0;
    }

    dl {
      grid-template-columns: repeat(3, minmax(0, 1fr));
      gap: var(--gap);
      line-height: 1.2;
    }

    /* A third row would push the first chart off the screen. */
    dl:has(> :nth-child(7)) > [data-gauge='swap']:not([data-level]) {
      display: none;
    }

    strong {
      font-size: var(--text-large);
    }
  }
</style>

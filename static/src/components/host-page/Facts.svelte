<!--
  These two panels on a host's page list facts about the system, such as its kernel and CPU model,
  and about how its samples arrive.
-->
<script lang="ts">
  import { clock } from '../../lib/clock.svelte';
  import type { Detail } from '../../lib/fleet/detail';
  import * as format from '../../lib/format';
  import { coresOf } from '../../lib/host-page/gauges';
  import * as messages from '../../lib/messages/host-page';
  import Instant from '../Instant.svelte';
  import Panel from './Panel.svelte';

  const { detail }: { detail: Detail } = $props();

  const analysis = $derived(detail.analysis);
  const system = $derived(detail.system ?? {});
  /** The boot time, by the host's clock. */
  const bootedMs = $derived(
    analysis.uptime_seconds === undefined
      ? undefined
      : analysis.timestamp_ms - analysis.uptime_seconds * 1_000,
  );
  const isClockWrong = $derived(Math.abs(detail.clock_offset_ms) > messages.CLOCK_TOLERANCE_MS);
  const facts = $derived(
    [
      [messages.FACTS.os, system.os],
      [messages.FACTS.kernel, system.kernel],
      [messages.FACTS.cpuModel, system.cpu_model],
      [messages.FACTS.cores, coresOf(detail)],
      [messages.FACTS.memory, analysis.memory && format.bytes(analysis.memory.total_bytes)],
      [messages.FACTS.trackerVersion, system.tracker_version],
    ].filter(([, value]) => value !== undefined),
  );
</script>

{#if facts.length > 0 || bootedMs !== undefined}
  <Panel heading={messages.PANELS.system}>
    <dl>
      {#each facts as [name, value] (name)}
        <dt>{name}</dt>
        <dd>{value}</dd>
      {/each}
      {#if bootedMs !== undefined}
        <dt>{messages.FACTS.booted}</dt>
        <dd><Instant atMs={Math.round(bootedMs / 1_000) * 1_000} /></dd>
      {/if}
    </dl>
    {#if detail.system === undefined}<p class="soft">{messages.FACTS.noSystem}</p>{/if}
  </Panel>
{/if}

<Panel heading={messages.PANELS.tracking}>
  <dl>
    <dt>{messages.FACTS.sampled}</dt>
    <dd>
      <Instant atMs={analysis.timestamp_ms} />
    </dd>
    <dt>{messages.FACTS.received}</dt>
    <dd>{messages.ago(clock.serverNowMs - detail.received_ms)}</dd>
    {#if analysis.interval_ms !== undefined}
      <dt>{messages.FACTS.interval}</dt>
      <dd>{format.duration(detail.sample_interval_ms ?? analysis.interval_ms)}</dd>
      {#if detail.sample_interval_ms !== undefined}
        <dt>{messages.FACTS.sendPeriod}</dt>
        <dd>{format.duration(analysis.interval_ms)}</dd>
      {/if}
    {/if}
    <dt>{messages.FACTS.clock}</dt>
    <dd class={{ off: isClockWrong }}>{messages.clockOffset(detail.clock_offset_ms)}</dd>
    {#if detail.late_samples > 0}
      <dt>{messages.FACTS.late}</dt>
      <dd>{messages.samples(detail.late_samples)}</dd>
    {/if}
    {#if detail.dropped_samples > 0}
      <dt>{messages.FACTS.dropped}</dt>
      <dd class="off">{messages.samples(detail.dropped_samples)}</dd>
    {/if}
    {#if analysis.run !== undefined}
      <dt>{messages.FACTS.run}</dt>
      <dd><code>{analysis.run}</code></dd>
    {/if}
    {#if analysis.sequence !== undefined}
      <dt>{messages.FACTS.sequence}</dt>
      <dd>{format.count(analysis.sequence)}</dd>
    {/if}
  </dl>
</Panel>

<style>
  .off {
    color: var(--medium);
  }
</style>

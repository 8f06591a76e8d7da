<!--
  These panels show the metrics of a host's latest sample that belong to the current tab. A panel is
  omitted if the host does not send its metrics.
-->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { alertLevelOf } from '../../lib/alerts/colour';
  import { clock } from '../../lib/clock.svelte';
  import type { CsvFile } from '../../lib/csv';
  import type { Detail } from '../../lib/fleet/detail';
  import * as format from '../../lib/format';
  import type { DiskForecast } from '../../lib/generated';
  import { fullnessOf, levelOf, percentageOf } from '../../lib/host-page/analysis';
  import type { HostTab } from '../../lib/host-page/tabs';
  import * as messages from '../../lib/messages/host-page';
  import Table, { type Column } from '../../ui/Table.svelte';
  import Meter from '../Meter.svelte';
  import Facts from './Facts.svelte';
  import Panel from './Panel.svelte';

  interface Props {
    detail: Detail;
    tab: HostTab;
    isFresh: boolean;
    forecasts: readonly DiskForecast[];
    /** Further panels, shown last. */
    children: Snippet;
  }
  const { detail, tab, isFresh, forecasts, children }: Props = $props();

  const isOn = (wanted: HostTab) => tab === wanted || tab === 'all';

  const analysis = $derived(detail.analysis);
  const cores = $derived(analysis.cores_percentage ?? []);
  const disks = $derived(analysis.disks ?? []);
  const devices = $derived(analysis.block_devices ?? []);
  const networks = $derived(analysis.networks ?? []);
  const temperatures = $derived(analysis.temperatures ?? []);
  const customMetrics = $derived(detail.figures ?? []);
  const memories = $derived(
    [
      { name: messages.PANELS.memory, resource: 'memory', usage: analysis.memory },
      { name: messages.PANELS.swap, resource: 'swap', usage: analysis.swap },
    ].flatMap(({ usage, ...rest }) => (usage === undefined ? [] : [{ ...rest, usage }])),
  );

  function coloursOf(resource: string) {
    const level = levelOf(analysis, resource);
    const alertLevel = alertLevelOf(alerts.of(analysis.host), resource);
    return { level: isFresh && level !== 'UNKNOWN' ? level : undefined, alertLevel };
  }

  /** Describes a CSV download of this host's metrics whose names match `pattern`. */
  const file = (heading: string, pattern: RegExp): CsvFile => ({
    name: `${analysis.host} ${heading}`,
    requests: [[`hosts/${encodeURIComponent(analysis.host)}`]],
    rows: Object.keys(detail.metrics ?? {}).filter((name) => pattern.test(name)),
  });

  const columnsOf = (headings: readonly string[]): Column<readonly string[]>[] =>
    headings.map((heading, i) => ({
      id: heading,
      heading,
      kind: i === 0 ? 'name' : 'number',
      text: (cells: readonly string[]) => cells[i] ?? '',
    }));
</script>

{#snippet table(heading: string, pattern: RegExp, headings: string[], rows: string[][])}
  <Panel {heading} what={messages.PANELS.tableOf(heading)} file={() => file(heading, pattern)}>
    <Table caption={heading} columns={columnsOf(headings)} {rows} />
  </Panel>
{/snippet}

<!-- Mount points and sensor labels may repeat, so the `each` blocks below have no keys. -->
<!-- eslint-disable svelte/require-each-key -->
<section
  aria-label={isFresh ? messages.DETAILS : messages.LAST_KNOWN_DETAILS}
  class={{ soft: !isFresh }}
>
  {#if isOn('other') && customMetrics.length > 0}
    {@render table(
      messages.PANELS.customMetrics,
      /^figure:/,
      [messages.PANELS.customMetric, messages.PANELS.value, messages.PANELS.measured],
      customMetrics.map(({ name, value, unit, timestamp_ms }) => [
        name,
        format.amount(value, unit),
        messages.ago(clock.serverNowMs + detail.clock_offset_ms - timestamp_ms),
      ]),
    )}
  {/if}

  {#if isOn('cpu') && cores.length > 0}
    <Panel heading={messages.PANELS.cores} wide={cores.length > 8}>
      <ul class="cores">
        {#each cores as percentage, i}
          <li>
            <span class="soft">{messages.PANELS.core(i)}</span>
            <b>{format.wholePercentage(percentage)}</b>
            <Meter {percentage} />
          </li>
        {/each}
      </ul>
    </Panel>
  {/if}

  {#if isOn('cpu') && memories.length > 0}
    <Panel heading={analysis.swap ? messages.PANELS.memoryAndSwap : messages.PANELS.memory}>
      <ul class="usages">
        {#each memories as { name, resource, usage }}
          {const parts = $derived(messages.memoryParts(usage))}
          <li>
            <span>{name}</span>
            <span class="soft">{format.usedOfTotal(usage.used_bytes, usage.total_bytes)}</span>
            <b>{format.percentage(percentageOf(usage))}</b>
            <Meter percentage={percentageOf(usage)} {...coloursOf(resource)} />
            {#if parts !== ''}<small>{parts}</small>{/if}
          </li>
        {/each}
      </ul>
    </Panel>
  {/if}

  {#if isOn('disks') && disks.length > 0}
    <Panel heading={messages.PANELS.disks}>
      <ul class="usages">
        {#each disks as disk}
          {const forecast = $derived(forecasts.find((one) => one.mount_point === disk.mount_point))}
          <li>
            <span class="cut" title={disk.mount_point}>{disk.mount_point}</span>
            <span class="soft">{format.usedOfTotal(disk.used_bytes, disk.total_bytes)}</span>
            <b>{format.percentage(fullnessOf(disk))}</b>
            <Meter percentage={fullnessOf(disk)} {...coloursOf(`disk:${disk.mount_point}`)} />
            {#if forecast}<small>{messages.fullIn(forecast)}</small>{/if}
            {#if disk.inodes}<small>{messages.inodes(disk.inodes)}</small>{/if}
          </li>
        {/each}
      </ul>
    </Panel>
  {/if}

  {#if isOn('disks') && devices.length > 0}
    <Panel heading={messages.PANELS.blockDevices}>
      <ul class="usages">
        {#each devices as device}
          <li>
            <span class="cut" title={device.name}>{device.name}</span>
            <span class="soft">{messages.PANELS.busy}</span>
            <b>{format.percentage(device.busy_percentage)}</b>
            <Meter percentage={device.busy_percentage} />
            <small>{messages.diskTraffic(device)}</small>
          </li>
        {/each}
      </ul>
    </Panel>
  {/if}

  {#if isOn('network') && networks.length > 0}
    {@render table(
      messages.PANELS.networks,
      /^network:.+:(received|transmitted)$/,
      [messages.PANELS.interfaceName, messages.PANELS.received, messages.PANELS.transmitted],
      networks.map((network) => [
        network.interface,
        format.rate(network.received_bytes_per_second),
        format.rate(network.transmitted_bytes_per_second),
      ]),
    )}
  {/if}

  {#if isOn('other') && temperatures.length > 0}
    {@render table(
      messages.PANELS.temperatures,
      /^temperature:/,
      [messages.PANELS.sensor, messages.PANELS.celsius],
      temperatures.map((sensor) => [sensor.label, format.temperature(sensor.celsius)]),
    )}
  {/if}

  {#if isOn('system')}<Facts {detail} />{/if}
  {@render children()}
</section>

<style>
  section {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(100%, 26rem), 1fr));
    gap: var(--gap);

    &:not(:has(:global(*))) {
      display: none;
    }

    @media print {
      grid-template-columns: 1fr 1fr;
    }
  }

  ul {
    display: grid;
    gap: 0.55rem 1.1rem;
    margin: 0;
    padding: 0;
    list-style: none;
  }

  .cores {
    grid-template-columns: repeat(auto-fill, minmax(6.5rem, 1fr));
  }

  li {
    display: grid;
    align-items: baseline;
    gap: 0.1rem 0.6rem;
  }

  .cores li {
    grid-template-columns: 1fr auto;
  }

  .usages li {
    grid-template-columns: minmax(0, 1fr) auto minmax(3.2rem, auto);
  }

  li > :global(.track),
  small {
    grid-column: 1 / -1;
  }

  b {
    text-align: right;
  }

  .cut {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
</style>

<!-- This chart compares one metric across several hosts, and has a table of their values. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { drawnAs } from '../../lib/charts/charts';
  import { nearest, summarised } from '../../lib/charts/chart-data';
  import { readPalette } from '../../lib/charts/palette';
  import type { Picture } from '../../lib/charts/plot-options';
  import { rangeQuery } from '../../lib/charts/range';
  import { legendFormat } from '../../lib/charts/units';
  import { clock } from '../../lib/clock.svelte';
  import { onGrid } from '../../lib/compare/grid';
  import type { HostLine, SharedChartState } from '../../lib/compare/line.svelte';
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import * as format from '../../lib/format';
  import * as compareMessages from '../../lib/messages/compare';
  import * as messages from '../../lib/messages/host-page';
  import { link } from '../../lib/route.svelte';
  import { theme } from '../../lib/theme.svelte';
  import Icon from '../../ui/Icon.svelte';
  import Table, { type Column } from '../../ui/Table.svelte';
  import LineSwatch from '../charts/LineSwatch.svelte';
  import Plot from '../charts/Plot.svelte';
  import CsvButton from '../CsvButton.svelte';
  import HostBadge from '../HostBadge.svelte';

  interface Props {
    lines: readonly HostLine[];
    shared: SharedChartState;
    /** Adds a button to each row that removes the host from the comparison. */
    remove?: (host: string) => void;
    /** Uses a compact layout, for a view in which the chart is only one of several parts. */
    isSmall?: boolean;
    /** The times to shade. */
    marks?: Picture['alerts'];
    /** Further controls beside the heading. */
    children?: Snippet;
  }
  const { lines, shared, remove, isSmall = false, marks = [], children }: Props = $props();

  const { navigation, metric, columns } = $derived(shared);
  const { span } = $derived(navigation);
  let cursorMs: number | undefined = $state();
  let isBroken = $state(false);

  const symbol = $derived(shared.unit);
  const unit = $derived(drawnAs(metric.id, symbol));
  const palette = $derived(readPalette(theme.forCanvas));
  const data = $derived(
    onGrid(
      lines.map((line) => line.data),
      span,
      Math.max(1, columns),
    ),
  );
  const picture: Picture = $derived({
    chart: {
      id: 'compare',
      heading: metric.name,
      unit,
      symbol,
      // On an axis up to 100 %, the lines of low percentages would overlap.
      fitsAxis: true,
      lines: lines.map(({ host }) => ({ name: hostTitle(host), parts: [] })),
    },
    data,
    span,
    palette,
    thresholds: [],
    alerts: marks.filter(
      (one) => one.since_ms < span.toMs && (one.cleared_ms ?? Infinity) > span.fromMs,
    ),
    usual: [],
  });

  const isPending = $derived(lines.some(({ loader }) => loader.isPending));
  const summaries = $derived(new Map(lines.map((line) => [line, summarised(line.data, 0, span)])));
  const write = $derived(legendFormat({ unit, symbol }, [...summaries.values()]));

  const column = $derived(cursorMs === undefined ? -1 : nearest(data.timesMs, cursorMs));
  const columnMs = $derived(data.timesMs[column]);
  const atCursor = $derived(column < 0 ? [] : data.lines.map((one) => write(one.average[column])));

  const tableColumns: Column<HostLine>[] = $derived([
    { id: 'host', heading: compareMessages.HOST, kind: 'name' },
    { id: 'latest', heading: messages.SUMMARY[column < 0 ? 'latest' : 'cursor'], kind: 'number' },
    ...(['minimum', 'average', 'maximum'] as const).map((id) => ({
      id,
      heading: messages.SUMMARY[id],
      kind: 'number' as const,
      text: (line: HostLine) =>
        write(line.loader.isPending ? undefined : summaries.get(line)?.[id]),
    })),
  ]);

  function freshnessOf(line: HostLine) {
    const index = fleet.indexOf(line.host);
    if (index !== undefined) return fleet.store.freshness(index, clock.serverNowMs);
    // The host exists only in history, so its latest value is not current.
    if (alerts.isOffline(line.host)) return 'offline';
    return fleet.known && summaries.get(line) ? 'late' : 'fresh';
  }

  function lateStatusOf(line: HostLine) {
    const index = fleet.indexOf(line.host);
    const isOff = index !== undefined && fleet.store.status(index, clock.serverNowMs) === 'off';
    return isOff ? 'off' : 'unknown';
  }

  function whyEmpty({ hasOtherUnit, unit, isUnknown, loader }: HostLine): string {
    if (hasOtherUnit) return compareMessages.otherUnit(unit);
    if (isUnknown) return compareMessages.UNKNOWN_HOST;
    return loader.isLoading ? messages.LOADING : compareMessages.NO_DATA;
  }
</script>

{#snippet cell(line: HostLine, id: string)}
  {const summary = $derived(summaries.get(line))}
  {const index = $derived(lines.indexOf(line))}
  {#if id === 'host'}
    {const title = $derived(hostTitle(line.host))}
    {const freshness = $derived(freshnessOf(line))}
    <span
      class="cluster"
      style:flex-wrap={isSmall ? 'nowrap' : undefined}
      {@attach () => {
        line.start();
      }}
    >
      <LineSwatch {index} />
      <a href={link({ host: line.host }, rangeQuery(navigation.range))} dir="auto">{title}</a>
      {#if freshness !== 'fresh'}
        <HostBadge
          host={line.host}
          status={freshness === 'late' ? lateStatusOf(line) : 'offline'}
        />
      {/if}
      {#if remove}
        <button
          type="button"
          class="quiet small screen-only"
          aria-label={compareMessages.remove(title)}
          onclick={() => {
            remove(line.host);
          }}
        >
          <Icon name="close" />
        </button>
      {/if}
      {#if !summary}<small>{whyEmpty(line)}</small>{/if}
    </span>
  {:else if summary}
    <b class="main">{atCursor[index] ?? write(summary.latest)}</b>
  {/if}
{/snippet}

<figure class={['card', { large: !isSmall }]} data-chart="compare" aria-busy={isPending}>
  <figcaption class="cluster">
    <h3>{metric.name}</h3>
    <small class="end">
      {#if isBroken}{messages.DRAWING_FAILED}
      {:else if isPending}{messages.LOADING}
      {:else if columnMs}{format.localTime(columnMs)}{/if}
    </small>
    {@render children?.()}
    {#if lines.some(({ loader }) => loader.response) && lines.every(({ loader, isUnknown }) => loader.response ?? isUnknown)}
      <CsvButton
        what={metric.name}
        file={() => ({
          name: metric.id,
          requests: lines.flatMap((line) => line.exportRequests()),
        })}
      />
    {/if}
  </figcaption>
  <Plot
    {picture}
    {navigation}
    {cursorMs}
    setCursor={(atMs: number | undefined) => (cursorMs = atMs)}
    valuesAtCursor={atCursor}
    onescape={() => {
      navigation.reset();
    }}
    failed={() => (isBroken = true)}
  />
  <Table
    caption={metric.name}
    columns={tableColumns}
    rows={lines}
    key={(line: HostLine) => line}
    attributes={({ host }: HostLine) => ({ 'data-compared': host })}
    {cell}
    hasCards={!isSmall}
    isCompact={isSmall}
  />
</figure>

<style>
  figure {
    --plot-height: 13rem;
  }

  figure :global([data-plot]) {
    margin: 0.25rem calc(-1 * var(--padding)) 0.25rem -0.6rem;
  }

  .large {
    --plot-height: clamp(14rem, 35vh, 30rem);
  }

  @media (width <= 40rem) {
    figure :global(td) {
      font-size: var(--text-small);
    }

    figure:not(.large) :global([data-column='minimum']) {
      display: none;
    }
  }

  /* On a wide screen the table is beside the chart. */
  @media screen and (width > 60rem) {
    .large {
      --plot-height: clamp(18rem, 100vh - 19rem, 60rem);

      display: grid;
      grid-template-columns: minmax(0, 1fr) minmax(30rem, 30%);
      column-gap: var(--padding);
      align-items: start;
    }

    figcaption {
      grid-column: 1 / -1;
    }
  }
</style>

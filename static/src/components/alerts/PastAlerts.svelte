<!--
  This tab of the alerts view lists resolved alerts, one page at a time. The URL stores the page.
-->
<script lang="ts">
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { alertsPath, MAX_ALERTS } from '../../lib/alerts/api';
  import { FEW_ALERTS } from '../../lib/alerts/list';
  import type { CsvFile } from '../../lib/csv';
  import type { AlertList as AlertListResponse } from '../../lib/generated';
  import { Loader } from '../../lib/loader.svelte';
  import { EMPTY, FILTERS, VIEW } from '../../lib/messages/alert-list';
  import { failure } from '../../lib/messages/settings';
  import { route } from '../../lib/route.svelte';
  import EmptyState from '../../ui/EmptyState.svelte';
  import HistoryNotice from '../HistoryNotice.svelte';
  import AlertFilters from './AlertFilters.svelte';
  import AlertList from './AlertList.svelte';

  const ALERTS_PER_PAGE = 50;

  const { host, resource, kind, before } = $derived(route.query);
  const isFiltered = $derived((host ?? resource ?? kind) !== undefined);
  const query = $derived({ state: 'cleared', host, resource, kind, before } as const);
  const page = new Loader<AlertListResponse>(() =>
    alertsPath({ ...query, limit: ALERTS_PER_PAGE }),
  );
  const { response, problem } = $derived(page);

  /**
   * Once shown, the filter controls stay. Otherwise clearing a filter could hide them all,
   * including the one that has the focus.
   */
  let wasFilterable = false;
  const isFilterable = $derived.by(
    () => (wasFilterable ||= isFiltered || (response?.alerts.length ?? 0) > FEW_ALERTS),
  );
  let top: HTMLElement;

  export const hasRows = () => Boolean(response?.alerts.length);

  export const file = (): CsvFile => ({
    name: 'past alerts',
    requests: [['alerts', { ...query, limit: MAX_ALERTS }]],
  });

  function show(changes: Parameters<typeof route.change>[0]) {
    route.change({ before: undefined, ...changes });
    top.focus();
  }
</script>

{#snippet button(text: string, changes: Parameters<typeof show>[0])}
  <button
    type="button"
    onclick={() => {
      show(changes);
    }}
  >
    {text}
  </button>
{/snippet}

{#if isFilterable}
  <AlertFilters alerts={[...alerts.active, ...(page.latest?.alerts ?? [])]} isHistory />
{/if}
{#if problem}<HistoryNotice
    message={failure(problem)}
    retry={() => {
      page.reload();
    }}
  />{/if}
<div class="stack" tabindex="-1" bind:this={top}>
  {#if response === undefined}
    {#if !problem}<EmptyState {...EMPTY.notLoaded} quiet />{/if}
  {:else if response.alerts.length === 0 && isFiltered}
    <EmptyState {...EMPTY.noMatch}>
      {@render button(FILTERS.clear, { host: undefined, resource: undefined, kind: undefined })}
    </EmptyState>
  {:else if response.alerts.length === 0 && before === undefined}
    <EmptyState {...EMPTY.noHistory} />
  {:else}
    <AlertList alerts={response.alerts} label={VIEW.history} />
    <nav class="cluster end" aria-label={VIEW.pages}>
      {#if before !== undefined}{@render button(VIEW.newest, {})}{/if}
      {#if response.next !== undefined}{@render button(VIEW.older, { before: response.next })}{/if}
    </nav>
  {/if}
</div>

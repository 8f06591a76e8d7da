<!--
  This section lists the latest resolved alerts below the active ones, so that a problem that has
  just ended is easy to find.
-->
<script lang="ts">
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { alertsPath } from '../../lib/alerts/api';
  import type { AlertList as AlertListResponse } from '../../lib/generated';
  import { Loader } from '../../lib/loader.svelte';
  import { VIEW } from '../../lib/messages/alert-list';
  import { failure } from '../../lib/messages/settings';
  import { link } from '../../lib/route.svelte';
  import { visitor } from '../../lib/visitor.svelte';
  import HistoryNotice from '../HistoryNotice.svelte';
  import AlertList from './AlertList.svelte';

  const MAX_SHOWN = 5;

  const recent = new Loader<AlertListResponse>(
    () => alertsPath({ state: 'cleared', limit: MAX_SHOWN }),
    {
      version: () => alerts.active.map(({ id }) => id).join(),
    },
  );
  /** The server sorts alerts by their end. The rows show the start, so sort by that. */
  const shown = $derived(recent.response?.alerts.toSorted((a, b) => b.since_ms - a.since_ms) ?? []);
</script>

{#if shown.length > 0 || recent.problem}
  <section class={['stack', { indented: visitor.may('operator') && alerts.total > 0 }]}>
    <div class="cluster">
      <h3>{VIEW.resolved}</h3>
      <a class="end" href={link('alerts', { show: 'history' })}>{VIEW.allResolved}</a>
    </div>
    {#if recent.problem}<HistoryNotice message={failure(recent.problem)} />{/if}
    {#if shown.length > 0}
      <AlertList alerts={shown} label={VIEW.resolved} attribute="data-resolved" />
    {/if}
  </section>
{/if}

<style>
  section {
    margin-top: var(--gap);
  }

  /* Line up with the active alerts above, which have checkboxes. */
  @media screen and (width > 60rem) {
    .indented :global(.row) {
      padding-left: calc(var(--padding) + 1rem + var(--gap));
    }
  }
</style>

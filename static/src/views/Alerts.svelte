<!-- The alerts view has three tabs: active alerts, resolved alerts and silences. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import ActionDialog from '../components/alerts/ActionDialog.svelte';
  import ActiveAlerts from '../components/alerts/ActiveAlerts.svelte';
  import PastAlerts from '../components/alerts/PastAlerts.svelte';
  import Silences from '../components/alerts/Silences.svelte';
  import CsvButton from '../components/CsvButton.svelte';
  import type { AlertAction } from '../lib/alerts/actions';
  import { alerts } from '../lib/alerts/alerts.svelte';
  import { oneOrFirst, TABS } from '../lib/alerts/list';
  import type { CsvFile } from '../lib/csv';
  import { fleet } from '../lib/fleet/fleet.svelte';
  import { grouped } from '../lib/alerts/silence-groups';
  import { readLabel } from '../lib/fleet/label';
  import * as format from '../lib/format';
  import { connection } from '../lib/live/connection.svelte';
  import { EMPTY, TAB_NAMES, VIEW } from '../lib/messages/alert-list';
  import { alertsLag } from '../lib/messages/status';
  import { openDialog } from '../lib/open-dialog';
  import { route } from '../lib/route.svelte';
  import { focusNewView } from '../lib/view-focus';
  import { visitor } from '../lib/visitor.svelte';
  import EmptyState from '../ui/EmptyState.svelte';
  import Menu from '../ui/Menu.svelte';
  import Tabs from '../ui/Tabs.svelte';

  interface List {
    hasRows: () => boolean;
    file: () => CsvFile;
  }
  interface ActiveList extends List {
    act: (kind: AlertAction['kind']) => Promise<void>;
    selectAll: () => void;
  }

  let active: ActiveList | undefined = $state();
  let past: List | undefined = $state();
  let addButton: HTMLButtonElement | undefined = $state();

  const lag = $derived(alertsLag(alerts.status, connection.isReceiving));
  const tab = $derived(oneOrFirst(TABS, route.query.show));
  const list = $derived(active ?? past);
  const maySilence = $derived(fleet.known && visitor.may('operator'));
  const counts = $derived({
    active: alerts.urgentCount,
    history: 0,
    silences: grouped(alerts.silencesOf(), new Map()).length,
  });
  const tabs = $derived(
    TABS.map((one) => ({
      text: TAB_NAMES[one],
      href: route.linkWith({ before: undefined, show: one === TABS[0] ? undefined : one }),
      isCurrent: one === tab,
      count: counts[one] > 0 ? format.count(counts[one]) : undefined,
    })),
  );

  async function addSilence(label = '') {
    const subjects = label === '' ? [] : [{ kind: 'label' as const, name: readLabel(label) }];
    const isDone = await openDialog(ActionDialog, {
      action: { kind: 'silence' as const, alerts: [], subjects },
    });
    if (route.view !== 'alerts') return;
    if (route.query.label === label) route.change({ label: undefined }, 'replace');
    if (isDone) route.change({ show: 'silences', before: undefined });
  }

  /** A label in the URL opens the silence dialog for it, once the fleet's labels are known. */
  const askedLabel = $derived(tab === 'silences' && maySilence ? route.query.label : undefined);
  $effect(() => {
    if (askedLabel !== undefined) untrack(() => void addSilence(askedLabel));
  });

  // This view needs no sparklines or host details from the server.
  $effect(() => {
    connection.subscribe({ rows: [], detail: [] });
  });
</script>

<div class="stack">
  <div class="cluster">
    <h2
      class="view"
      {@attach (heading: HTMLElement) => void focusNewView(heading, { preventScroll: true })}
    >
      {VIEW.heading}
    </h2>
    <div class="cluster end screen-only">
      {#if maySilence}
        <button type="button" class="primary" bind:this={addButton} onclick={() => addSilence()}>
          {VIEW.silence}
        </button>
      {/if}
      {#if list?.hasRows()}
        <Menu label={VIEW.menu}>
          {#if active && visitor.may('operator')}
            {const { act, selectAll } = $derived(active)}
            <button type="button" onclick={() => act('acknowledge')}>{VIEW.acknowledgeAll}</button>
            <button type="button" onclick={() => act('silence')}>{VIEW.silenceAll}</button>
            <button type="button" onclick={selectAll}>{VIEW.selectAll}</button>
            <hr />
          {/if}
          <CsvButton what={VIEW.csvOf} text={VIEW.csv} file={list.file} />
        </Menu>
      {/if}
    </div>
  </div>
  <Tabs label={VIEW.tabs} {tabs} />

  <!-- Always rendered, because screen readers announce changes only in an existing live region. -->
  <p class={lag ? 'callout' : 'unseen'} role="status">{lag?.explanation}</p>
  {#if tab === 'history'}
    <PastAlerts bind:this={past} />
  {:else if tab === 'silences'}
    <Silences ended={() => addButton?.focus()} />
  {:else if alerts.known}
    <ActiveAlerts bind:this={active} />
  {:else}
    <EmptyState {...EMPTY.notLoaded} quiet />
  {/if}
</div>

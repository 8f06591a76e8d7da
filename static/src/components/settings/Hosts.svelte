<!--
  This settings tab lists every host with its actions. It includes hosts that send no samples, but
  still have credentials or settings.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { wordsTest } from '../../lib/filter/search-words';
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import { sortByName } from '../../lib/fleet/names';
  import { hubHosts } from '../../lib/hosts/hub-hosts.svelte';
  import { labelLines } from '../../lib/hosts/labels';
  import { trackerHosts, trackerOf } from '../../lib/hosts/trackers';
  import { connection } from '../../lib/live/connection.svelte';
  import { manualLink } from '../../lib/manual/link';
  import { PAUSED } from '../../lib/messages/common';
  import { LIST, TRACKERS } from '../../lib/messages/hosts';
  import { link, route } from '../../lib/route.svelte';
  import { settingsOf } from '../../lib/settings/part.svelte';
  import { tableAt } from '../../lib/settings/values';
  import { visitor } from '../../lib/visitor.svelte';
  import Badge from '../../ui/Badge.svelte';
  import Field from '../../ui/Field.svelte';
  import AddButton from '../hosts/AddButton.svelte';
  import { openInstallDialog, openUpgrade } from '../hosts/dialogs';
  import HostActions from '../hosts/HostActions.svelte';
  import PartNotice from './PartNotice.svelte';
  import SectionHead from './SectionHead.svelte';

  /** The user finds further hosts with the search field. */
  const MAX_SHOWN = 25;

  const rules = settingsOf('rules');
  const hosts = settingsOf('hosts');
  let wanted = $state('');

  const all = $derived.by(() => {
    const sending = fleet.membership > 0 ? [...fleet.store.all()] : [];
    const names = new Set([
      ...sending.map((index) => fleet.store.info(index)?.host ?? ''),
      ...(hubHosts.state?.logins ?? []).map(({ host }) => host),
      ...[rules, hosts].flatMap((part) => Object.keys(tableAt(part.state?.page, ['host']))),
    ]);
    const rank = (host: string) => Number(trackerOf(fleet, host)?.state !== 'outdated');
    return sortByName([...names], hostTitle).toSorted((a, b) => rank(a) - rank(b));
  });
  const summary = $derived(TRACKERS.summary(trackerHosts(fleet), connection.serverVersion));
  const matches = $derived(wordsTest(wanted));
  const found = $derived(all.filter((host) => matches([host, hostTitle(host)])));

  $effect(() => {
    if (visitor.may('admin')) untrack(() => void hubHosts.load());
  });

  $effect(() => {
    if (route.query.show !== 'new' || !visitor.may('admin')) return;
    untrack(() => {
      route.change({ show: undefined }, 'replace');
      void openInstallDialog();
    });
  });
</script>

<SectionHead heading={LIST.heading} help={LIST.help} manual={manualLink('add-hosts')}>
  {#if visitor.seesAddHostCommand}<AddButton />{/if}
</SectionHead>
<PartNotice part={hosts} />
{#if hubHosts.problem}<p class="form-problem" role="alert">{hubHosts.problem}</p>{/if}
{#if hubHosts.state?.settings_problem}
  <p class="form-problem" role="alert">{LIST.left(hubHosts.state.settings_problem)}</p>
{/if}
{#if summary}
  <p>
    {summary}
    <button type="button" class="link" onclick={openUpgrade}>{TRACKERS.upgrade}</button>
  </p>
{/if}
{#if all.length > MAX_SHOWN || wanted !== ''}
  <Field label={LIST.find} type="search" bind:value={wanted} />
{/if}
<ul class="card entries">
  {#each found.slice(0, MAX_SHOWN) as host (host)}
    {const isCluster = $derived(hubHosts.credentialsOf(host)?.is_cluster === true)}
    {const info = $derived(
      fleet.membership > 0 ? fleet.store.info(fleet.indexOf(host) ?? -1) : undefined,
    )}
    <li>
      <div class="cluster">
        {#if isCluster}
          <b>{host}</b><small>{LIST.cluster}</small>
        {:else}
          <a href={link({ host })}><b><bdi>{hostTitle(host)}</bdi></b></a>
          {#if hostTitle(host) !== host}<small>{host}</small>{/if}
          {#if hubHosts.isHub(host)}<small>{LIST.hub}</small>{/if}
          {#if info}<small>{TRACKERS.version(info.tracker)}</small>{/if}
          {#if info?.tracker?.state === 'outdated'}<Badge tone="unknown">
              {TRACKERS.outdated}
            </Badge>{/if}
          {#if alerts.paused.has(host)}<Badge tone="unknown">{PAUSED}</Badge>{/if}
          {#if !info}<Badge tone="unknown">{LIST.away}</Badge>{/if}
          <span class="cluster labels">
            {#each labelLines(info?.labels ?? {}) as label (label)}<Badge>{label}</Badge>{/each}
          </span>
        {/if}
      </div>
      <HostActions {host} {isCluster} isRow />
    </li>
  {/each}
</ul>
{#if found.length === 0}
  <p class="soft">{all.length === 0 ? LIST.empty : LIST.none}</p>
{:else if found.length > MAX_SHOWN}
  <p class="soft">{LIST.more(found.length - MAX_SHOWN)}</p>
{/if}

<style>
  @media (width <= 40rem) {
    .labels:has(:global(*)) {
      flex-basis: 100%;
    }
  }
</style>

<!--
  This component lists a host's problems, each only once: first its alerts, then the failures that
  have not raised an alert yet.
-->
<script lang="ts">
  import { CHECK } from '../../lib/alerts/kinds';
  import type { Detail } from '../../lib/fleet/detail';
  import type { AlertEntry } from '../../lib/generated';
  import { titleOf } from '../../lib/lists/kinds';
  import { itemLink, kindLink } from '../../lib/lists/links';
  import { unalerted, worstOf } from '../../lib/lists/rows';
  import * as messages from '../../lib/messages/host-page';
  import { PROBLEMS_LABEL, problemsOf } from '../../lib/messages/lists';
  import HistoryNotice from '../HistoryNotice.svelte';
  import HostBadge from '../HostBadge.svelte';
  import HostAlerts from './HostAlerts.svelte';

  const { detail, alerts }: { detail: Detail | null; alerts: readonly AlertEntry[] } = $props();

  const lists = $derived(detail?.lists ?? []);
  // Each list holds one kind of item, such as containers. Leave out lists whose state is unknown
  // because the host is offline, since the page's header already says so. Also leave out checks
  // that are down, which are not a problem of the host that runs them.
  const problems = $derived(
    unalerted(lists, alerts).filter(({ list, unknown }) =>
      unknown ? unknown !== 'silent' : list.kind !== CHECK,
    ),
  );
</script>

<HostAlerts {alerts} />
{#if problems.length > 0}
  <ul class="card entries" aria-label={PROBLEMS_LABEL}>
    {#each problems as hostList (hostList.list.kind)}
      {const { kind, items, omitted, item_title } = $derived(hostList.list)}
      {const only = $derived(
        items.length === 1 && !hostList.unknown && !omitted ? items[0] : undefined,
      )}
      <li>
        <p class="cluster">
          <!-- As in the host table, a failure is a warning until it has an alert. -->
          <HostBadge
            host={detail?.analysis.host ?? ''}
            status={worstOf([hostList]) === 'unknown' ? 'unknown' : 'warning'}
          />
          {#if only}
            <a href={itemLink(kind, only.name)}>{item_title} <bdi>{only.name}</bdi></a>
            <span class="soft">{only.text}</span>
          {:else}
            <a href={kindLink(kind)}>{titleOf(hostList.list)}</a>
            <span class="soft">{problemsOf(hostList)}</span>
          {/if}
        </p>
      </li>
    {/each}
  </ul>
{/if}
{#each detail?.unreadable ?? [] as source, position (position)}
  <HistoryNotice message={messages.unreadable(source)} />
{/each}

<style>
  li {
    padding-block: var(--gap-small);
  }

  a {
    font-weight: 550;
  }
</style>

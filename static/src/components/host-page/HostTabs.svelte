<!--
  These are the tabs of a host's page. Besides the fixed ones there is a tab for each kind of item
  that the host reports, such as containers or drives.
-->
<script lang="ts">
  import type { HostList } from '../../lib/generated';
  import type { HostTab } from '../../lib/host-page/tabs';
  import { titleOf } from '../../lib/lists/kinds';
  import { kindLink, tabLink } from '../../lib/lists/links';
  import { worstOf } from '../../lib/lists/rows';
  import { STATE_TONES } from '../../lib/lists/states';
  import { METRICS, TAB_NAMES, TABS_LABEL } from '../../lib/messages/host-page';
  import { STATE_NAMES } from '../../lib/messages/lists';
  import Tabs from '../../ui/Tabs.svelte';

  interface Props {
    current: HostTab;
    /** The kind of items that is shown, if the current tab is `lists`. */
    kind: string | undefined;
    /** The subtabs of "Metrics" for which the host has charts. */
    topics: readonly HostTab[];
    tabLists: readonly HostList[];
    /** The lists on the "System" tab, or `undefined` if the host has no live data. */
    facts: readonly HostList[] | undefined;
  }
  const { current, kind, topics, tabLists, facts }: Props = $props();

  function markOf(lists: readonly HostList[] = []) {
    // The items of an offline host are all unknown, which the page's header already explains.
    const state = worstOf(lists.filter(({ unknown }) => unknown !== 'silent'));
    const count = lists.flatMap(({ list }) =>
      list.items.filter((one) => one.state === state),
    ).length;
    return state && { tone: STATE_TONES[state], meaning: STATE_NAMES[state], count };
  }

  const plain = (tab: HostTab) => ({
    text: TAB_NAMES[tab],
    href: tabLink(tab === 'overview' ? {} : { tab }),
    isCurrent: tab === current,
  });

  const isOnMetrics = $derived(topics.includes(current));
  const tabs = $derived([
    plain('overview'),
    ...tabLists.map((hostList) => ({
      text: titleOf(hostList.list),
      href: kindLink(hostList.list.kind),
      isCurrent: current === 'lists' && kind === hostList.list.kind,
      mark: markOf([hostList]),
    })),
    ...topics.slice(0, 1).map((tab) => ({ ...plain(tab), text: METRICS, isCurrent: isOnMetrics })),
    plain('uptime'),
    ...(facts ? [{ ...plain('system'), mark: markOf(facts) }] : []),
    // These two are opened from the actions menu, and have a tab only while they are shown.
    ...(current === 'rules' || current === 'all' ? [plain(current)] : []),
  ]);
</script>

<Tabs label={TABS_LABEL} {tabs} />
{#if isOnMetrics && topics.length > 1}
  <nav class="segmented" aria-label={METRICS}>
    {#each topics.map(plain) as { text, href, isCurrent } (href)}
      <a class="button" {href} aria-current={isCurrent ? 'page' : undefined}>{text}</a>
    {/each}
  </nav>
{/if}

<style>
  nav {
    justify-self: start;
    max-width: 100%;
    overflow-x: auto;

    @media (width <= 40rem) {
      justify-self: stretch;

      a {
        flex: auto;
        padding-inline: 0.4rem;
      }
    }
  }
</style>

<!--
  This header above the charts of one container, service or drive shows its name, state and facts.
-->
<script lang="ts">
  import { onDestroy, tick } from 'svelte';
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { CHECK, partsOf } from '../../lib/alerts/kinds';
  import type { HostList } from '../../lib/generated';
  import { hasParts } from '../../lib/lists/kinds';
  import { itemLink, kindLink } from '../../lib/lists/links';
  import { lastDayOf, type RemovedItem } from '../../lib/lists/removed';
  import { rowsOf } from '../../lib/lists/rows';
  import { ITEM, REMOVED, stateText } from '../../lib/messages/lists';
  import { itemName } from '../../lib/messages/metrics';
  import { link, route } from '../../lib/route.svelte';
  import Badge from '../../ui/Badge.svelte';
  import Icon from '../../ui/Icon.svelte';
  import ItemText from './ItemText.svelte';
  import ListNotices from './ListNotices.svelte';
  import StateBadge from './StateBadge.svelte';

  interface Props {
    host: string;
    /** The item's kind and name, such as `container:db`. */
    item: string;
    hostList: HostList | undefined;
    removed: RemovedItem | undefined;
    /** The title of the tab that lists the item, for the back link. */
    tabTitle: string;
    hasCharts: boolean;
    isFresh: boolean;
    /** The current time by the host's clock. */
    nowMs: number;
  }
  const { host, item, hostList, removed, tabTitle, hasCharts, isFresh, nowMs }: Props = $props();

  const [kind, name] = $derived(partsOf(item));
  const row = $derived(
    hostList && rowsOf(host, hostList, isFresh).find((one) => one.name === name),
  );
  const usesHost = $derived(hostList !== undefined && hasParts(hostList.list));

  /** Focuses `element` if the focus was lost, because the link that the user followed is gone. */
  function takeFocus(element: HTMLElement | null) {
    if (document.activeElement === document.body) element?.focus({ preventScroll: true });
  }

  // When this header closes, focus the item's link in the list. The name is copied, because derived
  // values are no longer updated while the component is being destroyed.
  let opened = '';
  $effect(() => void (opened = name));
  onDestroy(() => {
    void tick().then(() => {
      takeFocus(document.querySelector(`[data-item="${CSS.escape(opened)}"] a`));
    });
  });
</script>

<section class="card stack" aria-label={ITEM.label(name)}>
  <div class="cluster">
    <a
      class="button quiet screen-only"
      href={kindLink(kind)}
      aria-label={ITEM.back(tabTitle)}
      title={ITEM.back(tabTitle)}
    >
      <Icon name="left" />
    </a>
    <h3 tabindex="-1" {@attach takeFocus}>
      <bdi>
        {hostList?.list.item_title ? `${hostList.list.item_title} ${name}` : itemName(kind, name)}
      </bdi>
    </h3>
    <StateBadge
      state={row?.state}
      isQuiet={alerts.isQuiet(host, item)}
      isRunning={usesHost && Object.keys(row?.values ?? {}).length > 0}
    />
    <span class="soft">{stateText(row?.text)}</span>
    {#if removed}
      <Badge>{usesHost ? REMOVED.running : REMOVED.others}</Badge>
      <span class="soft">{REMOVED.lastSeen}: {REMOVED.when(removed.lastHourMs)}</span>
      {#if lastDayOf(removed) && (route.query.range ?? route.query.from)}
        <a class="screen-only" href={itemLink(kind, name, true)}>{REMOVED.lastDay}</a>
      {/if}
    {/if}
    {#if kind === CHECK}<a class="end" href={link({ check: name })}>{ITEM.check}</a>{/if}
  </div>
  {#if row}<ItemText facts={row.facts} />{:else if !hasCharts}<p class="soft">{ITEM.none}</p>{/if}
  {#if hostList?.unknown}<ListNotices {hostList} {nowMs} />{/if}
</section>

<style>
  section {
    gap: 0.25rem;
  }

  h3 {
    outline: none;
  }

  .button {
    margin-inline: -0.5rem -0.25rem;
  }
</style>

<!-- Items of many hosts. Each leads to its charts, or to its check. -->
<script lang="ts">
  import { CHECK, LIST } from '../../lib/alerts/kinds';
  import { clock } from '../../lib/clock.svelte';
  import { fleet } from '../../lib/fleet.svelte';
  import type { FleetItem } from '../../lib/generated/FleetItem';
  import type { FleetItems } from '../../lib/generated/FleetItems';
  import type { ItemGroup } from '../../lib/generated/ItemGroup';
  import { shownState } from '../../lib/lists/states';
  import { link } from '../../lib/route.svelte';
  import * as words from '../../lib/words/lists';
  import { columnName } from '../../lib/words/metrics';
  import ItemText from './ItemText.svelte';
  import Since from './Since.svelte';
  import StateBadge from './StateBadge.svelte';
  import './items.css';

  interface Props {
    answer: FleetItems;
    /** The fact by which the answer is grouped. */
    fact: string | undefined;
    /** Whether changes of items reach this page. */
    isLive: boolean;
  }
  const { answer, fact, isLive }: Props = $props();

  const nowMs = $derived(Math.floor(clock.serverNowMs / 1_000) * 1_000);
  const titles = $derived(new Map(answer.kinds.map((one) => [one.kind, words.titleOf(one)])));
  const hasValues = $derived(answer.items.some(({ values }) => Object.keys(values).length > 0));

  const sections = $derived.by((): { group: ItemGroup | undefined; items: FleetItem[] }[] => {
    if (fact === undefined || answer.groups.length === 0)
      return [{ group: undefined, items: answer.items }];
    return answer.groups.map((group) => ({
      group,
      items: answer.items.filter(({ facts }) => facts[fact] === group.name),
    }));
  });

  function isFresh(host: string): boolean {
    const index = fleet.indexOf(host);
    return isLive && index !== undefined && fleet.store.freshness(index, nowMs) === 'fresh';
  }
</script>

<div class="items-frame">
  <table class="items">
    <caption class="unseen">{words.FLEET.caption}</caption>
    <thead>
      <tr>
        <th scope="col">{words.HEADINGS.state}</th>
        <th scope="col">{words.HEADINGS.name}</th>
        <th scope="col">{words.HEADINGS.host}</th>
        <th scope="col">{words.HEADINGS.kind}</th>
        <th scope="col" class="number">{words.HEADINGS.since}</th>
        <!-- Only other states and texts make the page read the items again. -->
        {#if hasValues}<th scope="col">{words.FLEET.valuesAt(answer.server_time_ms)}</th>{/if}
      </tr>
    </thead>
    {#each sections as { group, items } (group?.name ?? 0)}
      <tbody>
        {#if group && fact !== undefined}
          <tr class="group">
            <th scope="rowgroup" colspan={hasValues ? 6 : 5}>
              <strong>{words.FLEET.group(fact, group.name)}</strong>
              <small>{words.FLEET.inGroup(group.total, group.hosts)}</small>
            </th>
          </tr>
        {/if}
        {#each items as item (`${item.host} ${item.kind}:${item.name}`)}
          {@const { host, kind, name } = item}
          {@const state = item.state && shownState(item.state, isFresh(host))}
          <tr data-item={name} data-state={state}>
            <td class="state">
              <StateBadge {state} />
            </td>
            <th scope="row" class="item">
              <a
                href={kind === CHECK
                  ? link({ check: name }, { place: host })
                  : link({ host }, { tab: 'lists', item: `${kind}:${name}` })}>{name}</a
              >
              <ItemText {item} without={fact === undefined ? [] : [fact]} />
            </th>
            <td class="host">
              <a href={link({ host }, { tab: 'lists', resource: `${LIST}:${kind}` })}>{host}</a>
            </td>
            <td class="kind">{titles.get(kind) ?? kind}</td>
            <td class="number"><Since sinceMs={item.since_ms} {nowMs} /></td>
            {#if hasValues}
              <td class="values">
                {#each Object.entries(item.values) as [column, metric] (column)}
                  <span><small>{columnName(column)}</small> {words.itemValue(metric)}</span>
                {/each}
              </td>
            {/if}
          </tr>
        {/each}
      </tbody>
    {/each}
  </table>
</div>

<style>
  .items-frame {
    overflow-x: auto;
  }

  table .item {
    width: 40%;
  }

  table .host a {
    font-weight: 400;
    color: inherit;
  }

  .group {
    background: color-mix(in srgb, var(--ink-soft) 8%, var(--surface));
  }

  strong {
    margin-right: 0.5rem;
    font-weight: 650;
  }

  .kind,
  small {
    color: var(--ink-soft);
  }

  table .values {
    width: 50%;
    white-space: normal;
  }

  .values span {
    display: inline-block;
    margin-right: 0.8rem;
  }

  /* Of the headings, cards need only the time of the values. */
  @media screen and (max-width: 50rem) {
    thead th:not(:nth-child(6)) {
      position: absolute;
      clip-path: inset(50%);
    }
  }
</style>

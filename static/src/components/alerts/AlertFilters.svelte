<!--
  These controls filter alerts by host, type and resource, and choose their order. Their state is
  stored in the URL.
-->
<script lang="ts">
  import { isRealHost, KINDS } from '../../lib/alerts/kinds';
  import { ORDERS } from '../../lib/alerts/list';
  import { targets } from '../../lib/alerts/targets.svelte';
  import type { AlertEntry } from '../../lib/generated';
  import { hostName, KIND_NAMES, resourceName } from '../../lib/messages/alerts';
  import { FILTERS, ORDER_NAMES } from '../../lib/messages/alert-list';
  import { route } from '../../lib/route.svelte';
  import Icon from '../../ui/Icon.svelte';
  import Suggestions from './Suggestions.svelte';

  /** The resource filter offers the resources of `alerts`, besides the common ones. */
  const { alerts, isHistory = false }: { alerts: readonly AlertEntry[]; isHistory?: boolean } =
    $props();

  type Option = readonly [value: string, text: string];

  const id = $props.id();
  const { host, resource } = $derived(route.query);
  let typed = $derived(host === undefined || isRealHost(host) ? (host ?? '') : hostName(host));

  const resources = $derived.by(() => {
    const common = ['cpu', 'memory', 'swap', 'disk:/', resource];
    const kinds = new Map<string | undefined, AlertEntry['kind'] | undefined>([
      ...common.map((one) => [one, undefined] as const),
      ...alerts.map((one) => [one.resource, one.kind] as const),
    ]);
    return [...kinds].flatMap(([one, kind]): Option[] =>
      one === undefined ? [] : [[one, resourceName(one, kind)]],
    );
  });
  const kinds = KINDS.map((kind): Option => [kind, KIND_NAMES[kind]]);
  const orders = ORDERS.map((order, at): Option => [at === 0 ? '' : order, ORDER_NAMES[order]]);

  /** Sets a filter or the order, and returns to the first page of results. */
  function change(name: 'host' | 'kind' | 'resource' | 'by', value: string) {
    route.change({ before: undefined, [name]: value || undefined });
  }
</script>

{#snippet choice(name: 'kind' | 'resource' | 'by', label: string, options: readonly Option[])}
  <select
    aria-label={label}
    bind:value={
      () => options.find(([one]) => one === route.query[name])?.[0] ?? '',
      (value: string) => {
        change(name, value);
      }
    }
  >
    {#each options as [value, text] (value)}<option {value}>{text}</option>{/each}
  </select>
{/snippet}

<div class="cluster screen-only">
  {#if isHistory}
    <input
      type="search"
      aria-label={FILTERS.host}
      placeholder={FILTERS.anyHost}
      list={id}
      autocomplete="off"
      autocapitalize="off"
      spellcheck="false"
      bind:value={typed}
      onchange={() => {
        change('host', targets.find(typed) ?? typed.trim());
      }}
    />
    <Suggestions {id} {typed} withOthers />
  {:else if host !== undefined}
    <button
      type="button"
      aria-label={FILTERS.allHosts(host)}
      onclick={({ currentTarget }) => {
        // This button is about to be removed, so move the focus to the next control.
        currentTarget.parentElement?.querySelector('select')?.focus();
        change('host', '');
      }}
    >
      <bdi>{hostName(host)}</bdi><Icon name="close" />
    </button>
  {/if}
  {@render choice('kind', FILTERS.kind, [['', FILTERS.anyKind], ...kinds])}
  {@render choice('resource', FILTERS.resource, [['', FILTERS.anyResource], ...resources])}
  {#if !isHistory}{@render choice('by', FILTERS.order, orders)}{/if}
</div>

<style>
  div {
    flex: 1 1 30rem;
  }

  :is(input, select) {
    flex: 1 1 6rem;
    width: 6rem;
    max-width: 13rem;
    text-overflow: ellipsis;
  }
</style>

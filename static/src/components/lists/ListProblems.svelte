<!-- The lists of a host that need attention, one line each; nothing when all is well. -->
<script lang="ts">
  import { LIST } from '../../lib/alerts/kinds';
  import type { HeldList } from '../../lib/generated/HeldList';
  import { worstOf } from '../../lib/lists/rows';
  import { ITEM_STATES } from '../../lib/lists/states';
  import { route } from '../../lib/route.svelte';
  import * as words from '../../lib/words/lists';
  import StateBadge from './StateBadge.svelte';

  const { lists }: { lists: readonly HeldList[] } = $props();

  const problems = $derived(
    lists
      .flatMap((held) => {
        const state = worstOf([held]);
        return state === undefined ? [] : [{ held, state }];
      })
      .sort((a, b) => ITEM_STATES.indexOf(a.state) - ITEM_STATES.indexOf(b.state)),
  );
</script>

{#if problems.length > 0}
  <ul aria-label={words.PROBLEMS_LABEL}>
    {#each problems as { held, state } (held.list.kind)}
      <li>
        <StateBadge {state} />
        <a href={route.linkWith({ tab: 'lists', resource: `${LIST}:${held.list.kind}` })}
          >{words.titleOf(held.list)}</a
        >
        <span>{words.problemsOf(held)}</span>
      </li>
    {/each}
  </ul>
{/if}

<style>
  ul {
    display: flex;
    flex-wrap: wrap;
    gap: 0.4rem;
    margin: 0 0 0.9rem;
    padding: 0;
    list-style: none;
  }

  li {
    display: flex;
    flex-wrap: wrap;
    gap: 0.1rem 0.5rem;
    align-items: baseline;
    padding: 0.35rem 0.8rem 0.35rem 0.5rem;
    font-size: 0.88rem;
    overflow-wrap: anywhere;
    background: var(--surface);
    border: 1px solid var(--line);
    border-radius: var(--radius);
  }

  a {
    font-weight: 600;
    color: var(--accent);
  }

  span {
    color: var(--ink-soft);
  }
</style>

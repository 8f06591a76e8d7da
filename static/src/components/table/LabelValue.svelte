<!--
  This link shows the value of a host's label, or a tag. A click adds the label to the search.
-->
<script lang="ts">
  import { labelTerm, withLabel } from '../../lib/filter/filter';
  import { showOnly } from '../../lib/messages/table';
  import { link, route } from '../../lib/route.svelte';

  const { name, value }: { name: string; value: string } = $props();

  const q = $derived(withLabel(route.query.q ?? '', name, value));
</script>

<a
  href={link('table', { ...route.query, q })}
  tabindex="-1"
  title={showOnly(labelTerm(name, value))}
  data-filter={q}
>
  {value || name}
</a>

<style>
  a {
    max-width: 100%;
    padding: 0 0.35rem;
    overflow: hidden;
    font-size: var(--text-small);
    line-height: 1.25rem;
    color: var(--ink-soft);
    text-decoration: none;
    text-overflow: ellipsis;
    white-space: nowrap;
    background: var(--ground);
    border-radius: var(--radius-small);
  }

  a:hover {
    color: var(--accent);
    text-decoration: underline;
  }
</style>

<!-- These links beside the search field compare or silence the hosts that match the filter. -->
<script lang="ts">
  import { dependsOnSamples } from '../../lib/filter/filter';
  import { selection } from '../../lib/filter/selection.svelte';
  import { onlyLabel } from '../../lib/filter/suggest';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import { MAX_PICKED } from '../../lib/fleet/picked';
  import { ACTIONS } from '../../lib/messages/filter';
  import { link } from '../../lib/route.svelte';
  import { visitor } from '../../lib/visitor.svelte';

  const label = $derived(onlyLabel(selection.filter, selection.catalogue));

  /**
   * The matching hosts, separated by commas, or empty if they are too few or too many to compare.
   */
  const hosts = $derived.by(() => {
    const { filter, indices, isFiltered } = selection;
    // Offer no link for a filter on metrics. Its matches change all the time, so the link would
    // keep appearing and disappearing, and shift the list below it.
    if (!isFiltered || dependsOnSamples(filter)) return '';
    if (indices.length < 2 || indices.length > MAX_PICKED) return '';
    return Array.from(indices, (index) => fleet.store.info(index)?.host)
      .sort()
      .join();
  });
</script>

{#if label !== undefined || hosts !== ''}
  <a
    class="button small"
    id="compare-filtered"
    href={link('compare', label === undefined ? { hosts } : { label })}
    title={ACTIONS.compareTitle}
  >
    {ACTIONS.compare}
  </a>
{/if}
{#if label !== undefined && visitor.may('operator')}
  <a
    class="button small"
    id="silence-filtered"
    href={link('alerts', { show: 'silences', label })}
    title={ACTIONS.silenceTitle(label)}
  >
    {ACTIONS.silence}
  </a>
{/if}

<!-- Compares or silences the hosts that the filter leaves. -->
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

  /** Empty when there are too few or too many to compare. */
  const hosts = $derived.by(() => {
    const { filter, indices, isFiltered } = selection;
    // A link that comes and goes with the figures would move the list.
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
    title={ACTIONS.compareTitle}>{ACTIONS.compare}</a
  >
{/if}
{#if label !== undefined && visitor.may('operator')}
  <a
    class="button small"
    id="silence-filtered"
    href={link('alerts', { show: 'silences', label })}
    title={ACTIONS.silenceTitle(label)}>{ACTIONS.silence}</a
  >
{/if}

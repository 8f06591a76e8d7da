<!-- This form in the time range menu sets the start and the end of a custom range. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { Navigation } from '../../lib/charts/navigation.svelte';
  import { between, rangeKey } from '../../lib/charts/range';
  import { inputValue } from '../../lib/charts/times';
  import { FREE_RANGE } from '../../lib/messages/host-page';
  import { unreadableTime } from '../../lib/messages/times';
  import { fromTyped } from '../../lib/typed-time';
  import MomentField from '../MomentField.svelte';

  const { navigation, done }: { navigation: Navigation; done: () => void } = $props();

  // Reset the fields when another range is chosen, but not when a live range advances, which would
  // overwrite what the user is typing.
  const key = $derived(rangeKey(navigation.range));
  // `key` is included only so that this is computed again when the key changes.
  const shown = $derived({ key, ...untrack(() => navigation.span) });
  let from = $derived(inputValue(shown.fromMs));
  let to = $derived(inputValue(shown.toMs));
  let problem = $state('');

  const { nowMs } = $derived(navigation);
  const fromMs = $derived(fromTyped(from, nowMs));

  function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    const toMs = fromTyped(to, nowMs, fromMs ?? 'last');
    if (fromMs === null || toMs === null) {
      problem = unreadableTime(fromMs === null ? from : to);
      return;
    }
    const chosen = between(fromMs, toMs);
    if (chosen === null) {
      problem = FREE_RANGE.reversed;
      return;
    }
    navigation.choose(chosen);
    done();
  }
</script>

<form {onsubmit}>
  <span aria-hidden="true">{FREE_RANGE.from}</span>
  <MomentField label={FREE_RANGE.from} bind:value={from} {nowMs} which="last" />
  <span aria-hidden="true">{FREE_RANGE.to}</span>
  <MomentField label={FREE_RANGE.to} bind:value={to} afterMs={fromMs} {nowMs} which="last" />
  {#if problem}<p class="form-problem" role="alert">{problem}</p>{/if}
  <button type="submit">{FREE_RANGE.show}</button>
</form>

<style>
  form {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: 0.35rem var(--gap-small);
    align-items: baseline;
    width: 18.5rem;
  }

  :is(p, button) {
    grid-column: 2;
  }
</style>

<!--
  This dialog edits the percentages from which CPU, memory, swap or a disk has the level Medium or
  High.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { ThresholdTarget as Target } from '../../lib/generated';
  import { LEVEL, SCOPE, scopeName, THRESHOLD } from '../../lib/messages/thresholds';
  import { validationError } from '../../lib/settings/form.svelte';
  import { detailOf, save } from '../../lib/thresholds/api';
  import { numberOf, textOf } from '../../lib/thresholds/draft';
  import { ALL, hasLevel } from '../../lib/thresholds/target';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import CurrentValueNote from './CurrentValueNote.svelte';
  import ScopeField from './ScopeField.svelte';

  /** `fixed` is the entry to edit. Without it, the user types the metric and the hosts. */
  const { fixed, closed }: { fixed: Target | undefined; closed: () => void } = $props();

  const KEYS = ['medium', 'high'] as const;
  type Key = (typeof KEYS)[number];

  const id = $props.id();
  let name = $state(untrack(() => fixed?.metric ?? ''));
  let scope = $state.raw(untrack(() => fixed?.scope ?? ALL));
  const typed: Partial<Record<Key, string>> = $state({});

  const target = $derived({ metric: name.trim(), scope });
  const detail = detailOf('levels', () => hasLevel(target.metric) && target);
  const now = $derived(detail.latest?.effective.values ?? {});
  const text = (key: Key) => typed[key] ?? textOf(now, key);

  function percentage(key: Key): number {
    const value = numberOf(text(key)) ?? -1;
    if (value < 0 || value > 100) throw validationError([key], LEVEL.noPercentage);
    return value;
  }

  async function submit() {
    if (!hasLevel(target.metric)) throw validationError(['metric'], LEVEL.noLevel);
    const changed = KEYS.filter((key) => key in typed).map(
      (key) => [key, percentage(key)] as const,
    );
    if (!detail.isLoading && percentage('high') < percentage('medium'))
      throw validationError(['high'], LEVEL.order);
    await save(target, { levels: Object.fromEntries(changed) });
  }
</script>

<Dialog heading={LEVEL.heading(fixed?.metric ?? '')} {submit} {closed}>
  {#if fixed}
    <p>{SCOPE.legend} <b><bdi>{scopeName(scope)}</bdi></b></p>
  {:else}
    <Field
      label={THRESHOLD.metric}
      path={['metric']}
      hint={LEVEL.metricHint}
      list={id}
      bind:value={name}
    />
    <datalist {id}>
      {#each ['cpu', 'memory', 'swap', 'disk:*'] as one (one)}<option value={one}></option>{/each}
    </datalist>
    <ScopeField bind:scope count={detail.latest?.hosts} />
  {/if}
  {#if hasLevel(target.metric)}
    <CurrentValueNote topic="levels" {detail} />
  {/if}
  <div class="form-row">
    {#each KEYS as key (key)}
      <Field
        label={LEVEL[key]}
        path={[key]}
        inputmode="decimal"
        bind:value={() => text(key), (value: string) => (typed[key] = value)}
      />
    {/each}
  </div>
</Dialog>

<!-- Changes the limit of a metric for a host, a label or all hosts. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { fleet as live } from '../../lib/fleet.svelte';
  import {
    draftOf,
    levelsWithHigh,
    numberOf,
    valuesOf,
    withHolds,
    type Draft,
  } from '../../lib/limits/draft';
  import { pathOf } from '../../lib/limits/edits';
  import { entriesOf, metricOfResource } from '../../lib/limits/entries';
  import {
    inForce,
    inherited,
    isOn,
    leftOutOf,
    pageEntry,
    winners,
  } from '../../lib/limits/in-force';
  import { hasLevel } from '../../lib/limits/metrics';
  import type { LimitRequest } from '../../lib/limits/request';
  import { Replay, replayPath } from '../../lib/limits/replay.svelte';
  import { members, save, tablesOf } from '../../lib/limits/save';
  import { ALL } from '../../lib/limits/scope';
  import { MetricNames } from '../../lib/metric-names.svelte';
  import { RequestError } from '../../lib/request';
  import { Form, refusal } from '../../lib/settings/form.svelte';
  import { PARTS } from '../../lib/settings/part.svelte';
  import type { Table } from '../../lib/settings/values';
  import * as words from '../../lib/words/limits';
  import { LIMIT } from '../../lib/words/limits';
  import { FORM } from '../../lib/words/settings';
  import Field from '../settings/Field.svelte';
  import FormDialog from '../settings/FormDialog.svelte';
  import PartNotice from '../settings/PartNotice.svelte';
  import InForceNote from './InForceNote.svelte';
  import ReplayNote from './ReplayNote.svelte';
  import ScopeField from './ScopeField.svelte';

  const { request, closed }: { request: LimitRequest; closed: () => void } = $props();
  const { metrics, scope: first, isFixed = false } = untrack(() => request);

  const id = $props.id();
  const form = new Form();
  let name = $state(metrics[0] ?? '');
  let scope = $state.raw(first ?? ALL);
  let typed: Partial<Draft> = $state.raw({});
  let movesColour = $state(false);

  const fleet = $derived(members());
  const metric = $derived(metricOfResource(name.trim()));
  const target = $derived({ metric, scope });
  const entries = $derived(entriesOf('rules', tablesOf('rules')));
  const now = $derived(inForce(entries, target, fleet).values);
  const before = $derived(inherited(entries, target, fleet).values);
  const own = $derived(pageEntry(entries, target)?.values);
  const narrower = $derived(winners(entries, target, fleet));
  const draft = $derived(draftOf(now, typed));
  const hasLimit = $derived(`${draft.raise}${draft.raise_below}`.trim() !== '');
  const path = $derived(pathOf('rules', target));
  const canSave = $derived(PARTS.rules.state !== undefined && !PARTS.rules.isLocked);

  const isTurnOffWider = $derived(narrower.some(({ values }) => !('enabled' in values)));

  const leftOut = $derived(leftOutOf(narrower, target, fleet));
  /** An empty hold is inherited, so the count needs that one. */
  const filled = $derived(withHolds(draft, before));
  const question = $derived(metric === '' ? undefined : replayPath(target, filled, leftOut.hosts));
  const replay = new Replay(() => question);
  const names = new MetricNames(() => (metrics.length === 0 ? metric : undefined));
  /** Lists and scripts send their units, so only an answer has them. */
  let sentUnits: Readonly<Partial<Record<string, string>>> = $state.raw({});
  $effect(() => {
    const { result } = replay;
    if (result instanceof RequestError || result?.unit === undefined) return;
    sentUnits = { [untrack(() => metric)]: result.unit };
  });
  const unit = $derived(words.unitOf(metric) || (sentUnits[metric] ?? ''));

  /** The analyzer's own word also has the effect of its flags. */
  const levels: Table = $derived.by(() => {
    const stated = scope.kind === 'host' ? live.detail(scope.host)?.thresholds : undefined;
    const ofHost = stated?.find(({ resource }) => resource === metric);
    return ofHost ?? inForce(entriesOf('levels', tablesOf('levels')), target, fleet).values;
  });
  /** Where red would begin, if it can be moved to the limit. */
  const newHigh = $derived.by(() => {
    const high = numberOf(draft.raise);
    const canMove = hasLevel(metric) && PARTS.levels.state?.is_present === true;
    return canMove && high !== undefined && high <= 100 && high !== levels.high ? high : undefined;
  });

  function type(key: keyof Draft, text: string) {
    typed = { ...typed, [key]: text };
    form.error = undefined;
  }

  async function submit() {
    if (metric === '') throw refusal(['metric'], LIMIT.noMetric);
    if (!hasLimit) throw refusal([...path, 'raise'], LIMIT.noLimit);
    for (const key of ['hold', 'clear_hold'] as const) {
      // The observer would read seconds, and people mostly mean minutes.
      if (numberOf(draft[key])) throw refusal([...path, key], LIMIT.bareTime(draft[key].trim()));
    }
    await save(target, {
      rules: valuesOf(filled, before, own, scope.kind === 'group'),
      ...(movesColour && newHigh !== undefined && { levels: levelsWithHigh(levels, newHigh) }),
    });
  }

  async function saveInstead(rules: Table | null, { currentTarget }: MouseEvent) {
    const dialog = (currentTarget as HTMLElement).closest('dialog');
    if (await form.run(() => save(target, { rules }))) dialog?.close();
  }
</script>

{#snippet field(key: keyof Draft)}
  {@const isTime = key.endsWith('hold')}
  <Field
    label={isTime ? LIMIT[key] : words.withUnit(LIMIT[key], unit)}
    path={[...path, key]}
    hint={key === 'raise' ? words.unitHint(unit) : undefined}
    placeholder={key.startsWith('clear') && !isTime ? LIMIT.automatic : undefined}
    autofocus={key === 'raise' && metrics.length > 0}
    bind:value={
      () => draft[key],
      (text: string) => {
        type(key, text);
      }
    }
  />
{/snippet}

<FormDialog
  heading={LIMIT.heading(metrics.length === 0 ? '' : metric)}
  submit={canSave ? submit : undefined}
  {form}
  {closed}
>
  <PartNotice part={PARTS.rules} />
  {#if metrics.length === 0}
    <Field
      label={LIMIT.metric}
      path={['metric']}
      hint={LIMIT.metricHint}
      list={id}
      bind:value={name}
    />
    <datalist {id}>
      {#each names.found as one (one)}<option value={one.name}></option>{/each}
    </datalist>
  {:else if metrics.length > 1}
    <Field label={LIMIT.metric}>
      {#snippet children(attributes)}
        <select
          {...attributes}
          bind:value={name}
          onchange={() => {
            // Another metric may have another unit.
            typed = {};
          }}
        >
          {#each metrics as one (one)}<option value={one}>{words.metricTitle(one)}</option>{/each}
        </select>
      {/snippet}
    </Field>
  {/if}
  {#if isFixed}
    <p>{words.SCOPE.legend} {words.scopeName(scope)}</p>
  {:else}
    <ScopeField bind:scope host={first?.kind === 'host' ? first.host : undefined} {fleet} />
  {/if}
  {#if metric !== ''}<InForceNote topic="rules" {entries} {target} {narrower} {fleet} />{/if}
  <div class="form-row">
    {@render field('raise')}
    {@render field('raise_below')}
    {@render field('hold')}
  </div>
  {#if question !== undefined}
    <ReplayNote
      {replay}
      {hasLimit}
      {leftOut}
      remark={metric === 'swap' && numberOf(draft.raise) === 80 ? LIMIT.swapAlone : undefined}
    />
  {:else if metric !== ''}
    <p class="form-note">{words.REPLAY.unselectable}</p>
  {/if}
  {#if newHigh !== undefined}
    <label class="form-choice">
      <input type="checkbox" bind:checked={movesColour} />
      {LIMIT.moveColour(newHigh, words.redFrom(levels))}
    </label>
  {/if}
  <details>
    <summary>{FORM.more}</summary>
    <div class="form-row">
      {@render field('clear')}
      {@render field('clear_above')}
      {@render field('clear_hold')}
    </div>
  </details>
  {#if own !== undefined && canSave}
    <button type="button" class="form-link" onclick={(event) => saveInstead(null, event)}
      >{LIMIT.inherit(words.limitText(before, metric))}</button
    >
  {/if}

  {#if isOn(now) && canSave && isTurnOffWider}
    <p class="form-note" id="{id}-off">{LIMIT.turnsOffNarrower}</p>
  {/if}

  {#snippet actions()}
    {#if isOn(now) && canSave}
      <button
        type="button"
        class="plain"
        aria-describedby={isTurnOffWider ? `${id}-off` : undefined}
        onclick={(event) => saveInstead({ ...own, enabled: false }, event)}>{LIMIT.turnOff}</button
      >
    {/if}
  {/snippet}
</FormDialog>

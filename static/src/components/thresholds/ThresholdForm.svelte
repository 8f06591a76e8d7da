<!-- This dialog edits the alert threshold of a metric for a host, a label or all hosts. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import type { ThresholdReplay } from '../../lib/generated';
  import { MAX_HISTORY_NAMES } from '../../lib/generated/constants';
  import { FORM } from '../../lib/messages/settings';
  import * as messages from '../../lib/messages/thresholds';
  import { THRESHOLD } from '../../lib/messages/thresholds';
  import { MetricNames } from '../../lib/metric-names.svelte';
  import { Form, validationError } from '../../lib/settings/form.svelte';
  import { PARTS } from '../../lib/settings/part.svelte';
  import type { SettingsTable } from '../../lib/settings/values';
  import { detailOf, save, whileTyping } from '../../lib/thresholds/api';
  import {
    draftOf,
    FIELDS,
    isOn,
    levelsWithHigh,
    numberOf,
    textOf,
    valuesOf,
    type RuleField,
    type TypedValues,
  } from '../../lib/thresholds/draft';
  import { disksOf, type ThresholdFormRequest } from '../../lib/thresholds/open';
  import { ALL, hasLevel, isDisk } from '../../lib/thresholds/target';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import SelectField from '../../ui/SelectField.svelte';
  import PartNotice from '../settings/PartNotice.svelte';
  import CurrentValueNote from './CurrentValueNote.svelte';
  import ReplayNote from './ReplayNote.svelte';
  import ScopeField from './ScopeField.svelte';

  const { request, closed }: { request: ThresholdFormRequest; closed: () => void } = $props();
  const { metrics: given, scope: first, isFixed = false } = untrack(() => request);
  const host = first?.kind === 'host' ? first.host : undefined;
  const isForDisks = isDisk(given[0] ?? '');
  /** The choices. With one disk of a host, its other disks are offered too. */
  const metrics = [
    ...new Set([...(isForDisks && host && !isFixed ? disksOf(host) : []), ...given]),
  ];

  const id = $props.id();
  const form = new Form();
  let name = $state(given[0] ?? '');
  let scope = $state.raw(first ?? ALL);
  let typed: TypedValues = $state.raw({});
  let movesHigh = $state(false);

  const metric = $derived(name.trim());
  const target = $derived({ metric, scope });
  const detail = detailOf('rules', () => metric !== '' && target);
  const known = $derived(detail.problem ? undefined : detail.latest);
  const now = $derived(known?.effective.values ?? {});
  const before = $derived(known?.inherited ?? {});
  const draft = $derived(draftOf(now, typed));
  const hasThreshold = $derived([draft.raise, draft.raise_below].join('').trim() !== '');
  const canSave = $derived(PARTS.rules.state !== undefined && !PARTS.rules.isLocked);
  const turnsOffNarrower = $derived(known?.overrides.some(({ values }) => isOn(values)));

  const leftOut = $derived.by(() => {
    const { overridden_hosts: hosts = [], has_overridden_items = false } = known ?? {};
    return {
      hosts: hosts.slice(0, MAX_HISTORY_NAMES),
      isIncomplete: has_overridden_items || hosts.length > MAX_HISTORY_NAMES,
    };
  });
  /** The preview of how often the typed threshold would have raised an alert in the last week. */
  const replay = whileTyping<ThresholdReplay>('limit-replay', () => {
    if (detail.response === undefined) return false;
    const rule = { ...valuesOf(draft) };
    for (const { key, isTime } of FIELDS) if (isTime) rule[key] ??= before[key];
    const except = leftOut.hosts.join();
    return { resource: metric, scope, rule, ...(except !== '' && { except }) };
  });
  const names = new MetricNames(() => (metrics.length === 0 ? metric : undefined));

  /**
   * The units of custom metrics and of items' metrics, by metric name. Hosts send these units with
   * the values, so the form learns them only from the preview's response (`replay`).
   */
  let sentUnits: Readonly<Partial<Record<string, string>>> = $state.raw({});
  $effect(() => {
    if (replay.response?.unit !== undefined)
      sentUnits = { [untrack(() => metric)]: replay.response.unit };
  });
  const unit = $derived(messages.unitOf(metric) || (sentUnits[metric] ?? ''));

  const level = detailOf('levels', () => hasLevel(metric) && target);
  const levels = $derived(level.latest?.effective.values ?? {});
  /**
   * The form can offer to make the level High start at the alert threshold. This is the
   * percentage for that offer, or `undefined` if there is nothing to offer.
   */
  const newHigh = $derived.by(() => {
    const high = numberOf(textOf(draft, 'raise'));
    const canMove = hasLevel(metric) && 'high' in levels && PARTS.levels.state?.is_present === true;
    return canMove && high !== undefined && high <= 100 && high !== levels.high ? high : undefined;
  });

  function chooseMetric(chosen: string) {
    // The typed values would be wrong in another unit. The unit is empty if it is unknown.
    if (unit === '' || messages.unitOf(chosen) !== unit) typed = {};
    name = chosen;
  }

  /** A disk's usage helps to tell the disks apart. */
  function choiceText(choice: string): string {
    const resources = untrack(() => fleet.detail(host ?? ''))?.analysis.resources;
    const disk = resources?.find((one) => one.name === choice && isDisk(choice));
    return messages.metricTitle(choice) + (disk ? THRESHOLD.full(disk.percentage) : '');
  }

  function type(key: string, text: string) {
    typed = { ...typed, [key]: text };
    form.error = undefined;
  }

  async function submit() {
    if (metric === '') throw validationError(['metric'], THRESHOLD.noMetric);
    if (!hasThreshold && !detail.isLoading) throw validationError(['raise'], THRESHOLD.noThreshold);
    for (const { key, isTime } of FIELDS) {
      // Reject a duration without a unit. The observer would read the number as seconds, but users
      // mostly mean minutes.
      const text = textOf(typed, key).trim();
      if (isTime && numberOf(text)) throw validationError([key], THRESHOLD.bareTime(text));
    }
    const turnsOn = now.enabled === false && Object.keys(typed).length > 0;
    await save(target, {
      rules: { ...valuesOf(typed), ...(turnsOn && { enabled: true }) },
      ...(movesHigh && newHigh !== undefined && { levels: levelsWithHigh(levels, newHigh) }),
    });
  }

  async function saveInstead(rules: SettingsTable | null, { currentTarget }: MouseEvent) {
    const dialog = (currentTarget as HTMLElement).closest('dialog');
    if (await form.run(() => save(target, { rules }))) dialog?.close();
  }
</script>

{#snippet field({ key, label, isTime, resetBy }: RuleField)}
  <Field
    label={isTime ? label : messages.withUnit(label, unit)}
    path={[key]}
    hint={key === 'raise' ? messages.unitHint(unit) : undefined}
    placeholder={resetBy ? THRESHOLD.automatic : undefined}
    autofocus={key === 'raise' && metrics.length > 0}
    bind:value={
      () => textOf(draft, key),
      (text: string) => {
        type(key, text);
      }
    }
  />
{/snippet}

<Dialog
  heading={THRESHOLD.heading(metrics.length === 0 ? '' : metric)}
  submit={canSave ? submit : undefined}
  {form}
  {closed}
>
  <PartNotice part={PARTS.rules} />
  {#if metrics.length === 0}
    <Field
      label={THRESHOLD.metric}
      path={['metric']}
      hint={THRESHOLD.metricHint}
      list={id}
      bind:value={name}
    />
    <datalist {id}>
      {#each names.found as one (one)}<option
          value={one.name}
          label={messages.metricTitle(one.name)}
        ></option>{/each}
    </datalist>
  {:else if metrics.length > 1}
    <SelectField
      label={isForDisks ? THRESHOLD.disk : THRESHOLD.metric}
      options={metrics}
      textOf={choiceText}
      bind:value={() => name, chooseMetric}
    />
  {/if}
  {#if isFixed}
    <p>{messages.SCOPE.legend} <b><bdi>{messages.scopeName(scope)}</bdi></b></p>
  {:else}
    <ScopeField bind:scope {host} count={known?.hosts} />
  {/if}
  {#if metric !== ''}<CurrentValueNote topic="rules" {detail} />{/if}
  <div class="form-row">
    {#each FIELDS.filter((one) => !one.isRare) as one (one.key)}{@render field(one)}{/each}
  </div>
  <!-- After a rejected save, hide a failed preview, which would only repeat the error. -->
  {#if metric !== '' && !detail.problem && !(form.error && replay.problem)}
    <ReplayNote {replay} {hasThreshold} {leftOut} />
  {/if}
  {#if newHigh !== undefined}
    <label class="form-choice">
      <input type="checkbox" bind:checked={movesHigh} />
      {THRESHOLD.moveHigh(newHigh, messages.highFrom(levels))}
    </label>
  {/if}
  <details>
    <summary>{FORM.more}</summary>
    <div class="form-row">
      {#each FIELDS.filter((one) => one.isRare) as one (one.key)}{@render field(one)}{/each}
    </div>
  </details>
  {#if known?.effective.is_removable && canSave}
    <button type="button" class="link" onclick={(event) => saveInstead(null, event)}>
      {THRESHOLD.inherit(messages.thresholdText(before, metric))}
    </button>
  {/if}

  {#if isOn(now) && canSave && turnsOffNarrower}
    <p class="soft" id="{id}-off">{THRESHOLD.turnsOffNarrower}</p>
  {/if}

  {#snippet actions()}
    {#if isOn(now) && canSave}
      <button
        type="button"
        aria-describedby={turnsOffNarrower ? `${id}-off` : undefined}
        onclick={(event) => saveInstead({ enabled: false }, event)}
      >
        {THRESHOLD.turnOff}
      </button>
    {:else if now.enabled === false && canSave}
      <button type="button" onclick={(event) => saveInstead({ enabled: true }, event)}>
        {THRESHOLD.turnOn}
      </button>
    {/if}
  {/snippet}
</Dialog>

<!-- This table lists all thresholds or all levels, depending on `topic`, and where each is set. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { EffectiveThreshold, ThresholdTarget as Target } from '../../lib/generated';
  import { Loader } from '../../lib/loader.svelte';
  import { failure } from '../../lib/messages/settings';
  import * as messages from '../../lib/messages/thresholds';
  import { Form } from '../../lib/settings/form.svelte';
  import { settingsOf } from '../../lib/settings/part.svelte';
  import { save, type ThresholdPart } from '../../lib/thresholds/api';
  import { visitor } from '../../lib/visitor.svelte';
  import FormProblem from '../../ui/FormProblem.svelte';
  import Table, { type Column } from '../../ui/Table.svelte';
  import Origin from '../settings/Origin.svelte';
  import PartNotice from '../settings/PartNotice.svelte';
  import SectionHead from '../settings/SectionHead.svelte';

  interface Props {
    topic: ThresholdPart;
    manual?: string;
    /** Opens the form for an entry. Without a target, the form adds a new entry. */
    edit: (target?: Target) => Promise<unknown>;
  }
  const { topic, manual, edit }: Props = $props();

  const part = untrack(() => settingsOf(topic));
  const { heading, help, add, condition } = untrack(() => messages.SECTION[topic]);
  const form = new Form();
  let head: { focus: () => void } | null;

  const list = new Loader<{ thresholds: EffectiveThreshold[] }>(
    () => `settings/${topic}/thresholds`,
    {
      version: () => part.state,
      minReloadMs: 0,
      isTemporary: ({ status }) => status === undefined,
    },
  );
  const mayChange = $derived(visitor.may('operator') && part.state !== undefined && !part.isLocked);
  const columns: Column<EffectiveThreshold>[] = $derived([
    { id: 'metric', heading: messages.THRESHOLD.metric, kind: 'name' },
    {
      id: 'values',
      heading: condition,
      kind: 'wide',
      text: (one: EffectiveThreshold) => messages.entryText(topic, one),
    },
    ...(mayChange
      ? [{ id: 'actions', heading: messages.SECTION.actions, kind: 'wide' } as const]
      : []),
  ]);

  async function remove(target: Target) {
    // The button disappears with its row, so move the focus to the heading.
    if (await form.run(() => save(target, { [topic]: null }))) head?.focus();
  }
</script>

{#snippet button(text: string, target: Target, act: (target: Target) => unknown)}
  <button
    type="button"
    class="small"
    aria-label="{text}: {messages.targetName(target)}"
    onclick={() => act(target)}
  >
    {text}
  </button>
{/snippet}

<SectionHead {heading} {help} {manual} bind:this={head}>
  {#if mayChange}
    <button type="button" class={{ primary: topic === 'rules' }} onclick={() => edit()}>
      {add}
    </button>
  {/if}
</SectionHead>
<PartNotice {part} />
<FormProblem {form} />
{#if list.problem}<p class="form-problem">{failure(list.problem)}</p>{/if}
{#if list.response}
  <div class="card">
    <Table
      caption={heading}
      {columns}
      rows={list.response.thresholds}
      key={({ target }) => JSON.stringify(target)}
      hasCards
    >
      {#snippet cell({ target, source, is_removable }: EffectiveThreshold, column: string)}
        {#if column === 'metric'}
          <b title={target.metric}>{messages.metricTitle(target.metric)}</b>
          <bdi class={{ soft: target.scope.kind === 'all' }}>{messages.onScope(target.scope)}</bdi>
          {#if source !== 'default' || is_removable}
            <Origin {part} source={is_removable ? 'page' : source} />
          {/if}
        {:else}
          {#if is_removable}{@render button(messages.SECTION.remove, target, remove)}{/if}
          {@render button(messages.SECTION.edit, target, edit)}
        {/if}
      {/snippet}
    </Table>
  </div>
{/if}

<style>
  div :global([data-column='actions']) {
    margin-left: auto;
    text-align: right;
  }
</style>

<!-- All limits, or all levels, each with its origin. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { entriesOf, type Topic } from '../../lib/limits/entries';
  import { inForce, isFor, targetsOf, type Target } from '../../lib/limits/in-force';
  import { members, save, tablesOf } from '../../lib/limits/save';
  import { scopeKey } from '../../lib/limits/scope';
  import { Form } from '../../lib/settings/form.svelte';
  import { settingsOf } from '../../lib/settings/part.svelte';
  import { visitor } from '../../lib/visitor.svelte';
  import { levelText, limitText, SECTION, targetName } from '../../lib/words/limits';
  import FormProblem from '../settings/FormProblem.svelte';
  import Origin from '../settings/Origin.svelte';
  import PartNotice from '../settings/PartNotice.svelte';

  /** `edit` opens the form, for a new entry without a target. */
  const { topic, edit }: { topic: Topic; edit: (target?: Target) => void } = $props();

  const id = $props.id();
  const part = untrack(() => settingsOf(topic));
  const form = new Form();
  let heading: HTMLElement | undefined = $state();

  const fleet = $derived(members());
  const entries = $derived(part.state ? entriesOf(topic, tablesOf(topic)) : []);
  const mayChange = $derived(visitor.may('operator') && part.state !== undefined && !part.isLocked);

  async function remove(target: Target) {
    // The button is gone then.
    if (await form.run(() => save(target, { [topic]: null }))) heading?.focus();
  }
</script>

<div class="settings-head">
  <h4 {id} tabindex="-1" bind:this={heading}>{SECTION[topic].heading}</h4>
  {#if mayChange}
    <button
      type="button"
      class="plain"
      onclick={() => {
        edit();
      }}>{SECTION[topic].add}</button
    >
  {/if}
</div>
<PartNotice {part} />
<FormProblem {form} />
<ul class="settings-list" aria-labelledby={id}>
  {#each targetsOf(entries) as target (scopeKey(target.scope) + target.metric)}
    {@const name = targetName(target)}
    {@const { values } = inForce(entries, target, fleet)}
    {@const source = entries.findLast((entry) => isFor(entry, target))?.source ?? 'default'}
    <li>
      <div>
        <strong title={target.metric}>{name}:</strong>
        {topic === 'rules' ? limitText(values, target.metric) : levelText(values)}
        <Origin {part} {source} />
      </div>
      {#if mayChange}
        <div class="form-buttons">
          {#if source === 'page'}
            <button
              type="button"
              class="plain"
              aria-label="{SECTION.remove}: {name}"
              onclick={() => remove(target)}>{SECTION.remove}</button
            >
          {/if}
          <button
            type="button"
            class="plain"
            aria-label="{SECTION.change}: {name}"
            onclick={() => {
              edit(target);
            }}>{SECTION.change}</button
          >
        </div>
      {/if}
    </li>
  {/each}
</ul>

<style>
  h4 {
    margin: 0;
    font-size: 1.02rem;
  }

  strong {
    font-weight: 600;
  }

  .settings-list > li {
    padding-block: 0.45rem;
    font-size: 0.94rem;
  }
</style>

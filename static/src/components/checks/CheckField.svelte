<!-- This component renders one setting in the check form, with the input that suits its type. -->
<script lang="ts">
  import type { CheckDraft } from '../../lib/checks/draft';
  import { isNarrow, type FormField } from '../../lib/checks/fields';
  import { CHECK_FORM } from '../../lib/messages/check-form';
  import { PARTS } from '../../lib/settings/part.svelte';
  import { isHidden } from '../../lib/settings/values';
  import Field from '../../ui/Field.svelte';
  import SelectField from '../../ui/SelectField.svelte';
  import TextAreaField from '../../ui/TextAreaField.svelte';
  import SecretField from '../settings/SecretField.svelte';
  import JsonConditions from './JsonConditions.svelte';

  let { field, draft = $bindable() }: { field: FormField; draft: CheckDraft } = $props();

  const { key, input, label } = $derived(field);
  const common = $derived({ label, hint: field.hint, path: ['check', '*', key] });
  const placeholder = $derived.by(() => {
    const inherited = PARTS.checks.value(['default', key]);
    if (isHidden(inherited)) return inherited.hint;
    const isShown = typeof inherited === 'string' || typeof inherited === 'number';
    return isShown ? String(inherited) : field.default;
  });

  const text = () => draft.texts[key] ?? '';
  const type = (typed: string) => (draft.texts[key] = typed);
</script>

<div class={{ wide: !isNarrow(field) }}>
  {#if field.is_secret}
    <SecretField
      {...common}
      {placeholder}
      isPlain={input !== 'password'}
      hasLines={input === 'headers' || input === 'body'}
      bind:value={draft.secrets[key]}
    />
  {:else if input === 'conditions'}
    <JsonConditions path={common.path} bind:rows={draft.conditions} />
  {:else if input === 'switch'}
    <label class="form-choice">
      <input type="checkbox" bind:checked={() => text() === 'true', (isOn) => type(String(isOn))} />
      {label}
    </label>
  {:else if input === 'choice'}
    <SelectField
      {...common}
      options={['', ...(field.choices ?? [])]}
      textOf={(choice: string) => choice.toUpperCase() || CHECK_FORM.none}
      bind:value={text, type}
    />
  {:else if input === 'lines'}
    <TextAreaField {...common} rows={2} spellcheck="false" bind:value={text, type} />
  {:else}
    <Field
      {...common}
      {placeholder}
      type={input === 'date' ? 'date' : 'text'}
      bind:value={text, type}
    />
  {/if}
</div>

<style>
  .wide {
    grid-column: 1 / -1;
  }
</style>

<!--
  This field edits a secret. The stored secret can be kept, replaced or removed, but is never shown.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import { FORM } from '../../lib/messages/settings';
  import { isHidden, type Path, type StoredSecret } from '../../lib/settings/values';
  import Field from '../../ui/Field.svelte';
  import TextAreaField from '../../ui/TextAreaField.svelte';

  interface Props {
    label: string;
    path: Path;
    hint?: string | undefined;
    placeholder?: string | undefined;
    required?: boolean;
    /** Shows the typed text instead of masking it, as suits a URL. */
    isPlain?: boolean;
    /** Uses a text area, in which the typed text is visible. */
    hasLines?: boolean;
    /**
     * The value to send: the typed text, a placeholder that keeps the stored secret, or `undefined`
     * for no secret.
     */
    value: string | StoredSecret | undefined;
  }
  let {
    label,
    path,
    hint,
    placeholder,
    required = false,
    isPlain = false,
    hasLines = false,
    value = $bindable(),
  }: Props = $props();

  let stored = $state.raw(untrack(() => (isHidden(value) ? value : undefined)));

  const typed = () => (typeof value === 'string' ? value : '');
  const type = (text: string) => (value = text || stored);
  const controlAttributes = $derived({
    placeholder: stored ? (stored.hint ?? '••••••••') : placeholder,
    required: required && !stored,
  });
</script>

{#if hasLines}
  <TextAreaField
    {label}
    {path}
    hint={stored ? FORM.stored : hint}
    rows={2}
    spellcheck="false"
    {...controlAttributes}
    bind:value={typed, type}
  />
{:else}
  <Field
    {label}
    {path}
    hint={stored ? FORM.stored : hint}
    type={isPlain ? 'text' : 'password'}
    autocomplete={isPlain ? 'off' : 'new-password'}
    {...controlAttributes}
    bind:value={typed, type}
  />
{/if}
{#if stored && !required}
  <button
    type="button"
    class="link"
    aria-label="{FORM.forget}: {label}"
    onclick={() => (value = stored = undefined)}
  >
    {FORM.forget}
  </button>
{/if}

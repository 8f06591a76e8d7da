<!-- A field for a secret, which can be replaced or kept, and never read. -->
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
    /** Shows what is typed, as for a URL. */
    isPlain?: boolean;
    /** For a text of several lines, which is shown while it is typed. */
    hasLines?: boolean;
    /** What to send: the typed text, the stand-in of the stored secret, or `undefined` for none. */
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
    onclick={() => (value = stored = undefined)}>{FORM.forget}</button
  >
{/if}

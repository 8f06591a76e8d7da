<!-- This field edits one setting of a notification service, such as its URL or token. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { NOTIFICATION_FORM as MESSAGES } from '../../lib/messages/notifications';
  import type { ChannelValues } from '../../lib/notifications/draft';
  import type { ServiceField } from '../../lib/notifications/services';
  import Field from '../../ui/Field.svelte';
  import SelectField from '../../ui/SelectField.svelte';
  import SecretField from '../settings/SecretField.svelte';

  let { field, value = $bindable() }: { field: ServiceField; value: ChannelValues[string] } =
    $props();

  const { key, hint, example, choices } = $derived(field);
  const label = $derived(
    field.optional && !field.rare ? MESSAGES.optional(field.label) : field.label,
  );
  const path = $derived(['reaction', '*', key]);
  const isPlain = $derived(['url', 'user', 'template'].includes(key));
  const placeholder = $derived(
    field.rare || (field.secret && !isPlain) ? undefined : String(example),
  );

  const text = () => (typeof value === 'string' ? value : '');
  const type = (typed: string) => (value = typed);
  /** The stored value is offered too, because it may be spelled differently from the choices. */
  const stored = untrack(text);
</script>

{#if field.secret}
  <SecretField
    {label}
    {path}
    {hint}
    {placeholder}
    {isPlain}
    hasLines={key === 'template'}
    required={!field.optional}
    bind:value
  />
{:else if choices}
  <SelectField
    {label}
    {path}
    {hint}
    options={new Set(['', ...choices, stored])}
    textOf={(choice: string) => choice || MESSAGES.usual}
    bind:value={text, type}
  />
{:else}
  <Field {label} {path} {hint} {placeholder} required={!field.optional} bind:value={text, type} />
{/if}

<!-- This is a `Field` whose control is a text area. Further attributes go to the `textarea`. -->
<script lang="ts">
  import type { HTMLTextareaAttributes } from 'svelte/elements';
  import type { Path } from '../lib/settings/values';
  import Field from './Field.svelte';

  interface Props extends Omit<HTMLTextareaAttributes, 'value'> {
    label: string;
    /** The settings key whose errors this field shows. */
    path?: Path | undefined;
    hint?: string | undefined;
    value: string;
  }
  let { label, path, hint, value = $bindable(), ...others }: Props = $props();
</script>

<Field {label} {path} {hint}>
  {#snippet children(attributes)}
    <textarea {...others} {...attributes} bind:value></textarea>
  {/snippet}
</Field>

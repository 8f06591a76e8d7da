<!-- This is a `Field` whose control is a drop-down list. -->
<script lang="ts" generics="Value extends string">
  import type { Path } from '../lib/settings/values';
  import Field from './Field.svelte';

  interface Props {
    label: string;
    /** The settings key whose errors this field shows. */
    path?: Path | undefined;
    hint?: string | undefined;
    /** The values to choose from, each only once. */
    options: Iterable<Value>;
    /** Returns the text that the list shows for a value. */
    textOf: (option: Value) => string;
    value: Value;
  }
  let { label, path, hint, options, textOf, value = $bindable() }: Props = $props();
</script>

<Field {label} {path} {hint}>
  {#snippet children(attributes)}
    <select {...attributes} bind:value>
      {#each options as option (option)}<option value={option}>{textOf(option)}</option>{/each}
    </select>
  {/snippet}
</Field>

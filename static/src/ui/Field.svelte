<!-- A label, its control, a hint, and the refusal of its value. Without children it has an input. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { HTMLInputAttributes } from 'svelte/elements';
  import { surroundingForm } from '../lib/settings/form.svelte';
  import type { Path } from '../lib/settings/values';

  /** For the control. */
  interface Attributes {
    id: string;
    'aria-describedby': string;
    'aria-invalid': boolean;
  }

  interface Props extends Omit<HTMLInputAttributes, 'children' | 'value'> {
    label: string;
    /** Of its key; `*` stands for any key, or item of a list. */
    path?: Path | undefined;
    hint?: string | undefined;
    value?: string;
    children?: Snippet<[Attributes]>;
  }
  let { label, path, hint, value = $bindable(''), children, ...others }: Props = $props();

  const id = $props.id();
  const form = surroundingForm();
  const problem = $derived(path ? (form?.problemAt(path) ?? '') : '');
  const attributes = $derived({
    id,
    'aria-describedby': `${id}-about`,
    'aria-invalid': problem !== '',
  });

  let input: HTMLInputElement | undefined = $state();

  $effect(() => path && form?.add([...path]));

  // A value may arrive just before the first keystroke, which must replace it: 70, not 9970.
  $effect.pre(() => {
    if (input === undefined || input.value === value || input !== document.activeElement) return;
    if (input.selectionStart !== 0 || input.selectionEnd !== input.value.length) return;
    input.value = value;
    input.select();
  });

  function show(message: HTMLElement) {
    message.closest('details')?.setAttribute('open', '');
    document.getElementById(id)?.focus();
  }
</script>

<div class="form-field">
  <label for={id}>{label}</label>
  {#if children}
    {@render children(attributes)}
  {:else}
    <input
      autocomplete="off"
      autocapitalize="off"
      spellcheck="false"
      {...others}
      {...attributes}
      bind:value
      bind:this={input}
    />
  {/if}
  <div id="{id}-about">
    {#if problem}<p class="form-problem" role="alert" {@attach show}>{problem}</p>{/if}
    {#if hint}<p class="soft">{hint}</p>{/if}
  </div>
</div>

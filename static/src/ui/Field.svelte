<!--
  A form field has a label, a control, a hint, and the error for its value. The control is an
  `input` unless `children` renders another one.
-->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { HTMLInputAttributes } from 'svelte/elements';
  import { surroundingForm } from '../lib/settings/form-context';
  import type { Path } from '../lib/settings/values';

  /** The attributes that a custom control must spread onto its element. */
  interface Attributes {
    id: string;
    'aria-describedby': string;
    'aria-invalid': boolean;
  }

  interface Props extends Omit<HTMLInputAttributes, 'children' | 'value'> {
    label: string;
    /** The settings key whose errors this field shows. `*` matches any key or list index. */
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

  $effect(() => path && form?.add({ path: [...path], label }));

  // If a value loads while the focused input is empty or fully selected, select it. The next
  // keystroke then replaces it, so that typing 70 over a loaded 99 does not give 9970.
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

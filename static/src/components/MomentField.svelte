<!--
  This field accepts a date and time as free text, and has a button that opens the browser's date
  picker.
-->
<script lang="ts">
  import { inputValue } from '../lib/charts/times';
  import * as format from '../lib/format';
  import { pickInCalendar, PLACEHOLDERS } from '../lib/messages/times';
  import { fromTyped } from '../lib/typed-time';
  import Icon from '../ui/Icon.svelte';

  interface Props {
    label: string;
    value: string;
    nowMs: number;
    /** Whether a time without a date means its most recent or its next occurrence. */
    which: 'last' | 'next';
    /** If set, a time without a date means its first occurrence after this timestamp. */
    afterMs?: number | null;
    disabled?: boolean;
  }
  let {
    label,
    value = $bindable(),
    nowMs,
    which,
    afterMs = null,
    disabled = false,
  }: Props = $props();

  const id = $props.id();
  let picker: HTMLInputElement;

  const atMs = $derived(fromTyped(value, nowMs, afterMs ?? which));
  /** The full date and time, shown below free text so that the user sees how it was parsed. */
  const meaning = $derived(atMs === null || /^\d{4}-/.test(value) ? '' : format.localTime(atMs));

  function openCalendar() {
    picker.value = inputValue(atMs ?? nowMs)
      .slice(0, 16)
      .replace(' ', 'T');
    picker.showPicker();
  }
</script>

<span class="moment">
  <span class="row">
    <input
      aria-label={label}
      aria-describedby={id}
      placeholder={PLACEHOLDERS[which]}
      autocomplete="off"
      autocapitalize="off"
      spellcheck="false"
      {disabled}
      bind:value
    />
    <button
      type="button"
      class="quiet"
      title={pickInCalendar(label)}
      {disabled}
      onclick={openCalendar}
    >
      <Icon name="calendar" />
    </button>
    <input
      type="datetime-local"
      tabindex="-1"
      aria-hidden="true"
      bind:this={picker}
      oninput={() => {
        if (picker.value !== '') value = picker.value.replace('T', ' ');
      }}
    />
  </span>
  <small {id}>{meaning}</small>
</span>

<style>
  .moment {
    display: inline-grid;
    justify-self: start;
    max-width: 100%;
  }

  .row {
    position: relative;
    display: flex;
  }

  input {
    width: 13.5rem;
    padding-right: var(--control-height);
  }

  /* This invisible input only anchors the browser's date picker. */
  [type='datetime-local'] {
    position: absolute;
    opacity: 0;
    pointer-events: none;
  }

  button {
    position: absolute;
    inset: 0 0 0 auto;
  }
</style>

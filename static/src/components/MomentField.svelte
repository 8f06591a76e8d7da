<!-- A field for a time as people type it, with the browser's calendar beside it. -->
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
    /** Whether a time without a day is the last such time or the next. */
    which: 'last' | 'next';
    /** With it, a time without a day is the first such time after this one. */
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
  /** A time in words is repeated with its date, so that nobody is misunderstood. */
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

  /* It only anchors the browser's calendar. */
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

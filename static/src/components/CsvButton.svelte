<!-- Downloads a chart or a table as CSV. -->
<script lang="ts">
  import type { CsvFile } from '../lib/csv';
  import { CSV } from '../lib/words/common';

  interface Props {
    /** What the file has, such as `CPU`. */
    what: string;
    /** Whether the button shows `what`, as it does not stand beside it. */
    isNamed?: boolean;
    /** Called at the click. */
    file: () => CsvFile;
  }
  const { what, isNamed = false, file }: Props = $props();

  let isBusy = $state(false);
  let problem = $state('');

  async function onclick() {
    if (isBusy) return;
    [isBusy, problem] = [true, ''];
    const wanted = file();
    problem = await import('../lib/csv')
      .then(async ({ download }) => download(wanted, fetch))
      .catch(() => CSV.notLoaded);
    isBusy = false;
  }
</script>

<span class="csv">
  <button
    type="button"
    aria-label={CSV.label(what)}
    title={CSV.label(what)}
    aria-busy={isBusy}
    {onclick}
    onblur={() => (problem = '')}
  >
    <svg viewBox="0 0 16 16" aria-hidden="true"
      ><path d="M8 2v8M4.5 7 8 10.5 11.5 7M3 13.5h10" /></svg
    >
    {isNamed ? what : CSV.short}
  </button>
  {#if problem}<span role="alert">{problem}</span>{/if}
</span>

<style>
  .csv {
    position: relative;
    display: inline-flex;
    vertical-align: middle;
    flex: none;
    align-self: center;
  }

  /* Specific enough to win over the styles of the row of controls around it. */
  .csv > button[type] {
    display: flex;
    gap: 0.2rem;
    align-items: center;
    height: 1.6rem;
    margin-block: -0.2rem;
    padding: 0 0.35rem;
    font-size: 0.78rem;
    font-weight: 400;
    color: var(--ink-soft);
    background: none;
    border: 0;
    border-radius: 6px;
  }

  .csv > button[type]:hover {
    color: var(--ink);
    background: var(--track);
  }

  [aria-busy='true'] {
    cursor: progress;
  }

  svg {
    width: 0.85rem;
    fill: none;
    stroke: currentColor;
    stroke-width: 1.6;
    stroke-linecap: round;
    stroke-linejoin: round;
  }

  [role='alert'] {
    position: absolute;
    top: calc(100% + 0.4rem);
    right: 0;
    z-index: 3;
    width: 15rem;
    padding: 0.5rem 0.7rem;
    font-size: 0.85rem;
    color: var(--high);
    background: var(--surface);
    border: 1px solid var(--line-strong);
    border-radius: 7px;
  }

  @media print {
    .csv {
      display: none;
    }
  }
</style>

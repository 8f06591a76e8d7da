<!--
  This button downloads a chart or a table as CSV. As a direct child of a `Menu`, it becomes a menu
  entry.
-->
<script lang="ts">
  import type { CsvFile } from '../lib/csv';
  import { CSV } from '../lib/messages/common';
  import Icon from '../ui/Icon.svelte';

  interface Props {
    /** Names the file's contents in the button's label, such as `CPU`. */
    what: string;
    /** The button's visible text. */
    text?: string;
    /** Describes the file to download. It is called when the button is clicked. */
    file: () => CsvFile;
  }
  const { what, text = CSV.short, file }: Props = $props();

  let isBusy = $state(false);
  let problem = $state('');

  async function onclick(event: MouseEvent) {
    // Keep a surrounding menu open until the download succeeds, or it would hide the error.
    event.stopPropagation();
    const menu = (event.currentTarget as Element).closest<HTMLElement>('[popover]');
    if (isBusy) return;
    [isBusy, problem] = [true, ''];
    const wanted = file();
    problem = await import('../lib/csv')
      .then(async ({ download }) => download(wanted, fetch))
      .catch(() => CSV.notLoaded);
    isBusy = false;
    if (problem === '') menu?.hidePopover();
  }
</script>

<button
  type="button"
  class="quiet screen-only"
  aria-label={CSV.label(what)}
  title={CSV.label(what)}
  aria-busy={isBusy}
  {onclick}
  onblur={() => (problem = '')}
>
  <Icon name="download" />{text}
</button>
{#if problem}<p class="form-problem" role="alert">{problem}</p>{/if}

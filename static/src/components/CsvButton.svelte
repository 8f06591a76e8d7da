<!-- Downloads a chart or a table as CSV. Directly inside a `Menu` it is one of its entries. -->
<script lang="ts">
  import type { CsvFile } from '../lib/csv';
  import { CSV } from '../lib/messages/common';
  import Icon from '../ui/Icon.svelte';

  interface Props {
    /** What the file has, such as `CPU`. */
    what: string;
    /** The visible text. */
    text?: string;
    /** Called at the click. */
    file: () => CsvFile;
  }
  const { what, text = CSV.short, file }: Props = $props();

  let isBusy = $state(false);
  let problem = $state('');

  async function onclick(event: MouseEvent) {
    // A menu stays open until the download has succeeded, as it would take an error with it.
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
  onblur={() => (problem = '')}><Icon name="download" />{text}</button
>
{#if problem}<p class="form-problem" role="alert">{problem}</p>{/if}

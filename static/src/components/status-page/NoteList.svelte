<!--
  This list shows the status page's notes. Notes that were posted in the dashboard come first,
  newest at the top, followed by those from the operator's file.
-->
<script lang="ts">
  import { NOTES as MESSAGES } from '../../lib/messages/status-page';
  import { Form } from '../../lib/settings/form.svelte';
  import type { Page } from '../../lib/status-page/pages';
  import { aboutOf, notesOf, type Note } from '../../lib/status-page/entries';
  import FormProblem from '../../ui/FormProblem.svelte';
  import Origin from '../settings/Origin.svelte';
  import NoteDialog from './NoteDialog.svelte';

  interface Props {
    page: Page;
    /** Called after a note was removed. It must move the focus, since the button is gone. */
    removed: () => void;
  }
  const { page, removed }: Props = $props();

  const form = new Form();
  let edited: Note | undefined = $state.raw();

  const posted = $derived(notesOf(page.dashboardTable));
  const all = $derived([...notesOf(page.operatorTable), ...posted].reverse());

  async function remove(note: Note) {
    if (await form.run(() => page.change([{ path: ['note'], entry: note, value: null }])))
      removed();
  }
</script>

{#if all.length > 0}<h4>{MESSAGES.heading}</h4>{/if}
<FormProblem {form} />
<ul class="card entries">
  {#each all as note, index (index)}
    {const time = $derived(MESSAGES.time(note.at))}
    {const isPosted = $derived(index < posted.length)}
    <li>
      <div>
        <p class="soft">
          {[time, ...aboutOf(note)].join(' · ')}
          {#if !isPosted}<Origin part={page.part} source="file" />{/if}
        </p>
        <p class="text" dir="auto">{note.text}</p>
      </div>
      {#if isPosted && !page.part.isLocked}
        <div class="cluster">
          <button
            type="button"
            class="small"
            aria-label={MESSAGES.of(MESSAGES.edit, time)}
            onclick={() => (edited = note)}
          >
            {MESSAGES.edit}
          </button>
          <button
            type="button"
            class="small"
            aria-label={MESSAGES.of(MESSAGES.remove, time)}
            onclick={() => remove(note)}
          >
            {MESSAGES.remove}
          </button>
        </div>
      {/if}
    </li>
  {/each}
</ul>
{#if edited}<NoteDialog {page} note={edited} closed={() => (edited = undefined)} />{/if}

<style>
  .text {
    white-space: pre-line;
  }
</style>

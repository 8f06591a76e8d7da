<!-- This dialog posts a note on the status page, or edits the text of an existing note. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { clock } from '../../lib/clock.svelte';
  import { failure, FORM } from '../../lib/messages/settings';
  import { NOTES as MESSAGES } from '../../lib/messages/status-page';
  import { RequestError } from '../../lib/request';
  import type { Page } from '../../lib/status-page/pages';
  import type { Note } from '../../lib/status-page/entries';
  import { loadIncidents, newNote, type Incident } from '../../lib/status-page/incidents';
  import Dialog from '../../ui/Dialog.svelte';
  import TextAreaField from '../../ui/TextAreaField.svelte';

  interface Props {
    page: Page;
    note?: Note | undefined;
    /** The incident that a new note is about, if that is already chosen. */
    about?: Incident | undefined;
    closed: () => void;
  }
  const { page, note, about, closed }: Props = $props();

  const id = $props.id();
  const edited = untrack(() => note);
  let text = $state(edited?.text ?? '');
  let incidents: readonly Incident[] = $state.raw([]);
  /** The id of the incident that the note is about, or empty for a general announcement. */
  let chosen = $state('');
  let problem = $state('');

  /**
   * An ongoing incident, if there is one. The status page attaches a note to an incident by the
   * note's time, so a note posted now would belong to this incident. The choice of a general
   * announcement is therefore hidden.
   */
  const ongoingIncident = $derived(incidents.find(({ until_ms }) => until_ms === undefined));

  async function load() {
    try {
      incidents = about ? [about] : await loadIncidents(page.url);
      chosen = (about ?? ongoingIncident)?.id ?? '';
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      problem = MESSAGES.noIncidents(failure(error));
    }
  }
  const loading = edited ? undefined : load();

  const incident = $derived(incidents.find((one) => one.id === chosen));

  async function submit() {
    await loading;
    const value = edited ? { ...edited, text } : newNote(text, incident, clock.serverNowMs);
    await page.change([{ path: ['note'], entry: edited ?? {}, value }]);
  }
</script>

{#snippet choice(value: string, label: string)}
  <label class="form-choice">
    <input type="radio" name={id} {value} bind:group={chosen} />
    {label}
  </label>
{/snippet}

<Dialog
  heading={edited ? MESSAGES.editing : MESSAGES.post}
  submitLabel={edited ? FORM.save : MESSAGES.submit}
  {submit}
  {closed}
>
  <TextAreaField
    label={MESSAGES.text}
    path={page.path('note', '*', 'text')}
    hint={MESSAGES.hint}
    rows={4}
    required
    bind:value={text}
  />
  {#if incidents.length > 0}
    <fieldset>
      <legend>{MESSAGES.about}</legend>
      {#if !ongoingIncident && !about}{@render choice('', MESSAGES.announcement)}{/if}
      {#each incidents as incident (incident.id)}
        {@render choice(incident.id, MESSAGES.incident(incident, clock.serverNowMs))}
      {/each}
    </fieldset>
  {/if}
  {#if problem}<p class="soft">{problem}</p>{/if}
</Dialog>

<style>
  label {
    flex-basis: 100%;
  }
</style>

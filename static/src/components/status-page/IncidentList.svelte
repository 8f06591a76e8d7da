<!-- This list shows the status page's incidents, which an operator can annotate or withdraw. -->
<script lang="ts">
  import { clock } from '../../lib/clock.svelte';
  import { Loader } from '../../lib/loader.svelte';
  import { INCIDENTS as MESSAGES, NOTES } from '../../lib/messages/status-page';
  import { Form } from '../../lib/settings/form.svelte';
  import type { Page } from '../../lib/status-page/pages';
  import { withdrawalsOf } from '../../lib/status-page/entries';
  import { allIncidents, withWithdrawn, type Incident } from '../../lib/status-page/incidents';
  import Badge from '../../ui/Badge.svelte';
  import FormProblem from '../../ui/FormProblem.svelte';
  import Origin from '../settings/Origin.svelte';
  import NoteDialog from './NoteDialog.svelte';

  const { page }: { page: Page } = $props();

  const RELOAD_MS = 10_000;

  const form = new Form();
  const published = new Loader<Incident[]>(() => 'incidents', {
    read: () => allIncidents(page.url),
    version: () => Math.floor(clock.serverNowMs / RELOAD_MS),
    // Retry every error, even 404. After the first entry is saved, it takes a moment until the
    // status page exists.
    isTemporary: () => true,
  });
  /**
   * The incidents that the user has withdrawn or restored. They stay in the list, so that their
   * rows do not disappear and lose the focus before the status page reflects the change.
   */
  let changed: readonly Incident[] = $state.raw([]);
  let showsOlder = $state(false);
  let annotated: Incident | undefined = $state.raw();

  const operatorWithdrawals = $derived(withdrawalsOf(page.operatorTable));
  const all = $derived([...operatorWithdrawals, ...withdrawalsOf(page.dashboardTable)]);
  const rows = $derived(withWithdrawn([...changed, ...(published.response ?? [])], all));

  async function toggle(incident: Incident) {
    const stored = all.find((one) => one.incident === incident.id);
    const value = stored ? null : { incident: incident.id };
    changed = [...changed, incident];
    await form.run(() => page.change([{ path: ['withdrawn'], entry: stored ?? {}, value }]));
  }
</script>

{#if rows.length > 0}
  <h4>{MESSAGES.heading}</h4>
  <p class="soft">{MESSAGES.help}</p>
{/if}
<FormProblem {form} />
<ul class="card entries">
  {#each rows.filter(({ isOlder }) => showsOlder || !isOlder) as incident (incident.id)}
    {const isWithdrawn = $derived(all.some((one) => one.incident === incident.id))}
    {const action = $derived(isWithdrawn ? MESSAGES.restore : MESSAGES.withdraw)}
    {const title = $derived(
      incident.about.length > 0
        ? NOTES.incident(incident, clock.serverNowMs)
        : MESSAGES.unnamed(incident, clock.serverNowMs),
    )}
    <li data-incident={incident.id}>
      <span>
        <bdi>{title}</bdi>
        {#if isWithdrawn}<Badge>{MESSAGES.withdrawn}</Badge>{/if}
      </span>
      <div class="cluster">
        {#if !isWithdrawn && !page.part.isLocked}
          <button
            type="button"
            class="small"
            aria-label="{MESSAGES.addNote} {title}"
            onclick={() => (annotated = incident)}
          >
            {MESSAGES.addNote}…
          </button>
        {/if}
        {#if operatorWithdrawals.some((one) => one.incident === incident.id)}
          <Origin part={page.part} source="file" />
        {:else if !page.part.isLocked}
          <button
            type="button"
            class="small"
            aria-label="{action} {title}"
            onclick={() => toggle(incident)}
          >
            {action}
          </button>
        {/if}
      </div>
    </li>
  {/each}
</ul>
{#if rows.some(({ isOlder }) => isOlder)}<label class="form-choice">
    <input type="checkbox" bind:checked={showsOlder} />{MESSAGES.older}
  </label>{/if}
{#if annotated}<NoteDialog {page} about={annotated} closed={() => (annotated = undefined)} />{/if}

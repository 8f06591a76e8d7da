<!-- This settings tab shows the log of changes, with buttons to undo them. -->
<script lang="ts">
  import * as format from '../../lib/format';
  import type { InstallCommand, SettingsOverview } from '../../lib/generated';
  import { Loader } from '../../lib/loader.svelte';
  import { CHANGES } from '../../lib/messages/changes';
  import { SAVED, SECTIONS, SETTINGS } from '../../lib/messages/settings';
  import { send } from '../../lib/request';
  import { Form } from '../../lib/settings/form.svelte';
  import { readLog, type LogEntry } from '../../lib/settings/log';
  import { confirm } from '../../lib/settings/saved';
  import { visitor } from '../../lib/visitor.svelte';
  import FormProblem from '../../ui/FormProblem.svelte';
  import { openInstallDialog } from '../hosts/dialogs';
  import SectionHead from './SectionHead.svelte';

  const AT_A_TIME = 50;

  const form = new Form();
  const log = new Loader(() => visitor.may('admin'), { read: readLog, minReloadMs: 0 });
  const overview = new Loader<SettingsOverview>(() => 'settings');
  let shown = $state(AT_A_TIME);
  /** The API route of the entry that the user last tried to undo. That entry shows any error. */
  let tried = $state('');
  let head: { focus: () => void } | null;

  async function undo({ route }: LogEntry) {
    tried = route;
    await form.run(async () => {
      const response = await send<Partial<InstallCommand>>('POST', route);
      log.reload();
      head?.focus();
      // To undo a rename, the user must run an install command on that host.
      const former = route.startsWith('machines/') ? response.asked?.former_host : undefined;
      if (former === undefined) confirm(SAVED.undone);
      else void openInstallDialog(former);
    });
  }
</script>

<SectionHead heading={SECTIONS.changes} help={CHANGES.text} bind:this={head} />
{#each log.response?.problems ?? [] as problem (problem)}<p class="form-problem">
    {problem}
  </p>{/each}
{#if log.response === undefined}
  <p class="soft">{SETTINGS.loading}</p>
{:else if log.response.entries.length === 0}
  <p class="card soft">{CHANGES.none}</p>
{:else}
  <ul class="card entries">
    {#each log.response.entries.slice(0, shown) as entry (entry.route)}
      <li>
        <div id={entry.route}>
          {#each entry.lines as line, position (position)}<p class="line">{line}</p>{/each}
          {#if entry.sideEffects.length > 0}
            <details class="soft">
              <summary>{CHANGES.sideEffects}</summary>
              {#each entry.sideEffects as line, position (position)}<p>{line}</p>{/each}
            </details>
          {/if}
          <small>
            {entry.by} ·
            <time datetime={format.iso(entry.at_ms)}>{format.localTime(entry.at_ms)}</time>
          </small>
          {#if tried === entry.route}<FormProblem {form} />{/if}
        </div>
        {#if entry.canUndo && overview.response?.editing !== 'locked'}
          <button
            type="button"
            class="small"
            aria-describedby={entry.route}
            onclick={() => undo(entry)}
          >
            {SAVED.undo}
          </button>
        {/if}
      </li>
    {/each}
  </ul>
  {#if log.response.entries.length > shown}
    <button type="button" class="link" onclick={() => (shown += AT_A_TIME)}>{CHANGES.more}</button>
  {/if}
{/if}

<!--
  This table lists the latest runs of a job, newest first. Operators can expand a run's output.
-->
<script lang="ts">
  import { SvelteSet } from 'svelte/reactivity';
  import { LiveLoader, RESULTS_EVERY_MS } from '../../lib/checks/live-loader.svelte';
  import type { JobRun, JobRuns, RunOutcome } from '../../lib/generated';
  import { runTime } from '../../lib/messages/checks';
  import { OUTCOME_NAMES, RUNS } from '../../lib/messages/jobs';
  import { failure } from '../../lib/messages/settings';
  import Badge from '../../ui/Badge.svelte';
  import Icon from '../../ui/Icon.svelte';
  import Table, { type Column } from '../../ui/Table.svelte';
  import type { Tone } from '../../ui/tone';
  import HistoryNotice from '../HistoryNotice.svelte';
  import Instant from '../Instant.svelte';

  interface Props {
    job: string;
    /** The runs are reloaded immediately when this value changes. */
    condition: unknown;
  }
  const { job, condition }: Props = $props();

  const FIRST_ROWS = 10;
  const TONES: Readonly<Record<Exclude<RunOutcome, 'log'>, Tone>> = {
    running: 'unknown',
    success: 'good',
    failure: 'bad',
    unfinished: 'bad',
    missed: 'bad',
    unknown: 'unknown',
  };
  /** The optional columns. Each is shown only if some row has a value for it. */
  const DETAILS = [
    { id: 'duration_ms', heading: RUNS.duration, text: (run: JobRun) => runTime(run.duration_ms) },
    {
      id: 'exit_status',
      heading: RUNS.exitStatus,
      text: (run: JobRun) => String(run.exit_status ?? ''),
    },
    { id: 'output', heading: RUNS.output, kind: 'state' },
  ] as const;

  const loader = new LiveLoader<JobRuns>(
    () => `jobs/${encodeURIComponent(job)}/runs`,
    () => condition,
    RESULTS_EVERY_MS,
  );
  const opened = new SvelteSet<number>();
  let showsAll = $state(false);
  let heading: HTMLElement;

  // A ping to /log consists only of output, which users with the role viewer may not see. Hide the
  // rows that would be empty for them.
  const runs = $derived(loader.response?.runs.filter((run) => run.outcome !== 'log' || run.output));
  const rows = $derived(runs?.slice(0, showsAll ? undefined : FIRST_ROWS) ?? []);
  const columns: Column<JobRun>[] = $derived([
    { id: 'outcome', heading: RUNS.outcome, kind: 'state' },
    { id: 'time', heading: RUNS.time, kind: 'name' },
    ...DETAILS.filter(({ id }) => rows.some((run) => run[id] !== undefined)),
  ]);

  function showAll() {
    showsAll = true;
    // The button disappears, so move the focus to the heading.
    heading.focus({ preventScroll: true });
  }
</script>

<section class="card">
  <h3 tabindex="-1" bind:this={heading}>{RUNS.heading}</h3>
  {#if loader.problem && !loader.isMissing}<HistoryNotice message={failure(loader.problem)} />{/if}
  {#if runs?.length === 0}
    <p class="soft">{RUNS.none}</p>
  {:else if runs}
    <Table
      caption={RUNS.heading}
      {columns}
      {rows}
      key={({ at_ms }: JobRun) => at_ms}
      attributes={({ outcome }: JobRun) => ({ 'data-run': outcome })}
      isOpen={({ at_ms }: JobRun) => opened.has(at_ms)}
      hasCards
    >
      {#snippet cell({ at_ms, outcome, output }: JobRun, column: string)}
        {#if column === 'outcome' && outcome === 'log'}
          <small>{OUTCOME_NAMES.log}</small>
        {:else if column === 'outcome' && outcome !== 'log'}
          <Badge tone={TONES[outcome]}>{OUTCOME_NAMES[outcome]}</Badge>
        {:else if column === 'time'}
          <span class={{ soft: outcome === 'log' }}><Instant atMs={at_ms} /></span>
          {#if outcome === 'unknown'}<small>{RUNS.notReceived}</small>{/if}
        {:else if output}
          <button
            type="button"
            class="link"
            aria-label={RUNS.outputAt(at_ms)}
            aria-expanded={opened.has(at_ms)}
            onclick={() => opened.delete(at_ms) || opened.add(at_ms)}
          >
            {RUNS.output}<Icon name={opened.has(at_ms) ? 'up' : 'down'} />
          </button>
        {/if}
      {/snippet}
      {#snippet details({ output }: JobRun)}<pre><code>{output}</code></pre>{/snippet}
    </Table>
    {#if rows.length < runs.length}
      <button type="button" class="link" onclick={showAll}>{RUNS.showAll(runs.length)}</button>
    {/if}
  {/if}
</section>

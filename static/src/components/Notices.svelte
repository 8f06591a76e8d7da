<!--
  These notices appear above every view and report problems of the hub itself: its connections, its
  storage and alerting. The wall display shows them in its own way.
-->
<script lang="ts">
  import { alerts } from '../lib/alerts/alerts.svelte';
  import { PIPELINE_HOST } from '../lib/alerts/kinds';
  import { clock } from '../lib/clock.svelte';
  import { fleet } from '../lib/fleet/fleet.svelte';
  import { connection } from '../lib/live/connection.svelte';
  import { manualLink } from '../lib/manual/link';
  import { alertingProblem, DETAILS } from '../lib/messages/alerting';
  import { CA } from '../lib/messages/sign-in';
  import { LAST_KNOWN, NOTICE_ACTIONS, type Notice } from '../lib/messages/status';
  import { storageNotices } from '../lib/messages/storage';
  import { link, route } from '../lib/route.svelte';
  import ManualLink from './ManualLink.svelte';

  const { isWall }: { isWall: boolean } = $props();

  const { notice } = $derived(connection);
  const problem = $derived(alertingProblem(connection.alerting, clock.serverNowMs));
  const storage = $derived(storageNotices(alerts.storage, alerts.of(PIPELINE_HOST)));
  const isStatus = $derived(route.view === 'status');
</script>

{#snippet callout({ health, summary, why, next, command, needsCa, action }: Notice, detail = '')}
  <div class={['notice callout cluster', { bad: health === 'bad' }]} data-mood={health}>
    <p>
      <strong>{summary}</strong>
      {why}
      {next}
      {#if command}<code>{command}</code>{/if}
      {#if needsCa}
        <a href={CA.path}>{CA.download}</a>.
        <ManualLink href={manualLink('quick-start', 'trust-the-certificate')} topic={CA.manual} />.
      {/if}
      {detail}
    </p>
    {#if action !== 'nothing'}
      <button
        type="button"
        class="small end"
        onclick={() => {
          if (action === 'retry') connection.retryNow();
          else location.reload();
        }}
      >
        {NOTICE_ACTIONS[action]}
      </button>
    {/if}
  </div>
{/snippet}

<!--
  Screen readers announce changes only in a live region that already exists, so this one is always
  rendered. It omits the retry countdown, which they would read out at every tick.
-->
<p class="unseen" role="status">{(notice ?? problem)?.summary}</p>
{#if !isWall}
  {#if notice}{@render callout(
      notice,
      fleet.total > 0 && !fleet.canDetectLateness ? LAST_KNOWN : '',
    )}{/if}
  {#each storage as one, position (position)}{@render callout(one)}{/each}
  {#if problem}
    <p class="callout bad" data-alerting>
      <strong>{problem.summary}</strong>
      <span class={{ 'not-on-phone': !isStatus }}>{problem.why}</span>
      {#if !isStatus}<a href={link('status')}>{DETAILS}</a>{/if}
    </p>
  {/if}
{/if}

<style>
  /*
   * The button appears and disappears with each reconnection attempt. A minimum height keeps the
   * view below from moving.
   */
  .notice {
    min-height: 3rem;
  }

  .callout {
    margin-bottom: var(--gap);
  }
</style>

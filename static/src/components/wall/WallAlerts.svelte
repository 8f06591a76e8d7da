<!-- This list on the wall display shows as many open alerts as fit, and counts the rest. -->
<script lang="ts">
  import { statusOfAlert } from '../../lib/alerts/colour';
  import type { AlertEntry } from '../../lib/generated';
  import { asOf, condition, recurring, subjectName } from '../../lib/messages/alerts';
  import { lasting, more } from '../../lib/messages/wall';

  interface Props {
    /** The open alerts, most urgent first. */
    open: readonly AlertEntry[];
    /** The number of open alerts, including those that the server did not send. */
    total: number;
    max: number;
    nowMs: number;
  }
  const { open, total, max, nowMs }: Props = $props();

  const shown = $derived(open.slice(0, max));
</script>

<ul>
  {#each shown as alert (alert.id)}
    {const time = $derived(asOf(alert, nowMs))}
    {const problem = $derived(alert.text?.predicate ?? condition(alert))}
    <li data-alert={alert.id} data-status={statusOfAlert(alert) ?? 'ok'}>
      <b title={subjectName(alert)}><bdi>{subjectName(alert)}</bdi></b>
      <p title={problem}>{problem}</p>
      <small>
        {recurring(alert, nowMs) || lasting(nowMs - alert.since_ms)}
        {#if time}· {time}{/if}
      </small>
    </li>
  {/each}
  {#if total > shown.length}<li class="more">{more(total - shown.length)}</li>{/if}
</ul>

<style>
  ul {
    display: grid;
    gap: 0.4em;
    align-content: start;
    margin: 0;
    padding: 0;
    overflow: hidden;
    line-height: 1.25;
  }

  li {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    padding: 0.35em 0.7em;
    color: var(--high-ink);
    background: var(--high);
    border-radius: 0.4em;
  }

  [data-status='warning'] {
    color: var(--surface);
    background: var(--medium);
  }

  [data-status='ok'] {
    color: inherit;
    background: var(--track);
  }

  small {
    font-size: 0.7em;
    color: inherit;
  }

  .more {
    padding-block: 0;
    font-weight: 600;
    color: inherit;
    background: none;
  }

  b,
  p {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
</style>

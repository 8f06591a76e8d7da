<!--
  This component lists the active and the planned silences, with buttons to end them. Silences that
  were created by one action share a row.
-->
<script lang="ts">
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { endSilence } from '../../lib/alerts/api';
  import { sendEach } from '../../lib/alerts/bulk';
  import { localZone } from '../../lib/alerts/plan';
  import { grouped, withOthersOfBatch, type SilenceGroup } from '../../lib/alerts/silence-groups';
  import { targets } from '../../lib/alerts/targets.svelte';
  import { clock } from '../../lib/clock.svelte';
  import { sortByName } from '../../lib/fleet/names';
  import * as format from '../../lib/format';
  import type { Silence } from '../../lib/generated';
  import { moment, silenced, subjectName } from '../../lib/messages/alerts';
  import { BATCH, groupName, SILENCES } from '../../lib/messages/alert-actions';
  import { dayAndTime, EMPTY } from '../../lib/messages/alert-list';
  import { LIST, repeats } from '../../lib/messages/schedule';
  import { confirm } from '../../lib/settings/saved';
  import { loadChoice } from '../../lib/storage';
  import { visitor } from '../../lib/visitor.svelte';
  import Badge from '../../ui/Badge.svelte';
  import EmptyState from '../../ui/EmptyState.svelte';
  import HistoryNotice from '../HistoryNotice.svelte';

  interface Props {
    /** Lists only the rows with a silence of this host, and shows nothing while it has none. */
    host?: string;
    /** Lists only the silences of this resource, and those that cover all resources. */
    resource?: string;
    /** Called after a row has been removed, so that the parent can take the focus. */
    ended: () => void;
  }
  const { host, resource, ended }: Props = $props();

  /** There may be 10,000 silences, so rows are shown in batches of this size. */
  const ROWS_AT_A_TIME = 100;

  /** The list is frozen while a row's silences are being ended, so its button keeps the focus. */
  let frozenSilences: readonly Silence[] | undefined = $state.raw();
  let frozenPlanned: ReadonlyMap<string, Silence> | undefined = $state.raw();
  /** The silences that were just ended. They are hidden before the server's update arrives. */
  let endedIds: ReadonlySet<string> = $state.raw(new Set());
  /** The silences that could not be ended, and why. */
  let failure: { message: string; ids: ReadonlySet<string> } | undefined = $state.raw();
  let rows = $state(ROWS_AT_A_TIME);
  /** The start time of the group that is expanded to show its individual silences. */
  let unfolded: number | undefined = $state();
  /** The progress of the row being ended: its first silence's id, and how many are done. */
  let ending: { id: string; done: number } | undefined = $state();

  const zone = localZone();

  /** The planned silences by id, each with the times of its next occurrence. */
  const waiting = $derived.by(() => {
    const all = [...alerts.planned.values()].flat();
    const next = (one: Silence): Silence => ({
      ...one,
      from_ms: one.next_from_ms ?? one.from_ms,
      until_ms: one.next_until_ms ?? one.until_ms,
    });
    return new Map(all.map((one) => [one.id, next(one)]));
  });
  const isMeant = (one: Silence) =>
    (host ?? one.host) === one.host &&
    (resource === undefined || (one.resource ?? resource) === resource);
  const silences = $derived(
    frozenSilences ??
      withOthersOfBatch(
        [...alerts.silencesOf(), ...waiting.values()].filter(({ id }) => !endedIds.has(id)),
        isMeant,
      ).sort((a, b) => a.until_ms - b.until_ms || (a.id < b.id ? -1 : 1)),
  );
  const failed = $derived(silences.filter(({ id }) => failure?.ids.has(id)));
  const endOf = ({ silences }: SilenceGroup) => silences.at(-1)?.until_ms ?? 0;
  const current = $derived(groupsOf(false));
  const running = $derived(current.filter((group) => endOf(group) > clock.serverNowMs));
  const planned = $derived(
    groupsOf(true).sort((a, b) => a.silences[0].from_ms - b.silences[0].from_ms),
  );

  function groupsOf(arePlanned: boolean): SilenceGroup[] {
    const some = silences.filter(({ id }) => (frozenPlanned ?? waiting).has(id) === arePlanned);
    return some.length > 0 ? grouped(some, targets.labels) : [];
  }

  const idsOf = (list: readonly Silence[]) => new Set(list.map(({ id }) => id));

  async function end(group: SilenceGroup) {
    if (ending !== undefined) return;
    frozenSilences = silences;
    frozenPlanned = waiting;
    ending = { id: group.silences[0].id, done: 0 };
    const progress = ending;
    const by = visitor.name ?? loadChoice('name') ?? '';
    const { left, error } = await sendEach(
      group.silences,
      ({ id }) => endSilence(id, by),
      () => (progress.done += 1),
    );
    ending = frozenSilences = frozenPlanned = undefined;
    const ids = idsOf(left);
    endedIds = idsOf(group.silences.filter(({ id }) => !ids.has(id)));
    failure = error && {
      message: BATCH.failure(left.length, group.silences.length, error),
      ids,
    };
    if (error) return;
    confirm(SILENCES.ended(groupName(group)));
    ended();
  }
</script>

{#snippet endButton(group: SilenceGroup)}
  {const { length, 0: first } = $derived(group.silences)}
  {const [verb, message] = $derived(
    first.repeat
      ? [LIST.endSeries, LIST.endSeriesOf]
      : (frozenPlanned ?? waiting).has(first.id)
        ? [LIST.cancel, LIST.cancelOf]
        : [SILENCES.end, SILENCES.endOf],
  )}
  {#if visitor.may('operator')}
    <button
      type="button"
      class="small screen-only"
      aria-label={message(groupName(group))}
      aria-disabled={ending !== undefined}
      onclick={() => end(group)}
    >
      {ending?.id === first.id && length > 1 ? BATCH.progress(ending.done, length) : verb}
    </button>
  {/if}
{/snippet}

{#snippet more(count: number)}
  {#if count > rows}
    <button type="button" class="link" onclick={() => (rows += ROWS_AT_A_TIME)}>
      {SILENCES.more(Math.min(ROWS_AT_A_TIME, count - rows))}
    </button>
  {/if}
{/snippet}

{#snippet list(groups: readonly SilenceGroup[], isPlanned: boolean)}
  <ul class="card entries" aria-label={isPlanned ? LIST.planned : SILENCES.active}>
    {#each groups.slice(0, rows) as group (group.silences[0].id)}
      {const { id, from_ms, until_ms, repeat, maintenance, by, reason, notice } = $derived(
        group.silences.find((one) => one.maintenance) ?? group.silences[0],
      )}
      {const atMs = $derived(isPlanned ? from_ms : endOf(group))}
      {const nowMs = $derived(clock.serverNowMs)}
      {const [own, ...ownOthers] = $derived(group.silences.filter(isMeant))}
      <li data-silence={id}>
        <div>
          <p class="cluster">
            <Badge>{isPlanned ? LIST.badge : SILENCES.badge}</Badge>
            <b><bdi>{groupName(group)}</bdi></b>
            {#if maintenance}<Badge>{LIST.maintenance}</Badge>{/if}
          </p>
          <p class="soft">
            {#if !isPlanned}{SILENCES.until}{/if}
            <time datetime={format.iso(atMs)} title={format.utcTime(atMs)}>
              {isPlanned ? dayAndTime(atMs, nowMs) : moment(atMs, nowMs)}
            </time>
            {#if isPlanned}{LIST.until(moment(until_ms, from_ms))}{/if}
            · {[
              isPlanned ? LIST.begins(atMs - nowMs, until_ms - atMs) : SILENCES.left(atMs - nowMs),
              repeat && repeats(repeat, zone),
              SILENCES.by(by),
              reason,
              notice && LIST.notice(notice),
            ]
              .filter(Boolean)
              .join(' · ')}
          </p>
          {#if group.silences.length > 1}
            <details
              bind:open={
                () => unfolded === from_ms,
                (isOpen) => {
                  if (isOpen || unfolded === from_ms) unfolded = isOpen ? from_ms : undefined;
                }
              }
            >
              <summary>{SILENCES.members}</summary>
              {#if unfolded === from_ms}
                <ul class="entries">
                  {#each sortByName(group.silences, silenced).slice(0, rows) as one (one.id)}
                    <li><bdi>{silenced(one)}</bdi>{@render endButton({ silences: [one] })}</li>
                  {/each}
                </ul>
                {@render more(group.silences.length)}
              {/if}
            </details>
          {/if}
        </div>
        {#if own && group.silences.length > 1 + ownOthers.length && visitor.may('operator')}
          <button
            type="button"
            class="small screen-only"
            onclick={() => end({ silences: [own, ...ownOthers] })}
          >
            {SILENCES.endOnly(subjectName(own))}
          </button>
        {/if}
        {@render endButton(group)}
      </li>
    {/each}
  </ul>
  {@render more(groups.length)}
{/snippet}

{#if failure && failed[0]}
  {const first = $derived(failed[0])}
  <HistoryNotice
    message={failure.message}
    retry={() => void end({ silences: [first, ...failed.slice(1)] })}
  />
{/if}
{#if running.length > 0}
  {@render list(running, false)}
{:else if host === undefined && !alerts.known}
  <EmptyState {...EMPTY.notLoaded} quiet />
{:else if host === undefined && planned.length === 0}
  <EmptyState {...SILENCES.none} />
{/if}
{#if planned.length > 0}{@render list(planned, true)}{/if}

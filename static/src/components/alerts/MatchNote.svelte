<!-- This note says whose alerts a choice matches now, as the server computes it. -->
<script lang="ts">
  import { filtersOf, type Subject } from '../../lib/alerts/subjects';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import type { Matches } from '../../lib/generated';
  import { connection } from '../../lib/live/connection.svelte';
  import { failure } from '../../lib/messages/settings';
  import { PICKER } from '../../lib/messages/subjects';
  import { whileTyping } from '../../lib/thresholds/api';

  interface Props {
    subjects: readonly Subject[];
    /** Filter terms that narrow what `subjects` match. */
    terms: string;
    /** Leaves out the list of what matches. */
    onlyWarns?: boolean;
  }
  const { subjects, terms, onlyWarns = false }: Props = $props();

  /** The server takes a limited number of filters, so a long choice is asked for as a whole. */
  const MAX_SEPARATE = 32;

  const isSeparate = $derived(subjects.length <= MAX_SEPARATE);
  const filters = $derived(
    isSeparate ? subjects.flatMap((one) => filtersOf([one])) : filtersOf(subjects),
  );
  const matches = whileTyping<Matches>(
    'matches',
    () => ({ where: filters.map((filter) => `${terms} ${filter}`.trim()) }),
    () => [fleet.membership, connection.checks.revision].join(),
  );
  const unmatched = $derived(
    isSeparate ? subjects.filter((_, at) => matches.response?.unmatched.includes(at)) : [],
  );
</script>

{#if matches.problem}
  {#if !onlyWarns}<p class="soft small">{failure(matches.problem)}</p>{/if}
{:else if matches.latest?.total === 0}
  <p class="callout">{PICKER.noMatch}</p>
{:else if matches.latest}
  {#if unmatched.length > 0}<p class="callout"><bdi>{PICKER.unmatched(unmatched)}</bdi></p>{/if}
  {#if !onlyWarns}
    <p class="soft small">
      <bdi>{PICKER.matches(matches.latest)}</bdi>
      {#if subjects.some(({ kind }) => kind === 'group')}{PICKER.later}{/if}
    </p>
  {/if}
{/if}

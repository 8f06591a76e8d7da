<!-- This note says whose alerts match one of `filters` now, as the server computes it. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import type { Matches } from '../../lib/generated';
  import { connection } from '../../lib/live/connection.svelte';
  import { failure } from '../../lib/messages/settings';
  import { PICKER } from '../../lib/messages/subjects';
  import { whileTyping } from '../../lib/thresholds/api';

  interface Props {
    filters: readonly string[];
    /** Shows nothing unless nothing matches. */
    onlyWarns?: boolean;
    /** Rendered after the matches. */
    children?: Snippet;
  }
  const { filters, onlyWarns = false, children }: Props = $props();

  const matches = whileTyping<Matches>(
    'matches',
    () => ({ where: filters }),
    () => [fleet.membership, connection.checks.revision].join(),
  );
</script>

{#if matches.problem}
  {#if !onlyWarns}<p class="soft small">{failure(matches.problem)}</p>{/if}
{:else if matches.latest?.total === 0}
  <p class="callout">{PICKER.noMatch}</p>
{:else if matches.latest && !onlyWarns}
  <p class="soft small"><bdi>{PICKER.matches(matches.latest)}</bdi> {@render children?.()}</p>
{/if}

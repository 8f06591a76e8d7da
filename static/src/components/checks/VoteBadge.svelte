<!-- This badge shows the state of a check, or the result from one location (its vote). -->
<script lang="ts">
  import { isSlow, STATE_TONES, type CheckState } from '../../lib/checks/checks';
  import type { CheckDomain, CheckLocation, Vote } from '../../lib/generated';
  import { DOMAINS, SLOW, VOTE_NAMES } from '../../lib/messages/checks';
  import Badge from '../../ui/Badge.svelte';

  interface Props {
    vote: Vote | CheckState;
    /** The locations that `vote` is based on. If they are slow, the badge warns of that. */
    locations?: readonly CheckLocation[];
    domain?: CheckDomain | undefined;
    isQuiet?: boolean;
  }
  const { vote, locations = [], domain, isQuiet = false }: Props = $props();
</script>

{#if vote === 'up' && isSlow(locations)}
  <Badge tone="warning" {isQuiet}>{SLOW}</Badge>
{:else if vote === 'up' && domain?.needs_renewal}
  <Badge tone="warning">{DOMAINS.renew}</Badge>
{:else if vote === 'up' && domain && domain.expires_ms === undefined}
  <Badge tone="warning">{DOMAINS.unconfirmed}</Badge>
{:else if vote === 'up' && domain}
  <Badge tone="good">{DOMAINS.valid}</Badge>
{:else}
  <Badge tone={STATE_TONES[vote]} {isQuiet}>{VOTE_NAMES[vote]}</Badge>
{/if}

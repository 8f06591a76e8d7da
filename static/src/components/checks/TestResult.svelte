<!--
  This component shows the result of testing a check. Its live region is always rendered, so that
  screen readers announce the result.
-->
<script lang="ts">
  import type { CheckTrial } from '../../lib/generated';
  import { CHECK_TEST as MESSAGES } from '../../lib/messages/check-form';
  import { DOMAINS, runTime } from '../../lib/messages/checks';
  import VoteBadge from './VoteBadge.svelte';

  interface Props {
    result: CheckTrial | 'running' | undefined;
    /** Whether to ask if the check should be saved despite the result. */
    asks: boolean;
    /** `undefined` while the address is a stored secret, which the form cannot change. */
    useScheme: ((scheme: string) => unknown) | undefined;
  }
  const { result, asks, useScheme }: Props = $props();
</script>

<div role="status" class={{ unseen: !result }}>
  {#if result === 'running'}
    <p class="soft">{MESSAGES.running}</p>
  {:else if result}
    {const { verdict, cause, duration_us, expires_ms, other_scheme: scheme } = $derived(result)}
    <p>
      <VoteBadge vote={verdict} />
      {#if expires_ms}{DOMAINS.heading} {DOMAINS.day(expires_ms)}{:else}{runTime(
          duration_us / 1_000,
        )}{/if}
      {#if cause}· {cause}{/if}
    </p>
    {#if scheme}
      <p class="cluster">
        {MESSAGES.responds(scheme)}
        {#if useScheme}
          <button type="button" class="small" onclick={() => useScheme(scheme)}>
            {MESSAGES.use(scheme)}
          </button>
        {/if}
      </p>
    {/if}
    {#if asks}<p><b>{MESSAGES.question}</b></p>{/if}
  {/if}
</div>

<style>
  div:not(.unseen) {
    display: grid;
    flex-basis: 100%;
    gap: var(--gap-small);
    order: -1;
  }
</style>

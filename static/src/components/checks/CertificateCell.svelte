<!-- The time that the certificate at these places has left, marked when it needs renewal. -->
<script lang="ts">
  import { certificateOf } from '../../lib/checks/checks';
  import type { CheckPlace } from '../../lib/generated/CheckPlace';
  import * as words from '../../lib/words/checks';
  import LevelBadge from '../LevelBadge.svelte';

  const { places }: { places: readonly CheckPlace[] } = $props();

  const certificate = $derived(certificateOf(places));
</script>

<td class="number" class:absent={!certificate} data-label={words.HEADINGS.certificate}>
  {#if certificate?.needsRenewal}
    <span title={words.RENEW} data-renew>
      <LevelBadge level="MEDIUM" word={words.certificateLeft(certificate)} />
      <span class="unseen">{words.RENEW}</span>
    </span>
  {:else if certificate}
    {words.certificateLeft(certificate)}
  {/if}
</td>

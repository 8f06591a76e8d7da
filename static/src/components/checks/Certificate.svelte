<!--
  This component shows the time until a check's certificate expires, as seen from the given
  locations. It shows a warning when the certificate needs renewal.
-->
<script lang="ts">
  import { certificateOf } from '../../lib/checks/checks';
  import type { CheckLocation } from '../../lib/generated';
  import { certificateLeft, RENEW } from '../../lib/messages/checks';
  import Badge from '../../ui/Badge.svelte';

  const { locations }: { locations: readonly CheckLocation[] } = $props();

  const certificate = $derived(certificateOf(locations));
</script>

{#if certificate?.needsRenewal}
  <Badge tone="warning" title={RENEW} data-renew>
    {certificateLeft(certificate)}<span class="unseen">{RENEW}</span>
  </Badge>
{:else if certificate}
  {certificateLeft(certificate)}
{/if}

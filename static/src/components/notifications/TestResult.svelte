<!--
  This line shows the result of a test notification. It is always rendered, because screen readers
  announce changes only in an existing live region.
-->
<script lang="ts">
  import type { TrialResult } from '../../lib/generated';
  import { SENDING, testResult } from '../../lib/messages/notifications';

  const { result }: { result: TrialResult | 'sending' | undefined } = $props();

  const tried = $derived(result === 'sending' ? undefined : result);
</script>

<p
  role="status"
  class={['soft', { unseen: !result, sent: tried?.ok, 'form-problem': tried?.ok === false }]}
>
  {tried ? testResult(tried) : result && SENDING}
</p>

<style>
  .sent {
    font-weight: 550;
    color: var(--good);
  }
</style>

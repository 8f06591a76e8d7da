<!--
  These notices explain why a host's list of items, such as its containers, is unknown or
  incomplete. They also show the host's hint on how to get more data, such as starting the
  inspector.
-->
<script lang="ts">
  import type { HostList } from '../../lib/generated';
  import * as messages from '../../lib/messages/lists';

  /** `nowMs` is the current time by the host's clock. */
  const { hostList, nowMs }: { hostList: HostList; nowMs: number } = $props();

  const { list, unknown, unknown_omitted, timestamp_ms } = $derived(hostList);
</script>

{#if unknown !== undefined}
  <p class="callout">
    {messages.whyUnknown(unknown, nowMs - timestamp_ms, list.every_ms)}
    {#if list.error}{messages.HOST_SAYS} <q>{list.error}</q>{/if}
  </p>
{/if}
{#if unknown_omitted}
  <p class="callout">{messages.PANEL.omitted(unknown_omitted)}</p>
{:else if list.omitted}
  <p class="soft">{messages.PANEL.stoppedOmitted(list.omitted)}</p>
{/if}
{#if list.hint}<p class="soft">{list.hint}</p>{/if}

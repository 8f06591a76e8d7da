<!--
  These badges in the header name the parts of the hub that have a problem. Each links to the status
  view.
-->
<script lang="ts">
  import { alerts } from '../lib/alerts/alerts.svelte';
  import { connection } from '../lib/live/connection.svelte';
  import { LINKS, partsOf, toneOf } from '../lib/messages/status';
  import { link, route } from '../lib/route.svelte';
  import Badge from '../ui/Badge.svelte';

  const faults = $derived.by(() => {
    const parts = partsOf(connection, alerts.status);
    // The first two parts are the connections to the server and to the broker. Show only the first
    // one that is not working: while the server is unreachable, the broker's state is merely
    // unknown.
    const broken = parts.slice(0, 2).find(({ health }) => health !== 'good');
    return parts.filter((part) => part.isFaulty ?? (part === broken && connection.notice));
  });
</script>

{#if route.view !== 'status'}
  {#each faults as { id, health, text, explanation } (id)}
    <a href={link('status')} title={explanation ?? LINKS[id].explanation} data-link={id}>
      <Badge tone={toneOf(health)} data-mood={health}>{LINKS[id].name}: <span>{text}</span></Badge>
    </a>
  {/each}
{/if}

<!-- The way from a server without a broker to a hub that can add hosts. -->
<script lang="ts">
  import { NEEDS_BROKER } from '../../lib/words/machines';
  import Command from '../../ui/Command.svelte';
</script>

<p>{NEEDS_BROKER.text}</p>
<Command command={NEEDS_BROKER.start} />
<p>{NEEDS_BROKER.next}</p>
<Command command={NEEDS_BROKER.open} />

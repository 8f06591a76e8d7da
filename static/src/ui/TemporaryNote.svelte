<!-- Warns that the hub keeps no settings. It stands wherever something is about to be saved. -->
<script lang="ts">
  import { SETTINGS } from '../lib/messages/settings';
  import { visitor } from '../lib/visitor.svelte';
</script>

{#if visitor.serverLacks('lasting_settings')}<p class="callout">{SETTINGS.temporary}</p>{/if}

<!-- Warns that the hub keeps no settings. It stands wherever something is about to be saved. -->
<script lang="ts">
  import { visitor } from '../lib/visitor.svelte';
  import { SETTINGS } from '../lib/words/settings';
</script>

{#if visitor.serverLacks('lasting_settings')}<p class="callout">{SETTINGS.temporary}</p>{/if}

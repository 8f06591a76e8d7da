<!--
  This note warns that the hub stores settings only temporarily. It appears wherever the user is
  about to save something.
-->
<script lang="ts">
  import { SETTINGS } from '../lib/messages/settings';
  import { visitor } from '../lib/visitor.svelte';
</script>

{#if visitor.serverLacks('lasting_settings')}<p class="callout">{SETTINGS.temporary}</p>{/if}

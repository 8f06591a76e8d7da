<!-- The refusal of a form that no field shows, and the text for a service that runs elsewhere. -->
<script lang="ts">
  import { FORM } from '../lib/messages/settings';
  import type { Form } from '../lib/settings/form.svelte';
  import Command from './Command.svelte';

  const { form }: { form: Form } = $props();
</script>

{#if form.problem}<p class="form-problem" role="alert">{form.problem}</p>{/if}
{#if form.error?.text}
  <p class="soft">{FORM.copy}</p>
  <Command command={form.error.text} />
{/if}

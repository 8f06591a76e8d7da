<!--
  This component shows a form's error if no field shows it. If the service that owns the settings
  runs on another host, it also shows the text to copy into that service's file.
-->
<script lang="ts">
  import { FORM } from '../lib/messages/settings';
  import { PROXY } from '../lib/messages/sign-in';
  import { PROXY_SIGN_IN } from '../lib/request';
  import type { Form } from '../lib/settings/form.svelte';
  import Command from './Command.svelte';

  const { form }: { form: Form } = $props();
</script>

{#if form.problem}<p class="form-problem" role="alert">{form.problem}</p>{/if}
{#if form.error?.status === PROXY_SIGN_IN}
  <!-- A new tab, because reloading this one would lose what was entered. -->
  <p><a href="./" target="_blank">{PROXY.newTab}</a></p>
{/if}
{#if form.error?.text}
  <p class="soft">{FORM.copy}</p>
  <Command command={form.error.text} />
{/if}

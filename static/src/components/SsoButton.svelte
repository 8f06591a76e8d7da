<!--
  This button starts single sign-on at the OpenID Connect provider, and shows why the last attempt
  failed.
-->
<script lang="ts">
  import { failure } from '../lib/messages/sign-in';
  import { OR_LOCAL, SSO_FAILURES } from '../lib/messages/sso';
  import { RequestError, send } from '../lib/request';

  const { label }: { label: string } = $props();

  let problem = $state('');
  let isBusy = $state(false);

  // Remove the `sso` parameter from the URL, or a reload would show the failure again.
  $effect(() => {
    const address = new URL(location.href);
    const reason = address.searchParams.get('sso');
    if (reason === null) return;
    problem = SSO_FAILURES.get(reason) ?? '';
    address.searchParams.delete('sso');
    history.replaceState(null, '', address);
  });

  async function begin() {
    if (isBusy) return;
    isBusy = true;
    problem = '';
    try {
      const view = location.hash.slice(1);
      const { address } = await send<{ address: string }>('POST', 'session/sso', { view });
      location.assign(address);
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      problem = failure(error.status, error.serverMessage);
    } finally {
      isBusy = false;
    }
  }
</script>

<button type="button" class="primary" aria-disabled={isBusy} onclick={begin}>{label}</button>
<!-- Always rendered, because screen readers announce changes only in an existing live region. -->
<p class="form-problem" role="alert">{problem}</p>
<p class="soft">{OR_LOCAL}</p>

<style>
  button {
    width: 100%;
    overflow-wrap: anywhere;
  }

  p:not(:empty) {
    margin-top: var(--gap);
    text-align: center;
  }
</style>

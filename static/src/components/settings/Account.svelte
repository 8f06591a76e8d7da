<!--
  This settings tab lets the signed-in user change their password and set up two-factor
  authentication.
-->
<script lang="ts">
  import type { SecondFactorStatus } from '../../lib/generated';
  import { Loader } from '../../lib/loader.svelte';
  import { OWN_PASSWORD } from '../../lib/messages/accounts';
  import { failure } from '../../lib/messages/settings';
  import { send } from '../../lib/request';
  import { Form, validationError } from '../../lib/settings/form.svelte';
  import { provideForm } from '../../lib/settings/form-context';
  import { confirm } from '../../lib/settings/saved';
  import { visitor } from '../../lib/visitor.svelte';
  import Field from '../../ui/Field.svelte';
  import FormFooter from '../../ui/FormFooter.svelte';
  import SectionHead from './SectionHead.svelte';
  import TwoFactor from './TwoFactor.svelte';

  const form = provideForm(new Form());
  const status = new Loader<SecondFactorStatus>(() => 'second-factor', { minReloadMs: 0 });
  let old = $state('');
  let password = $state('');
  let repeated = $state('');

  async function submit(event: SubmitEvent) {
    event.preventDefault();
    await form.run(async () => {
      if (password !== repeated) throw validationError(['repeated'], OWN_PASSWORD.differs);
      await send('PUT', 'account/password', { old_password: old, password });
      [old, password, repeated] = ['', '', ''];
      confirm(OWN_PASSWORD.changed);
    });
  }
</script>

<SectionHead heading={OWN_PASSWORD.heading} />
{#if status.response?.is_available}
  <form class="form card" aria-label={OWN_PASSWORD.heading} onsubmit={submit}>
    <!-- Tells a password manager whose password this is. -->
    <input hidden readonly autocomplete="username" value={visitor.name} />
    <Field
      label={OWN_PASSWORD.old}
      path={['old_password']}
      type="password"
      autocomplete="current-password"
      required
      bind:value={old}
    />
    <Field
      label={OWN_PASSWORD.new}
      path={['password']}
      hint={OWN_PASSWORD.hint}
      type="password"
      autocomplete="new-password"
      required
      bind:value={password}
    />
    <Field
      label={OWN_PASSWORD.repeated}
      path={['repeated']}
      type="password"
      autocomplete="new-password"
      required
      bind:value={repeated}
    />
    <!-- The current password does not count, because a browser may fill it in by itself. -->
    <FormFooter {form} hasChanges={() => password + repeated !== ''}>
      <button type="submit" class="primary" aria-disabled={form.isBusy}>
        {OWN_PASSWORD.submit}
      </button>
    </FormFooter>
  </form>
  <TwoFactor
    status={status.response}
    changed={() => {
      status.reload();
    }}
  />
{:else if status.response}
  <p class="soft">{OWN_PASSWORD.elsewhere}</p>
{/if}
{#if status.problem}<p class="form-problem" role="alert">{failure(status.problem)}</p>{/if}

<style>
  form {
    max-width: 26rem;
  }
</style>

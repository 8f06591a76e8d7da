<!--
  This dialog performs one action on an account: it sets the password, resets two-factor
  authentication, or removes the account.
-->
<script lang="ts">
  import type { Person } from '../../../lib/generated';
  import { CONFIRM, ROW } from '../../../lib/messages/accounts';
  import type { AccountAction, Accounts } from '../../../lib/settings/accounts.svelte';
  import { visitor } from '../../../lib/visitor.svelte';
  import Dialog from '../../../ui/Dialog.svelte';
  import Field from '../../../ui/Field.svelte';

  interface Props {
    account: Person;
    action: AccountAction;
    accounts: Accounts;
    closed: () => void;
  }
  const { account, action, accounts, closed }: Props = $props();

  const { name, kind } = $derived(account);
  const made = $derived(accounts.madeBy(name));
  let password = $state('');
  let keepsMade = $state(false);
</script>

{#if action === 'password'}
  <Dialog
    heading={CONFIRM.password(name)}
    submit={() => accounts.change(name, 'PUT', '/password', { password })}
    {closed}
  >
    <Field
      label={CONFIRM.newPassword}
      path={['password']}
      hint={CONFIRM.passwordHint(name)}
      type="password"
      autocomplete="new-password"
      required
      bind:value={password}
    />
  </Dialog>
{:else if action === 'reset'}
  <Dialog
    heading={CONFIRM.reset(name)}
    submit={() => accounts.change(name, 'DELETE', '/second-factor')}
    submitLabel={ROW.reset}
    isDangerous
    {closed}
  >
    <p>{CONFIRM.resetText(name)}</p>
  </Dialog>
{:else}
  <Dialog
    heading={CONFIRM.remove(account)}
    submit={() => accounts.change(name, 'DELETE', keepsMade ? '?keep_tokens=true' : '')}
    submitLabel={kind === 'link' || kind === 'token' ? ROW.revoke : ROW.remove}
    isDangerous
    {closed}
  >
    <p>{CONFIRM.removeText[kind]}</p>
    {#if made.length > 0}
      <p>{CONFIRM.made(name, made)}</p>
      {#if name !== visitor.name}
        <label class="form-choice">
          <input type="checkbox" bind:checked={keepsMade} />
          {CONFIRM.keep}
        </label>
      {/if}
    {/if}
  </Dialog>
{/if}

<!--
  This row shows a user, an access link or an API token, with the actions that an admin can take.
-->
<script lang="ts">
  import { clock } from '../../../lib/clock.svelte';
  import type { Person } from '../../../lib/generated';
  import { facts, ROLE_NAMES, ROW } from '../../../lib/messages/accounts';
  import type { AccountAction, Accounts } from '../../../lib/settings/accounts.svelte';
  import { Form } from '../../../lib/settings/form.svelte';
  import { visitor } from '../../../lib/visitor.svelte';
  import FormProblem from '../../../ui/FormProblem.svelte';
  import Menu from '../../../ui/Menu.svelte';

  interface Props {
    account: Person;
    accounts: Accounts;
    open: (action: AccountAction) => Promise<void>;
  }
  const { account, accounts, open }: Props = $props();

  const id = $props.id();
  const form = new Form();
  const { name, kind } = $derived(account);
  const isCurrentUser = $derived(name === visitor.name);
  /**
   * The selected role. It is saved by a button and not on each change, because the arrow keys
   * select every role on the way to the wanted one.
   */
  let role = $derived(account.role);
  let select: HTMLSelectElement | undefined = $state();

  async function saveRole() {
    await form.run(() => accounts.change(name, 'PUT', '/role', { role }));
    role = account.role;
    select?.focus();
  }

  const signOut = () => form.run(() => accounts.change(name, 'DELETE', '/sessions'));
</script>

{#snippet button(label: string, onclick: () => unknown, classes = 'small')}
  <button type="button" class={classes} aria-describedby={id} {onclick}>{label}</button>
{/snippet}

<li data-account={name}>
  <div>
    <strong {id}><bdi>{name}</bdi></strong>
    <p class="soft">{facts(account, isCurrentUser, clock.serverNowMs)}</p>
    <FormProblem {form} />
  </div>
  {#if accounts.isLocked}
    {#if kind === 'user'}{ROLE_NAMES[account.role]}{/if}
  {:else if kind === 'link' || kind === 'token'}
    {@render button(ROW.revoke, () => open('remove'))}
  {:else}
    <div class="cluster">
      {#if kind === 'user'}
        <select aria-label={ROW.roleOf(name)} bind:value={role} bind:this={select}>
          {#each Object.entries(ROLE_NAMES) as [value, label] (value)}
            <option {value}>{label}</option>
          {/each}
        </select>
        {#if role !== account.role}{@render button(ROW.saveRole, saveRole, 'primary')}{/if}
      {/if}
      <Menu label={ROW.menu(name)}>
        {#if !isCurrentUser}
          {#if kind === 'user'}{@render button(ROW.password, () => open('password'))}{/if}
          {#if account.has_second_factor}{@render button(ROW.reset, () => open('reset'))}{/if}
          {#if account.browsers > 0}{@render button(ROW.signOut, signOut)}{/if}
        {/if}
        {@render button(ROW.remove, () => open('remove'), 'danger')}
      </Menu>
    </div>
  {/if}
</li>

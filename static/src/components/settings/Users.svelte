<!--
  This settings tab lists users, access links and API tokens. On a hub without users, it shows the
  form that creates the first admin.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { Person } from '../../lib/generated';
  import { manualLink } from '../../lib/manual/link';
  import { GROUPS } from '../../lib/messages/accounts';
  import { SETTINGS } from '../../lib/messages/settings';
  import { openDialog } from '../../lib/open-dialog';
  import { route } from '../../lib/route.svelte';
  import { Accounts, type AccountAction } from '../../lib/settings/accounts.svelte';
  import { visitor } from '../../lib/visitor.svelte';
  import AccountDialog from './accounts/AccountDialog.svelte';
  import AccountRow from './accounts/AccountRow.svelte';
  import NewAccount from './accounts/NewAccount.svelte';
  import FirstAdmin from './FirstAdmin.svelte';
  import SectionHead from './SectionHead.svelte';

  type Kind = keyof typeof GROUPS;

  const accounts = new Accounts();
  const adders: Partial<Record<Kind, HTMLButtonElement | null>> = $state({});
  const wantsNewUser = $derived(
    route.query.show === 'new' && accounts.all !== undefined && !accounts.isLocked,
  );

  const groupOf = ({ kind }: Person): Kind => (kind === 'sso' ? 'user' : kind);

  /** Focuses the add button if the button that opened a dialog was removed with its account. */
  function keepFocus(kind: Kind) {
    if (!document.activeElement?.closest('main')) adders[kind]?.focus();
  }

  async function add(kind: Kind) {
    await openDialog(NewAccount, { kind, accounts });
    if (wantsNewUser) route.change({ show: undefined }, 'replace');
    keepFocus(kind);
  }

  async function act(account: Person, action: AccountAction) {
    await openDialog(AccountDialog, { account, action, accounts });
    keepFocus(groupOf(account));
  }

  $effect(() => {
    if (!visitor.isOpen) void accounts.load();
  });

  $effect(() => {
    if (wantsNewUser) untrack(() => void add('user'));
  });
</script>

{#if visitor.isOpen}
  <FirstAdmin />
{:else}
  {#if accounts.problem}<p class="form-problem" role="alert">{accounts.problem}</p>{/if}
  {#if accounts.isLocked}<p class="callout">{SETTINGS.locked}</p>{/if}
  {#if accounts.all}
    {#each Object.keys(GROUPS) as Kind[] as kind (kind)}
      {const { heading, add: text, help } = $derived(GROUPS[kind])}
      <SectionHead {heading} {help} manual={kind === 'user' ? manualLink('users') : undefined}>
        {#if !accounts.isLocked}
          <button
            type="button"
            class={{ primary: kind === 'user' }}
            bind:this={adders[kind]}
            onclick={() => add(kind)}
          >
            {text}
          </button>
        {/if}
      </SectionHead>
      <ul class="card entries" aria-label={heading}>
        {#each accounts.all.filter((one) => groupOf(one) === kind) as account (account.name)}
          <AccountRow {account} {accounts} open={(action: AccountAction) => act(account, action)} />
        {/each}
      </ul>
    {/each}
  {:else if !accounts.problem}
    <p class="soft">{SETTINGS.loading}</p>
  {/if}
{/if}

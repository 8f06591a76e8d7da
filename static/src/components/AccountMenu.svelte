<!-- The account menu in the header shows who is signed in, and has the buttons to sign out. -->
<script lang="ts">
  import { ACCOUNT, ROLE_DESCRIPTIONS } from '../lib/messages/sign-in';
  import { visitor } from '../lib/visitor.svelte';
  import Icon from '../ui/Icon.svelte';
  import Menu from '../ui/Menu.svelte';

  const { name, role } = $derived(visitor);
  let problem = $state('');
</script>

{#snippet signOut(text: string, isEverywhere: boolean)}
  <button
    type="button"
    onclick={async (event) => {
      // Keep the menu open, so that it can show an error if signing out fails.
      event.stopPropagation();
      problem = await visitor.signOut(isEverywhere);
    }}
  >
    {text}
  </button>
{/snippet}

{#if visitor.isSignedIn && name !== undefined && role !== undefined}
  <Menu label={ACCOUNT.label(name)}>
    {#snippet button()}<Icon name="user" /><span>{name}</span>{/snippet}
    <p class="soft"><b>{ACCOUNT.label(name)}</b><br /><small>{ROLE_DESCRIPTIONS[role]}</small></p>
    {#if visitor.canSignOut}{@render signOut(ACCOUNT.signOut, false)}{/if}
    {#if visitor.canSignOutEverywhere}{@render signOut(ACCOUNT.everywhere, true)}{/if}
    {#if problem}<p class="form-problem" role="alert">{problem}</p>{/if}
  </Menu>
{/if}

<style>
  span {
    max-width: 7rem;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  @media (width <= 60rem) {
    span {
      display: none;
    }
  }
</style>

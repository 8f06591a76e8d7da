<!-- The first screen while there is one machine: its page, and how to add another. -->
<script lang="ts">
  import AddHost from '../components/AddHost.svelte';
  import HostPage from '../components/host/HostPage.svelte';
  import { connection } from '../lib/connection.svelte';
  import { firstScreen } from '../lib/first-screen.svelte';
  import { fleet } from '../lib/fleet.svelte';
  import { visitor } from '../lib/visitor.svelte';
  import { ADD_HOST, ADD_HOST_WITHOUT_HUB, moreHosts } from '../lib/words/page';

  const { hold } = firstScreen;
  const host = $derived(firstScreen.host);
  const command = $derived(connection.addHostCommand);
  let isAdding = $state(false);
</script>

<svelte:document onpointermove={hold} onpointerdown={hold} onkeydown={hold} onwheel={hold} />

{#snippet actions()}
  <div>
    <span role="status">
      {#if fleet.total > 1}<a href={firstScreen.link('table')}>{moreHosts(fleet.total)}</a>{/if}
    </span>
    {#if visitor.seesAddHostCommand}
      <button type="button" class="primary" onclick={() => (isAdding = true)}>
        {ADD_HOST.heading}
      </button>
    {/if}
  </div>
{/snippet}

{#key host}
  {#if host !== undefined}<HostPage {host} isAlone {actions} />{/if}
{/key}
{#if isAdding}
  <AddHost
    {...command === '' ? ADD_HOST_WITHOUT_HUB : { command }}
    closed={() => (isAdding = false)}
  />
{/if}

<style>
  div {
    display: flex;
    align-items: center;
    font-size: 0.88rem;
  }

  a {
    margin-right: 1rem;
    font-weight: 600;
    color: var(--accent);
  }
</style>

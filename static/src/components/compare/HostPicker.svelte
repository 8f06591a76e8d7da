<!-- This field adds hosts to the comparison, by their names or by a label. -->
<script lang="ts">
  import { labelled, readHosts, suggestions } from '../../lib/compare/hosts';
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import { MAX_PICKED } from '../../lib/fleet/picked';
  import { ADD } from '../../lib/messages/compare';
  import { route } from '../../lib/route.svelte';
  import { focusNewView } from '../../lib/view-focus';

  const { hosts }: { hosts: readonly string[] } = $props();

  let typed = $state('');
  let problem = $state('');

  const suggested = $derived(fleet.membership > 0 ? suggestions(typed, hosts, fleet.store) : []);

  function add(event: SubmitEvent) {
    event.preventDefault();
    const { label, names } = readHosts(typed, fleet.store);
    const added = label === undefined ? names : labelled(label, fleet.store);
    const all = [...new Set([...hosts, ...added])];
    const unknown =
      added.length === 0 ? label : added.find((host) => fleet.indexOf(host) === undefined);
    // If only a label is given, store the label in the URL instead of its hosts. The chart then
    // follows when hosts gain or lose the label.
    const isOnlyLabel = label !== undefined && hosts.length === 0;
    if (unknown !== undefined) problem = ADD.unknown(unknown);
    else if (all.length > MAX_PICKED && !isOnlyLabel) problem = ADD.full(MAX_PICKED);
    else if (added.length > 0) {
      route.change(
        isOnlyLabel ? { label, hosts: undefined } : { label: undefined, hosts: all.join() },
      );
      typed = problem = '';
    }
  }
</script>

<form class="cluster screen-only" onsubmit={add}>
  <input
    aria-label={ADD.label}
    list="suggested-hosts"
    placeholder={ADD.example}
    autocomplete="off"
    autocapitalize="off"
    spellcheck="false"
    bind:value={typed}
    oninput={() => (problem = '')}
    {@attach (input: HTMLElement) => {
      if (hosts.length === 0) void focusNewView(input);
    }}
  />
  <button>{ADD.button}</button>
  <datalist id="suggested-hosts">
    {#each suggested as value (value)}<option {value}>{hostTitle(value)}</option>{/each}
  </datalist>
  {#if problem}<p class="form-problem" role="alert">{problem}</p>{/if}
</form>

<style>
  form {
    flex: 0 1 26rem;
  }

  input {
    flex: 1 1 10rem;
  }

  p {
    flex-basis: 100%;
  }
</style>

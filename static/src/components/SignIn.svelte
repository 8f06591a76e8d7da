<!-- The form to sign in. -->
<script lang="ts">
  import { connection } from '../lib/connection.svelte';
  import { focusNewView } from '../lib/view-focus';
  import { visitor } from '../lib/visitor.svelte';
  import * as words from '../lib/words/login';
  import EmptyState from './EmptyState.svelte';

  const id = $props.id();

  let name = $state('');
  let password = $state('');
  let isBusy = $state(false);
  let field: HTMLInputElement | undefined = $state();

  function focusFirst(input: HTMLInputElement) {
    void focusNewView(input);
  }

  async function submit(event: SubmitEvent) {
    event.preventDefault();
    if (isBusy) return;
    isBusy = true;
    const isSignedIn = await visitor.signIn(name.trim(), password);
    isBusy = false;
    if (isSignedIn) {
      connection.retryNow();
    } else {
      password = '';
      field?.focus();
    }
  }
</script>

{#if visitor.needsHttps}
  <EmptyState {...words.NEEDS_HTTPS} />
{:else if visitor.hasNoUsers}
  {#await import('./settings/FirstAdmin.svelte') then { default: FirstAdmin }}
    <FirstAdmin isAlone />
  {:catch}
    <EmptyState {...words.NO_USERS} />
  {/await}
{:else}
  <form aria-labelledby="{id}-heading" onsubmit={submit}>
    <h2 id="{id}-heading">{words.SIGN_IN.heading}</h2>
    <label>
      {words.SIGN_IN.name}
      <input
        name="username"
        autocomplete="username"
        autocapitalize="off"
        spellcheck="false"
        required
        bind:value={name}
        {@attach focusFirst}
      />
    </label>
    <label>
      {words.SIGN_IN.password}
      <input
        type="password"
        name="password"
        autocomplete="current-password"
        required
        aria-describedby="{id}-problem"
        bind:this={field}
        bind:value={password}
      />
    </label>
    <!-- Always present, or screen readers would miss it. -->
    <p id="{id}-problem" role="alert">{visitor.problem}</p>
    <button type="submit" class="primary" aria-disabled={isBusy}>{words.SIGN_IN.submit}</button>
  </form>
{/if}

<style>
  form {
    display: grid;
    gap: 0.9rem;
    width: min(22rem, 100%);
    margin: clamp(1.5rem, 10vh, 6rem) auto 0;
    padding: 1.4rem 1.5rem 1.6rem;
    background: var(--surface);
    border: 1px solid var(--line);
    border-radius: var(--radius);
  }

  h2 {
    margin: 0;
    font-size: 1.3rem;
    font-weight: 650;
  }

  label {
    display: grid;
    gap: 0.25rem;
    font-size: 0.9rem;
    font-weight: 550;
  }

  input {
    width: 100%;
    height: 2.5rem;
    padding: 0 0.6rem;
    background: var(--surface);
    border: 1px solid var(--control);
    border-radius: 8px;
  }

  p {
    margin: 0;
    font-size: 0.9rem;
    font-weight: 550;
    color: var(--high);
  }

  /* Without its gap. */
  p:empty {
    margin-top: -0.9rem;
  }
</style>

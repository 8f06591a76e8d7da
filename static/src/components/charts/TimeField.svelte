<!--
  The field "What ran at" moves the charts to the time that the user types, and pins that moment.
-->
<script lang="ts">
  import type { Navigation } from '../../lib/charts/navigation.svelte';
  import { TIME_FIELD as messages } from '../../lib/messages/host-page';
  import { unreadableTime } from '../../lib/messages/times';
  import { fromTyped } from '../../lib/typed-time';

  const { navigation, done }: { navigation: Navigation; done: () => void } = $props();

  const id = $props.id();
  let input: HTMLInputElement;
  let text = $state('');
  let problem = $state('');

  export function focus() {
    input.focus();
  }

  function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    const { nowMs } = navigation;
    const atMs = fromTyped(text, nowMs);
    if (atMs === null || atMs > nowMs) {
      problem = atMs === null ? unreadableTime(text) : messages.future(text);
      input.select();
      return;
    }
    navigation.goTo(atMs);
    done();
  }
</script>

<form class="form-field" {onsubmit}>
  <label for={id}>{messages.label}</label>
  <div class="cluster">
    <input
      {id}
      placeholder={messages.example}
      autocomplete="off"
      enterkeyhint="go"
      aria-invalid={problem !== ''}
      bind:this={input}
      bind:value={text}
      oninput={() => (problem = '')}
    />
    <button type="submit">{messages.go}</button>
  </div>
  {#if problem}<p class="form-problem" role="alert">{problem}</p>{/if}
</form>

<style>
  form {
    width: 18.5rem;
  }

  input {
    flex: 1 1 0;
  }
</style>

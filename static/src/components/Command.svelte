<!-- A command for a terminal, with a button that copies it. A click selects the whole command. -->
<script lang="ts">
  import { COPY_WORDS } from '../lib/words/page';

  const { command }: { command: string } = $props();

  let copied: string | undefined = $state();

  async function copy(line: string) {
    try {
      await navigator.clipboard.writeText(line);
      copied = line;
    } catch {
      // The browser refused; the command can still be selected.
    }
  }
</script>

<div>
  <code>{command}</code>
  <!-- Browsers allow the clipboard only over https, or from this machine. -->
  {#if window.isSecureContext}
    <button type="button" onclick={() => copy(command)}
      >{copied === command ? COPY_WORDS.copied : COPY_WORDS.copy}</button
    >
  {/if}
</div>

<style>
  div {
    display: flex;
    align-items: center;
    gap: 0.75rem;
    padding: 0.6rem 0.6rem 0.6rem 1rem;
    text-align: left;
    background: var(--surface);
    border: 1px solid var(--line);
    border-radius: var(--radius);
  }

  code {
    flex: 1;
    font-size: 0.84rem;
    white-space: pre-line;
    overflow-wrap: anywhere;
    -webkit-user-select: all;
    user-select: all;
  }

  button {
    padding: 0.35rem 0.8rem;
    font-size: 0.85rem;
    font-weight: 600;
    background: none;
    border: 1px solid var(--control);
    border-radius: 7px;
  }
</style>

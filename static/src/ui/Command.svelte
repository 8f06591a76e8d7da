<!--
  This box shows a terminal command with a button that copies it. A click on the command selects all
  of it.
-->
<script lang="ts">
  import { copyText } from '../lib/clipboard';
  import { COPY_LABELS } from '../lib/messages/app';

  const { command }: { command: string } = $props();

  let copied: string | undefined = $state();
  let code: HTMLElement;

  async function copy(text: string) {
    if (await copyText(text)) copied = text;
    else getSelection()?.selectAllChildren(code);
  }
</script>

<div class="card">
  <code bind:this={code}>{command}</code>
  <button type="button" onclick={() => copy(command)}>
    {copied === command ? COPY_LABELS.copied : COPY_LABELS.copy}
  </button>
</div>

<style>
  div {
    display: flex;
    gap: var(--gap);
    align-items: center;
    padding-right: var(--gap);
    text-align: left;
    background: var(--surface-raised);
  }

  code {
    flex: 1;
    font-size: var(--text-small);
    white-space: pre-line;
    -webkit-user-select: all;
    user-select: all;
  }
</style>

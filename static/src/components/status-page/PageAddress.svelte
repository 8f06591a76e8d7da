<!-- This shows where a status page is. An admin can replace the link of a private page. -->
<script lang="ts">
  import { STATUS_PAGE as MESSAGES } from '../../lib/messages/status-page';
  import { randomHex } from '../../lib/settings/values';
  import type { Page } from '../../lib/status-page/pages';
  import Command from '../../ui/Command.svelte';
  import Dialog from '../../ui/Dialog.svelte';

  const { page, mayChange }: { page: Page; mayChange: boolean } = $props();

  let isReplacing = $state(false);
  const urls = $derived(page.url ? [...page.domainUrls, page.url] : []);
  const action = $derived(page.url ? MESSAGES.replaceLink : MESSAGES.createLink);
  // The page is then off for a reason that a warning names, and that another link would not remove.
  const hasUnusedLink = $derived(!page.url && page.text('secret') !== undefined);
</script>

{#if hasUnusedLink}
  <p class="soft">{MESSAGES.closed}</p>
{:else if page.isPrivate}
  <p class="soft">{page.url ? MESSAGES.private : MESSAGES.noLink}</p>
  {#each urls as url, index (index)}<Command command={url} />{/each}
  <div class="cluster">
    {#if page.url}<a class="button" href={page.url} target="_blank" rel="noreferrer">
        {MESSAGES.open}
      </a>{/if}
    {#if mayChange}<button type="button" onclick={() => (isReplacing = true)}>
        {action}…
      </button>{/if}
  </div>
{:else}
  <p class="soft">
    {MESSAGES.on}
    {#each urls as url, index (index)}{index > 0 ? ', ' : ''}<a
        href={url}
        target="_blank"
        rel="noreferrer"
      >
        {url}
      </a>{/each}
  </p>
{/if}
{#if isReplacing}
  <Dialog
    heading={action}
    submitLabel={action}
    submit={() => page.change([{ path: ['secret'], value: randomHex() }])}
    closed={() => (isReplacing = false)}
  >
    <p>{page.url ? MESSAGES.replaceHelp : MESSAGES.noLink}</p>
  </Dialog>
{/if}

<style>
  p {
    overflow-wrap: anywhere;
  }
</style>

<!-- This button copies the Markdown for the badge of a status page's entry. -->
<script lang="ts">
  import { copyText } from '../../lib/clipboard';
  import { BADGE } from '../../lib/messages/status-page';
  import { confirm } from '../../lib/settings/saved';
  import type { Page } from '../../lib/status-page/pages';

  const { page, name }: { page: Page; name: string } = $props();

  const url = $derived(page.url && (page.domainUrls[0] ?? page.url));
  const path = $derived(page.address?.badges[name]);

  async function copy(pageUrl: string, badgePath: string) {
    const title = name.replace(/[[\]\\]/g, '\\$&');
    const markdown = `[![${title}](${new URL(badgePath, pageUrl).href})](${pageUrl})`;
    const done = page.isPrivate ? BADGE.copiedSecret : BADGE.copied;
    confirm((await copyText(markdown)) ? done : BADGE.refused);
  }
</script>

{#if url && path}
  <button
    type="button"
    class="small"
    aria-label="{BADGE.copy}: {name}"
    onclick={() => copy(url, path)}
  >
    {BADGE.copy}
  </button>
{/if}

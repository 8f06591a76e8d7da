<!-- This list links to the settings of each status page, to the page itself and to its report. -->
<script lang="ts">
  import { PAGES, STATUS_PAGE } from '../../lib/messages/status-page';
  import { link } from '../../lib/route.svelte';
  import type { Page } from '../../lib/status-page/pages';
  import Badge from '../../ui/Badge.svelte';

  const { pages }: { pages: readonly Page[] } = $props();

  const LINKS = [
    [STATUS_PAGE.open, ''],
    [PAGES.report, 'report.html'],
  ] as const;
</script>

<ul class="card entries">
  {#each pages as { name, title, url, domains, isPrivate } (name)}
    <li>
      <div>
        <a href={link('settings', { tab: 'status', item: name })}><b><bdi>{title}</bdi></b></a>
        {#if isPrivate}<Badge>{PAGES.private}</Badge>{/if}
        {#if !url}<Badge>{PAGES.off}</Badge>{/if}
        <p class="soft small">{domains.join(', ')}</p>
      </div>
      {#if url}
        <div class="cluster">
          {#each LINKS as [text, path] (path)}
            <a
              class="button small"
              href={url + path}
              target="_blank"
              rel="noreferrer"
              aria-label={PAGES.of(text, title)}
            >
              {text}
            </a>
          {/each}
        </div>
      {/if}
    </li>
  {/each}
</ul>

<!--
  The "More" menu in the header links to the views that are not in the main navigation, and switches
  the theme.
-->
<script lang="ts">
  import { firstScreen } from '../lib/first-screen.svelte';
  import { fleet } from '../lib/fleet/fleet.svelte';
  import * as format from '../lib/format';
  import type { KindLink } from '../lib/lists/kinds.svelte';
  import { MORE, NAVIGATION, THEME_LABELS } from '../lib/messages/app';
  import { link, route, type View } from '../lib/route.svelte';
  import { theme } from '../lib/theme.svelte';
  import { visitor } from '../lib/visitor.svelte';
  import Badge from '../ui/Badge.svelte';
  import Icon from '../ui/Icon.svelte';
  import Menu from '../ui/Menu.svelte';

  /** `kinds` has a link for each further kind of item in the fleet, such as services or drives. */
  const { kinds }: { kinds: readonly KindLink[] } = $props();
</script>

{#snippet entry(view: View & keyof typeof MORE.views, href = link(view))}
  {@const isCurrent = route.view === view && firstScreen.host === undefined}
  <a {href} aria-current={isCurrent ? 'page' : undefined}>{MORE.views[view]}</a>
{/snippet}

<!-- Recreating the menu on a view change drops its focus, so that the new view can take it. -->
{#key route.view}
  <Menu label={MORE.label}>
    {#snippet button()}{MORE.button}<Icon name="down" />{/snippet}
    {#if !visitor.mustSignIn}
      {#each kinds as { kind, title, href, failed } (kind)}
        <a {href}>
          {title}
          {#if failed > 0}<Badge tone="bad" isCount
              >{format.count(failed)} {NAVIGATION.problems.container}</Badge
            >{/if}
        </a>
      {/each}
      {#if kinds.length > 0}<hr />{/if}
      <!--
        With a single host, "Hosts" opens that host's page, which has no switch between table and
        map. So the menu links to both.
      -->
      {#if fleet.total === 1}
        {@render entry('table', firstScreen.link('table'))}
        {@render entry('map')}
      {/if}
      {@render entry('compare')}
      {@render entry('wall', link('wall', { q: route.fleetQuery.q ?? '' }))}
      <hr />
      {@render entry('status')}
      {@render entry('manual')}
    {/if}
    <button
      type="button"
      onclick={() => {
        theme.toggle();
      }}>{THEME_LABELS[theme.current === 'dark' ? 'light' : 'dark']}</button
    >
  </Menu>
{/key}

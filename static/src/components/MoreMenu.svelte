<!--
  The "More" menu in the header links to the views that are not in the main navigation, and switches
  the theme.
-->
<script lang="ts">
  import { firstScreen } from '../lib/first-screen.svelte';
  import { fleet } from '../lib/fleet/fleet.svelte';
  import type { KindLink } from '../lib/lists/kinds.svelte';
  import { MORE, THEME_LABELS } from '../lib/messages/app';
  import { link, route, type View } from '../lib/route.svelte';
  import { theme } from '../lib/theme.svelte';
  import { visitor } from '../lib/visitor.svelte';
  import Icon from '../ui/Icon.svelte';
  import Menu from '../ui/Menu.svelte';

  /**
   * `kinds` has a link for each kind of item that hosts report, such as services or drives.
   * Containers are not among them, because they are in the main navigation.
   */
  const { kinds }: { kinds: readonly KindLink[] } = $props();
</script>

{#snippet entry(view: View & keyof typeof MORE.views, href = link(view))}
  {const isCurrent = $derived(route.view === view && firstScreen.host === undefined)}
  <a {href} aria-current={isCurrent ? 'page' : undefined}>{MORE.views[view]}</a>
{/snippet}

<!--
  `{#key}` recreates the menu when another view opens, so that the menu's button loses the focus.
  The new view takes the focus only if no element has it (see `focusNewView`).
-->
{#key route.view}
  <Menu label={MORE.label}>
    {#snippet button()}{MORE.button}<Icon name="down" />{/snippet}
    {#if !visitor.mustSignIn}
      {#each kinds as { kind, title, href } (kind)}<a {href}>{title}</a>{/each}
      {#if kinds.length > 0}<hr />{/if}
      <!--
        The table and the map are normally reached through "Hosts" in the main navigation. With a
        single host, that link opens the host's page instead, so this menu links to both views.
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
      }}
    >
      {THEME_LABELS[theme.current === 'dark' ? 'light' : 'dark']}
    </button>
  </Menu>
{/key}

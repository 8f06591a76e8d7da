<!-- The views outside the main navigation, and the theme. -->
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

  /** Services, drives and the other kinds that the fleet has. */
  const { kinds }: { kinds: readonly KindLink[] } = $props();
</script>

{#snippet entry(view: View & keyof typeof MORE.views, href = link(view))}
  {@const isCurrent = route.view === view && firstScreen.host === undefined}
  <a {href} aria-current={isCurrent ? 'page' : undefined}>{MORE.views[view]}</a>
{/snippet}

<!-- A new view replaces the menu, and so takes over its focus. -->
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
      <!-- "Hosts" leads to the page of the only host, which has no switch between table and map. -->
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

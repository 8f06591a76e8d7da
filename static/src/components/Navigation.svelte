<!--
  The main navigation links to the dashboard's sections, and shows the number of problems in each.
  On a phone it is a bar at the bottom of the screen.
-->
<script lang="ts">
  import { alerts } from '../lib/alerts/alerts.svelte';
  import { firstScreen } from '../lib/first-screen.svelte';
  import { fleet } from '../lib/fleet/fleet.svelte';
  import * as format from '../lib/format';
  import type { KindLink } from '../lib/lists/kinds.svelte';
  import { connection } from '../lib/live/connection.svelte';
  import { NAVIGATION } from '../lib/messages/app';
  import { link, route, type View } from '../lib/route.svelte';
  import Badge from '../ui/Badge.svelte';
  import Icon from '../ui/Icon.svelte';

  const { kinds }: { kinds: readonly KindLink[] } = $props();

  /** Each section's name is also the name of its icon. */
  const SECTIONS = ['host', 'container', 'check', 'alert', 'settings'] as const;
  type Section = (typeof SECTIONS)[number];

  /**
   * A kind of item, such as services, gets an extra link while it has failures or is being shown.
   * This is the maximum number of such links.
   */
  const MAX_OTHERS = 3;

  const SECTION_OF: Readonly<Partial<Record<View, Section>>> = {
    table: 'host',
    map: 'host',
    host: 'host',
    compare: 'host',
    items: 'container',
    checks: 'check',
    check: 'check',
    alerts: 'alert',
    alert: 'alert',
    settings: 'settings',
  };

  const shownKind = $derived(route.view === 'items' ? route.query.kind : undefined);
  const current = $derived(
    (shownKind ?? 'container') === 'container' ? SECTION_OF[route.view] : undefined,
  );
  const containers = $derived(kinds.find(({ kind }) => kind === 'container'));
  const others = $derived(
    kinds.filter((one) => one !== containers && (one.failed > 0 || one.kind === shownKind)),
  );

  const hostsView = $derived(route.fleetView === 'map' ? 'map' : 'table');
  /** The links to hosts and to alerts keep the current search. */
  const links = $derived({
    host: fleet.total === 1 ? link('table') : firstScreen.link(hostsView),
    container: link('items', { kind: 'container' }),
    check: link('checks'),
    alert: firstScreen.link('alerts'),
    settings: link('settings'),
  });
  const problems = $derived({
    host: fleet.counts.OFFLINE + fleet.counts.HIGH,
    container: containers?.failed ?? 0,
    check: connection.checks.down,
    alert: alerts.urgentCount,
    settings: 0,
  });
</script>

{#snippet badge(number: number, section: Section)}
  {#if number > 0}
    {@const count = format.count(number)}
    {@const meaning = `${count} ${NAVIGATION.problems[section]}`}
    <span class="count" title={meaning}>
      <Badge tone="bad" isCount aria-hidden="true">{count}</Badge>
      <span class="unseen">{meaning}</span>
    </span>
  {/if}
{/snippet}

<nav aria-label={NAVIGATION.label}>
  {#each SECTIONS as section (section)}
    <a
      href={links[section]}
      data-to={section}
      aria-current={current === section ? 'page' : undefined}
    >
      <Icon name={section} />
      {NAVIGATION.sections[section]}
      {@render badge(problems[section], section)}
    </a>
  {/each}
  <div class="others">
    {#each others.slice(0, MAX_OTHERS) as { kind, title, href, failed } (kind)}
      <a {href} aria-current={kind === shownKind ? 'page' : undefined}>
        {title}
        {@render badge(failed, 'container')}
      </a>
    {/each}
  </div>
</nav>

<style>
  nav {
    display: flex;
    flex: auto;
    align-self: stretch;
  }

  /*
   * The extra links use only spare space. A link that does not fit wraps onto a hidden line, but is
   * still in the "More" menu.
   */
  .others {
    display: flex;
    flex: 1;
    flex-wrap: wrap;
    overflow: hidden;
    contain: size;

    &::before,
    a {
      height: 100%;
      white-space: nowrap;
    }

    &::before {
      width: 1px;
      content: '';
    }

    @media (width <= 60rem) {
      display: none;
    }
  }

  a {
    position: relative;
    display: flex;
    gap: 0.4rem;
    align-items: center;
    padding-inline: clamp(0.4rem, 0.8vw, 0.9rem);
    font-weight: 550;
    color: var(--ink-soft);
    text-decoration: none;
    outline-offset: -2px;
  }

  a:hover,
  [aria-current] {
    color: var(--ink);
  }

  [aria-current] {
    box-shadow: inset 0 -2px var(--accent);
  }

  .count {
    display: flex;
  }

  @media (width > 40rem) and (width <= 60rem) {
    a :global(svg) {
      display: none;
    }
  }

  @media (width <= 40rem) {
    nav {
      position: fixed;
      inset: auto 0 0;
      z-index: 5;
      height: var(--bottom-bar);
      background: var(--surface);
      border-top: 1px solid var(--line-strong);
    }

    a {
      flex: auto;
      flex-direction: column;
      gap: 0.15rem;
      justify-content: center;
      padding: 0;
      font-size: var(--text-small);
      font-weight: 400;
    }

    a :global(svg) {
      font-size: var(--text-large);
    }

    [aria-current] {
      color: var(--accent);
      box-shadow: inset 0 2px var(--accent);
    }

    .count {
      position: absolute;
      inset: 0.2rem auto auto calc(50% + 0.4rem);
      scale: 0.85;
    }
  }
</style>

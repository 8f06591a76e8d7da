<!--
  The main navigation links to the dashboard's sections. Only Alerts has a count, so that each
  problem is counted once. On a phone the navigation is a bar at the bottom of the screen.
-->
<script lang="ts">
  import { alerts } from '../lib/alerts/alerts.svelte';
  import { areWarnings } from '../lib/alerts/list';
  import { firstScreen } from '../lib/first-screen.svelte';
  import { fleet } from '../lib/fleet/fleet.svelte';
  import * as format from '../lib/format';
  import { NAVIGATION } from '../lib/messages/app';
  import { link, route, type View } from '../lib/route.svelte';
  import Badge from '../ui/Badge.svelte';
  import Icon from '../ui/Icon.svelte';

  /** Each section's name is also the name of its icon. */
  const SECTIONS = ['host', 'container', 'check', 'alert', 'settings'] as const;
  type Section = (typeof SECTIONS)[number];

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

  const hostsView = $derived(route.fleetView === 'map' ? 'map' : 'table');
  /** The links to hosts and to alerts keep the current search. */
  const links = $derived({
    host: fleet.total === 1 ? link('table') : firstScreen.link(hostsView),
    container: link('items', { kind: 'container' }),
    check: link('checks'),
    alert: firstScreen.link('alerts'),
    settings: link('settings'),
  });
  const { urgentCount } = $derived(alerts);
  const tone = $derived(areWarnings(alerts.active) && alerts.areAllListed ? 'warning' : 'bad');
</script>

<nav aria-label={NAVIGATION.label}>
  {#each SECTIONS as section (section)}
    <a
      href={links[section]}
      data-to={section}
      aria-current={SECTION_OF[route.view] === section ? 'page' : undefined}
    >
      <Icon name={section} />
      {NAVIGATION.sections[section]}
      {#if section === 'alert' && urgentCount > 0}
        <span class="count" title={NAVIGATION.open(urgentCount)}>
          <Badge {tone} isCount aria-hidden="true">{format.count(urgentCount)}</Badge>
          <span class="unseen">{NAVIGATION.open(urgentCount)}</span>
        </span>
      {/if}
    </a>
  {/each}
</nav>

<style>
  nav {
    display: flex;
    flex: auto;
    align-self: stretch;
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

    :global([data-tone='bad']) {
      color: var(--high-ink);
      background: var(--high);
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

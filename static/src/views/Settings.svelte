<!--
  The settings view has a tab for each kind of settings. Visitors see only the tabs that their role
  may use.
-->
<script lang="ts">
  import type { Component } from 'svelte';
  import { connection } from '../lib/live/connection.svelte';
  import { SECTIONS, SETTINGS } from '../lib/messages/settings';
  import { link, route } from '../lib/route.svelte';
  import { focusNewView } from '../lib/view-focus';
  import { visitor } from '../lib/visitor.svelte';
  import Tabs from '../ui/Tabs.svelte';
  import TemporaryNote from '../ui/TemporaryNote.svelte';

  type Section = keyof typeof SECTIONS;

  const LOADERS: Readonly<Record<Section, () => Promise<{ default: Component }>>> = {
    notifications: () => import('../components/settings/Notifications.svelte'),
    limits: () => import('../components/settings/Thresholds.svelte'),
    machines: () => import('../components/settings/Hosts.svelte'),
    status: () => import('../components/settings/StatusPage.svelte'),
    people: () => import('../components/settings/Users.svelte'),
    account: () => import('../components/settings/Account.svelte'),
    changes: () => import('../components/settings/Changes.svelte'),
    files: () => import('../components/settings/Files.svelte'),
  };

  const isAvailable: Readonly<Record<Section, boolean>> = $derived({
    notifications: visitor.may('admin'),
    limits: true,
    machines: visitor.may('operator'),
    status: visitor.may('operator'),
    people: visitor.may('admin') || visitor.isOpen,
    account: visitor.canSignOutEverywhere,
    // The server shows the log to no viewer, whichever actions are offered.
    changes: visitor.may('operator') && visitor.role !== 'viewer',
    files: visitor.may('operator'),
  });
  const sections = $derived((Object.keys(SECTIONS) as Section[]).filter((one) => isAvailable[one]));
  /**
   * Whether the URL opens a form that needs an admin, on a hub without one. The form for the first
   * admin then comes first. The URL stays, so that it opens the wanted form afterwards.
   */
  const isDetour = $derived(
    visitor.lacksAdmin &&
      route.query.show !== undefined &&
      ['notifications', 'machines'].includes(route.query.tab ?? ''),
  );
  const wanted = $derived(isDetour ? 'people' : route.query.tab);
  const current = $derived(sections.find((one) => one === wanted) ?? sections[0] ?? 'limits');
  const section = $derived(LOADERS[current]());
  const tabs = $derived(
    sections.map((tab) => ({
      text: SECTIONS[tab],
      href: link('settings', { tab }),
      isCurrent: tab === current,
    })),
  );

  $effect(() => {
    connection.subscribe({ rows: [], detail: [] });
  });
</script>

<div class="stack">
  <h2 class="view" {@attach (heading: HTMLElement) => void focusNewView(heading)}>
    {SETTINGS.heading}
  </h2>
  <Tabs label={SETTINGS.sections} {tabs} />
  <section class="stack" aria-label={SECTIONS[current]}>
    {#if isDetour}
      <p class="callout">{SETTINGS.firstAdmin} {SETTINGS.continues}</p>
    {:else if visitor.lacksAdmin && current !== 'people'}
      <p class="callout">
        {SETTINGS.firstAdmin}
        <a href={link('settings', { tab: 'people' })}>{SETTINGS.makeAdmin}</a>
      </p>
    {/if}
    <TemporaryNote />
    {#await section}
      <p class="soft">{SETTINGS.loading}</p>
    {:then { default: Shown }}
      <Shown />
    {:catch}
      <p class="form-problem" role="alert">{SETTINGS.notLoaded}</p>
    {/await}
  </section>
</div>

<style>
  div {
    max-width: 62rem;
    margin-inline: auto;
  }
</style>

<!--
  The root component renders the header and the notices, and below them the view that the URL
  selects. It shows the sign-in form instead when that is required, and a placeholder while there is
  no connection or no host.
-->
<script lang="ts">
  import type { Component } from 'svelte';
  import AccountMenu from './components/AccountMenu.svelte';
  import FleetHead from './components/FleetHead.svelte';
  import AddButton from './components/hosts/AddButton.svelte';
  import HubFaults from './components/HubFaults.svelte';
  import MoreMenu from './components/MoreMenu.svelte';
  import Navigation from './components/Navigation.svelte';
  import Notices from './components/Notices.svelte';
  import SignIn from './components/SignIn.svelte';
  import { alerts } from './lib/alerts/alerts.svelte';
  import { Backoff } from './lib/backoff';
  import { clock } from './lib/clock.svelte';
  import { showInTab } from './lib/favicon';
  import { requestExtraData } from './lib/filter/requested.svelte';
  import { firstScreen } from './lib/first-screen.svelte';
  import { checkTitle, hostTitle } from './lib/fleet/display-names.svelte';
  import { fleet } from './lib/fleet/fleet.svelte';
  import { loadKindLinks } from './lib/lists/kinds.svelte';
  import { connection } from './lib/live/connection.svelte';
  import { SocketProblem } from './lib/live/socket-problem';
  import * as messages from './lib/messages/app';
  import { NOTICE_ACTIONS } from './lib/messages/status';
  import { link, route, type View } from './lib/route.svelte';
  import { loadChoice } from './lib/storage';
  import { expectNewView } from './lib/view-focus';
  import { visitor } from './lib/visitor.svelte';
  import EmptyState from './ui/EmptyState.svelte';
  import Fleet from './views/Fleet.svelte';

  let table: Promise<{ default: Component }> | undefined;

  /** Loads the component of each view. All but the host table are fetched when first opened. */
  const VIEWS: Readonly<Record<View | 'onlyHost', () => Promise<{ default: Component }>>> = {
    // The timeout renders the table in a separate task, to keep the startup task short.
    table: () => (table ??= new Promise((resolve) => setTimeout(resolve, 0, { default: Fleet }))),
    map: () => import('./views/Map.svelte'),
    alerts: () => import('./views/Alerts.svelte'),
    alert: () => import('./views/Alert.svelte'),
    checks: () => import('./views/Checks.svelte'),
    check: () => import('./views/Check.svelte'),
    items: () => import('./views/Items.svelte'),
    host: () => import('./views/Host.svelte'),
    onlyHost: () => import('./views/OnlyHost.svelte'),
    compare: () => import('./views/Compare.svelte'),
    wall: () => import('./views/Wall.svelte'),
    manual: () => import('./views/Manual.svelte'),
    status: () => import('./views/Status.svelte'),
    settings: () => import('./views/Settings.svelte'),
  };

  /** Logs an error from a view. The error boundary keeps the navigation and other views working. */
  function report(error: unknown) {
    console.error(error);
  }

  const backoff = new Backoff();

  /**
   * Creates an attachment for the error message of a failed view. It renders the view again after a
   * backoff delay, or immediately when the URL changes.
   */
  function retried(reset: () => void) {
    let failedAddress: string | undefined;
    return (message: HTMLElement) => {
      const address = [route.query, route.host, route.check, route.alert]
        .map((part) => JSON.stringify(part))
        .join();
      if (failedAddress !== undefined && failedAddress !== address) {
        backoff.reset();
        reset();
        return undefined;
      }
      failedAddress = address;
      const timer = setTimeout(() => {
        // Skip the retry while the message's button has the focus. A retry would remove the button,
        // and the focus would be lost.
        if (!message.contains(document.activeElement)) reset();
      }, backoff.nextMs());
      return () => {
        clearTimeout(timer);
      };
    };
  }

  const start = messages.startTracker(location.hostname);

  /**
   * The command that adds a host. It is empty if the hub has none or the visitor may not see it.
   */
  const addHostCommand = $derived(visitor.seesAddHostCommand ? connection.addHostCommand : '');

  /** The view's name is derived separately, so that other URL changes do not reload the view. */
  const name = $derived(firstScreen.host === undefined ? route.view : 'onlyHost');
  const view = $derived(VIEWS[name]());

  /** Whether the current view would be empty without hosts. */
  const showsHosts = $derived(name === 'table' || name === 'map');

  let wantsSteps = $state(loadChoice('first-steps') === undefined);
  const hasSteps = $derived(
    wantsSteps && route.view === 'table' && (visitor.may('admin') || visitor.isOpen),
  );

  /** The wall display fills the whole screen, and shows notices in its own way. */
  const isWall = $derived(name === 'wall' && !visitor.mustSignIn);

  $effect(() => {
    const shownName = route.host ? hostTitle(route.host) : route.check && checkTitle(route.check);
    // Without the observer a count of zero would be a false all-clear.
    const caveat = !connection.isLive
      ? 'stale'
      : connection.alerting.state === 'off'
        ? 'off'
        : undefined;
    if (visitor.mustSignIn) showInTab(0);
    else showInTab(alerts.urgentCount, caveat, shownName);
  });

  // The server closes the connection when the visitor must sign in or their permissions have
  // changed. Reload the session after such a close, and whenever the connection opens.
  $effect(() => {
    const { state } = connection;
    const isWanted = state.phase === 'waiting' ? state.why === 'signed-out' : connection.isOpen;
    if (!isWanted) return;
    void visitor.load().then((isSignedIn) => {
      if (isSignedIn) connection.retryNow();
    });
  });

  const socketProblem = new SocketProblem((problem, needsCa) => {
    connection.socketProblem = problem;
    connection.needsCa = needsCa;
  }, fetch);
  $effect(() => {
    void socketProblem.update(connection.state);
  });

  let shown: string | undefined;
  $effect(() => {
    // Move the focus to a new view only when the user has navigated. To detect that, compare URLs
    // and not rendered views, because the page of the only host can replace the table without any
    // user action.
    const isTable = route.view === 'table' && route.query.show === 'table';
    const current = visitor.mustSignIn
      ? ''
      : [route.view, route.host, route.check, route.alert, route.page, isTable].join();
    if (shown !== undefined && shown !== current) expectNewView();
    shown = current;
  });

  requestExtraData();
  const kinds = loadKindLinks();

  $effect(() => connection.retryWhenBack());

  $effect(() =>
    clock.run(() => {
      connection.settle();
    }),
  );
</script>

{#snippet reload({ heading, text }: { heading: string; text: string })}
  <EmptyState {heading} {text}>
    <button
      type="button"
      class="primary"
      onclick={() => {
        location.reload();
      }}
    >
      {NOTICE_ACTIONS.reload}
    </button>
  </EmptyState>
{/snippet}

{#if !isWall}
  <header>
    <a class="brand" href={link('table')}>
      <svg viewBox="0 0 32 32" aria-hidden="true">
        <path d="M3 20h6l3.4-11 5.6 17 4-10.5 1.7 4.500h5.3" />
      </svg>
      <h1>Resources</h1>
    </a>
    {#if !visitor.mustSignIn}<Navigation />{/if}
    <div class="cluster end">
      {#if !visitor.mustSignIn}<HubFaults />{/if}
      <MoreMenu kinds={kinds().filter(({ kind }) => kind !== 'container')} />
      {#if !visitor.mustSignIn}<AccountMenu />{/if}
    </div>
  </header>
{/if}

<div class={['page', { wall: isWall }]} data-view={name === 'onlyHost' ? 'host' : name}>
  {#if !visitor.mustSignIn}<Notices {isWall} />{/if}

  <main>
    {#if hasSteps}
      {#await import('./components/settings/FirstSteps.svelte') then { default: FirstSteps }}
        <FirstSteps closed={() => (wantsSteps = false)} />
      {:catch}
        <!-- The dashboard works without the first steps, so a failure to load them is ignored. -->
      {/await}
    {/if}
    {#if visitor.mustSignIn}
      <SignIn />
    {:else if firstScreen.isWaiting && fleet.total > 0}
      <EmptyState heading={messages.FIRST_HOST.heading} text={messages.FIRST_HOST.text} />
    {:else if !showsHosts || (fleet.known && fleet.total > 0)}
      {#if showsHosts}<FleetHead />{/if}
      {#await view}
        <EmptyState heading={messages.LOADING.heading} text={messages.LOADING.text} quiet />
      {:then { default: Shown }}
        <svelte:boundary onerror={report}>
          <Shown />
          <!-- eslint-disable-next-line @typescript-eslint/no-unused-vars -- `report` logs it -->
          {#snippet failed(_error: unknown, reset: () => void)}
            <div {@attach retried(reset)}>{@render reload(messages.NOT_SHOWN)}</div>
          {/snippet}
        </svelte:boundary>
      {:catch}
        {@render reload(messages.NOT_LOADED)}
      {/await}
    {:else if fleet.known && connection.isOpen && addHostCommand !== ''}
      <EmptyState
        heading={messages.NO_HOST.heading}
        text={messages.ADD_HOST.run}
        command={addHostCommand}
        after={messages.ADD_HOST.next}
      >
        {#if visitor.may('admin')}<AddButton />{/if}
      </EmptyState>
    {:else if fleet.known && connection.isOpen}
      <EmptyState
        heading={messages.NO_HOST.heading}
        text={messages.NO_HOST.text}
        command={start.command}
        after="{start.fillIn} {messages.NO_HOST.after}"
      />
    {:else if connection.hasNoServer}
      <EmptyState heading={messages.NO_SERVER.heading} text={messages.NO_SERVER.text} />
    {:else}
      <EmptyState heading={messages.CONNECTING.heading} text={messages.CONNECTING.text} quiet />
    {/if}
  </main>
</div>

<style>
  :global(:root) {
    /* The height of the navigation bar when it is fixed to the bottom of the window. */
    --bottom-bar: 0px;
    scroll-padding-bottom: var(--bottom-bar);

    @media screen and (width <= 40rem) {
      --bottom-bar: 3.4rem;
    }
  }

  header {
    display: flex;
    column-gap: clamp(0.4rem, 1.5vw, 1.5rem);
    align-items: center;
    min-height: 3rem;
    padding-inline: max(var(--gutter), 50% - 62rem + var(--gutter));
    background: var(--surface);
    border-bottom: 1px solid var(--line);
  }

  .cluster {
    gap: 0 0.2rem;
    justify-content: end;
    padding-block: 0.25rem;
  }

  .page:not(.wall) {
    max-width: 124rem;
    margin-inline: auto;
    padding: clamp(0.75rem, 1.5vw, 1.25rem) var(--gutter) calc(2rem + var(--bottom-bar));
  }

  .brand {
    display: flex;
    gap: var(--gap-small);
    align-items: center;
    color: inherit;
    text-decoration: none;
  }

  h1 {
    white-space: nowrap;
  }

  svg {
    width: 1.65rem;
    fill: none;
    stroke: var(--accent);
    stroke-width: 2.8;
    stroke-linecap: round;
    stroke-linejoin: round;
  }

  /* Hide the product name to make space for the navigation. Screen readers still read it. */
  @media screen and (width > 40rem) and (width <= 60rem) {
    h1 {
      width: 1px;
      overflow: hidden;
    }
  }
</style>

<!--
  This checklist suggests the first steps on a new hub: add a notification channel, a heartbeat, a
  host and a user. It disappears when all are done or the user hides it.
-->
<script lang="ts">
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import type { People } from '../../lib/generated';
  import { canAddHosts } from '../../lib/hosts/commands';
  import { connection } from '../../lib/live/connection.svelte';
  import { Loader } from '../../lib/loader.svelte';
  import { STEPS } from '../../lib/messages/changes';
  import { link } from '../../lib/route.svelte';
  import { settingsOf } from '../../lib/settings/part.svelte';
  import { isHidden, tableAt } from '../../lib/settings/values';
  import { storeChoice } from '../../lib/storage';
  import { visitor } from '../../lib/visitor.svelte';
  import Icon from '../../ui/Icon.svelte';
  import Shape from '../../ui/Shape.svelte';

  const { closed }: { closed: () => void } = $props();

  const rules = settingsOf('rules');
  const accountList = new Loader<People>(() => (visitor.isOpen ? undefined : 'people'));
  /** The number of users, or `undefined` while it is loading. */
  const users = $derived(
    visitor.isOpen
      ? 0
      : accountList.response?.accounts.filter(({ kind }) => kind !== 'link' && kind !== 'token')
          .length,
  );

  const hasChannel = $derived(
    connection.alerting.targets.length > 0 ||
      [rules.state?.own, rules.state?.page].some(
        (table) => Object.keys(tableAt(table, ['reaction'])).length > 0,
      ),
  );
  const hasUsersFile = $derived(!visitor.serverLacks('users_file'));
  /** Every step needs an admin, so the steps are offered only if one exists or can be created. */
  const canHaveAdmin = $derived(visitor.may('admin') || hasUsersFile);
  const hasHeartbeat = $derived(isHidden(rules.value(['heartbeat', 'url'])));
  const steps = $derived([
    step(STEPS.notified, 'alert', hasChannel, 'notifications'),
    step(STEPS.heartbeat, 'clock', hasHeartbeat, 'notifications', 'heartbeat'),
    ...(canAddHosts() ? [step(STEPS.host, 'host', fleet.total > 1, 'machines')] : []),
    // The hub's setup creates the first user, so this step is done only with a second one.
    ...(hasUsersFile ? [step(STEPS.user, 'user', (users ?? 0) > 1, 'people')] : []),
  ]);
  const isKnown = $derived(rules.state?.editing === 'on' && users !== undefined && fleet.known);

  function step<const I>(label: string, icon: I, isDone: boolean, tab: string, show = 'new') {
    return { label, icon, isDone, href: link('settings', { tab, show }) };
  }

  function hide() {
    storeChoice('first-steps', 'hidden');
    closed();
  }
</script>

{#if isKnown && canHaveAdmin && steps.some(({ isDone }) => !isDone)}
  <section class="card cluster screen-only" aria-label={STEPS.heading}>
    <b>{STEPS.heading}</b>
    {#each steps as { label, icon, isDone, href } (label)}
      {#if isDone}
        <span class="soft not-on-phone">
          <Shape tone="good" isColoured />
          {label}<span class="unseen">: {STEPS.done}</span>
        </span>
      {:else}
        <a class="button small" {href}><Icon name={icon} />{label}</a>
      {/if}
    {/each}
    <button
      type="button"
      class="quiet small"
      aria-label={STEPS.hide}
      title={STEPS.hide}
      onclick={hide}
    >
      <Icon name="close" />
    </button>
  </section>
{/if}

<style>
  section {
    gap: 0.3rem var(--gap-small);
    margin-bottom: var(--gap);
    padding: var(--gap-small) 2.2rem var(--gap-small) var(--padding);
    background: color-mix(in srgb, var(--accent) 7%, var(--surface));
  }

  @media (width <= 40rem) {
    b {
      flex-basis: 100%;
    }
  }

  button {
    position: absolute;
    inset: 0.35rem 0.3rem auto auto;
  }
</style>

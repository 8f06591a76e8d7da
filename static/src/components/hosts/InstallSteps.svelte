<!--
  This part of the install dialog shows the install command for each operating system, and how far
  the installation has progressed.
-->
<script lang="ts">
  import { clock } from '../../lib/clock.svelte';
  import type { InstallCommand, InstallCommandLines } from '../../lib/generated';
  import { hubHosts, isOpen } from '../../lib/hosts/hub-hosts.svelte';
  import { manualLink } from '../../lib/manual/link';
  import { stage, STEPS } from '../../lib/messages/hosts';
  import { failure } from '../../lib/messages/settings';
  import { RequestError } from '../../lib/request';
  import { link } from '../../lib/route.svelte';
  import Command from '../../ui/Command.svelte';
  import Shape from '../../ui/Shape.svelte';
  import ManualLink from '../ManualLink.svelte';

  const { installCommand }: { installCommand: InstallCommand } = $props();

  let variant: keyof InstallCommandLines = $state('systemd');

  const isUpgrade = $derived(installCommand.asked.upgrade === true);
  const missing = $derived(
    (['launchd', 'powershell'] as const).filter((one) =>
      hubHosts.state?.missing_systems?.includes(one === 'launchd' ? 'macos' : 'windows'),
    ),
  );
  /** Upgrades have no Docker variant, because the Linux command detects Docker by itself. */
  const variants = $derived(
    (['systemd', 'docker', 'launchd', 'powershell'] as const).filter(
      (one) => (!isUpgrade || one !== 'docker') && !missing.some((other) => other === one),
    ),
  );
  const minutes = $derived(
    Math.max(1, Math.round((installCommand.ends_ms - clock.serverNowMs) / 60_000)),
  );
  const problem = $derived(
    installCommand.problem &&
      failure(new RequestError(installCommand.problem, undefined, installCommand.problem)),
  );

  /** Focuses the control for the next step, unless the user is editing the options. */
  function focusLast(parent: HTMLElement) {
    if (document.activeElement?.matches('details input')) return;
    [...parent.querySelectorAll<HTMLElement>('button, a')].at(-1)?.focus();
  }
</script>

{#if installCommand.lines}
  <div class="stack" {@attach focusLast}>
    <div class="cluster">
      <p>{STEPS.run(installCommand)}</p>
      <div class="segmented end" role="group" aria-label={STEPS.variants}>
        {#each variants as one (one)}
          <button type="button" aria-pressed={one === variant} onclick={() => (variant = one)}>
            {STEPS[one]}
          </button>
        {/each}
      </div>
    </div>
    <Command command={installCommand.lines[variant]} />
    {#if STEPS.notes[variant]}
      <p>
        {STEPS.notes[variant]}
        <ManualLink href={manualLink('systems')} topic={STEPS.systems} />
      </p>
    {/if}
    {#if installCommand.is_relayed}
      <p>{STEPS.relayed}</p>
    {:else if installCommand.ports}
      <p data-ports>
        {STEPS.ports} <b>{installCommand.ports.map(STEPS.port).join(', ')}</b>. {STEPS.noPorts}
      </p>
    {/if}
    <small>{isUpgrade ? STEPS.reusable(minutes) : STEPS.secret(minutes)}</small>
  </div>
{:else if installCommand.stage === 'ready' || installCommand.stage === 'fetched'}
  <p class="callout">{STEPS.hidden}</p>
{/if}
{#if installCommand.lines && missing.length > 0 && !isUpgrade}
  <small>
    {STEPS.missing(missing.map((one) => STEPS[one]))}
    <ManualLink
      href={manualLink('systems', 'monitor-a-mac-or-a-windows-host')}
      topic={STEPS.systems}
    />
  </small>
{/if}
<!-- An upgrade command stays in the stage `ready`, and `OutdatedHosts` shows the progress. -->
{#if !isUpgrade || installCommand.stage !== 'ready'}<div
    class="cluster"
    data-stage={installCommand.stage}
  >
    {#if installCommand.stage === 'live'}
      <Shape tone="good" isColoured />
    {:else if isOpen(installCommand)}
      <span class="waiting"></span>
    {/if}
    <b role="status">{stage(installCommand)}</b>
    {#if installCommand.stage === 'live' && installCommand.host !== undefined}
      <p {@attach focusLast}>
        <a href={link({ host: installCommand.host })}>{STEPS.open(installCommand.host)}</a>
      </p>
    {/if}
  </div>{/if}
{#if problem && installCommand.stage !== 'expired'}
  <p class="form-problem" role="alert">{isOpen(installCommand) ? STEPS.refused : ''} {problem}</p>
{/if}

<style>
  .waiting {
    width: 0.75em;
    height: 0.75em;
    border: 2px dotted var(--accent);
    border-radius: 50%;
  }

  @media (width <= 40rem) {
    .segmented {
      flex: 1 0 100%;
    }

    button {
      flex: auto;
      padding-inline: 0;
    }
  }
</style>

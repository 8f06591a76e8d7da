<!--
  This dialog adds a host, renames a host, or upgrades trackers. It requests an install command from
  the hub, shows it for the user to run on the host, and then reports the progress.
-->
<script lang="ts">
  import { onMount } from 'svelte';
  import { readHostName } from '../../lib/fleet/host-name';
  import type { NewInstallCommand, InstallCommand } from '../../lib/generated';
  import { MAX_HOST_BYTES } from '../../lib/generated/constants';
  import { canAddHosts } from '../../lib/hosts/commands';
  import { hubHosts, isInstalling, isOpen } from '../../lib/hosts/hub-hosts.svelte';
  import { manualLink } from '../../lib/manual/link';
  import {
    BY_COMMAND,
    INSTALL_COMMAND,
    NEEDS_BROKER,
    OWN_TRACKER,
    stage,
    TRACKERS,
    WRONG_NAME,
  } from '../../lib/messages/hosts';
  import { FORM, SETTINGS } from '../../lib/messages/settings';
  import { link, route } from '../../lib/route.svelte';
  import { Form, validationError } from '../../lib/settings/form.svelte';
  import { PARTS } from '../../lib/settings/part.svelte';
  import { visitor } from '../../lib/visitor.svelte';
  import Command from '../../ui/Command.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import ManualLink from '../ManualLink.svelte';
  import ByCommand from './ByCommand.svelte';
  import InstallSteps from './InstallSteps.svelte';
  import OutdatedHosts from './OutdatedHosts.svelte';

  interface Props {
    /** The current name of the host to rename, or `undefined` when adding or upgrading. */
    former: string | undefined;
    isUpgrade?: boolean;
    closed: (wantsDisplayName: boolean) => void;
  }
  const { former, isUpgrade = false, closed }: Props = $props();

  const form = new Form();
  let isLoaded = $state(false);
  let fields = $state(fieldsOf(undefined));
  /** This dialog's install command as it was created. `hubHosts` has its current progress. */
  let created: InstallCommand | undefined = $state.raw();
  /** An unused install command from elsewhere that this dialog revoked to create its own. */
  let replaced: InstallCommand | undefined = $state.raw();
  /** Whether the last request was held back because another install command is still valid. */
  let isWaiting = $state(false);
  let wantsDisplayName = false;

  const installCommand = $derived(
    hubHosts.state?.offer?.id === created?.id ? hubHosts.state?.offer : undefined,
  );
  const isChanged = $derived(JSON.stringify(fields) !== JSON.stringify(fieldsOf(installCommand)));
  const lacksAddress = $derived(
    installCommand?.stage === 'ready' && installCommand.address === undefined,
  );
  const isLive = $derived(installCommand?.stage === 'live');
  const isHub = $derived(isLoaded && former !== undefined && hubHosts.isHub(former));
  /**
   * Whether a new command must be requested. This is also true after the fields have changed,
   * because the user must not copy a command that was made for other values.
   */
  const needsCommand = $derived(
    isLive
      ? former === undefined
      : !installCommand || !isOpen(installCommand) || isChanged || lacksAddress,
  );
  const running = $derived(isWaiting && needsCommand ? hubHosts.pendingCommand : undefined);

  /**
   * Why the user must run a CLI command on the hub instead, or empty if the dashboard can do it.
   */
  const whyCliOnly = $derived.by(() => {
    if (!visitor.may('admin')) return visitor.isOpen ? BY_COMMAND.noAdmin : BY_COMMAND.notAdmin;
    if (form.error?.status === 423) return SETTINGS.locked;
    return isLoaded && !created && hubHosts.state?.is_served === false ? BY_COMMAND.notServed : '';
  });

  function fieldsOf(installCommand: InstallCommand | undefined) {
    return {
      name: installCommand?.asked.host ?? '',
      address: installCommand?.address ?? installCommand?.asked.address ?? '',
      relay: installCommand?.is_relayed ?? false,
      checker: installCommand?.asked.checker ?? false,
      noInspector: installCommand?.asked.no_inspector ?? false,
      failureLogs: installCommand?.asked.failure_logs ?? false,
      replace: installCommand?.asked.replace ?? false,
      merge: installCommand?.asked.merge ?? false,
    };
  }

  function requestedCommand(): NewInstallCommand {
    const [host, address] = [readHostName(fields.name), fields.address.trim()];
    if (host === undefined && (former !== undefined || fields.name.trim() !== '')) {
      throw validationError(['host'], WRONG_NAME);
    }
    if (fields.failureLogs && fields.noInspector)
      throw validationError([], INSTALL_COMMAND.logsNeedInspector);
    // The hub fills in defaults for the relay and the address. Send them only if the user chose
    // them, so that the hub otherwise keeps deciding.
    const relay =
      fields.relay === (created?.is_relayed ?? false) ? created?.asked.relay : fields.relay;
    const isChosen =
      address !== shownAddress || created?.asked.address === address || relay === true;
    return {
      ...(isUpgrade && { upgrade: true }),
      ...(host !== undefined && { host }),
      ...(former !== undefined && { former_host: former }),
      ...(address !== '' && isChosen && { address }),
      ...(relay !== undefined && { relay }),
      ...(fields.checker && { checker: true }),
      ...(fields.noInspector && { no_inspector: true }),
      ...(fields.failureLogs && { failure_logs: true }),
      ...(fields.replace && { replace: true }),
      ...(fields.merge && { merge: true }),
    };
  }

  /** The address that the hub suggested, as it was filled into the field. */
  let shownAddress = '';

  function show(installCommand: InstallCommand) {
    created = installCommand;
    isWaiting = false;
    fields = fieldsOf(installCommand);
    shownAddress = fields.address;
  }

  // A slow hub reports its address only in a later update, so fill it in then.
  $effect(() => {
    if (installCommand?.address !== undefined && created?.address === undefined) {
      created = installCommand;
      shownAddress = installCommand.address;
      fields.address ||= installCommand.address;
    }
  });

  /**
   * Whether to ask before revoking the valid command `open`. The user is asked if a host is
   * installing with it right now, or if it is another dialog's upgrade command, which hosts may be
   * using. The upgrade dialog asks too, because merely opening it must not revoke an install
   * command.
   */
  const needsConsent = (open: InstallCommand) =>
    isInstalling(open) || (open.id !== created?.id && (isUpgrade || open.asked.upgrade === true));

  /**
   * Requests a new install command. Only one command is valid at a time, so this revokes the
   * current one. It returns `false`, which keeps the dialog open.
   */
  async function getCommand(mayInterrupt = false): Promise<false> {
    if (isLive) [created, fields, shownAddress] = [undefined, fieldsOf(undefined), ''];
    const wanted = requestedCommand();
    await hubHosts.load();
    const open = hubHosts.pendingCommand;
    isWaiting = open !== undefined && needsConsent(open) && !mayInterrupt;
    if (isWaiting) return false;
    if (open) await hubHosts.cancel(open);
    replaced = open?.id === created?.id || mayInterrupt ? undefined : open;
    show(await hubHosts.createCommand(wanted));
    return false;
  }

  onMount(async () => {
    if (!visitor.may('admin')) return;
    await hubHosts.load();
    const open = hubHosts.pendingCommand;
    isLoaded = true;
    const isSameKind = (open?.asked.upgrade ?? false) === isUpgrade;
    if (open && isSameKind && open.asked.former_host === former) show(open);
    else if (former === undefined && hubHosts.state?.is_served) await form.run(getCommand);
  });

  hubHosts.pollProgress();

  /**
   * Whether to expand the options. They must be visible if the name was rejected, or if the command
   * has options set, such as replacing a host or sending log lines.
   */
  const needsOptions = $derived(
    installCommand?.stage === 'name_refused' ||
      Object.keys(created?.asked ?? {}).some(
        (key) => key !== 'upgrade' && (former === undefined || !key.endsWith('host')),
      ),
  );

  function openOptions(options: HTMLDetailsElement) {
    if (needsOptions) options.open = true;
  }

  function editInstead({ currentTarget }: { currentTarget: HTMLElement }) {
    wantsDisplayName = true;
    currentTarget.closest('dialog')?.close();
  }

  function leave() {
    if (isLive) for (const part of [PARTS.rules, PARTS.hosts]) void part.load();
    if (
      isLive &&
      former !== undefined &&
      route.host === former &&
      installCommand?.host !== undefined
    ) {
      location.replace(link({ host: installCommand.host }));
    }
    closed(wantsDisplayName);
  }
</script>

{#snippet choice(key: 'relay' | 'checker' | 'noInspector' | 'failureLogs' | 'replace' | 'merge')}
  <label class="form-choice">
    <input type="checkbox" bind:checked={fields[key]} />{INSTALL_COMMAND[key]}
  </label>
{/snippet}

{#snippet name(label: string, hint?: string)}
  <Field
    {label}
    {hint}
    path={['host']}
    maxlength={MAX_HOST_BYTES}
    autofocus={former !== undefined}
    bind:value={fields.name}
  />
{/snippet}

{#snippet address(hint: string)}
  <Field label={INSTALL_COMMAND.address} {hint} path={['address']} bind:value={fields.address} />
{/snippet}

<Dialog
  heading={isUpgrade
    ? TRACKERS.upgrade
    : former === undefined
      ? INSTALL_COMMAND.add
      : INSTALL_COMMAND.rename(former)}
  submit={isLoaded && !whyCliOnly && !isHub && needsCommand && !running
    ? () => getCommand()
    : undefined}
  submitLabel={isLive ? INSTALL_COMMAND.another : INSTALL_COMMAND.get}
  closeLabel={FORM.close}
  {form}
  closed={leave}
>
  {#if former !== undefined && !created}
    {#if !isHub}<p>{INSTALL_COMMAND.renameText}</p>{/if}
    <p>
      {INSTALL_COMMAND.displayName}
      <button type="button" class="link" onclick={editInstead}>
        {INSTALL_COMMAND.setDisplayName}
      </button>
    </p>
  {/if}
  {#if isUpgrade}<p>{TRACKERS.how}</p>{/if}
  {#if former === undefined && !isUpgrade && !canAddHosts() && !hubHosts.state?.is_served}
    <p>{NEEDS_BROKER.text}</p>
    {#each NEEDS_BROKER.steps as [text, command] (command)}
      <p>{text}</p>
      <Command {command} />
    {/each}
    <ManualLink href={manualLink('backup', 'move-from-make-run')} topic={NEEDS_BROKER.manual} />
  {:else if whyCliOnly}
    <ByCommand {former} {isUpgrade} why={whyCliOnly} />
  {:else if isHub}
    <p class="callout">{OWN_TRACKER.rename}</p>
  {:else}
    {#if former !== undefined && !isLive}
      {@render name(INSTALL_COMMAND.newName)}
      {#if isLoaded && !created && !hubHosts.credentialsOf(former)}
        <p class="callout">{OWN_TRACKER.maybe}</p>
      {/if}
    {/if}
    {#if form.isBusy || (!isLoaded && former === undefined)}
      <p role="status">{stage({ stage: 'preparing' })}</p>
    {:else if running}
      <p class="callout" role="alert">
        {isInstalling(running)
          ? INSTALL_COMMAND.busy(running)
          : INSTALL_COMMAND.stillValid(running)}
      </p>
    {:else if installCommand && (isLive || (!isChanged && !lacksAddress))}
      <InstallSteps {installCommand} />
      {#if replaced && !isLive}<small>{INSTALL_COMMAND.replaced(replaced)}</small>{/if}
    {:else if created && !installCommand}
      <p role="status">{INSTALL_COMMAND.lost}</p>
    {/if}
    {#if hubHosts.problem}<p class="form-problem" role="alert">{hubHosts.problem}</p>{/if}
    {#if lacksAddress}{@render address(INSTALL_COMMAND.noAddress)}{/if}
    {#if isLoaded && !isLive}
      <details {@attach openOptions}>
        <summary>{INSTALL_COMMAND.options}</summary>
        {#if !isUpgrade}
          {#if former === undefined}{@render name(
              INSTALL_COMMAND.name,
              INSTALL_COMMAND.nameHint,
            )}{/if}
          {@render choice(former === undefined ? 'replace' : 'merge')}
        {/if}
        {#if !lacksAddress}{@render address(INSTALL_COMMAND.addressHint)}{/if}
        {#if created && hubHosts.state?.has_relay}{@render choice('relay')}{/if}
        {#if !isUpgrade}
          {@render choice('checker')}
          {@render choice('noInspector')}
          {#if former === undefined}{@render choice('failureLogs')}{/if}
        {/if}
      </details>
    {/if}
  {/if}
  {#if isUpgrade}<OutdatedHosts />{/if}
  {#snippet actions()}
    {#if running}
      <button type="button" onclick={() => form.run(() => getCommand(true))}>
        {isInstalling(running) ? INSTALL_COMMAND.takeOver : INSTALL_COMMAND.revokeOther}
      </button>
    {:else if installCommand && isOpen(installCommand) && !needsCommand}
      {const open = $derived(installCommand)}
      <button type="button" onclick={() => form.run(() => hubHosts.cancel(open))}>
        {INSTALL_COMMAND.revoke}
      </button>
    {/if}
  {/snippet}
</Dialog>

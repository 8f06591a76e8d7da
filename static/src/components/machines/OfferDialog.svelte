<!-- Adds or renames a host, or upgrades trackers: the command to run there, and then its effect. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { readHostName } from '../../lib/fleet/host-name';
  import type { NewOffer, Offer } from '../../lib/generated';
  import { MAX_HOST_BYTES } from '../../lib/generated/constants';
  import { canAddHosts } from '../../lib/machines/commands';
  import { isInstalling, isOpen, hubHosts } from '../../lib/machines/machines.svelte';
  import { link, route } from '../../lib/route.svelte';
  import { Form, refusal } from '../../lib/settings/form.svelte';
  import { PARTS } from '../../lib/settings/part.svelte';
  import { visitor } from '../../lib/visitor.svelte';
  import {
    BY_COMMAND,
    NEEDS_BROKER,
    OFFER,
    OWN_TRACKER,
    stage,
    TRACKERS,
    WRONG_NAME,
  } from '../../lib/words/machines';
  import { FORM, SETTINGS } from '../../lib/words/settings';
  import Command from '../../ui/Command.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import ByCommand from './ByCommand.svelte';
  import OfferSteps from './OfferSteps.svelte';
  import OutdatedHosts from './OutdatedHosts.svelte';

  interface Props {
    /** The host to rename. */
    former: string | undefined;
    isUpgrade?: boolean;
    closed: (wantsDisplayName: boolean) => void;
  }
  const { former, isUpgrade = false, closed }: Props = $props();

  const form = new Form();
  let isLoaded = $state(false);
  let fields = $state(fieldsOf(undefined));
  /** The offer of this dialog as it was made; `hubHosts` has its steps. */
  let made: Offer | undefined = $state.raw();
  /** The unused offer that this dialog has cancelled. */
  let replaced: Offer | undefined = $state.raw();
  /** Whether another offer has kept the last request from being sent. */
  let isWaiting = $state(false);
  let wantsDisplayName = false;

  const offer = $derived(
    hubHosts.state?.offer?.id === made?.id ? hubHosts.state?.offer : undefined,
  );
  const isChanged = $derived(JSON.stringify(fields) !== JSON.stringify(fieldsOf(offer)));
  const lacksAddress = $derived(offer?.stage === 'ready' && offer.address === undefined);
  const isLive = $derived(offer?.stage === 'live');
  const isHub = $derived(isLoaded && former !== undefined && hubHosts.isHub(former));
  /** A command for other values than those in the fields must not be copied. */
  const needsCommand = $derived(
    isLive ? former === undefined : !offer || !isOpen(offer) || isChanged || lacksAddress,
  );
  const running = $derived(isWaiting && needsCommand ? hubHosts.openOffer : undefined);

  /** Why only a command can do it; empty where the dashboard can. */
  const whyCommand = $derived.by(() => {
    if (!visitor.may('admin')) return visitor.isOpen ? BY_COMMAND.noAdmin : BY_COMMAND.notAdmin;
    if (form.error?.status === 423) return SETTINGS.locked;
    return isLoaded && !made && hubHosts.state?.is_served === false ? BY_COMMAND.notServed : '';
  });

  function fieldsOf(offer: Offer | undefined) {
    return {
      name: offer?.asked.host ?? '',
      address: offer?.address ?? offer?.asked.address ?? '',
      relay: offer?.is_relayed ?? false,
      checker: offer?.asked.checker ?? false,
      noInspector: offer?.asked.no_inspector ?? false,
      failureLogs: offer?.asked.failure_logs ?? false,
      replace: offer?.asked.replace ?? false,
      merge: offer?.asked.merge ?? false,
    };
  }

  function asked(): NewOffer {
    const [host, address] = [readHostName(fields.name), fields.address.trim()];
    if (host === undefined && (former !== undefined || fields.name.trim() !== '')) {
      throw refusal(['host'], WRONG_NAME);
    }
    if (fields.failureLogs && fields.noInspector) throw refusal([], OFFER.logsNeedInspector);
    // What the hub has chosen stays its choice, unless somebody changed it.
    const relay = fields.relay === (made?.is_relayed ?? false) ? made?.asked.relay : fields.relay;
    const isChosen = address !== shownAddress || made?.asked.address === address || relay === true;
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

  /** The address that the hub has put into the field. */
  let shownAddress = '';

  function show(offer: Offer) {
    made = offer;
    isWaiting = false;
    fields = fieldsOf(offer);
    shownAddress = fields.address;
  }

  // A slow hub names its address only after the answer.
  $effect(() => {
    if (offer?.address !== undefined && made?.address === undefined) {
      made = offer;
      shownAddress = offer.address;
      fields.address ||= offer.address;
    }
  });

  /** Hosts may be using an upgrade command, and a look at that dialog must not revoke an install command. */
  const needsConsent = (open: Offer) =>
    isInstalling(open) || (open.id !== made?.id && (isUpgrade || open.asked.upgrade === true));

  /** The hub has one offer at a time, so the open one is replaced. */
  async function getCommand(mayInterrupt = false): Promise<false> {
    if (isLive) [made, fields, shownAddress] = [undefined, fieldsOf(undefined), ''];
    const wanted = asked();
    await hubHosts.load();
    const open = hubHosts.openOffer;
    isWaiting = open !== undefined && needsConsent(open) && !mayInterrupt;
    if (isWaiting) return false;
    if (open) await hubHosts.cancel(open);
    replaced = open?.id === made?.id || mayInterrupt ? undefined : open;
    show(await hubHosts.offer(wanted));
    return false;
  }

  onMount(async () => {
    if (!visitor.may('admin')) return;
    await hubHosts.load();
    const open = hubHosts.openOffer;
    isLoaded = true;
    const isSameKind = (open?.asked.upgrade ?? false) === isUpgrade;
    if (open && isSameKind && open.asked.former_host === former) show(open);
    else if (former === undefined && hubHosts.state?.is_served) await form.run(getCommand);
  });

  hubHosts.follow();

  /** A resumed command must not hide that it replaces a host, or sends logs. */
  const needsOptions = $derived(
    offer?.stage === 'name_refused' ||
      Object.keys(made?.asked ?? {}).some(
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
    if (isLive && former !== undefined && route.host === former && offer?.host !== undefined) {
      location.replace(link({ host: offer.host }));
    }
    closed(wantsDisplayName);
  }
</script>

{#snippet choice(key: 'relay' | 'checker' | 'noInspector' | 'failureLogs' | 'replace' | 'merge')}
  <label class="form-choice"><input type="checkbox" bind:checked={fields[key]} />{OFFER[key]}</label
  >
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
  <Field label={OFFER.address} {hint} path={['address']} bind:value={fields.address} />
{/snippet}

<Dialog
  heading={isUpgrade ? TRACKERS.upgrade : former === undefined ? OFFER.add : OFFER.rename(former)}
  submit={isLoaded && !whyCommand && !isHub && needsCommand && !running
    ? () => getCommand()
    : undefined}
  submitLabel={isLive ? OFFER.another : OFFER.get}
  closeLabel={FORM.close}
  {form}
  closed={leave}
>
  {#if former !== undefined && !made}
    {#if !isHub}<p>{OFFER.renameText}</p>{/if}
    <p>
      {OFFER.displayName}
      <button type="button" class="link" onclick={editInstead}>{OFFER.setDisplayName}</button>
    </p>
  {/if}
  {#if isUpgrade}<p>{TRACKERS.how}</p>{/if}
  {#if former === undefined && !isUpgrade && !canAddHosts() && !hubHosts.state?.is_served}
    <p>{NEEDS_BROKER.text}</p>
    <Command command={NEEDS_BROKER.start} />
    <p>{NEEDS_BROKER.next}</p>
    <Command command={NEEDS_BROKER.open} />
  {:else if whyCommand}
    <ByCommand {former} {isUpgrade} why={whyCommand} />
  {:else if isHub}
    <p class="callout">{OWN_TRACKER.rename}</p>
  {:else}
    {#if former !== undefined && !isLive}
      {@render name(OFFER.newName)}
      {#if isLoaded && !made && !hubHosts.credentialsOf(former)}
        <p class="callout">{OWN_TRACKER.maybe}</p>
      {/if}
    {/if}
    {#if form.isBusy || (!isLoaded && former === undefined)}
      <p role="status">{stage({ stage: 'preparing' })}</p>
    {:else if running}
      <p class="callout" role="alert">
        {isInstalling(running) ? OFFER.busy(running) : OFFER.stillValid(running)}
      </p>
    {:else if offer && (isLive || (!isChanged && !lacksAddress))}
      <OfferSteps {offer} />
      {#if replaced && !isLive}<small>{OFFER.replaced(replaced)}</small>{/if}
    {:else if made && !offer}
      <p role="status">{OFFER.lost}</p>
    {/if}
    {#if hubHosts.problem}<p class="form-problem" role="alert">{hubHosts.problem}</p>{/if}
    {#if lacksAddress}{@render address(OFFER.noAddress)}{/if}
    {#if isLoaded && !isLive}
      <details {@attach openOptions}>
        <summary>{OFFER.options}</summary>
        {#if !isUpgrade}
          {#if former === undefined}{@render name(OFFER.name, OFFER.nameHint)}{/if}
          {@render choice(former === undefined ? 'replace' : 'merge')}
        {/if}
        {#if !lacksAddress}{@render address(OFFER.addressHint)}{/if}
        {#if made && hubHosts.state?.has_relay}{@render choice('relay')}{/if}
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
      <button type="button" onclick={() => form.run(() => getCommand(true))}
        >{isInstalling(running) ? OFFER.takeOver : OFFER.revokeOther}</button
      >
    {:else if offer && isOpen(offer) && !needsCommand}
      {@const open = offer}
      <button type="button" onclick={() => form.run(() => hubHosts.cancel(open))}
        >{OFFER.revoke}</button
      >
    {/if}
  {/snippet}
</Dialog>

<!--
  This settings tab lists the notification channels, whether they are defined in the operator's
  rules file or in the dashboard.
-->
<script lang="ts">
  import { localZone } from '../../lib/alerts/plan';
  import { manualLink } from '../../lib/manual/link';
  import { HEARTBEAT, NOTIFICATIONS as MESSAGES, ZONE } from '../../lib/messages/notifications';
  import { FORM } from '../../lib/messages/settings';
  import { channelsOf, type Channel } from '../../lib/notifications/draft';
  import { ZONE_PATH, zoneOf } from '../../lib/notifications/zone';
  import { link, route } from '../../lib/route.svelte';
  import { Form } from '../../lib/settings/form.svelte';
  import { provideForm } from '../../lib/settings/form-context';
  import { settingsOf } from '../../lib/settings/part.svelte';
  import { isHidden, valueAt } from '../../lib/settings/values';
  import EmptyState from '../../ui/EmptyState.svelte';
  import FormFooter from '../../ui/FormFooter.svelte';
  import FormProblem from '../../ui/FormProblem.svelte';
  import ChannelForm from '../notifications/ChannelForm.svelte';
  import ChannelRow from '../notifications/ChannelRow.svelte';
  import HeartbeatForm from '../notifications/HeartbeatForm.svelte';
  import ZoneField from '../notifications/ZoneField.svelte';
  import PartNotice from './PartNotice.svelte';
  import SectionHead from './SectionHead.svelte';

  const part = settingsOf('rules');
  const form = provideForm(new Form());
  const here = new URL('.', document.baseURI);

  let head: { focus: () => void } | null;
  let edited: Channel | undefined = $state.raw();

  const channels = $derived(part.state ? channelsOf(part.state) : []);
  const mayEdit = $derived(part.state !== undefined && !part.isLocked);
  /** The rules file's URL for links, or else the hub's. One from the dashboard overrides it. */
  const hubUrl = $derived(part.state?.own.page_url);
  const dashboardUrl = $derived(part.state?.page.page_url ?? hubUrl);
  /**
   * The origin that links in notifications use, if it differs from the current one. It may have
   * been saved through a tunnel, or before the hub had its host name.
   */
  const otherAddress = $derived(
    isHidden(dashboardUrl) && dashboardUrl.hint !== here.origin ? dashboardUrl.hint : undefined,
  );

  const heartbeat = $derived(
    valueAt(part.state?.own.heartbeat ?? part.state?.page.heartbeat, ['url']),
  );

  const storedZone = $derived(part.state ? zoneOf(part.state) : '');
  let zone = $derived(storedZone);

  const hasChanges = () => zone.trim() !== storedZone;

  async function saveZone(text: string) {
    if (text.trim() === storedZone) return;
    const edit = { path: ZONE_PATH, value: text.trim() || null };
    // The button disappears once the zone is saved, so move the focus to the heading.
    if (await form.run(() => part.change([edit]))) head?.focus();
  }

  /** At the hub's own URL nothing is stored, so that links follow its next change. */
  function linkHere() {
    const value = isHidden(hubUrl) && hubUrl.hint === here.origin ? null : here.href;
    return form.run(() => part.change([{ path: ['page_url'], value }]));
  }

  function closed() {
    edited = undefined;
    route.change({ show: undefined }, 'replace');
  }
</script>

<SectionHead
  heading={MESSAGES.heading}
  help={MESSAGES.text}
  manual={manualLink('notifications')}
  bind:this={head}
>
  {#if mayEdit}
    <button
      type="button"
      class="primary"
      onclick={() => {
        route.change({ show: 'new' }, 'replace');
      }}
    >
      {MESSAGES.add}
    </button>
  {/if}
</SectionHead>
<PartNotice {part} />
{#if part.state?.is_present && channels.length === 0}<EmptyState {...MESSAGES.none} />{/if}
<ul class="card entries">
  {#each channels as channel (`${channel.source} ${channel.name}`)}
    <ChannelRow
      {part}
      {channel}
      edit={() => (edited = channel)}
      removed={() => {
        head?.focus();
      }}
    />
  {/each}
</ul>
{#if part.state && (channels.length > 0 || storedZone !== '')}
  <form
    class="card stack"
    onsubmit={(event) => {
      event.preventDefault();
      void saveZone(zone);
    }}
  >
    <fieldset class="form" disabled={!mayEdit}>
      <ZoneField tables={part.state} bind:value={zone} />
      {#if mayEdit && !hasChanges() && storedZone !== localZone()}
        <button type="button" onclick={() => saveZone(localZone())}>{ZONE.use(localZone())}</button>
      {/if}
    </fieldset>
    {#if hasChanges()}
      <FormFooter {form} {hasChanges}>
        <button type="submit" class="primary">{FORM.save}</button>
      </FormFooter>
    {/if}
  </form>
{/if}
{#if otherAddress !== undefined && mayEdit}
  <p class="soft">
    {MESSAGES.links(otherAddress)}
    <button type="button" class="link" onclick={linkHere}>
      {MESSAGES.useOwnAddress(here.origin)}
    </button>
  </p>
{/if}
{#if !hasChanges()}<FormProblem {form} />{/if}
{#if part.state}
  <SectionHead
    heading={HEARTBEAT.heading}
    help={HEARTBEAT.text(isHidden(heartbeat) ? (heartbeat.hint ?? 'a URL') : undefined)}
    manual={manualLink('notifications', 'get-notified-when-the-hub-itself-is-down')}
  >
    {#if mayEdit}
      <a class="button" href={link('settings', { tab: 'notifications', show: 'heartbeat' })}>
        {HEARTBEAT.edit(isHidden(heartbeat))}
      </a>
    {/if}
  </SectionHead>
{/if}
{#if mayEdit && route.query.show === 'heartbeat'}<HeartbeatForm {part} {closed} />{/if}
{#if mayEdit && (edited !== undefined || route.query.show === 'new')}
  <ChannelForm {part} before={edited} dashboardUrl={here.href} {closed} />
{/if}

<style>
  fieldset {
    max-width: 30rem;
  }

  fieldset button {
    justify-self: start;
  }
</style>

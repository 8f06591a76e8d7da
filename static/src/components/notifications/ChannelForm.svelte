<!-- This dialog adds or edits a notification channel, and can send a test before it is saved. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { localZone } from '../../lib/alerts/plan';
  import type { Edit, TrialResult } from '../../lib/generated';
  import {
    channelError,
    EXTRAS,
    NOTIFICATION_FORM as MESSAGES,
    NOTIFICATIONS,
  } from '../../lib/messages/notifications';
  import { FORM } from '../../lib/messages/settings';
  import {
    channelsOf,
    editsOf,
    extrasOf,
    freeName,
    NAME_PATH,
    singleScopeOf,
    valuesOf,
    type Channel,
  } from '../../lib/notifications/draft';
  import { ALL_ALERTS, type RouteScope } from '../../lib/notifications/scope';
  import { serviceOf, SERVICES } from '../../lib/notifications/services';
  import { proposedZone, ZONE_PATH, zoneOf } from '../../lib/notifications/zone';
  import { RequestError } from '../../lib/request';
  import { Form, validationError } from '../../lib/settings/form.svelte';
  import type { Part } from '../../lib/settings/part.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import SelectField from '../../ui/SelectField.svelte';
  import ExtraFields from './ExtraFields.svelte';
  import ScopeFields from './ScopeFields.svelte';
  import ServiceInput from './ServiceInput.svelte';
  import TestResult from './TestResult.svelte';
  import ZoneField from './ZoneField.svelte';

  interface Props {
    part: Part;
    /** The channel to edit, or `undefined` to add one. */
    before: Channel | undefined;
    /** The base URL for links in notifications. It is saved only if the settings have none yet. */
    dashboardUrl: string;
    closed: () => void;
  }
  const { part, before, dashboardUrl, closed }: Props = $props();

  const form = new Form();
  const first = untrack(() => before);
  const firstService = first?.service ?? serviceOf('ntfy');

  let service = $state.raw(firstService);
  let values = $state(valuesOf(firstService, first?.table));
  let scope: RouteScope | undefined = $state.raw(first ? singleScopeOf(first) : ALL_ALERTS);
  let scopeFields: { complete: () => unknown };
  let extras = $state(extrasOf(first));
  const hasExtras = Object.values(extrasOf(first)).some(Boolean);
  let typedName = $state('');
  let typedZone: string | undefined = $state();
  let test: { of: string; result: TrialResult | 'sending' } | undefined = $state.raw();

  const tables = $derived(part.state ?? { own: {}, page: {} });
  const usualName = $derived(freeName(service.type, tables));
  const name = $derived(first?.name ?? (typedName.trim() || usualName));
  // Without the observer, the operator's schedules are unknown, and a zone might move them.
  const asksForZone = $derived(
    part.state?.is_present === true && channelsOf(tables).length === 0 && zoneOf(tables) === '',
  );
  const zone = $derived(
    asksForZone ? (typedZone ?? proposedZone(tables, localZone())) : zoneOf(tables),
  );
  /** Identifies the form's current values. A test result is hidden once they change. */
  const tested = $derived(JSON.stringify([service.type, values]));

  function choose(type: string) {
    service = serviceOf(type);
    values = valuesOf(service);
    form.error = undefined;
  }

  async function withEdits<T>(request: (edits: Edit[]) => Promise<T>): Promise<T> {
    try {
      scopeFields.complete();
      const edits = editsOf({ name, service, values, scope, extras }, first, tables, dashboardUrl);
      if (asksForZone && zone.trim() !== '') edits.push({ path: ZONE_PATH, value: zone.trim() });
      return await request(edits);
    } catch (error) {
      if (!(error instanceof RequestError) || error.field[0] !== 'reaction') throw error;
      const [, , ...keys] = error.field;
      const fields = [...service.fields.map(({ key }) => key), 'summary', 'summary_at'];
      const isNamed = keys[0] === undefined || fields.includes(keys[0]);
      const message = channelError(error);
      throw validationError(error.field, isNamed ? message : `${keys.join('.')}: ${message}`);
    }
  }

  async function sendTest({ currentTarget }: { currentTarget: HTMLButtonElement }) {
    if (form.isBusy || !currentTarget.form?.reportValidity()) return;
    const of = tested;
    test = { of, result: 'sending' };
    const isTried = await form.run(async () => {
      test = { of, result: await withEdits((edits) => part.trial(name, edits)) };
    });
    if (!isTried) test = undefined;
  }
</script>

<Dialog
  heading={first ? MESSAGES.edit(first.name) : MESSAGES.add}
  submit={() => withEdits((edits) => part.change(edits))}
  {form}
  {closed}
>
  {#if first === undefined}
    <div class="form-row">
      <SelectField
        label={MESSAGES.service}
        options={SERVICES.map(({ type }) => type)}
        textOf={(type: string) => serviceOf(type).name}
        bind:value={() => service.type, choose}
      />
      <Field
        label={MESSAGES.name}
        path={NAME_PATH}
        placeholder={usualName}
        bind:value={typedName}
      />
    </div>
  {/if}
  {#each service.fields.filter((field) => !field.rare) as field (field)}
    <ServiceInput {field} bind:value={values[field.key]} />
  {/each}
  <ScopeFields bind:scope bind:this={scopeFields} />
  {#if asksForZone}
    <ZoneField {tables} bind:value={() => zone, (text: string) => (typedZone = text)} />
  {/if}
  <details open={hasExtras}>
    <summary>{FORM.more}</summary>
    {#each service.fields.filter((field) => field.rare) as field (field)}
      <ServiceInput {field} bind:value={values[field.key]} />
    {/each}
    {#if scope}
      <Field
        label={EXTRAS.after}
        path={['route', '*', 'after']}
        hint={EXTRAS.afterHint}
        placeholder={EXTRAS.noDelay}
        inputmode="numeric"
        bind:value={extras.after}
      />
    {/if}
    <ExtraFields {service} {zone} bind:extras />
  </details>
  <TestResult result={test?.of === tested ? test.result : undefined} />
  {#snippet actions()}
    {#if part.state?.is_present}
      <button type="button" aria-disabled={form.isBusy} onclick={sendTest}>
        {NOTIFICATIONS.test}
      </button>
    {/if}
  {/snippet}
</Dialog>

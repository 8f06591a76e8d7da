<!-- This dialog edits the offline alert of one host or of all hosts: its delay, or no alert. -->
<script lang="ts">
  import { targets } from '../../lib/alerts/targets.svelte';
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import { thresholdsChanged } from '../../lib/host-page/rules-loader.svelte';
  import { failure } from '../../lib/messages/settings';
  import { OFFLINE, THRESHOLD } from '../../lib/messages/thresholds';
  import { validationError } from '../../lib/settings/form.svelte';
  import { PARTS } from '../../lib/settings/part.svelte';
  import { numberOf } from '../../lib/thresholds/draft';
  import {
    loadOffline,
    offlineEdits,
    offlinePath,
    type OfflineChanges,
  } from '../../lib/thresholds/offline';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import Suggestions from '../alerts/Suggestions.svelte';
  import PartNotice from '../settings/PartNotice.svelte';

  /** `given` is a host, `undefined` for all hosts, or empty if the user types the host. */
  const { given, closed }: { given: string | undefined; closed: () => void } = $props();

  const DELAYS = ['delay', 'shutdown_delay'] as const;

  const id = $props.id();
  const { rules } = PARTS;
  let typedHost = $state('');
  /** Only these fields are saved, so that another user's change of the other fields remains. */
  let changed: OfflineChanges = $state.raw({});

  const host = $derived(given === '' ? (targets.find(typedHost) ?? '') : given);
  const loaded = loadOffline(() => host);
  const alert = $derived(host ? loaded.response?.hosts[host] : loaded.response?.all);
  /** While another host's settings load, the fields show those of all hosts. */
  const stored = $derived((alert ?? loaded.latest?.all)?.effective);

  async function submit() {
    if (host === '') throw validationError(['name'], OFFLINE.unknownHost);
    for (const key of DELAYS) {
      const text = changed[key] ?? '';
      if (numberOf(text))
        throw validationError(offlinePath(host, key), THRESHOLD.bareTime(text.trim()));
    }
    if (alert === undefined) return false;
    const edits = offlineEdits(rules.state?.page, host, alert.inherited, changed);
    if (edits.length > 0) await rules.change(edits);
    thresholdsChanged.atMs = performance.now();
    return true;
  }
</script>

<Dialog
  heading={OFFLINE.heading(given && hostTitle(given))}
  submit={rules.state && !rules.isLocked ? submit : undefined}
  {closed}
>
  <PartNotice part={rules} />
  {#if given === ''}
    <Field label={OFFLINE.host} path={['name']} required list={id} bind:value={typedHost} />
    <Suggestions {id} typed={typedHost} />
  {/if}
  {#if loaded.problem}<p class="form-problem">{failure(loaded.problem)}</p>{/if}
  {#if stored}
    {const draft = $derived({ ...stored, ...changed })}
    {#if given !== undefined || stored.is_often_off}
      <div>
        <label class="form-choice">
          <input
            type="checkbox"
            aria-describedby="{id}-off"
            bind:checked={
              () => draft.is_often_off,
              (isOftenOff: boolean) => (changed = { ...changed, is_often_off: isOftenOff })
            }
          />
          {given === undefined ? OFFLINE.allOftenOff : OFFLINE.oftenOff}
        </label>
        <small id="{id}-off">{OFFLINE.oftenOffHint}</small>
      </div>
    {/if}
    {#if !draft.is_often_off}
      <div class="form-row">
        {#each DELAYS as key (key)}
          <Field
            {...OFFLINE[key]}
            {...!stored[key === 'delay' ? 'is_enabled' : 'is_enabled_for_shutdown'] && {
              hint: OFFLINE.disabled,
            }}
            path={offlinePath(host, key)}
            bind:value={() => draft[key], (text: string) => (changed = { ...changed, [key]: text })}
          />
        {/each}
      </div>
    {/if}
  {/if}
</Dialog>

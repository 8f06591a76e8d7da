<!-- This dialog edits the offline alert of one host or of all hosts: its delay, or no alert. -->
<script lang="ts">
  import { targets } from '../../lib/alerts/targets.svelte';
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import { thresholdsChanged } from '../../lib/host-page/rules-loader.svelte';
  import { OFFLINE, THRESHOLD } from '../../lib/messages/thresholds';
  import { validationError } from '../../lib/settings/form.svelte';
  import { PARTS } from '../../lib/settings/part.svelte';
  import { numberOf } from '../../lib/thresholds/draft';
  import {
    OFFLINE_PATHS,
    offlineEdits,
    offlineOf,
    tablePath,
    type Offline,
  } from '../../lib/thresholds/offline';
  import { labelsOf } from '../../lib/thresholds/open';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import Suggestions from '../alerts/Suggestions.svelte';
  import PartNotice from '../settings/PartNotice.svelte';

  /** `given` is a host, `undefined` for all hosts, or empty if the user types the host. */
  const { given, closed }: { given: string | undefined; closed: () => void } = $props();

  const DELAYS = ['delay', 'shutdownDelay'] as const;

  const id = $props.id();
  const { rules } = PARTS;
  let typedHost = $state('');
  /** Only these fields are saved, so that another user's change of the other fields remains. */
  let changed: Partial<Offline> = $state.raw({});

  const host = $derived(given === '' ? (targets.find(typedHost) ?? '') : given);
  const files = $derived(rules.state ?? { own: {}, page: {} });
  const stored = $derived(offlineOf(files, host, labelsOf(host)));
  const draft = $derived({ ...stored, ...changed });
  const pathOf = (key: keyof Offline) => [...tablePath(host), ...OFFLINE_PATHS[key]];

  async function submit() {
    if (host === '') throw validationError(['name'], OFFLINE.unknownHost);
    for (const key of DELAYS) {
      const text = changed[key] ?? '';
      if (numberOf(text)) throw validationError(pathOf(key), THRESHOLD.bareTime(text.trim()));
    }
    const edits = offlineEdits(files, host, labelsOf(host), changed);
    if (edits.length > 0) await rules.change(edits);
    thresholdsChanged.atMs = performance.now();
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
  {#if given !== undefined || stored.isOftenOff}
    <div>
      <label class="form-choice">
        <input
          type="checkbox"
          aria-describedby="{id}-off"
          bind:checked={
            () => draft.isOftenOff, (isOftenOff: boolean) => (changed = { ...changed, isOftenOff })
          }
        />
        {given === undefined ? OFFLINE.allOftenOff : OFFLINE.oftenOff}
      </label>
      <small id="{id}-off">{OFFLINE.oftenOffHint}</small>
    </div>
  {/if}
  {#if !draft.isOftenOff}
    <div class="form-row">
      {#each DELAYS as key (key)}
        <Field
          {...OFFLINE[key]}
          {...!stored[key === 'delay' ? 'isEnabled' : 'isEnabledForShutdown'] && {
            hint: OFFLINE.disabled,
          }}
          path={pathOf(key)}
          bind:value={() => draft[key], (text: string) => (changed = { ...changed, [key]: text })}
        />
      {/each}
    </div>
  {/if}
</Dialog>

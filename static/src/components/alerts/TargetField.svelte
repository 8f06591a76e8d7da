<!--
  This field of the silence dialog asks for the host or label to silence. It offers the most common
  labels as buttons.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import { nearest } from '../../lib/alerts/nearest';
  import { targets } from '../../lib/alerts/targets.svelte';
  import { readLabel } from '../../lib/fleet/label';
  import * as format from '../../lib/format';
  import { TARGET } from '../../lib/messages/alert-actions';
  import { validationError } from '../../lib/settings/form.svelte';
  import Field from '../../ui/Field.svelte';
  import Suggestions from './Suggestions.svelte';

  /** `label` is the field's initial value. */
  const { label }: { label: string } = $props();

  const MAX_BUTTONS = 10;
  const PATH = ['target'];

  const id = $props.id();
  let typed = $state(untrack(() => label));
  /**
   * The label that was passed in or picked with a button. If a tag and a host have the same name,
   * the text means the host, unless it was picked as a label.
   */
  let picked = $state(untrack(() => label));
  let suggestion: string | undefined = $state();

  const countOf = (one: string) => targets.labels.get(one)?.length ?? 0;
  const common = $derived(
    [...targets.labels.keys()]
      .filter((one) => countOf(one) > 1)
      .sort((a, b) => countOf(b) - countOf(a))
      .slice(0, MAX_BUTTONS)
      .sort(),
  );
  const host = $derived(typed === picked ? undefined : targets.find(typed));

  export const chosenLabel = () => (host === undefined ? readLabel(typed) : undefined);

  /**
   * Returns the chosen host or label, and throws a `RequestError` for an unknown name. The name is
   * validated here, because the server accepts any name: scripts need that.
   */
  export function target(): { host: string } | { label: string } {
    suggestion = undefined;
    if (host !== undefined) return { host };
    const wanted = readLabel(typed);
    if (countOf(wanted) > 0) return { label: wanted };
    suggestion =
      nearest(wanted, [...targets.hosts, ...targets.labels.keys()]) ?? targets.matching(typed)[0];
    throw validationError(PATH, TARGET.unknown(typed.trim()));
  }

  function fill(text: string, { currentTarget }: { currentTarget: HTMLButtonElement }) {
    currentTarget.form?.querySelector<HTMLElement>('[type=submit]')?.focus();
    typed = text;
    suggestion = undefined;
  }
</script>

<Field
  label={TARGET.label}
  path={PATH}
  placeholder={TARGET.example}
  required
  list={id}
  bind:value={typed}
/>
<Suggestions {id} {typed} withLabels withOthers />
{#if suggestion !== undefined}
  {@const text = suggestion}
  <button
    type="button"
    class="link"
    onclick={(event) => {
      fill(text, event);
    }}>{TARGET.use(text)}</button
  >
{/if}
{#if common.length > 0}
  <div class="cluster" role="group" aria-label={TARGET.labels}>
    {#each common as one (one)}
      <button
        type="button"
        class="small"
        aria-label={TARGET.choice(one, countOf(one))}
        aria-pressed={one === chosenLabel()}
        onclick={(event) => {
          fill((picked = one), event);
        }}>{one} <small>{format.count(countOf(one))}</small></button
      >
    {/each}
  </div>
{/if}

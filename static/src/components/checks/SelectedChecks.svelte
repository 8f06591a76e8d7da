<!-- This bar acts on the selected checks and jobs. Each action is one change, with one undo. -->
<script lang="ts">
  import type { Subject } from '../../lib/alerts/subjects';
  import type { HubCheck } from '../../lib/checks/saving';
  import type { Check } from '../../lib/generated';
  import { isEditable, removeEach, setPaused } from '../../lib/jobs/saving';
  import { CHECK_ACTIONS as ACTIONS, SELECTION } from '../../lib/messages/check-form';
  import { openDialog } from '../../lib/open-dialog';
  import { attempt } from '../../lib/settings/saved';
  import { visitor } from '../../lib/visitor.svelte';
  import Icon from '../../ui/Icon.svelte';
  import Menu from '../../ui/Menu.svelte';
  import SelectionBar from '../../ui/SelectionBar.svelte';
  import { openSilence } from '../hosts/dialogs';
  import SeveralDialog from './SeveralDialog.svelte';

  interface Props {
    selected: readonly Check[];
    all: readonly Check[];
    defined: ReadonlyMap<string, HubCheck>;
    /** Ends the selection. It must move the focus, since the bar disappears. */
    clear: () => void;
  }
  const { selected, all, defined, clear }: Props = $props();

  const editable = $derived(selected.map(({ name }) => defined.get(name)).filter(isEditable));
  const paused = $derived(editable.filter(({ isPaused }) => isPaused));
  const running = $derived(editable.filter(({ isPaused }) => !isPaused));
  const fixed = $derived(visitor.may('admin') ? selected.length - editable.length : 0);
  const groups = $derived([...new Set(all.flatMap(({ group }) => group ?? []))]);

  /** A group whose checks are all selected is silenced as a group. */
  function subjects(): Subject[] {
    const sizeIn = (list: readonly Check[], name: string) =>
      list.filter(({ group }) => group === name).length;
    const whole = groups.filter(
      (name) => sizeIn(selected, name) === Math.max(2, sizeIn(all, name)),
    );
    return [
      ...whole.map((name) => ({ kind: 'group' as const, name })),
      ...selected
        .filter(({ group }) => !whole.includes(group ?? ''))
        .map(({ name, domain }) => ({ kind: 'check' as const, name, isDomain: !!domain })),
    ];
  }

  const change = (work: () => Promise<unknown>) => attempt(() => work().then(clear));

  async function finish(isDone: Promise<boolean>) {
    if (await isDone) clear();
  }
</script>

{#snippet resume()}
  <button type="button" class="small" onclick={() => change(() => setPaused(paused, false))}>
    {ACTIONS.resume}
  </button>
{/snippet}

<SelectionBar
  label={SELECTION.label}
  status={selected.length > 0 ? SELECTION.count(selected.length) : ''}
  note={fixed > 0 ? SELECTION.fixed(fixed) : ''}
>
  {#if running.length > 0}
    <button type="button" class="small" onclick={() => change(() => setPaused(running, true))}>
      {ACTIONS.pause}
    </button>
  {:else if paused.length > 0}
    {@render resume()}
  {/if}
  <button type="button" class="small" onclick={() => finish(openSilence(subjects()))}>
    {ACTIONS.silence}
  </button>
  <Menu label={SELECTION.more} class="quiet small">
    {#if running.length > 0 && paused.length > 0}{@render resume()}{/if}
    <button type="button" onclick={() => finish(openSilence(subjects(), true))}>
      {ACTIONS.maintenance}
    </button>
    {#if editable.length > 0}
      <button
        type="button"
        onclick={() => finish(openDialog(SeveralDialog, { checks: editable, all }))}
      >
        {SELECTION.edit}
      </button>
      <hr />
      <button type="button" class="danger" onclick={() => change(() => removeEach(editable))}>
        {ACTIONS.remove}
      </button>
    {/if}
  </Menu>
  <button
    type="button"
    class="quiet small"
    aria-label={SELECTION.clear}
    title={SELECTION.clear}
    onclick={clear}
  >
    <Icon name="close" />
  </button>
</SelectionBar>

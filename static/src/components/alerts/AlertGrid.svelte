<!--
  This virtual list shows any number of alerts, and renders only the visible rows.

  Tab moves the focus into one row, and the arrow keys move it between rows. The focus follows its
  alert when the order changes, and passes to the next alert when the focused alert ends. The focus
  is dropped when its row is scrolled out of view.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import { MediaQuery } from 'svelte/reactivity';
  import type { AlertEntry } from '../../lib/generated';
  import { step } from '../../lib/keyboard';
  import { LIST_LABEL } from '../../lib/messages/alerts';
  import { about, ROW, VIEW } from '../../lib/messages/alert-list';
  import type { OrderFreeze } from '../../lib/order-freeze.svelte';
  import { remPx } from '../../lib/text-size.svelte';
  import LongList from '../LongList.svelte';
  import AlertRow from './AlertRow.svelte';

  interface Props {
    shown: readonly AlertEntry[];
    orderFreeze: OrderFreeze;
    /** Whether an alert has ended, and is still listed only because the order is frozen. */
    isOver: (alert: AlertEntry) => boolean;
    /** The ids of the selected alerts, or `undefined` to hide the checkboxes. */
    selected: ReadonlySet<string> | undefined;
    select: (some: readonly AlertEntry[], isSelected: boolean) => void;
  }
  const { shown, orderFreeze, isOver, selected, select }: Props = $props();

  const ROW_REM = 3.4;
  /** The estimated height of a row on a narrow screen, where the list measures each row. */
  const CARD_REM = 5;

  /** How many frames `focusRow` waits at most for its row to be rendered. */
  const MAX_FRAMES = 10;

  const id = $props.id();
  const narrow = new MediaQuery('(width <= 60rem)');
  let grid: HTMLElement | undefined = $state();
  let list: { scrollTo: (line: number) => void } | undefined = $state();
  let inSight: readonly [number, number] = $state.raw([0, -1]);
  /** The id of the alert whose row is the grid's tab stop. */
  let chosen: string | undefined = $state();
  let lastTicked: string | undefined;

  const lineRem = $derived(narrow.current ? CARD_REM : ROW_REM);
  const chosenPosition = $derived(shown.findIndex((alert) => alert.id === chosen));
  /** The position of the tab stop, clamped to the rendered rows, since only they can be focused. */
  const tabbedPosition = $derived(Math.min(Math.max(chosenPosition, inSight[0]), inSight[1]));
  const controls = (row: Element | null | undefined) => [
    ...(row?.querySelectorAll<HTMLElement>('input, a, button') ?? []),
  ];

  /**
   * Ticks or unticks a row. A Shift-click (`isRange`) covers all rows from the last one clicked.
   */
  function tickRow(position: number, isTicked: boolean, isRange: boolean) {
    const last = isRange ? shown.findIndex(({ id }) => id === lastTicked) : -1;
    const from = last < 0 ? position : last;
    select(shown.slice(Math.min(from, position), Math.max(from, position) + 1), isTicked);
    lastTicked = shown[position]?.id;
  }

  /** The row and the control within it that have the focus, or are about to get it. */
  let focused: { position: number; control: number } | undefined;
  /** Counts calls of `focusRow`: a newer call cancels the older ones. */
  let calls = 0;

  async function focusRow(position: number, control: number) {
    const alert = shown[position];
    if (alert === undefined) return;
    calls += 1;
    const call = calls;
    focused = { position, control };
    chosen = alert.id;
    list?.scrollTo(position);
    // After a long scroll, the row takes a few frames to render.
    for (let frame = 0; frame < MAX_FRAMES; frame += 1) {
      const { activeElement, body } = document;
      if (call !== calls || (activeElement !== body && !grid?.contains(activeElement))) return;
      const all = controls(grid?.querySelector(`[aria-rowindex="${position + 1}"]`));
      const wanted = all[Math.max(0, Math.min(control, all.length - 1))];
      wanted?.focus({ preventScroll: true });
      if (wanted !== undefined && document.activeElement === wanted) return;
      await new Promise(requestAnimationFrame);
    }
  }

  // The browser drops the focus when a row is removed or moved, so restore it.
  $effect(() => {
    const position = chosenPosition;
    const isNotRendered = shown.length > 0 && inSight[1] < 0;
    if (focused === undefined || isNotRendered) return;
    const { control } = focused;
    const next = position < 0 ? Math.min(focused.position, shown.length - 1) : position;
    if (document.activeElement === document.body) untrack(() => void focusRow(next, control));
    else focused.position = next;
  });

  function onfocusin(event: FocusEvent) {
    const row = (event.target as Element).closest<HTMLElement>('[role=row]');
    if (row === null || (event.target as Element).closest('[popover]')) return;
    const position = Number(row.ariaRowIndex) - 1;
    focused = { position, control: controls(row).indexOf(event.target as HTMLElement) };
    chosen = shown[position]?.id;
  }

  /**
   * A plain copy of `chosenPosition` for `onfocusout`. That handler also runs while the component
   * is being destroyed, when derived values are no longer updated.
   */
  let lastPosition = -1;
  $effect.pre(() => {
    lastPosition = chosenPosition;
  });

  /**
   * Forgets the focus if it has left the grid, or if its row was scrolled out of view. If the row
   * has only moved, the effect above restores the focus.
   */
  function onfocusout({ relatedTarget: to }: FocusEvent) {
    const isLeft = to instanceof Node ? !grid?.contains(to) : lastPosition === focused?.position;
    if (isLeft) focused = undefined;
  }

  function onkeydown(event: KeyboardEvent) {
    if (
      event.defaultPrevented ||
      event.ctrlKey ||
      event.metaKey ||
      event.altKey ||
      focused === undefined
    )
      return;
    const { position, control } = focused;
    const aside = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    const page = Math.max(1, Math.floor(window.innerHeight / (lineRem * remPx())) - 2);
    const next =
      aside === undefined ? step(event.key, { position, count: shown.length, page }) : position;
    if (next === undefined) return;
    event.preventDefault();
    void focusRow(next, control + (aside ?? 0));
  }
</script>

<p class="unseen" {id}>{VIEW.keys}</p>
<!-- svelte-ignore a11y_interactive_supports_focus (the rows inside take the focus) -->
<div
  class="card"
  role="grid"
  aria-label={LIST_LABEL}
  aria-describedby={id}
  aria-rowcount={shown.length}
  bind:this={grid}
  {onfocusin}
  {onfocusout}
  {onkeydown}
  {@attach orderFreeze.byPointer}
>
  <LongList bind:this={list} bind:inSight keys={shown.map(({ id }) => id)} {lineRem}>
    {#snippet line(position: number)}
      {const alert = $derived(shown[position])}
      {#if alert}
        {#snippet checkbox()}
          <input
            type="checkbox"
            tabindex={position === tabbedPosition ? 0 : -1}
            aria-label={about(ROW.select, alert)}
            checked={selected?.has(alert.id)}
            onclick={(event) => {
              tickRow(position, event.currentTarget.checked, event.shiftKey);
            }}
          />
        {/snippet}
        <AlertRow
          {alert}
          cell="gridcell"
          tabindex={-1}
          aria-rowindex={position + 1}
          data-alert={alert.id}
          isTabbed={position === tabbedPosition}
          isOver={isOver(alert)}
          children={selected && checkbox}
        />
      {/if}
    {/snippet}
  </LongList>
</div>

<style>
  div {
    padding: 0;
  }

  input {
    width: 1rem;
    height: 1rem;
    margin-inline: 0;
  }
</style>

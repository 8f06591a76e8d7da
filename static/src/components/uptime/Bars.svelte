<!--
  This component shows check results or periods of uptime as a row of bars. Hovering, touching or
  using the arrow keys shows the details of one bar.
-->
<script lang="ts" generics="Item">
  import type { Times } from '../../lib/generated';
  import BarShapes from './BarShapes.svelte';

  interface Props {
    items: readonly Item[];
    /** The number of bars that fit. If there are fewer items, they are aligned to the right. */
    slots: number;
    label: string;
    /** Describes all bars together, for screen readers. */
    summary: string;
    /** Returns how much of an item's time was up, down, unknown or in maintenance. */
    timesOf: (item: Item) => Times;
    /** Returns the two lines of an item's tooltip. */
    read: (item: Item, index: number) => readonly [time: string, text: string];
  }
  const { items, slots, label, summary, timesOf, read }: Props = $props();

  const STEPS: Readonly<Partial<Record<string, number>>> = {
    ArrowLeft: -1,
    ArrowRight: 1,
    PageDown: -10,
    PageUp: 10,
    Home: -Infinity,
    End: Infinity,
  };

  let chosen: number | undefined = $state();

  const count = $derived(items.length);
  const free = $derived(slots - count);
  const reading = $derived.by(() => {
    const item = items[chosen ?? -1];
    return chosen === undefined || item === undefined ? undefined : read(item, chosen);
  });

  function choose(index: number) {
    chosen = Math.max(0, Math.min(count - 1, index));
  }

  function point({ clientX, currentTarget }: PointerEvent & { currentTarget: HTMLElement }) {
    const { left, width } = currentTarget.getBoundingClientRect();
    choose(Math.floor(((clientX - left) / width) * slots) - free);
  }

  function onkeydown(event: KeyboardEvent) {
    const steps = STEPS[event.key];
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if (steps !== undefined) choose((chosen ?? count) + steps);
    else if (event.key === 'Escape') chosen = undefined;
    else return;
    event.preventDefault();
  }
</script>

<div
  class="bars"
  role="slider"
  tabindex="0"
  aria-label={label}
  aria-valuemin={Math.min(1, count)}
  aria-valuemax={count}
  aria-valuenow={chosen === undefined ? count : chosen + 1}
  aria-valuetext={reading?.join(', ') ?? summary}
  {onkeydown}
  onpointerdown={point}
  onpointermove={point}
  onpointerleave={({ pointerType }) => {
    // After a touch, keep the tooltip until the focus leaves. A finger covers the bar that it
    // touches, so the user looks at the bar after lifting it.
    if (pointerType !== 'touch') chosen = undefined;
  }}
  onpointercancel={() => (chosen = undefined)}
  onblur={() => (chosen = undefined)}
>
  <BarShapes bars={items.map(timesOf)} {slots} />
  {#if reading && chosen !== undefined}
    {const share = $derived(`${(100 * (free + chosen + 0.5)) / slots}%`)}
    <span class="cursor" style:left={share} style:width="{100 / slots}%"></span>
    <span class="reading card" style:left={share} style:translate="-{share}">
      <b>{reading[0]}</b>
      {reading[1]}
    </span>
  {/if}
</div>

<style>
  .bars {
    position: relative;
    height: var(--bars-height, 1.5rem);
    cursor: crosshair;
    touch-action: pan-y;
  }

  span {
    position: absolute;
    pointer-events: none;
  }

  .cursor {
    inset-block: 0;
    outline: 2px solid var(--ink);
    translate: -50%;
  }

  /* The tooltip is shifted left in proportion to its position, so it never overhangs either end. */
  .reading {
    bottom: calc(100% + 0.35rem);
    z-index: 2;
    width: max-content;
    max-width: 100%;
    padding: 0.3rem 0.6rem;
    white-space: normal;
    box-shadow: var(--shadow);
  }

  b {
    display: block;
  }
</style>

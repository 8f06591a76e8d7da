<!--
  The map shows one cell for each host. The cells are drawn on a canvas. Only the hovered cell and
  the focused cell are also DOM elements above it, so that links and screen readers work as usual.

  A "position" is a cell's number in the map's order, and an "index" is a host's number in the
  store.
-->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { clock } from '../../lib/clock.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import { inFrame, notInFrame } from '../../lib/frames';
  import type { Arrangement, Grouping } from '../../lib/map/grouping';
  import { accessibleLabel, describeHost } from '../../lib/map/host-description';
  import { layOut, originOf, positionAt, type MapLayout } from '../../lib/map/layout';
  import { step } from '../../lib/map/navigate';
  import type { MapPalette } from '../../lib/map/palette';
  import { MapScreen } from '../../lib/map/screen.svelte';
  import { nameWidth } from '../../lib/map/tile';
  import { STATUS_NAMES } from '../../lib/messages/common';
  import { KEYS, MAP } from '../../lib/messages/map';
  import type { OrderFreeze } from '../../lib/order-freeze.svelte';
  import { link } from '../../lib/route.svelte';
  import { restoreScrollPosition } from '../../lib/scroll-restoration.svelte';
  import MapCanvas from './MapCanvas.svelte';
  import MapGroups from './MapGroups.svelte';
  import MapLegend from './MapLegend.svelte';
  import MapTooltip from './MapTooltip.svelte';

  interface Props {
    arrangement: Arrangement;
    grouping: Grouping;
    /** The host that has the focus, or had it last. */
    selected: string | undefined;
    select: (host: string) => void;
    open: (host: string) => void;
    /** Freezes the arrangement while the user points at the map or navigates it by keyboard. */
    orderFreeze: OrderFreeze;
    /** Whether the metrics are outdated, because no live data arrives. */
    isStale: boolean;
    /** Controls beside the legend. */
    children: Snippet;
  }
  const { arrangement, grouping, selected, select, open, orderFreeze, isStale, children }: Props =
    $props();

  const screen = new MapScreen();
  let frame: HTMLElement;
  let cells: HTMLElement;
  let palette: MapPalette | undefined = $state.raw();
  let visible = $state.raw({ top: 0, bottom: 0 });

  /** The position of the cell under the pointer. */
  let pointed: number | undefined = $state();
  let hasFocus = $state(false);
  /** Whether the focus ring is shown. A click between cells focuses the map without showing it. */
  let isFocusSeen = $state(false);
  /** Whether the cell was selected by touch. The tooltip then has a link to the host. */
  let isTouched = $state(false);
  let isDismissed = $state(false);

  let before: { grouping: Grouping; layout: MapLayout } | undefined;
  const layout = $derived.by(() => {
    // Reading `membership` reruns this when a display name changes, which affects the tile width.
    if (screen.size === undefined || fleet.membership === 0) return undefined;
    const groups = {
      sizes: arrangement.groups.map(({ first, end }) => end - first),
      hasHeadings: grouping !== 'none',
      sideBySide: grouping !== 'level',
      nameWidth: nameWidth(fleet.store, arrangement.order),
    };
    const next = layOut(
      groups,
      screen.size.space,
      before?.grouping === grouping ? before.layout : undefined,
    );
    before = { grouping, layout: next };
    return next;
  });
  const scale = $derived(screen.size?.scale ?? 1);

  /** The position of each host, by its index, or -1 for hosts that are not on the map. */
  const positions = $derived.by(() => {
    // Not `Math.max(...order)`, which fails with very many arguments.
    const length = arrangement.order.reduce((max, index) => Math.max(max, index + 1), 0);
    const positions = new Int32Array(length).fill(-1);
    arrangement.order.forEach((index, position) => (positions[index] = position));
    return positions;
  });

  const focused = $derived.by(() => {
    if (selected === undefined || fleet.membership === 0) return 0;
    const index = fleet.store.indexOf(selected);
    return index === undefined ? 0 : Math.max(0, positions[index] ?? 0);
  });

  /** The position of the cell whose tooltip is shown. */
  const shown = $derived(
    pointed !== undefined && pointed < arrangement.order.length
      ? pointed
      : isFocusSeen && !isDismissed
        ? focused
        : undefined,
  );

  export function focus() {
    cells.focus({ preventScroll: true });
  }

  restoreScrollPosition('map', () => cells);

  function updateVisible() {
    const { top } = frame.getBoundingClientRect();
    visible = { top: -top + 4, bottom: window.innerHeight - top - 4 };
  }

  function scrollToFocus() {
    frame.querySelector('[role=option]')?.scrollIntoView({ block: 'nearest' });
    updateVisible();
  }

  // Cancel a pending scroll on unmount, since a key can open a host before the next frame.
  $effect(() => () => {
    notInFrame(scrollToFocus);
  });

  const nameOf = (position: number) => {
    const index = arrangement.order[position];
    return index === undefined ? undefined : fleet.store.info(index)?.host;
  };

  /** Returns the rectangle of a cell in CSS pixels. */
  function cellAt(position: number) {
    if (layout === undefined) return { x: 0, y: 0, width: 0, height: 0 };
    const { x, y } = originOf(layout, position);
    return {
      x: x / scale,
      y: y / scale,
      width: (layout.pitchX - layout.gap) / scale,
      height: (layout.pitchY - layout.gap) / scale,
    };
  }

  function describeHostAt(position: number) {
    const index = fleet.version === 0 ? undefined : arrangement.order[position];
    const info = index === undefined ? undefined : fleet.store.info(index);
    if (index === undefined || info === undefined) return undefined;
    return describeHost(index, info, fleet.store, clock.serverNowMs, alerts);
  }

  const ring = $derived(cellAt(focused));
  const focusedHost = $derived(describeHostAt(focused));
  const tooltipHost = $derived(shown === undefined ? undefined : describeHostAt(shown));
  const pointedHost = $derived(pointed === undefined ? undefined : nameOf(pointed));

  /** Screen readers announce this text when the focused host changes its state. */
  const change = $derived(
    hasFocus && focusedHost !== undefined
      ? `${focusedHost.title}: ${STATUS_NAMES[focusedHost.status]}`
      : '',
  );

  function positionUnder(event: PointerEvent | MouseEvent): number | undefined {
    if (layout === undefined) return undefined;
    const { left, top } = frame.getBoundingClientRect();
    return positionAt(layout, {
      x: (event.clientX - left) * scale,
      y: (event.clientY - top) * scale,
    });
  }

  function point(event: PointerEvent) {
    if (event.pointerType === 'touch') return;
    const position = positionUnder(event);
    if (position === pointed) return;
    updateVisible();
    pointed = position;
  }

  /**
   * Handles a tap: the first shows the tooltip, and the second opens the host. A mouse normally
   * hits the link over the hovered cell instead.
   */
  function tap(event: MouseEvent) {
    const position = positionUnder(event);
    const host = position === undefined ? undefined : nameOf(position);
    if (host === undefined) return;
    const isAgain = isFocusSeen && !isDismissed && position === focused;
    updateVisible();
    select(host);
    isTouched = event instanceof PointerEvent && event.pointerType === 'touch';
    isFocusSeen = true;
    isDismissed = false;
    if (isAgain || !isTouched) open(host);
  }

  /** Resets the focus state, unless the focus moves to the tooltip's link, which must stay. */
  function leave({ relatedTarget }: FocusEvent) {
    if (relatedTarget instanceof Node && frame.contains(relatedTarget)) return;
    hasFocus = false;
    isFocusSeen = false;
    isTouched = false;
  }

  function press(event: KeyboardEvent) {
    if (event.ctrlKey || event.metaKey || event.altKey || layout === undefined) return;
    const host = nameOf(focused);
    if (event.key === 'Enter' || event.key === ' ') {
      event.preventDefault();
      if (host !== undefined) open(host);
      return;
    }
    if (event.key === 'Escape') {
      isDismissed = true;
      return;
    }
    const position = step(layout, focused, event.key);
    const next = position === undefined ? undefined : nameOf(position);
    if (next === undefined) return;
    event.preventDefault();
    isFocusSeen = true;
    isDismissed = false;
    isTouched = false;
    pointed = undefined;
    select(next);
    inFrame(scrollToFocus);
  }
</script>

<div class="map">
  <div class="tools cluster">
    {@render children()}
    {#if palette && layout?.shape === 'cells'}
      <MapLegend
        {palette}
        {scale}
        pitch={layout.pitchX}
        gap={layout.gap}
        rem={screen.size?.space.rem ?? 16}
      />
    {/if}
  </div>

  <!-- svelte-ignore a11y_no_static_element_interactions -->
  <div
    class="frame"
    bind:this={frame}
    style:height="{(layout?.height ?? 0) / scale}px"
    onpointermove={point}
    onpointerleave={() => {
      pointed = undefined;
    }}
    onfocusout={leave}
    {@attach screen.observeSize}
    {@attach orderFreeze.byPointer}
    {@attach orderFreeze.byKeyboard}
  >
    <div
      class="cells"
      role="listbox"
      tabindex="0"
      aria-label={MAP}
      aria-describedby="map-keys map-summary"
      bind:this={cells}
      aria-activedescendant={focusedHost === undefined ? undefined : `map-${focusedHost.host}`}
      onclick={tap}
      onkeydown={press}
      onfocus={(event) => {
        updateVisible();
        hasFocus = true;
        isFocusSeen = event.currentTarget.matches(':focus-visible');
        isDismissed = false;
      }}
    >
      <MapCanvas order={arrangement.order} {layout} {screen} {isStale} bind:palette />
      {#if focusedHost}
        {#key focusedHost.host}
          <div
            class={['ring', { seen: isFocusSeen }]}
            role="option"
            id="map-{focusedHost.host}"
            aria-selected="true"
            aria-posinset={focused + 1}
            aria-setsize={arrangement.order.length}
            aria-label={accessibleLabel(focusedHost)}
            style:transform="translate({ring.x}px, {ring.y}px)"
            style:width="{ring.width}px"
            style:height="{ring.height}px"
          ></div>
        {/key}
      {/if}
    </div>

    <MapGroups {arrangement} {grouping} {layout} {scale} />

    {#if pointed !== undefined && pointedHost !== undefined}
      {const cell = $derived(cellAt(pointed))}
      <a
        class="pointed"
        href={link({ host: pointedHost })}
        tabindex="-1"
        aria-hidden="true"
        style:transform="translate({cell.x}px, {cell.y}px)"
        style:width="{cell.width}px"
        style:height="{cell.height}px"
        onclick={() => {
          select(pointedHost);
        }}
      >
        <span class="unseen">{pointedHost}</span>
      </a>
    {/if}

    {#if shown !== undefined && tooltipHost}
      <MapTooltip
        host={tooltipHost}
        cell={cellAt(shown)}
        width={(layout?.width ?? 0) / scale}
        {visible}
        href={isTouched && pointed === undefined ? link({ host: tooltipHost.host }) : undefined}
      />
    {/if}
  </div>
</div>

<p id="map-keys" class="unseen">{KEYS}</p>
<p class="unseen" role="status">{change}</p>

<style>
  .frame {
    position: relative;
    width: 100%;
  }

  .cells {
    height: 100%;
    outline: none;
  }

  .ring,
  .pointed {
    position: absolute;
    top: 0;
    left: 0;
    border-radius: 2px;
    outline: 2px solid var(--ink);
    outline-offset: 1px;
  }

  .ring {
    pointer-events: none;
    visibility: hidden;
    box-shadow:
      0 0 0 1px var(--ground),
      0 0 0 5px var(--ground);
  }

  .ring.seen {
    visibility: visible;
    outline: 3px solid var(--accent);
  }

  .tools {
    justify-content: space-between;
    margin-block: var(--gap);
  }

  /* On a phone, the hosts come before the controls and the legend. */
  @media screen and (width <= 40rem) {
    .map {
      display: flex;
      flex-direction: column-reverse;
    }
  }
</style>

<!--
  This virtual list scrolls with the window and renders only the visible lines. Most lines have
  the same height, which style sheets can read from `--line-height`.
-->
<script lang="ts">
  import { untrack, type Snippet } from 'svelte';
  // virtua takes 5 KiB and supports Svelte 5, whereas @tanstack/virtual-core alone takes 9 KiB.
  import { WindowVirtualizer, type WindowVirtualizerHandle } from 'virtua/svelte';
  import { remPx } from '../lib/text-size.svelte';

  interface Props {
    /** A unique key for each line, in display order. */
    keys: readonly (number | string)[];
    lineRem: number;
    /** Height of a sticky heading at the top of the window, in pixels. */
    coveredTop?: number;
    /** Height of a sticky bar at the bottom of the window, in pixels. */
    coveredBottom?: number;
    /** Reports the indices of the first and last visible line, including a margin on each side. */
    inSight?: readonly [number, number];
    line: Snippet<[at: number]>;
  }
  let {
    keys,
    lineRem,
    coveredTop = 0,
    coveredBottom = 0,
    inSight = $bindable([0, -1]),
    line,
  }: Props = $props();

  /** Lines within this distance of the viewport are also rendered, for fast scrolling. */
  const AHEAD_PX = 200;

  const LINES_PER_FRAME = 5;
  const MAX_IN_SIGHT = 200;

  let frame: HTMLElement;
  let list: WindowVirtualizerHandle | undefined = $state();

  /**
   * How many lines may be rendered so far. It grows with each frame after mounting, so that no
   * single frame takes long.
   */
  let rendered = $state(0);

  $effect(() => {
    if (rendered > MAX_IN_SIGHT) return;
    const request = requestAnimationFrame(() => {
      rendered += LINES_PER_FRAME;
    });
    return () => {
      cancelAnimationFrame(request);
    };
  });

  const linePx = $derived(lineRem * remPx());

  function isRendered(at: number): boolean {
    return rendered > MAX_IN_SIGHT || at < inSight[0] + rendered;
  }

  function updateInSight() {
    if (list === undefined) return;
    const top = list.getScrollOffset();
    const first = list.findItemIndex(top - AHEAD_PX);
    const last = Math.min(
      list.findItemIndex(top + list.getViewportSize() + AHEAD_PX),
      keys.length - 1,
    );
    if (first !== inSight[0] || last !== inSight[1]) inSight = [first, last];
  }

  $effect(() => {
    // The length is never negative. It is read so that this reruns when the lines change.
    if (list !== undefined && keys.length >= 0) untrack(updateInSight);
  });

  /** Scrolls a line into view. By default it scrolls no further than needed. */
  export function scrollTo(at: number, align: 'nearest' | 'center' = 'nearest') {
    if (list === undefined) return;
    const top = frame.getBoundingClientRect().top + list.getItemOffset(at);
    if (align === 'nearest' && top + list.getItemSize(at) > window.innerHeight - coveredBottom) {
      list.scrollToIndex(at, { align: 'end', offset: coveredBottom });
      return;
    }
    const isCovered = align === 'nearest' && top < coveredTop;
    list.scrollToIndex(at, {
      align: isCovered ? 'start' : align,
      offset: isCovered ? -coveredTop : align === 'center' ? -coveredTop / 2 : 0,
    });
  }
</script>

<div bind:this={frame} style:--line-height="{linePx}px">
  <!-- The virtualizer reads the line height only once, so recreate it when that changes. -->
  {#key linePx}
    <WindowVirtualizer
      bind:this={list}
      data={keys}
      getKey={(key: number | string) => key}
      itemSize={linePx}
      bufferSize={AHEAD_PX}
      onscroll={updateInSight}
      onresize={updateInSight}
    >
      <!-- eslint-disable-next-line @typescript-eslint/no-unused-vars -- the position is enough -->
      {#snippet children(_key: number | string, at: number)}
        {#if isRendered(at)}{@render line(at)}{:else}<div class="placeholder"></div>{/if}
      {/snippet}
    </WindowVirtualizer>
  {/key}
</div>

<style>
  /* Without a height, the virtualizer would treat the line as not visible. */
  .placeholder {
    height: var(--line-height);
  }
</style>

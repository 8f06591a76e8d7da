<!--
  A list that scrolls with the window and renders only the lines in sight. All lines have the same
  height, `--line-height` in the style sheet.
-->
<script lang="ts">
  import { untrack, type Snippet } from 'svelte';
  // Takes 5 KiB and is made for Svelte 5; @tanstack/virtual-core alone takes 9.
  import { WindowVirtualizer, type WindowVirtualizerHandle } from 'virtua/svelte';
  import { remPx } from '../lib/text-size.svelte';

  interface Props {
    /** Identifies each line, from the top. */
    keys: readonly (number | string)[];
    lineRem: number;
    /** Height of a sticky heading at the top of the window, in pixels. */
    coveredTop?: number;
    /** The same for a bar at the bottom. */
    coveredBottom?: number;
    /** The first and the last line in sight, with some around them. */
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

  /** Lines this close to the window are rendered too, for quick scrolling. */
  const AHEAD_PX = 200;

  const LINES_PER_FRAME = 5;
  const MAX_IN_SIGHT = 200;

  let frame: HTMLElement;
  let list: WindowVirtualizerHandle | undefined = $state();

  /** How many lines are rendered: the first ones come over several frames, so that none takes long. */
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

  function look() {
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
    if (list !== undefined && keys.length >= 0) untrack(look);
  });

  /** Scrolls to a line, no further than needed. */
  export function scrollTo(at: number, align: 'nearest' | 'center' = 'nearest') {
    if (list === undefined) return;
    const top = frame.getBoundingClientRect().top + list.getItemOffset(at);
    if (align === 'nearest' && top + linePx > window.innerHeight - coveredBottom) {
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
  <!-- The virtualizer reads the height of a line only when it is created. -->
  {#key linePx}
    <WindowVirtualizer
      bind:this={list}
      data={keys}
      getKey={(key: number | string) => key}
      itemSize={linePx}
      bufferSize={AHEAD_PX}
      onscroll={look}
      onresize={look}
    >
      <!-- eslint-disable-next-line @typescript-eslint/no-unused-vars -- the position is enough -->
      {#snippet children(_key: number | string, at: number)}
        {#if isRendered(at)}{@render line(at)}{:else}<div class="placeholder"></div>{/if}
      {/snippet}
    </WindowVirtualizer>
  {/key}
</div>

<style>
  /* Without a height it would count as out of sight. */
  .placeholder {
    height: var(--line-height);
  }
</style>

<!--
  This tooltip describes the hovered or focused host on the map. Screen readers get the same
  information from the cell's label.
-->
<script lang="ts">
  import type { HostDescription } from '../../lib/map/host-description';
  import { OPEN } from '../../lib/messages/map';
  import Badge from '../../ui/Badge.svelte';
  import HostBadge from '../HostBadge.svelte';

  interface Props {
    host: HostDescription;
    /** The cell, in CSS pixels within the map. */
    cell: {
      readonly x: number;
      readonly y: number;
      readonly width: number;
      readonly height: number;
    };
    /** The map's width in CSS pixels. */
    width: number;
    /** The vertical range of the map that is inside the window. */
    visible: { readonly top: number; readonly bottom: number };
    /** The link to the host's page, which is shown on touch screens. */
    href: string | undefined;
  }
  const { host, cell, width, visible, href }: Props = $props();

  const GAP = 8;

  let size = $state.raw({ width: 240, height: 200 });

  /** The tooltip goes beside the cell if it fits, or else below or above it, but never over it. */
  const position = $derived.by(() => {
    const right = cell.x + cell.width + GAP;
    const left = cell.x - GAP - size.width;
    const seen = (y: number) => Math.max(visible.top, Math.min(y, visible.bottom - size.height));
    if (right + size.width <= width) return { x: right, y: seen(cell.y) };
    if (left >= 0) return { x: left, y: seen(cell.y) };
    const x = Math.max(0, Math.min(cell.x, width - size.width));
    const below = cell.y + cell.height + GAP;
    const fits = below + size.height <= visible.bottom;
    return { x, y: fits ? below : cell.y - GAP - size.height };
  });

  function measure(tip: HTMLElement) {
    const observer = new ResizeObserver(() => {
      size = { width: tip.offsetWidth, height: tip.offsetHeight };
    });
    observer.observe(tip);
    return () => {
      observer.disconnect();
    };
  }
</script>

<div
  class="tip card stack"
  aria-hidden={href === undefined}
  style:transform="translate({position.x}px, {position.y}px)"
  {@attach measure}
>
  <b class="name" dir="auto">{host.title}</b>
  <p class="cluster">
    <HostBadge host={host.host} status={host.status} />
    <small>{[host.alerts, host.silence].filter(Boolean).join(', ')}</small>
  </p>
  {#if host.problem}<p>{host.problem}</p>{/if}
  <dl>
    {#each host.metrics as [name, value] (name)}
      <dt class="soft">{name}</dt>
      <dd class="end">{value}</dd>
    {/each}
  </dl>
  {#if host.labels.length > 0}
    <p class="cluster">
      {#each host.labels as label (label)}<Badge>{label}</Badge>{/each}
    </p>
  {/if}
  {#if href !== undefined}<a class="button" {href}>{OPEN}</a>{/if}
</div>

<style>
  .tip {
    position: absolute;
    inset: 0 auto auto 0;
    z-index: 3;
    gap: 0.4rem;
    width: max-content;
    min-width: 11rem;
    max-width: min(18rem, 100%);
    overflow-wrap: anywhere;
    box-shadow: var(--shadow);
    pointer-events: none;
  }

  dl {
    display: grid;
    grid-template-columns: auto auto;
  }

  a {
    pointer-events: auto;
  }
</style>

<!--
  The map's legend explains its colours and marks. It draws them with the same code as the map.
-->
<script lang="ts">
  import { STATUSES } from '../../lib/fleet/status';
  import { drawCell } from '../../lib/map/atlas';
  import { lookOf } from '../../lib/map/look';
  import type { MapPalette } from '../../lib/map/palette';
  import { STATUS_NAMES } from '../../lib/messages/common';
  import {
    COLOURS,
    LATE,
    LEGEND,
    MORE_CPU,
    WITH_ALERTS,
    WITH_SILENCE,
  } from '../../lib/messages/map';
  import { link } from '../../lib/route.svelte';

  interface Props {
    palette: MapPalette;
    /** The distance from one cell of the map to the next, including `gap`, in device pixels. */
    pitch: number;
    /** The empty space between two cells, in device pixels. */
    gap: number;
    /** Device pixels per rem. */
    rem: number;
    /** Device pixels per CSS pixel. */
    scale: number;
  }
  const { palette, pitch, gap, rem, scale }: Props = $props();

  interface Entry {
    readonly text: string;
    /**
     * The example cells beside the text. Each is given as the arguments of `lookOf`: `[status, cpu,
     * isLate, hasAlerts, isSilenced]`.
     */
    readonly looks: readonly Readonly<Parameters<typeof lookOf>>[];
  }

  /** The entries that follow those for the hosts' statuses, such as OK or offline. */
  const MARKS: readonly Entry[] = [
    { text: MORE_CPU, looks: [0, 30, 60, 90].map((cpu) => ['ok', cpu]) },
    { text: LATE, looks: [['unknown', 0, true]] },
    { text: WITH_ALERTS, looks: [['ok', 60, false, true]] },
    { text: WITH_SILENCE, looks: [['ok', 60, false, false, true]] },
  ];

  /** The legend's cells are as large as the map's, but no taller than a line of text. */
  const shownPitch = $derived(Math.min(pitch, Math.round(1.35 * rem)));
  const shownGap = $derived(Math.min(gap, Math.max(1, Math.round(shownPitch * 0.14))));

  function draw(canvas: HTMLCanvasElement, looks: Entry['looks']): void {
    canvas.width = looks.length * shownPitch;
    canvas.height = shownPitch;
    const context = canvas.getContext('2d', { alpha: false });
    if (context === null) return;
    context.fillStyle = palette.ground;
    context.fillRect(0, 0, canvas.width, canvas.height);
    looks.forEach((look, i) => {
      const size = { pitch: shownPitch, gap: shownGap, rem };
      drawCell(context, i * shownPitch, 0, lookOf(...look), size, palette);
    });
  }
</script>

{#snippet entry(text: string, looks: Entry['looks'])}
  <li>
    <canvas
      aria-hidden="true"
      style:width="{(looks.length * shownPitch) / scale}px"
      style:height="{shownPitch / scale}px"
      {@attach (canvas: HTMLCanvasElement) => {
        draw(canvas, looks);
      }}
    ></canvas>
    {text}
  </li>
{/snippet}

<ul aria-label={LEGEND}>
  {#each STATUSES.filter((one) => one !== 'paused' && one !== 'off') as status (status)}
    {@render entry(STATUS_NAMES[status], [[status, status === 'critical' ? 90 : 60]])}
  {/each}
  {#each MARKS as { text, looks } (text)}{@render entry(text, looks)}{/each}
  <li><a href={link('settings', { tab: 'limits' })}>{COLOURS}</a></li>
</ul>

<style>
  ul {
    display: flex;
    flex-wrap: wrap;
    gap: 0.3rem 1.1rem;
    margin: 0;
    padding: 0;
    font-size: var(--text-small);
    color: var(--ink-soft);
    list-style: none;
  }

  li {
    display: inline-flex;
    align-items: center;
    gap: 0.4rem;
  }
</style>

<!--
  This component draws the map's cells on a canvas, and repaints them when hosts or alerts change.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import { MediaQuery } from 'svelte/reactivity';
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { clock } from '../../lib/clock.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import { drawnStatus } from '../../lib/fleet/status';
  import type { MapLayout } from '../../lib/map/layout';
  import { leadingResource } from '../../lib/map/look';
  import { Painter, type CellSource } from '../../lib/map/painter';
  import { readPalette, type MapPalette } from '../../lib/map/palette';
  import type { MapScreen } from '../../lib/map/screen.svelte';
  import { tileName } from '../../lib/map/tile';
  import { STATUS_NAMES } from '../../lib/messages/common';
  import { ALERT_SIGN } from '../../lib/messages/map';
  import { printing } from '../../lib/printing.svelte';
  import { theme } from '../../lib/theme.svelte';

  interface Props {
    /** The hosts' indices in the store, in the order of their cells. */
    order: Uint32Array;
    layout: MapLayout | undefined;
    screen: MapScreen;
    /** Whether the metrics are outdated, because no live data arrives. */
    isStale: boolean;
    palette?: MapPalette | undefined;
  }
  let { order, layout, screen, isStale, palette = $bindable() }: Props = $props();

  const contrast = new MediaQuery('(prefers-contrast: more)');
  const scale = $derived(screen.size?.scale ?? 1);

  /** Cached in plain variables, because the painter reads them for every cell on every repaint. */
  let alertedHosts = alerts.indices;
  let silencedHosts = alerts.silencedIndices;
  let quietHosts = alerts.quietIndices;

  const statusOf = (index: number) => fleet.store.status(index, clock.serverNowMs);

  const source: CellSource = {
    status: (index) => drawnStatus(statusOf(index), quietHosts.has(index)),
    cpu: (index) => fleet.store.columns.cpu[index] ?? NaN,
    isLate: (index) => fleet.store.freshness(index, clock.serverNowMs) === 'late',
    hasAlerts: (index) => alertedHosts.has(index),
    isSilenced: (index) => silencedHosts.has(index),
    tile: (index) => {
      const resource = leadingResource(fleet.store.columns, index);
      const status = statusOf(index);
      // Low usage beside a problem would read as its cause.
      const isUnrelated =
        status === 'offline' ||
        (['critical', 'warning'].includes(status) && !fleet.store.columns.level[index]);
      return {
        name: tileName(fleet.store, index),
        status: source.status(index),
        label: STATUS_NAMES[status],
        resource,
        percentage: isUnrelated ? NaN : (fleet.store.columns[resource][index] ?? NaN),
        isLate: source.isLate(index),
        alertSign: alertedHosts.has(index) ? ALERT_SIGN : '',
        isSilenced: source.isSilenced(index),
      };
    },
  };

  // Derived, so that the colours change together with the layout. Otherwise the map is drawn twice
  // for printing, and a PDF keeps the text of both drawings.
  const colours = $derived.by(() => {
    const ofTheme = readPalette(theme.forCanvas, contrast.current, isStale);
    return printing.isActive ? { ...ofTheme, ground: '#fff' } : ofTheme;
  });
  $effect(() => {
    palette = colours;
  });

  function paint(canvas: HTMLCanvasElement) {
    const painter = new Painter(canvas, source);
    $effect(() => {
      const rem = screen.size?.space.rem;
      if (layout === undefined || rem === undefined) return;
      painter.show({ layout, order, palette: colours, rem });
      if (!printing.isActive) return;
      untrack(() => {
        painter.finish();
      });
    });
    $effect(() =>
      fleet.onChange(() => {
        painter.refresh();
      }),
    );
    $effect(() => {
      alertedHosts = alerts.indices;
      silencedHosts = alerts.silencedIndices;
      quietHosts = alerts.quietIndices;
      painter.refresh();
    });
    // Repaint on each clock tick too, because a host becomes late without any update. The condition
    // is always true, and only makes the effect depend on the clock.
    $effect(() => {
      if (clock.serverNowMs > 0) painter.refresh();
    });
    return () => {
      painter.stop();
    };
  }
</script>

<canvas
  aria-hidden="true"
  style:width="{(layout?.width ?? 0) / scale}px"
  style:height="{(layout?.height ?? 0) / scale}px"
  {@attach paint}
></canvas>

<style>
  canvas {
    display: block;
  }
</style>

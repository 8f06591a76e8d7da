<!--
  This component draws a line icon. Screen readers ignore it, so the control around it needs its own
  accessible name.
-->
<script lang="ts" module>
  const PATHS = {
    add: 'M8 3v10M3 8h10',
    alert: 'M8 2a4 4 0 0 0-4 4v3l-1.5 2.5h11L12 9V6a4 4 0 0 0-4-4zM6.5 14h3',
    calendar: 'M2.5 3.5h11v10h-11zM2.5 6.5h11M5.5 2v3M10.5 2v3',
    check: 'M8 2a6 6 0 1 0 0 12A6 6 0 0 0 8 2zM5.2 8.2l2 2 3.6-4',
    clock: 'M8 2a6 6 0 1 0 0 12A6 6 0 0 0 8 2zM8 5v3l2 1.5',
    close: 'm4 4 8 8m0-8-8 8',
    columns: 'M3.5 3v10M8 3v10M12.5 3v10',
    container: 'M8 1.8 13.5 5v6L8 14.2 2.5 11V5zM2.5 5 8 8l5.5-3M8 8v6',
    down: 'm4 6 4 4 4-4',
    download: 'M8 2v8M4.5 7 8 10.5 11.5 7M3 13.5h10',
    host: 'M2.5 3h11v4h-11zM2.5 9h11v4h-11zM5 5h.01M5 11h.01',
    left: 'm10 4-4 4 4 4',
    map: 'M2.5 2.5h4v4h-4zM9.5 2.5h4v4h-4zM2.5 9.5h4v4h-4zM9.5 9.5h4v4h-4z',
    menu: 'M2.5 4h11M2.5 8h11M2.5 12h11',
    minus: 'M3 8h10',
    more: 'M3 7.6v.8m5-.8v.8m5-.8v.8',
    right: 'm6 4 4 4-4 4',
    search: 'M7 2.5a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9zM10.5 10.5 14 14',
    settings: 'M2 4.5h12M2 11.5h12M5.5 2.5v4M10.5 9.5v4',
    up: 'm4 10 4-4 4 4',
    user: 'M8 2.5a2.7 2.7 0 1 0 0 5.4 2.7 2.7 0 0 0 0-5.4zM3 13.5c1-4 9-4 10 0',
  } as const;

  export type IconName = keyof typeof PATHS;
</script>

<script lang="ts">
  const { name }: { name: IconName } = $props();
</script>

<svg viewBox="0 0 16 16" aria-hidden="true" stroke-width={name === 'more' ? 2.4 : 1.6}>
  <path d={PATHS[name]} />
</svg>

<style>
  svg {
    flex: none;
    width: 1.1em;
    height: 1.1em;
    fill: none;
    stroke: currentColor;
    stroke-linecap: round;
    stroke-linejoin: round;
  }
</style>

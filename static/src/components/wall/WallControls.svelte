<!--
  These are the controls of the wall display, which appear only while the pointer moves or they have
  the focus. The component also keeps the screen from turning off.
-->
<script lang="ts">
  import { THEME_LABELS } from '../../lib/messages/app';
  import { FULL_SCREEN, LEAVE } from '../../lib/messages/wall';
  import { route } from '../../lib/route.svelte';
  import { theme } from '../../lib/theme.svelte';

  const SHOWN_MS = 3_000;

  let isShown = $state(false);
  let timer: ReturnType<typeof setTimeout> | undefined;

  function show() {
    isShown = true;
    clearTimeout(timer);
    timer = setTimeout(() => (isShown = false), SHOWN_MS);
  }

  function onkeydown({ key }: KeyboardEvent) {
    if (key === 'Escape') location.hash = route.fleetLink;
  }

  /** Ignores failure. Browsers may lack or deny full screen and wake locks, which are optional. */
  const attempt = async <T,>(act: () => Promise<T>) => {
    try {
      return await act();
    } catch {
      return undefined;
    }
  };

  let lock: Promise<WakeLockSentinel | undefined> | undefined;

  /** Requests a wake lock. A hidden tab loses its lock, so this runs again when the tab returns. */
  function keepScreenOn() {
    if (!document.hidden) lock = attempt(() => navigator.wakeLock.request());
  }

  $effect(() => {
    show();
    keepScreenOn();
    return () => {
      void lock?.then((wakeLock) => wakeLock?.release());
      void attempt(() => document.exitFullscreen());
    };
  });
</script>

<svelte:document
  onpointermove={show}
  onpointerdown={show}
  onvisibilitychange={keepScreenOn}
  {onkeydown}
/>

<div class={['card cluster', { shown: isShown }]}>
  <a class="button" href={route.fleetLink}>{LEAVE}</a>
  <button type="button" onclick={() => attempt(() => document.documentElement.requestFullscreen())}>
    {FULL_SCREEN}
  </button>
  <button
    type="button"
    onclick={() => {
      theme.toggle();
    }}
  >
    {THEME_LABELS[theme.current === 'dark' ? 'light' : 'dark']}
  </button>
</div>

<style>
  div {
    position: fixed;
    inset: auto var(--gap) var(--gap) auto;
    margin-left: var(--gap);
    padding: var(--gap-small);
    box-shadow: var(--shadow);
  }

  div:not(.shown, :has(:focus-visible)) {
    pointer-events: none;
    opacity: 0;
  }
</style>

<!-- This icon gives each tone a distinct shape, for people who cannot distinguish the colours. -->
<script lang="ts">
  import { SHAPES, type Tone } from './tone';

  /** `isColoured` draws the shape in the tone's colour instead of the surrounding text's. */
  const { tone, isColoured = false }: { tone: Tone; isColoured?: boolean } = $props();

  const COLOURS: Readonly<Record<Tone, string>> = {
    bad: '--high',
    warning: '--medium',
    unknown: '--ink-soft',
    good: '--good',
  };
</script>

<svg
  viewBox="0 0 12 12"
  aria-hidden="true"
  data-tone={tone}
  style:color={isColoured ? `var(${COLOURS[tone]})` : undefined}
>
  <path d={SHAPES[tone]} />
</svg>

<style>
  svg {
    flex: none;
    width: 0.75em;
    height: 0.75em;
    fill: currentColor;
  }
</style>

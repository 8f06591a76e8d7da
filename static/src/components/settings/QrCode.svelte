<!--
  This component draws a text as a QR code. It is black on white in both themes, because some apps
  cannot read inverted codes.
-->
<script lang="ts">
  import { encode } from 'uqr';

  const { text, label }: { text: string; label: string } = $props();

  const { size, data } = $derived(encode(text, { border: 4, ecc: 'M' }));
  const squares = $derived(
    data.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : ''))).join(''),
  );
</script>

<svg viewBox="0 0 {size} {size}" role="img" aria-label={label} shape-rendering="crispEdges">
  <rect width={size} height={size} fill="#fff" />
  <path d={squares} fill="#000" />
</svg>

<style>
  svg {
    justify-self: center;
    width: 12.5rem;
    height: 12.5rem;
    border-radius: var(--radius-small);
  }
</style>

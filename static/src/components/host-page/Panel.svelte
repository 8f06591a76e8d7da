<!--
  A panel is a card with a heading and an optional download menu. It also styles any definition list
  inside it.
-->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { CsvFile } from '../../lib/csv';
  import { CSV } from '../../lib/messages/common';
  import { optionsOf } from '../../lib/messages/host-page';
  import Menu from '../../ui/Menu.svelte';
  import CsvButton from '../CsvButton.svelte';

  interface Props {
    heading: string;
    /** Whether the panel spans all columns of its grid. */
    wide?: boolean;
    /** Adds a menu that downloads this file as CSV. `what` names its contents. */
    file?: (() => CsvFile) | undefined;
    what?: string;
    /** A control beside the heading. */
    action?: Snippet;
    children: Snippet;
  }
  const { heading, wide = false, file, what = heading, action, children }: Props = $props();
</script>

<section class={['card', { wide }]}>
  <div class="cluster">
    {#if file}
      <Menu label={optionsOf(what)} class="quiet small">
        <CsvButton {what} text={CSV.label(what)} {file} />
      </Menu>
    {/if}
    {@render action?.()}
  </div>
  <h3>{heading}</h3>
  {@render children()}
</section>

<style>
  section {
    break-inside: avoid;

    :global(dl) {
      display: grid;
      grid-template-columns: fit-content(45%) minmax(0, 1fr);
      gap: 0.3rem var(--padding);
      overflow-wrap: anywhere;
    }

    :global(dt) {
      color: var(--ink-soft);
      overflow-wrap: break-word;
    }
  }

  .wide {
    grid-column: 1 / -1;
  }

  .cluster {
    float: right;
    margin: -0.25rem -0.4rem 0 0;
  }

  h3 {
    margin-bottom: var(--gap-small);
    font-size: var(--text);
  }
</style>

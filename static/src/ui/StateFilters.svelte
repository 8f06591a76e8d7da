<!-- These buttons count the entries of a list by state. Clicking one filters by that state. -->
<script lang="ts" generics="State extends string">
  import * as format from '../lib/format';
  import { ALL, COUNTS_LABEL } from '../lib/messages/filter';
  import Shape from './Shape.svelte';
  import type { Tone } from './tone';

  interface Props {
    total: number;
    states: readonly State[];
    /** A state without entries has no button, unless it is chosen. */
    countOf: (state: State) => number;
    names: Readonly<Record<State, string>>;
    tones: Readonly<Record<State, Tone>>;
    explanations?: Readonly<Partial<Record<State, string>>>;
    chosen: readonly (string | undefined)[];
    /** Called with the state that was clicked, or with `undefined` for "All". */
    toggle: (state: State | undefined) => void;
    /** Stale counts lose their colours. */
    isLive: boolean;
    /** So does a state whose entries are all acknowledged or silenced. */
    isQuiet?: (state: State) => boolean;
  }
  const {
    total,
    states,
    countOf,
    names,
    tones,
    explanations,
    chosen,
    toggle,
    isLive,
    isQuiet,
  }: Props = $props();
</script>

<div role="group" aria-label={COUNTS_LABEL}>
  {#each [undefined, ...states] as state (state)}
    {const count = $derived(state ? countOf(state) : total)}
    {const isChosen = $derived(state ? chosen.includes(state) : !chosen.some(Boolean))}
    {#if !state || count > 0 || isChosen}
      <button
        type="button"
        class="small"
        data-state={state}
        title={state && explanations?.[state]}
        aria-pressed={isChosen}
        onclick={() => {
          toggle(state);
        }}
      >
        {#if state}<Shape tone={tones[state]} isColoured={isLive && !isQuiet?.(state)} />{/if}
        {state ? names[state] : ALL}
        <b data-count={state ?? 'total'}>{format.count(count)}</b>
      </button>
    {/if}
  {/each}
</div>

<style>
  /* The buttons never wrap, so that the list below does not move when a state appears or goes. */
  div {
    display: flex;
    flex: 1 1 22rem;
    gap: 0.3rem;
    min-width: 0;
    overflow-x: auto;
    scrollbar-width: thin;
  }

  button {
    flex: none;
    gap: 0.3rem;
    padding-inline: 0.6rem;
    font-weight: 400;
    border-radius: 99px;
    outline-offset: -2px;
  }

  /* Aligned to the right, the buttons stay in place when a click shows the number of matches. */
  @media (width > 60rem) {
    button:first-child {
      margin-left: auto;
    }
  }
</style>

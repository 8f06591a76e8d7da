<!--
  This cell of the host table shows a host's name, the checkbox that picks it for a comparison, and
  the labels that have no column of their own.
-->
<script lang="ts">
  import { nameParts, titleOf } from '../../lib/fleet/names';
  import { MAX_PICKED } from '../../lib/fleet/picked';
  import type { Info } from '../../lib/generated';
  import { PICKED } from '../../lib/messages/table';
  import { link } from '../../lib/route.svelte';
  import LabelValue from './LabelValue.svelte';

  interface Props {
    info: Info;
    /** Decides whether a label is shown beside the name. */
    showsLabel: (name: string, value: string) => boolean;
    picked: readonly string[];
  }
  const { info, showsLabel, picked }: Props = $props();

  const { host } = $derived(info);
  const [name, domain] = $derived(nameParts(info));
  const labels = $derived(Object.entries(info.labels ?? {}).filter((one) => showsLabel(...one)));
  const isPicked = $derived(picked.includes(host));
</script>

<div role="rowheader">
  <label title={PICKED.pick(titleOf(info))}>
    <input
      type="checkbox"
      tabindex="-1"
      aria-label={PICKED.pick(titleOf(info))}
      value={host}
      checked={isPicked}
      disabled={!isPicked && picked.length >= MAX_PICKED}
    />
  </label>
  <a
    href={link({ host })}
    title={titleOf(info) === host ? host : `${titleOf(info)} (${host})`}
    tabindex="-1"
    dir="auto"
  >
    <b>{name}</b>{domain}
  </a>
  {#if labels.length > 0}
    <span>
      {#each labels as [name, value] (name)}<LabelValue {name} {value} />{/each}
    </span>
  {/if}
</div>

<style>
  div {
    position: relative;
    display: grid;
    place-content: center start;
    justify-items: start;
    height: 100%;
    padding-left: 1.6rem;
  }

  /* The click target is larger than the checkbox, because a near miss would open the host. */
  label {
    position: absolute;
    inset: 0 auto 0 -1rem;
    display: grid;
    place-content: center;
    width: 2.4rem;
    padding-left: 0.4rem;
    cursor: pointer;
  }

  a {
    max-width: 100%;
    overflow: hidden;
    color: var(--ink-soft);
    text-decoration: none;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  a:hover b {
    text-decoration: underline;
  }

  b {
    color: var(--ink);
  }

  /* Labels that do not fit wrap onto a hidden line. */
  span {
    display: flex;
    flex-wrap: wrap;
    gap: 0.25rem;
    max-width: 100%;
    height: 1.25rem;
    overflow: hidden;
  }

  @media (width <= 40rem) {
    div {
      display: flex;
      grid-column: 1 / -1;
      gap: var(--gap-small);
      align-items: center;
      padding: 0 9.5rem 0 0;
    }

    label {
      inset: 0 1.5rem 0 auto;
      width: 1.8rem;
      padding: 0;
    }

    span {
      flex: 1;

      /* This lets the first label wrap too. */
      &::before {
        height: 100%;
        content: '';
      }

      > :global(*) {
        flex: none;
        max-width: none;
      }
    }
  }
</style>

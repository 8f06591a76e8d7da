<!--
  These buttons show how many hosts are in each state. Clicking one filters the hosts by that state.
-->
<script lang="ts">
  import { alerts } from '../lib/alerts/alerts.svelte';
  import { withAlerts, withLevels, withStates } from '../lib/filter/filter';
  import { selection } from '../lib/filter/selection.svelte';
  import { fleet } from '../lib/fleet/fleet.svelte';
  import { STATE_TONES } from '../lib/fleet/host-state';
  import { GRADES, type Grade } from '../lib/fleet/levels';
  import * as format from '../lib/format';
  import { STATE_NAMES } from '../lib/messages/common';
  import * as messages from '../lib/messages/filter';
  import { route } from '../lib/route.svelte';
  import Icon from '../ui/Icon.svelte';
  import Shape from '../ui/Shape.svelte';

  const text = $derived(route.query.q ?? '');
  const { levels, states, hasAlerts } = $derived(selection.filter);
  const { counts } = $derived(fleet);
  const shown = $derived(GRADES.filter((grade) => counts[grade] > 0 || levels.includes(grade)));

  function toggle(grade: Grade) {
    const chosen = levels.includes(grade)
      ? levels.filter((one) => one !== grade)
      : [...levels, grade];
    // Selecting all grades is the same as selecting none, and none gives the shorter filter.
    route.change({ q: withLevels(text, chosen.length === GRADES.length ? [] : chosen) });
  }
</script>

<div class:stale={!fleet.canDetectLateness} role="group" aria-label={messages.COUNTS_LABEL}>
  <button
    type="button"
    class="small"
    aria-pressed={levels.length === 0 && states.length === 0 && !hasAlerts}
    onclick={() => {
      route.change({ q: withAlerts(withStates(withLevels(text, []), []), false) });
    }}
  >
    {messages.ALL}
    <b data-count="total">{format.count(fleet.total)}</b>
  </button>
  {#each shown as grade (grade)}
    {@const state = selection.gradeStates[grade]}
    {@const duplicatesUnknown = grade === 'LOW' && state === 'unknown' && shown.includes('UNKNOWN')}
    <button
      type="button"
      class="small"
      data-level={grade}
      title={messages.GRADE_EXPLANATIONS[grade]}
      aria-pressed={levels.includes(grade)}
      onclick={() => {
        toggle(grade);
      }}
    >
      <Shape tone={STATE_TONES[state]} isColoured />{duplicatesUnknown
        ? messages.WAS_OK
        : STATE_NAMES[state]}
      <b data-count={grade}>{format.count(counts[grade])}</b>
    </button>
  {/each}
  {#if alerts.indices.size > 0 || hasAlerts}
    <button
      type="button"
      class="small"
      data-alerts
      title={messages.WITH_ALERTS.explanation}
      aria-pressed={hasAlerts}
      onclick={() => {
        route.change({ q: withAlerts(text, !hasAlerts) });
      }}
    >
      <Icon name="alert" />{messages.WITH_ALERTS.name}
      <b data-count="alerts">{format.count(alerts.indices.size)}</b>
    </button>
  {/if}
</div>

<style>
  /* The buttons never wrap, so that the hosts below do not move when a state appears or goes. */
  div {
    display: flex;
    flex: 1 1 22rem;
    gap: 0.3rem;
    min-width: 0;
    overflow-x: auto;
    scrollbar-width: thin;
  }

  .stale {
    filter: grayscale(1);
  }

  button {
    flex: none;
    gap: 0.3rem;
    padding-inline: 0.6rem;
    font-weight: 400;
    border-radius: 99px;
    outline-offset: -2px;
  }

  /*
   * Align the buttons to the right, so that they stay in place when a click shows the match count.
   */
  @media (width > 60rem) {
    button:first-child {
      margin-left: auto;
    }
  }
</style>

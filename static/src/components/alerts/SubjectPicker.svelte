<!--
  This picker chooses what a notification channel, a silence or maintenance applies to: hosts,
  labels, checks, jobs, groups of checks, or everything. It is folded if it starts with a choice.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import { nearest } from '../../lib/alerts/nearest';
  import { EVERYTHING, keyOf, type Subject } from '../../lib/alerts/subjects';
  import { targets } from '../../lib/alerts/targets.svelte';
  import { wordsTest } from '../../lib/filter/search-words';
  import { readLabel } from '../../lib/fleet/label';
  import { sortByName } from '../../lib/fleet/names';
  import type { Checks } from '../../lib/generated';
  import { Loader } from '../../lib/loader.svelte';
  import { PICKER, subjectsName, subjectTitle } from '../../lib/messages/subjects';
  import { validationError } from '../../lib/settings/form.svelte';
  import Field from '../../ui/Field.svelte';
  import MatchNote from './MatchNote.svelte';

  interface Props {
    chosen: readonly Subject[];
    /** Further filter terms, which narrow what matches. */
    terms?: string;
  }
  let { chosen = $bindable(), terms = '' }: Props = $props();

  const KINDS = Object.keys(PICKER.kinds) as Subject['kind'][];
  const MAX_OF_KIND = 10;
  const PATH = ['subjects'];

  const listed = new Loader<Checks>(() => 'checks');
  const startsEmpty = untrack(() => chosen.length === 0);
  let isOpen = $state(startsEmpty);
  let typed = $state('');
  /** The search text for which something was last ticked. */
  let used = '';
  /** Every subject that was chosen at some time, so that one stays listed when it is unticked. */
  let kept: readonly Subject[] = $state.raw(untrack(() => chosen));

  const all = $derived.by(() => {
    const checks = listed.response?.checks ?? [];
    const named = (kind: Subject['kind'], names: Iterable<string>) =>
      sortByName(
        [...new Set(names)].map((name): Subject => ({ kind, name })),
        subjectTitle,
      );
    const hostsOf = ({ name }: Subject) => targets.labels.get(name)?.length ?? 0;
    return [
      EVERYTHING,
      ...named(
        'group',
        checks.flatMap(({ group }) => group ?? []),
      ),
      ...named('host', targets.hosts),
      ...named('host', targets.others),
      ...named('label', targets.labels.keys()).sort((a, b) => hostsOf(b) - hostsOf(a)),
      ...sortByName(
        checks.map(({ name, domain }): Subject => ({ kind: 'check', name, isDomain: !!domain })),
        subjectTitle,
      ),
    ];
  });
  const wanted = $derived(readLabel(typed));
  const found = $derived.by(() => {
    const matches = wordsTest(typed);
    const some = all.filter((one) => one.name === wanted || matches([one.name, subjectTitle(one)]));
    if (some.length > 0) return some;
    const meant = nearest(wanted, all.map(subjectTitle));
    return all.filter((one) => subjectTitle(one) === meant);
  });
  const chosenKeys = $derived(new Set(chosen.map(keyOf)));

  function choicesOf(kind: Subject['kind']) {
    const ofKind = found.filter((one) => one.kind === kind);
    const earlier = kept.filter((one) => one.kind === kind);
    const shown = new Map(
      [...ofKind.slice(0, MAX_OF_KIND), ...earlier].map((it) => [keyOf(it), it]),
    );
    return { shown, more: ofKind.filter((one) => !shown.has(keyOf(one))).length };
  }

  function tick(subject: Subject, isTicked: boolean) {
    const isCompatible = (one: Subject) => ![one.kind, subject.kind].includes('everything');
    const others = chosen.filter((one) => keyOf(one) !== keyOf(subject) && isCompatible(one));
    chosen = isTicked ? [...others, subject] : others;
    kept = [...kept, subject];
    used = typed;
  }

  /** The subjects that the search text names completely. */
  function named(): Subject[] {
    const text = typed.trim();
    const exact = all.filter((one) => [text, wanted].includes(one.name) && text !== '');
    const titled = all.filter((one) => subjectTitle(one).toLowerCase() === text.toLowerCase());
    return exact.length > 0 ? exact : titled;
  }

  /** Ticks what the search text names, unless that is ambiguous. */
  function takeTyped(candidates: readonly Subject[]) {
    const [only, second] = candidates;
    if (only === undefined || second !== undefined) return;
    typed = '';
    tick(only, true);
  }

  /**
   * Returns the chosen subjects, including one that was only typed. Throws `RequestError` if a typed
   * name would be ignored, or if nothing is chosen.
   */
  export function subjects(): readonly Subject[] {
    if (typed !== used) takeTyped(named());
    if (typed !== used && typed.trim() !== '') {
      const message = named().length > 0 || found.length > 1 ? PICKER.unticked : PICKER.unknown;
      throw validationError(PATH, message(typed.trim()));
    }
    if (chosen.length === 0) throw validationError(PATH, PICKER.none);
    return chosen;
  }

  function onkeydown(event: KeyboardEvent) {
    // Enter submits one fully typed name. Otherwise it only ticks, as the user may want to add more.
    const isOnlyOne = chosen.length === 0 && named().length === 1;
    if (event.key !== 'Enter' || typed.trim() === '' || isOnlyOne) return;
    event.preventDefault();
    takeTyped(named().length > 0 ? named() : found);
  }
</script>

<details bind:open={isOpen}>
  <summary>
    {PICKER.appliesTo}{#if chosen.length > 0}: <bdi>{subjectsName(chosen)}</bdi>{/if}
  </summary>
  <Field
    label={PICKER.search}
    path={PATH}
    dir="auto"
    autofocus={startsEmpty}
    {onkeydown}
    bind:value={typed}
  />
  {#each isOpen ? KINDS : [] as kind (kind)}
    {const { shown, more } = $derived(choicesOf(kind))}
    {#if shown.size > 0}
      <fieldset>
        {#if PICKER.kinds[kind]}<legend class="soft small">{PICKER.kinds[kind]}</legend>{/if}
        {#each shown as [key, subject] (key)}
          <label class="form-choice">
            <input
              type="checkbox"
              bind:checked={
                () => chosenKeys.has(key),
                (isTicked: boolean) => {
                  tick(subject, isTicked);
                }
              }
            />
            <bdi>{subjectTitle(subject)}</bdi>
          </label>
        {/each}
        {#if more > 0}<small class="form-choice">{PICKER.more(more)}</small>{/if}
      </fieldset>
    {/if}
  {/each}
  {#if found.length === 0}<p class="soft">{PICKER.unknown(typed.trim())}.</p>{/if}
</details>
<div role="status">
  {#if chosen.some(({ kind }) => kind === 'group' || kind === 'label') || (isOpen && chosen.length > 0)}
    <MatchNote subjects={chosen} {terms} />
  {/if}
</div>

<style>
  summary {
    overflow-wrap: anywhere;
  }

  summary bdi {
    font-weight: 400;
  }

  legend {
    padding: 0;
  }

  fieldset {
    row-gap: 0;
  }

  div {
    display: contents;
  }
</style>

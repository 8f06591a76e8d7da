<!-- These fields choose which alerts a notification channel receives. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { Subject } from '../../lib/alerts/subjects';
  import { manualLink } from '../../lib/manual/link';
  import { SCOPE } from '../../lib/messages/notifications';
  import {
    ALL_ALERTS,
    FILTER_PATH,
    SCOPES,
    TERMS,
    type RouteScope,
  } from '../../lib/notifications/scope';
  import Field from '../../ui/Field.svelte';
  import SelectField from '../../ui/SelectField.svelte';
  import MatchNote from '../alerts/MatchNote.svelte';
  import SubjectPicker from '../alerts/SubjectPicker.svelte';

  /** `scope` is `undefined` if the channel's routes do not correspond to any single choice. */
  let { scope = $bindable() }: { scope: RouteScope | undefined } = $props();

  const canBeKept = untrack(() => scope === undefined);
  /** The choice `offline` is listed only for a channel whose route already uses it. */
  const choices = untrack(() => SCOPES.filter((one) => one !== 'offline' || scope?.kind === one));
  /** The last scope, which outlasts the choice to keep the routes, as the arrow keys pass that. */
  let last = untrack(() => scope ?? ALL_ALERTS);
  let picker: { subjects: () => unknown } | undefined = $state();

  const change = (changes: Partial<RouteScope>) => (scope = last = { ...last, ...changes });

  /** Adds a subject that was only typed. Throws `RequestError` if the choice is incomplete. */
  export const complete = () => picker?.subjects();
</script>

<SelectField
  label={SCOPE.legend}
  hint={scope?.kind === 'high' ? SCOPE.highHint : undefined}
  options={canBeKept ? (['', ...choices] as const) : choices}
  textOf={(choice: RouteScope['kind'] | '') => (choice === '' ? SCOPE.kept : SCOPE.choices[choice])}
  bind:value={
    () => scope?.kind ?? '',
    (kind: RouteScope['kind'] | '') => (scope = kind === '' ? undefined : change({ kind }))
  }
/>
{#if scope?.kind === 'filter'}
  <Field
    label={SCOPE.filter.label}
    path={FILTER_PATH}
    hint={SCOPE.filter.hint}
    placeholder={SCOPE.filter.example}
    required
    bind:value={() => scope?.text ?? '', (text: string) => change({ text })}
  />
  <div class="stack" role="status">
    {#if scope.text.trim() !== ''}<MatchNote
        subjects={ALL_ALERTS.subjects}
        terms={scope.text}
      />{/if}
    <a href={manualLink('reference/search', 'route-filters')} target="_blank">{SCOPE.filters}</a>
  </div>
{:else if scope}
  <SubjectPicker
    terms={TERMS[scope.kind]}
    bind:chosen={
      () => scope?.subjects ?? [], (subjects: readonly Subject[]) => change({ subjects })
    }
    bind:this={picker}
  />
{/if}

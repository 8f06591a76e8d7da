<!-- The choice of the alerts that a notification channel gets. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { targets } from '../../lib/alerts/targets.svelte';
  import { readLabel } from '../../lib/fleet/label';
  import { manualLink } from '../../lib/manual/link';
  import { SCOPE } from '../../lib/messages/notifications';
  import { FILTER_PATH, SCOPES, type RouteScope } from '../../lib/notifications/scope';
  import Field from '../../ui/Field.svelte';
  import SelectField from '../../ui/SelectField.svelte';
  import Suggestions from '../alerts/Suggestions.svelte';

  /** `undefined` stands for routes that no single choice gives. */
  let { scope = $bindable() }: { scope: RouteScope | undefined } = $props();

  const id = $props.id();
  const canBeKept = untrack(() => scope === undefined);
  /** Hosts without checks are offered only to a route that is stored that way. */
  const choices = untrack(() => SCOPES.filter((one) => one !== 'offline' || scope?.kind === one));
  const kind = $derived(scope?.kind);
  const text = $derived(scope?.text ?? '');
  /** Arrow keys pass through the other choices, which must not cost what was typed. */
  const typed: Partial<Record<RouteScope['kind'], string>> = {};

  function choose(chosen: RouteScope['kind'] | '') {
    if (scope) typed[scope.kind] = scope.text;
    scope = chosen === '' ? undefined : { kind: chosen, text: typed[chosen] ?? '' };
  }

  /** The names before the one that is being typed. */
  const before = $derived(kind === 'hosts' ? (/^.*[\s,]/.exec(text)?.[0] ?? '') : '');
  /** A typo would mean no notifications. The host may be added later, so it is only a hint. */
  const unknown = $derived.by(() => {
    const isKnown = (name: string) =>
      kind === 'label'
        ? [...targets.labels.keys()].some((one) => one === name || one.startsWith(`${name}=`))
        : targets.find(name) === name;
    const names =
      kind === 'label' ? [readLabel(text)] : kind === 'hosts' ? text.split(/[\s,]+/) : [];
    return names.filter((name) => /^[^*?]+$/.test(name) && !isKnown(name));
  });
</script>

<SelectField
  label={SCOPE.legend}
  hint={kind === 'high' ? SCOPE.highHint : undefined}
  options={canBeKept ? (['', ...choices] as const) : choices}
  textOf={(choice: RouteScope['kind'] | '') => (choice === '' ? SCOPE.kept : SCOPE.choices[choice])}
  bind:value={() => kind ?? '', choose}
/>
{#if kind === 'hosts' || kind === 'label' || kind === 'filter'}
  {@const { label, example, hint } = SCOPE.fields[kind]}
  <Field
    {label}
    path={FILTER_PATH}
    hint={unknown.length > 0 ? SCOPE.unknown(unknown) : hint}
    placeholder={example}
    list={id}
    required
    bind:value={() => text, (value: string) => (scope = { kind, text: value })}
  />
  <Suggestions
    {id}
    {before}
    typed={text.slice(before.length)}
    withHosts={kind === 'hosts'}
    withLabels={kind === 'label'}
  />
  {#if kind === 'filter'}
    <a href={manualLink('reference/search', 'route-filters')} target="_blank">{SCOPE.filters}</a>
  {/if}
{/if}

<!-- These fields choose which alerts a notification channel receives. -->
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

  /** `scope` is `undefined` if the channel's routes do not correspond to any single choice. */
  let { scope = $bindable() }: { scope: RouteScope | undefined } = $props();

  const id = $props.id();
  const canBeKept = untrack(() => scope === undefined);
  /** The choice `offline` is listed only for a channel whose route already uses it. */
  const choices = untrack(() => SCOPES.filter((one) => one !== 'offline' || scope?.kind === one));
  const kind = $derived(scope?.kind);
  const text = $derived(scope?.text ?? '');
  /**
   * The text typed for each choice. It is remembered because the arrow keys select every choice on
   * the way to another one, which would otherwise erase the text.
   */
  const typed: Partial<Record<RouteScope['kind'], string>> = {};

  function choose(chosen: RouteScope['kind'] | '') {
    if (scope) typed[scope.kind] = scope.text;
    scope = chosen === '' ? undefined : { kind: chosen, text: typed[chosen] ?? '' };
  }

  /** The part of the text that precedes the host name being typed. */
  const before = $derived(kind === 'hosts' ? (/^.*[\s,]/.exec(text)?.[0] ?? '') : '');
  /**
   * The names that match no host or label. A typo would mean no notifications, but the host may
   * also be added later, so this is only a hint and not an error.
   */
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

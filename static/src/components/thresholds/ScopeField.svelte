<!--
  This field chooses the hosts to which a threshold or a level applies. Given a host, it offers that
  host, each of its labels, and all hosts. Otherwise the user types a host or a label.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import { targets } from '../../lib/alerts/targets.svelte';
  import { SCOPE, scopeName } from '../../lib/messages/thresholds';
  import { labelsOf } from '../../lib/thresholds/open';
  import { ALL, labelScope, readScope, type Scope } from '../../lib/thresholds/target';
  import Field from '../../ui/Field.svelte';
  import Suggestions from '../alerts/Suggestions.svelte';

  interface Props {
    scope: Scope;
    /** The host whose choices are offered. Without it, the field is a text input. */
    host?: string | undefined;
    /** How many hosts the scope currently matches. */
    count: number | undefined;
  }
  let { scope = $bindable(), host, count }: Props = $props();

  const id = $props.id();
  let typed = $state('');

  // Read the labels once, so that the choices do not change while the form is open.
  const labels = untrack(() => labelsOf(host));
  const labelScopes = Object.entries(labels).map(([name, value]) => labelScope(name, value));

  function type(text: string) {
    typed = text;
    const known = targets.find(text);
    const isTag = !text.includes('=') && targets.labels.has(text.trim());
    scope =
      known !== undefined && targets.hosts.includes(known)
        ? { kind: 'host', host: known }
        : readScope(isTag ? `${text}=` : text);
  }
</script>

{#if host === undefined}
  <Field
    label={SCOPE.legend}
    placeholder={scopeName(ALL)}
    hint="{SCOPE.hint} {count === undefined ? '' : SCOPE.matching(count)}"
    list={id}
    bind:value={() => typed, type}
  />
  <Suggestions {id} {typed} withLabels />
{:else}
  <fieldset>
    <legend>{SCOPE.legend}</legend>
    {#each [{ kind: 'host', host } as const, ...labelScopes, ALL] as choice (JSON.stringify(choice))}
      <label class="form-choice">
        <input
          type="radio"
          name={id}
          checked={JSON.stringify(choice) === JSON.stringify(scope)}
          onchange={() => (scope = choice)}
        />
        <bdi>{scopeName(choice)}</bdi>
      </label>
    {/each}
  </fieldset>
{/if}

<!--
  These fields choose what a notification channel receives besides alerts: log lines and a regular
  summary.
-->
<script lang="ts">
  import { EXTRAS } from '../../lib/messages/notifications';
  import type { Extras } from '../../lib/notifications/draft';
  import type { Service } from '../../lib/notifications/services';
  import Field from '../../ui/Field.svelte';
  import SelectField from '../../ui/SelectField.svelte';

  interface Props {
    service: Service;
    /** The time zone of the summary; empty if none is set. */
    zone: string;
    extras: Extras;
  }
  let { service, zone, extras = $bindable() }: Props = $props();

  const id = $props.id();
  const periods = new Map(Object.entries(EXTRAS.periods));
</script>

{#if service.type !== 'log'}
  <div>
    <label class="form-choice">
      <input type="checkbox" aria-describedby={id} bind:checked={extras.hasLogLines} />
      {EXTRAS.logLines}
    </label>
    <small {id}>{EXTRAS.logLinesHint}</small>
  </div>
{/if}
{#if service.takes_summary}
  <SelectField
    label={EXTRAS.summary}
    path={['reaction', '*', 'summary']}
    hint={extras.summary && EXTRAS.summaryHint}
    options={[...periods.keys()]}
    textOf={(period: string) => periods.get(period) ?? period}
    bind:value={extras.summary}
  />
  {#if extras.summary}
    <Field
      label={EXTRAS.at}
      path={['reaction', '*', 'summary_at']}
      hint={EXTRAS.atHint(zone)}
      placeholder={EXTRAS.defaultAt}
      bind:value={extras.summaryAt}
    />
  {/if}
{/if}

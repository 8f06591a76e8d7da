<!-- The buttons of an active alert. They stay after an action, and so does the focus. -->
<script lang="ts">
  import type { AlertAction } from '../../lib/alerts/action';
  import type { AlertEntry } from '../../lib/generated/AlertEntry';
  import { metricsOfAlert } from '../../lib/limits/metrics';
  import { openLimitForm } from '../../lib/limits/open';
  import * as words from '../../lib/words/alerts';

  interface Props {
    alert: AlertEntry;
    isTabbed?: boolean;
    openDialog: (action: AlertAction) => void;
  }
  const { alert, isTabbed = true, openDialog }: Props = $props();

  const metrics = $derived(metricsOfAlert(alert));
  const name = $derived({
    acknowledge:
      alert.acknowledged === undefined ? words.ROW.acknowledge : words.ROW.acknowledgeAgain,
    silence: words.ROW.silence,
  });
</script>

{#each ['acknowledge', 'silence'] as const as kind (kind)}
  <button
    type="button"
    tabindex={isTabbed ? 0 : -1}
    aria-label={words.about(name[kind], alert)}
    onclick={() => {
      openDialog({ kind, alerts: [alert] });
    }}>{name[kind]}</button
  >
{/each}
{#if metrics.length > 0}
  <button
    type="button"
    tabindex={isTabbed ? 0 : -1}
    aria-label={words.about(words.ROW.limit, alert)}
    onclick={() => openLimitForm({ metrics, scope: { kind: 'host', host: alert.host } })}
    >{words.ROW.limit}</button
  >
{/if}

<!-- The buttons of an active alert. They stay after an action, and so does the focus. -->
<script lang="ts">
  import type { AlertAction } from '../../lib/alerts/action';
  import { openDismissDialog } from '../../lib/alerts/dismiss';
  import { LIST } from '../../lib/alerts/kinds';
  import type { AlertEntry } from '../../lib/generated/AlertEntry';
  import { metricsOfAlert } from '../../lib/limits/metrics';
  import { openLimitForm } from '../../lib/limits/open';
  import * as words from '../../lib/words/alerts';

  interface Props {
    alert: AlertEntry;
    isTabbed?: boolean;
    /** In the alert's own view, which has room for long labels. */
    isFull?: boolean;
    openDialog: (action: AlertAction) => void;
  }
  const { alert, isTabbed = true, isFull = false, openDialog }: Props = $props();

  const { host, resource = '' } = $derived(alert);
  const metrics = $derived(metricsOfAlert(alert));
  const name = $derived({
    acknowledge:
      alert.acknowledged === undefined ? words.ROW.acknowledge : words.ROW.acknowledgeAgain,
    silence: words.ROW.silence,
  });
</script>

{#snippet button(label: string, onclick: () => unknown)}
  <button
    type="button"
    class:plain={isFull}
    tabindex={isTabbed ? 0 : -1}
    aria-label={words.about(label, alert)}
    {onclick}>{label}</button
  >
{/snippet}

{#each ['acknowledge', 'silence'] as const as kind (kind)}
  {@render button(name[kind], () => {
    openDialog({ kind, alerts: [alert] });
  })}
{/each}
{#if metrics.length > 0}
  {@render button(isFull ? words.ROW.threshold : words.ROW.limit, () =>
    openLimitForm({ metrics, scope: { kind: 'host', host } }),
  )}
{:else if resource.startsWith(`${LIST}:`)}
  {#if isFull}{@render button(words.ROW.ignore, () => openDismissDialog(host, resource))}{/if}
{:else if alert.item?.missing}
  {@render button(words.ROW.dismiss, () => openDismissDialog(host, resource))}
{/if}

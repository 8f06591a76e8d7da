<!--
  These buttons and this menu hold the actions for one active alert. The buttons remain after an
  action, so that the focus is not lost.
-->
<script lang="ts" module>
  import { MediaQuery } from 'svelte/reactivity';

  const narrow = new MediaQuery('(width <= 60rem)');
</script>

<script lang="ts">
  import { openDismissDialog } from '../../lib/alerts/actions';
  import { unacknowledge } from '../../lib/alerts/api';
  import { LIST } from '../../lib/alerts/kinds';
  import { historyLink } from '../../lib/alerts/list';
  import type { AlertEntry } from '../../lib/generated';
  import { about, ROW } from '../../lib/messages/alert-list';
  import { OFFLINE_ALERT } from '../../lib/messages/alert-actions';
  import { END_SILENCE } from '../../lib/messages/common';
  import { openDialog } from '../../lib/open-dialog';
  import { attempt } from '../../lib/settings/saved';
  import { openOfflineForm, openThresholdForm } from '../../lib/thresholds/open';
  import { metricsOfAlert } from '../../lib/thresholds/target';
  import Menu from '../../ui/Menu.svelte';
  import { openEndSilence } from '../hosts/dialogs';
  import ActionDialog from './ActionDialog.svelte';

  interface Props {
    alert: AlertEntry;
    tabindex?: number;
    /** Shows every action as a button, without a menu. The alert's page has space for that. */
    isFull?: boolean;
  }
  const { alert, tabindex = 0, isFull = false }: Props = $props();

  const { host, resource = '', acknowledged } = $derived(alert);
  const isSilenced = $derived(alert.silenced_until_ms !== undefined);
  const metrics = $derived(metricsOfAlert(alert));
  const open = (kind: 'acknowledge' | 'silence') =>
    openDialog(ActionDialog, { action: { kind, alerts: [alert] } });
</script>

{#snippet button(label: string, onclick: () => unknown)}
  <button
    type="button"
    class={{ small: !isFull }}
    {tabindex}
    aria-label={about(label, alert)}
    {onclick}
  >
    {label}
  </button>
{/snippet}

{#snippet common()}
  {@render button(acknowledged ? ROW.unacknowledge : ROW.acknowledge, () =>
    acknowledged ? attempt(() => unacknowledge(alert.id)) : open('acknowledge'),
  )}
  {@render button(isSilenced ? END_SILENCE : ROW.silence, () =>
    isSilenced ? openEndSilence({ host, resource }) : open('silence'),
  )}
{/snippet}

{#snippet special()}
  {#if isSilenced}{@render button(ROW.silenceLonger, () => open('silence'))}{/if}
  {#if acknowledged}{@render button(ROW.editNote, () => open('acknowledge'))}{/if}
  {#if metrics.length > 0}
    {@render button(ROW.threshold, () =>
      openThresholdForm({ metrics, scope: { kind: 'host', host } }),
    )}
  {:else if alert.kind === 'silent' || alert.kind === 'stopped'}
    {@render button(OFFLINE_ALERT, () => openOfflineForm(host))}
  {:else if resource.startsWith(`${LIST}:`)}
    {@render button(ROW.ignore, () => openDismissDialog(host, resource))}
  {:else if alert.item?.missing}
    {@render button(ROW.dismiss, () => openDismissDialog(host, resource))}
  {/if}
{/snippet}

{#if isFull}
  {@render common()}
  {@render special()}
{:else}
  {#if !narrow.current}<span>{@render common()}</span>{/if}
  <Menu label={about(ROW.more, alert)} {tabindex}>
    {#if narrow.current}{@render common()}{/if}
    {@render special()}
    <a href={historyLink(alert)}>{ROW.earlier}</a>
  </Menu>
{/if}

<style>
  /* The width does not depend on the labels, so that the columns of all rows line up. */
  span {
    display: grid;
    grid-template-columns: 8.7rem 6.9rem;
    gap: 0.3rem;
  }
</style>

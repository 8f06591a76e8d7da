<!--
  The page of one check or job shows its state, alerts, response times or runs, uptime, outages and
  locations.
-->
<script lang="ts">
  import { ActiveByRule } from '../../lib/alerts/by-rule.svelte';
  import { CERTIFICATE, CHECK, CHECKS_HOST, DOMAIN, jobOf } from '../../lib/alerts/kinds';
  import { isLink, lastKnown, stateOf, targetsOf } from '../../lib/checks/checks';
  import { targetOf } from '../../lib/checks/draft';
  import {
    checksVersion,
    isQuiet,
    LiveLoader,
    RESULTS_EVERY_MS,
  } from '../../lib/checks/live-loader.svelte';
  import { hubChecks } from '../../lib/checks/saving';
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import type { Check, CheckChannels, Uptime } from '../../lib/generated';
  import { MAX_CHECK_RESULTS } from '../../lib/generated/constants';
  import { homeOf, hubJobs } from '../../lib/jobs/saving';
  import { connection } from '../../lib/live/connection.svelte';
  import { Loader } from '../../lib/loader.svelte';
  import { LOADING, NO_SERVER } from '../../lib/messages/app';
  import * as messages from '../../lib/messages/checks';
  import { HUB_CHECKS } from '../../lib/messages/check-form';
  import { CSV } from '../../lib/messages/common';
  import { JOB_PAGE, scheduleOf } from '../../lib/messages/jobs';
  import { notified } from '../../lib/messages/notifications';
  import { link, route } from '../../lib/route.svelte';
  import { focusNewView } from '../../lib/view-focus';
  import { visitor } from '../../lib/visitor.svelte';
  import Badge from '../../ui/Badge.svelte';
  import Command from '../../ui/Command.svelte';
  import EmptyState from '../../ui/EmptyState.svelte';
  import Icon from '../../ui/Icon.svelte';
  import Silences from '../alerts/Silences.svelte';
  import CsvButton from '../CsvButton.svelte';
  import HistoryNotice from '../HistoryNotice.svelte';
  import HostAlerts from '../host-page/HostAlerts.svelte';
  import JobRuns from '../jobs/JobRuns.svelte';
  import Origin from '../settings/Origin.svelte';
  import PartNotice from '../settings/PartNotice.svelte';
  import UptimeReport from '../uptime/UptimeReport.svelte';
  import CheckActions from './CheckActions.svelte';
  import CheckCharts from './CheckCharts.svelte';
  import CheckSummary from './CheckSummary.svelte';
  import LocationTable from './LocationTable.svelte';
  import VoteBadge from './VoteBadge.svelte';

  const { name }: { name: string } = $props();

  const job = $derived(jobOf(name));
  const { part } = $derived(homeOf(name));
  let heading: HTMLElement;
  let report: { uptime: () => Uptime | undefined } | undefined = $state();
  const uptime = $derived(report?.uptime());

  const path = $derived(`checks/${encodeURIComponent(name)}`);
  const newest = new LiveLoader<Check>(
    () => `${path}?results=${MAX_CHECK_RESULTS}`,
    checksVersion,
    RESULTS_EVERY_MS,
  );
  const isLive = $derived(connection.isLive && newest.problem === undefined);
  const check = $derived(
    newest.response && (isLive ? newest.response : lastKnown(newest.response)),
  );
  const locations = $derived(check?.places.map(({ host }) => host) ?? []);
  const cause = $derived(check && messages.causeOf(check));
  const hasLocationTable = $derived(Math.max(locations.length, check?.places_needed ?? 0) > 1);
  /** With several locations, their table has the commands. */
  const command = $derived(hasLocationTable ? undefined : check?.places[0]?.command);

  const isAdmin = $derived(visitor.may('admin'));
  const defined = $derived(job === undefined ? hubChecks(part) : hubJobs());
  const hubCheck = $derived(isAdmin ? defined.find((one) => one.name === name) : undefined);
  const title = $derived(check?.display_name ?? hubCheck?.title ?? job ?? name);
  const target = $derived(hubCheck ? targetOf(hubCheck.table) : check && targetsOf(check)[0]);

  /** An address with a secret links to the part that the locations report. */
  const href = $derived([target ?? '', ...(check ? targetsOf(check) : [])].find(isLink));

  const notice = $derived.by(() => {
    if (check?.job?.is_paused) return JOB_PAGE.isPaused;
    if ((check?.is_paused ?? hubCheck?.isPaused) && job === undefined) return HUB_CHECKS.isPaused;
    if (newest.isMissing && hubCheck) return part.state?.is_present ? HUB_CHECKS.isWaiting : '';
    if (newest.isMissing && isAdmin && !part.state && !part.problem) return '';
    if (newest.isMissing) return job === undefined ? messages.ONE.gone : JOB_PAGE.gone;
    if (newest.problem) return messages.failed(newest.problem.serverMessage);
    if (check && !isLive) return messages.NOT_LIVE;
    return check?.has_never_passed ? messages.NEVER_PASSED.notice : '';
  });

  const routed = new Loader<CheckChannels>(
    () => (newest.response ? `${path}/channels` : undefined),
    { version: () => check?.group ?? '' },
  );

  const isDomain = $derived(newest.response?.domain !== undefined);
  const subjectOf = (family: string) => ({ host: CHECKS_HOST, resource: `${family}:${name}` });
  const subject = $derived(subjectOf(isDomain ? DOMAIN : CHECK));
  const checkAlerts = new ActiveByRule(() => subjectOf(CHECK));
  const expiryAlerts = new ActiveByRule(() => subjectOf(isDomain ? DOMAIN : CERTIFICATE));

  $effect(() => {
    if (isAdmin) void part.load();
  });

  // If the check has locations, `CheckCharts` subscribes to those hosts instead.
  $effect(() => {
    if (locations.length === 0) connection.subscribe({ rows: [], detail: [] });
  });

  $effect(() => void focusNewView(heading));

  function openList() {
    if (route.check === name) route.go('checks');
  }

  function focusHeading() {
    heading.focus();
  }
</script>

<div class="stack">
  <header>
    <a
      class="button quiet screen-only"
      href={link('checks')}
      aria-label={messages.ONE.back}
      title={messages.ONE.back}
    >
      <Icon name="left" />
    </a>
    <div class="head cluster" data-verdict={check?.verdict}>
      <h2 class="view" tabindex="-1" bind:this={heading}><bdi>{title}</bdi></h2>
      {#if check}
        <span role="status">
          <VoteBadge
            vote={stateOf(check)}
            locations={check.places}
            domain={check.domain}
            isQuiet={isQuiet(name)}
          />
        </span>
        {#if check.in_maintenance}<Badge tone="warning">{messages.IN_MAINTENANCE}</Badge>{/if}
      {/if}
    </div>
    <div class="cluster actions">
      <CheckActions {name} {title} {hubCheck} {isDomain} removed={openList}>
        <a href={link('alerts', { show: 'history', ...subject })}>{messages.ONE.past}</a>
        {#if check}
          <CsvButton
            what={messages.ONE.locationsCsv}
            text={CSV.label(messages.ONE.locationsCsv)}
            file={() => ({ name, requests: [[path]] })}
          />
        {/if}
        <button
          type="button"
          onclick={() => {
            window.print();
          }}
        >
          {messages.ONE.print}
        </button>
      </CheckActions>
    </div>
    <p class="cluster soft">
      {#if check?.job}{scheduleOf(check.job)}
      {:else if href}<a {href} target="_blank" rel="noreferrer">{target}</a>
      {:else}{target}{/if}
      {#if locations.length === 1}
        {const [host = ''] = $derived(locations)}
        <span>{messages.ONE.from} <a href={link({ host })}><bdi>{hostTitle(host)}</bdi></a></span>
      {/if}
      {#if check?.group !== undefined}<Badge><bdi>{check.group}</bdi></Badge>{/if}
      {#if title !== (job ?? name)}<small>{messages.ONE.id(name)}</small>{/if}
      {#if hubCheck?.source === 'file'}<Origin {part} source="file" />{/if}
      {#if routed.response?.channels}
        {const text = $derived(notified(routed.response.channels))}
        <span data-notified>
          {#if isAdmin}<a href={link('settings', { tab: 'notifications' })}>
              {text}
            </a>{:else}{text}{/if}
        </span>
      {/if}
    </p>
  </header>

  {#if check}<CheckSummary {check} {uptime} slots={MAX_CHECK_RESULTS} {isLive} />{/if}
  <HostAlerts alerts={[...checkAlerts.active, ...expiryAlerts.active]} />
  <!-- An active alert already names the cause, so it is not repeated. -->
  {#if cause && checkAlerts.active.length === 0}<p
      class={['callout', { bad: check?.verdict === 'down' }]}
    >
      <b>{messages.withoutCommand(cause, command)}</b>
    </p>{/if}
  {#if command}<Command {command} />{/if}
  {#if hubCheck && newest.isMissing}<PartNotice {part} />{/if}
  {#if notice}
    <HistoryNotice message={notice} />
  {:else if !check && connection.hasNoServer}
    <EmptyState heading={NO_SERVER.heading} text={messages.NO_SERVER} />
  {:else if newest.isLoading}
    <EmptyState {...LOADING} quiet />
  {/if}

  <Silences {...subject} ended={focusHeading} />
  {#if check && job !== undefined}
    <JobRuns {job} condition={JSON.stringify([check.job, check.results?.at(-1)])} />
  {:else if check && !check.domain && locations.length > 0}
    <CheckCharts
      {name}
      {locations}
      outages={uptime?.outages}
      hasPhases={!targetsOf(check).some((one) => one.startsWith('ping:'))}
    />
  {/if}
  {#if check ? !check.domain : newest.isMissing && (!hubCheck || hubCheck.isPaused)}
    <UptimeReport
      bind:this={report}
      subject={{ check: name }}
      condition={[newest.response?.verdict, check?.in_maintenance].join()}
    />
  {/if}
  {#if check && hasLocationTable}
    <section class="card">
      <h3>{messages.HEADINGS.locations}</h3>
      <p class="soft">{messages.agreement(check)}</p>
      <LocationTable {check} />
    </section>
  {/if}
</div>

<style>
  header {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr) auto;
    column-gap: 0.2rem;
    align-items: start;
  }

  .button {
    margin-left: -0.6rem;
  }

  .head {
    row-gap: 0;
    min-height: var(--control-height);
  }

  header > p {
    grid-column: 1 / -1;
    row-gap: 0;
  }

  [role='status'] {
    --text-small: var(--text-large);
    margin-left: 0.3rem;
  }

  @media (width <= 40rem) {
    /* With Edit and Pause, the actions need a line of their own. */
    .actions:has(> :global(button + button)) {
      grid-area: 3 / 1 / 4 / -1;
      margin-top: var(--gap-small);
    }
  }
</style>

<!--
  This settings tab lists the checks that the hub runs and the jobs, whether they are defined in the
  operator's files or in the dashboard.
-->
<script lang="ts">
  import { stateOf } from '../../lib/checks/checks';
  import { targetOf } from '../../lib/checks/draft';
  import { checksVersion, isQuiet, LiveLoader } from '../../lib/checks/live-loader.svelte';
  import { hubChecks } from '../../lib/checks/saving';
  import type { Checks } from '../../lib/generated';
  import { homeOf, hubJobs } from '../../lib/jobs/saving';
  import { connection } from '../../lib/live/connection.svelte';
  import { manualLink } from '../../lib/manual/link';
  import { HUB_CHECKS as MESSAGES } from '../../lib/messages/check-form';
  import { PAUSED } from '../../lib/messages/common';
  import { scheduleOf } from '../../lib/messages/jobs';
  import { link } from '../../lib/route.svelte';
  import { Form } from '../../lib/settings/form.svelte';
  import { settingsOf } from '../../lib/settings/part.svelte';
  import Badge from '../../ui/Badge.svelte';
  import FormProblem from '../../ui/FormProblem.svelte';
  import AddCheck from '../checks/AddCheck.svelte';
  import CheckActions from '../checks/CheckActions.svelte';
  import VoteBadge from '../checks/VoteBadge.svelte';
  import AddJob from '../jobs/AddJob.svelte';
  import Origin from './Origin.svelte';
  import PartNotice from './PartNotice.svelte';
  import SectionHead from './SectionHead.svelte';

  const part = settingsOf('checks');
  const form = new Form();
  const results = new LiveLoader<Checks>(() => 'checks', checksVersion);

  let head: { focus: () => void } | undefined = $state();

  const checks = $derived([...hubChecks(part), ...hubJobs()]);
  const isLive = $derived(connection.isLive && results.problem === undefined);
  const byName = $derived(new Map(results.response?.checks.map((one) => [one.name, one])));
</script>

<SectionHead
  heading={MESSAGES.heading}
  help={part.state?.is_present && checks.length === 0 ? MESSAGES.none : MESSAGES.text}
  manual={manualLink('checks', 'check-from-several-locations')}
  bind:this={head}><AddCheck /><AddJob /></SectionHead
>
<PartNotice {part} />
<FormProblem {form} />
<ul class="card entries">
  {#each checks as check (`${check.source} ${check.name}`)}
    {@const { name, title, source, isPaused } = check}
    {@const reported = byName.get(name)}
    <li data-check={name}>
      <div class="cluster">
        {#if isPaused || reported === undefined}
          <Badge tone="unknown">{isPaused ? PAUSED : MESSAGES.waiting}</Badge>
        {:else}
          <VoteBadge vote={isLive ? stateOf(reported) : 'unknown'} isQuiet={isQuiet(name)} />
        {/if}
        <a href={link({ check: name })}><b><bdi>{title}</bdi></b></a>
        <small>{reported?.job ? scheduleOf(reported.job) : targetOf(check.table)}</small>
        {#if source === 'file'}<Origin part={homeOf(name).part} {source} />{/if}
      </div>
      <CheckActions {name} {title} hubCheck={check} {form} removed={() => head?.focus()} isRow />
    </li>
  {/each}
</ul>

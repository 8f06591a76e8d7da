<!--
  This menu sets the time range of all charts in a view. It has preset lengths, fields for the start
  and the end, and buttons to pan and zoom.
-->
<script lang="ts">
  import type { Navigation } from '../../lib/charts/navigation.svelte';
  import { LENGTHS } from '../../lib/charts/range';
  import { isShortcut } from '../../lib/keyboard';
  import * as messages from '../../lib/messages/host-page';
  import Icon, { type IconName } from '../../ui/Icon.svelte';
  import Menu from '../../ui/Menu.svelte';
  import RangeFields from './RangeFields.svelte';
  import TimeField from './TimeField.svelte';

  interface Props {
    navigation: Navigation;
    /** Adds the field "Show processes at". Typing a digit anywhere in the view opens that field. */
    hasMoments?: boolean;
  }
  const { navigation, hasMoments = false }: Props = $props();

  let control: HTMLElement;
  let timeField: { focus: () => void } | undefined = $state();

  const { range, span, isGrowing } = $derived(navigation);
  const text = $derived.by(() => {
    if (range.kind === 'between') return messages.shortSpan(span.fromMs, span.toMs);
    return isGrowing ? messages.GROWING : messages.LENGTH_NAMES[range.length].long;
  });

  const STEPS: [IconName, label: string, method: 'move' | 'scale', amount: number][] = [
    ['left', messages.ZOOM.earlier, 'move', -0.5],
    ['minus', messages.ZOOM.out, 'scale', 2],
    ['add', messages.ZOOM.in, 'scale', 0.5],
    ['right', messages.ZOOM.later, 'move', 0.5],
  ];

  function openOnDigit(event: KeyboardEvent) {
    if (!hasMoments || !/^\d$/.test(event.key) || !isShortcut(event)) return;
    control.querySelector<HTMLElement>('[aria-expanded="false"]')?.click();
    // The browser then types the digit into the field.
    timeField?.focus();
  }
</script>

<svelte:document onkeydown={openOnDigit} />

<div class="cluster screen-only" bind:this={control}>
  {#if navigation.canReset}
    <button
      type="button"
      class="quiet"
      title={messages.ZOOM.resetLong}
      onclick={() => {
        navigation.reset();
      }}
    >
      {messages.ZOOM.reset}
    </button>
  {/if}
  <Menu label={messages.timeRange(text)} class="">
    {#snippet button()}<span class="cluster not-on-phone"><Icon name="clock" /></span>{text}<Icon
        name="down"
      />{/snippet}
    {#snippet children(close: () => void)}
      <div class="presets" role="group" aria-label={messages.RANGES}>
        {#each LENGTHS as length (length)}
          <button
            type="button"
            aria-pressed={range.kind === 'last' && range.length === length && !isGrowing}
            title={messages.LENGTH_NAMES[length].long}
            onclick={() => {
              navigation.choose({ kind: 'last', length });
              close();
            }}
          >
            {messages.LENGTH_NAMES[length].short}
          </button>
        {/each}
      </div>
      <div class="steps" role="group" aria-label={messages.ZOOM.group}>
        {#each STEPS as [icon, label, method, amount] (icon)}
          <button
            type="button"
            class="quiet"
            aria-label={label}
            title={label}
            disabled={icon === 'right' && range.kind === 'last'}
            onclick={() => {
              navigation[method](amount);
            }}
          >
            <Icon name={icon} />
          </button>
        {/each}
      </div>
      <hr />
      <RangeFields {navigation} done={close} />
      {#if hasMoments}
        <hr />
        <TimeField {navigation} done={close} bind:this={timeField} />
      {/if}
    {/snippet}
  </Menu>
</div>
<p>{messages.span(span.fromMs, span.toMs)} ({messages.spanUtc(span.fromMs, span.toMs)})</p>

<style>
  [role='group'] {
    display: grid;
    grid-template-columns: repeat(3, 1fr);
    gap: 0.35rem;
  }

  div.steps {
    grid-template-columns: repeat(4, 1fr);
    padding-block: 0;
  }

  @media screen {
    p {
      display: none;
    }
  }
</style>

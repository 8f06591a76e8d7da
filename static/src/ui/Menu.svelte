<!--
  A menu is a button that opens a popover. Links and buttons that are direct children are its
  entries, and a click on one closes the menu. Separate entries with `hr`. Wrap any other content in
  an element, where clicks leave the menu open.

  The content exists only while the menu is open, so render an entry's dialog outside the menu.
-->
<script lang="ts">
  import { flushSync, type Snippet } from 'svelte';
  import Icon from './Icon.svelte';

  interface Props {
    /** The button's name for screen readers. It must contain the button's visible text. */
    label: string;
    /** The classes of the button; see button.css. */
    class?: string;
    /** The button's content. The default is three dots. */
    button?: Snippet;
    /** Pass -1 in a list whose rows are reached with the arrow keys. */
    tabindex?: number;
    children: Snippet<[close: () => void]>;
  }
  const { label, class: classes = 'quiet', button, tabindex, children }: Props = $props();

  /** The popover's distance from the button and from the edges of the window. */
  const MARGIN_PX = 6;

  const id = $props.id();
  let isOpen = $state(false);
  let opener: HTMLButtonElement;
  let panel: HTMLElement;

  function close() {
    panel.hidePopover();
  }

  /** Places the popover inside the window: below the button, or above if it fits better there. */
  function position() {
    const { top, bottom, left, right } = opener.getBoundingClientRect();
    const { clientWidth, clientHeight } = document.documentElement;
    const width = panel.offsetWidth;
    const wantedLeft = left < clientWidth / 2 ? left : right - width;
    const [above, below] = [top - 2 * MARGIN_PX, clientHeight - bottom - 2 * MARGIN_PX];
    const isAbove = panel.scrollHeight > below && above > below;
    Object.assign(panel.style, {
      left: `${Math.max(MARGIN_PX, Math.min(wantedLeft, clientWidth - width - MARGIN_PX))}px`,
      top: isAbove ? 'auto' : `${bottom + MARGIN_PX}px`,
      bottom: isAbove ? `${clientHeight - top + MARGIN_PX}px` : 'auto',
      maxHeight: `${isAbove ? above : below}px`,
    });
  }

  function onbeforetoggle({ newState }: ToggleEvent) {
    isOpen = newState === 'open';
    if (!isOpen) return;
    flushSync();
    requestAnimationFrame(position);
  }

  // Entries may arrive after the menu has opened.
  $effect(() => {
    if (!isOpen) return undefined;
    const observer = new MutationObserver(position);
    observer.observe(panel, { childList: true });
    return () => {
      observer.disconnect();
    };
  });

  function onclick({ target }: MouseEvent) {
    if ((target as Element).closest('a, button')?.parentElement === panel) close();
  }

  function onkeydown(event: KeyboardEvent) {
    // Escape closes only the menu, and must not also reach the view behind it.
    if (event.key === 'Escape' && isOpen) event.stopPropagation();
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    const entries = [...panel.querySelectorAll<HTMLElement>(':scope > :is(a, button)')];
    const at = entries.indexOf(event.target as HTMLElement);
    if (step === undefined || !isOpen || (at < 0 && event.target !== opener)) return;
    event.preventDefault();
    entries.at(Math.max(at + step, -1) % entries.length)?.focus();
  }

  function onfocusout({ relatedTarget: next }: FocusEvent) {
    if (next instanceof Node && next !== opener && !panel.contains(next)) close();
  }
</script>

<svelte:window onscroll={isOpen ? position : undefined} onresize={isOpen ? position : undefined} />

<button
  type="button"
  class={['screen-only', classes]}
  aria-label={label}
  title={label}
  aria-expanded={isOpen}
  popovertarget={id}
  {tabindex}
  bind:this={opener}
  {onkeydown}
  {onfocusout}
>
  {#if button}{@render button()}{:else}<Icon name="more" />{/if}
</button>
<!-- svelte-ignore a11y_no_static_element_interactions (listens to the controls inside) -->
<div
  class="menu"
  popover
  {id}
  bind:this={panel}
  {onbeforetoggle}
  {onclick}
  {onkeydown}
  {onfocusout}
>
  {#if isOpen}{@render children(close)}{/if}
</div>

<style>
  .menu {
    inset: auto;
    width: max-content;
    min-width: 11rem;
    max-width: min(26rem, 100vw - 0.75rem);
    margin: 0;
    padding: 0.3rem;
    font-size: var(--text);
    font-weight: 400;
    color: var(--ink);
    text-align: left;
    white-space: normal;
    background: var(--surface);
    border: 1px solid var(--line-strong);
    border-radius: var(--radius);
    box-shadow: var(--shadow);

    > :global(*) {
      padding: var(--gap-small) 0.6rem;
    }

    > :global(:is(a, button)) {
      display: flex;
      gap: var(--gap-small);
      align-items: center;
      justify-content: start;
      width: 100%;
      font: inherit;
      color: inherit;
      text-align: left;
      text-decoration: none;
      background: none;
      border: 0;
      border-radius: var(--radius-small);
      outline-offset: -2px;
    }

    > :global(:is(a, button):is(:hover, [aria-current], [aria-pressed='true'])) {
      background: var(--track);
      box-shadow: none;
    }

    > :global(.danger) {
      color: var(--high);
    }

    > :global(hr) {
      margin: 0.3rem 0;
      padding: 0;
      border: 0;
      border-top: 1px solid var(--line);
    }
  }
</style>

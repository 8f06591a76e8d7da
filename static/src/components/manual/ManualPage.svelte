<!--
  This component shows one page of the manual, and scrolls to the heading that `anchor` names.
-->
<script lang="ts">
  interface Props {
    html: string;
    anchor: string | undefined;
    /**
     * The search field. Clearing the search shows this page again, and the focus must then stay in
     * the field.
     */
    keepsFocus: HTMLElement | undefined;
  }
  const { html, anchor, keepsFocus }: Props = $props();

  let article: HTMLElement;

  $effect(() => {
    if (html === '' || document.activeElement === keepsFocus) return;
    const headings = [...article.querySelectorAll<HTMLElement>('[data-anchor]')];
    const sought = headings.find(({ dataset }) => dataset.anchor === anchor);
    (sought ?? headings[0])?.focus({ preventScroll: true });
    if (sought) sought.scrollIntoView();
    else window.scrollTo(0, 0);
  });
</script>

<article class="card" bind:this={article}>
  <!-- eslint-disable-next-line svelte/no-at-html-tags -- the build generates it from docs/ -->
  {@html html}
</article>

<style>
  article {
    padding: var(--gutter);
    line-height: 1.6;
    overflow-wrap: break-word;
  }

  article :global {
    :is(p, ul, ol, pre, table) {
      margin-block: var(--gap);
    }

    [data-anchor] {
      margin-top: 1.8em;
      scroll-margin-top: var(--padding);
      outline: none;
    }

    h2[data-anchor] {
      margin-top: 0;
      font-size: var(--text-title);
    }

    h3 {
      border-bottom: 1px solid var(--line);
    }

    :is(h4, h5) {
      font-size: var(--text);
    }

    img {
      max-width: 100%;
      height: auto;
      border: 1px solid var(--line);
      border-radius: var(--radius-small);
    }

    code {
      font-size: var(--text-small);
      overflow-wrap: break-word;
    }

    :not(pre, a) > code {
      padding: 0.1em 0.3em;
      background: var(--track);
      border-radius: var(--radius-small);
    }

    pre {
      overflow-x: auto;
      padding: var(--gap) var(--padding);
      line-height: 1.3;
      background: var(--ground);
      border-radius: var(--radius-small);
    }

    table {
      display: block;
      overflow-x: auto;
      border-collapse: collapse;
    }

    :is(th, td) {
      min-width: 7rem;
      padding: var(--gap-small) var(--gap) var(--gap-small) 0;
      vertical-align: top;
      border-bottom: 1px solid var(--line);
    }

    th:not([align]) {
      text-align: left;
    }
  }
</style>

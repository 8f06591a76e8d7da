<!-- These fields set a status page's title, logo and options. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { manualLink } from '../../lib/manual/link';
  import { ENTRIES, OPTIONS, PAGE_TEXTS } from '../../lib/messages/status-page';
  import type { Form } from '../../lib/settings/form.svelte';
  import { randomHex } from '../../lib/settings/values';
  import { textIn } from '../../lib/status-page/options';
  import type { Page } from '../../lib/status-page/pages';
  import Field from '../../ui/Field.svelte';
  import TextAreaField from '../../ui/TextAreaField.svelte';
  import AudienceFields from './AudienceFields.svelte';
  import LogoField from './LogoField.svelte';

  interface Props {
    page: Page;
    form: Form;
    /** The time zone that the page gets if its field stays empty. */
    firstZone: string;
    /** The text of each key. */
    texts: Record<string, string>;
    /** Rendered below the options. */
    children: Snippet;
  }
  let { page, form, firstZone, texts = $bindable(), children }: Props = $props();

  const inFile = (key: string) => textIn(page.operatorTable, key);
  const typed = (key: string) => texts[key] ?? '';
  const effective = (key: string) => typed(key) || inFile(key);

  const fromNowOn = $derived(page.entries.length > 0 ? OPTIONS.fromNowOn : undefined);

  // A page whose settings were lost can be private although no file says so.
  const isTicked = $derived(
    (effective('private') || String(page.isPrivate)) === 'true' || effective('secret') !== '',
  );

  function setPrivate(isPrivate: boolean) {
    texts.private = String(isPrivate);
    texts.secret = isPrivate ? (page.text('secret') ?? randomHex()) : '';
  }
</script>

{#snippet text(key: keyof typeof PAGE_TEXTS, hint?: string)}
  <Field
    label={PAGE_TEXTS[key].label}
    path={page.path(key)}
    {hint}
    placeholder={inFile(key) || (key === 'time_zone' && firstZone) || PAGE_TEXTS[key].example}
    bind:value={() => typed(key), (text: string) => (texts[key] = text)}
  />
{/snippet}

<div class="card stack">
  <div class="form-row">
    {@render text('title')}
    <LogoField
      {form}
      hasOperatorLogo={inFile('logo') !== ''}
      bind:value={() => typed('logo'), (logo: string) => (texts.logo = logo)}
    />
  </div>
  <details>
    <summary>{ENTRIES.options}</summary>
    {@render text('description')}
    <AudienceFields
      isFixed={inFile('secret') !== ''}
      bind:language={() => effective('language') || 'en', (code: string) => (texts.language = code)}
      bind:isPrivate={() => isTicked, setPrivate}
    />
    <div class="form-row">
      {@render text('time_zone', fromNowOn)}
      {@render text('target', fromNowOn)}
    </div>
    {@render text('domains', OPTIONS.domainsHint)}
    {#if !page.isPrivate || effective('url')}{@render text('url')}{/if}
    <TextAreaField
      label={OPTIONS.phrases}
      path={page.path('phrases')}
      hint={OPTIONS.phrasesHint}
      placeholder={inFile('phrases')}
      rows={2}
      bind:value={() => typed('phrases'), (text: string) => (texts.phrases = text)}
    />
    <p><a href={manualLink('reference/status-phrases')} target="_blank">{OPTIONS.phraseKeys}</a></p>
    {@render children()}
  </details>
</div>

<style>
  .form-row {
    grid-template-columns: repeat(auto-fit, minmax(14rem, 1fr));
  }
</style>

<!-- This dialog adds a status page, which stays off until it has an entry. -->
<script lang="ts">
  import { PAGE_TEXTS, PAGES } from '../../lib/messages/status-page';
  import { settingsOf, type Part } from '../../lib/settings/part.svelte';
  import { randomHex } from '../../lib/settings/values';
  import { newZone } from '../../lib/status-page/options';
  import { freeName, pagesOf } from '../../lib/status-page/pages';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import AudienceFields from './AudienceFields.svelte';

  /** `closed` gets the name of the page, if one was added. */
  const { part, closed }: { part: Part; closed: (name: string | undefined) => unknown } = $props();

  const rules = settingsOf('rules');
  let title = $state('');
  let language = $state('en');
  let isPrivate = $state(false);
  let added: string | undefined;

  async function submit() {
    const name = freeName(
      title,
      pagesOf(part).map((page) => page.name),
    );
    const access = isPrivate && { private: true, secret: randomHex() };
    const value = { title: title.trim(), language, time_zone: newZone(rules), ...access };
    await part.change([{ path: ['page', name], value }]);
    added = name;
  }
</script>

<Dialog heading={PAGES.add} submitLabel={PAGES.submit} {submit} closed={() => closed(added)}>
  <Field label={PAGE_TEXTS.title.label} path={['page', '*', 'title']} required bind:value={title} />
  <AudienceFields bind:language bind:isPrivate />
</Dialog>

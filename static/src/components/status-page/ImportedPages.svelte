<!-- This part of an import's preview shows what each status page would publish. -->
<script lang="ts">
  import { IMPORT as MESSAGES } from '../../lib/messages/check-import';
  import { entriesOf, grouped, notesOf } from '../../lib/status-page/entries';
  import { entriesWith, type CheckNames, type PageRow } from '../../lib/status-page/importing';
  import { textIn } from '../../lib/status-page/options';
  import { pathOf } from '../../lib/status-page/pages';

  let { pages = $bindable(), names }: { pages: PageRow[]; names: CheckNames } = $props();

  const publicTexts = (page: PageRow) =>
    [
      textIn(page.table, 'description'),
      ...grouped(entriesWith(page, names)).map((entries) =>
        [entries[0]?.group, entries.map(({ name }) => name).join(', ')].filter(Boolean).join(': '),
      ),
      ...notesOf(page.table).map(({ text }) => text),
    ].filter(Boolean);

  function remarks(page: PageRow): string[] {
    const lacking = entriesOf(page.table).length - entriesWith(page, names).length;
    return [
      ...(page.freeName === page.name ? [] : [MESSAGES.conflict(page.name, page.freeName)]),
      ...(lacking > 0 ? [MESSAGES.lacking(lacking)] : []),
      ...page.notes,
    ];
  }
</script>

<h3>{MESSAGES.pages}</h3>
<p>{MESSAGES.consent}</p>
<ul class="card entries">
  {#each pages as page (page)}
    <li>
      <div>
        <label class="form-choice">
          <input
            type="checkbox"
            disabled={page.isSaved || page.problem !== ''}
            bind:checked={page.isChosen}
          /><b>{MESSAGES.publish(textIn(page.table, 'title') || page.name)}</b>
        </label>
        <p class="soft small">
          {[`/${pathOf(page.freeName)}`, textIn(page.table, 'domains')].filter(Boolean).join(', ')}
        </p>
        {#if page.isSaved}<p>{MESSAGES.saved}</p>{/if}
        {#if page.problem}<p class="form-problem">{page.problem}</p>{/if}
        {#each publicTexts(page) as text, index (index)}<p dir="auto">{text}</p>{/each}
        {#each remarks(page) as text, index (index)}<p class="callout small">{text}</p>{/each}
      </div>
    </li>
  {/each}
</ul>

<style>
  li p {
    margin-block: var(--gap-small) 0;
    white-space: pre-line;
  }
</style>
